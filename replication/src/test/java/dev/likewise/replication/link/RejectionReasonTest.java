package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RejectionReasonTest {
    @Test
    void shortPlainReasonIsUnchanged() {
        assertThat(Gossip.oneLine("ein Satz über ünï 👍")).isEqualTo("ein Satz über ünï 👍");
    }

    @Test
    void longReasonsAreTruncatedAndLinesJoined() {
        assertThat(Gossip.oneLine("x".repeat(1_000_000))).hasSize(301).endsWith("…");
        assertThat(Gossip.oneLine("two\r\nlines\u0000\u001b[31m")).isEqualTo("two  lines  [31m");
    }

    @Test
    void unpairedSurrogateIsRemoved() {
        assertThat(Gossip.oneLine("x".repeat(299) + "👍")).isEqualTo("x".repeat(299) + " …");
    }
}

package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminTokensTest {
    private static final String FIRST = "0123456789abcdef";
    private static final String SECOND = "the-second-admin-token";

    @TempDir
    Path dir;

    private AdminTokens read(String content) throws IOException {
        return AdminTokens.read("admin-token-file", Files.writeString(dir.resolve("token"), content));
    }

    @Test
    void bothTokensAreAcceptedAndTheFirstIsSent() throws IOException {
        AdminTokens tokens = read(FIRST + "\r\n\r\n" + SECOND + "\n");

        assertThat(tokens.first()).isEqualTo(FIRST);
        assertThat(tokens.contains(FIRST)).isTrue();
        assertThat(tokens.contains(SECOND)).isTrue();
        assertThat(tokens.contains("0123456789abcdeF")).isFalse();
        assertThat(tokens.contains("")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "|, holds 0 tokens",
        "0123456789abcde, holds a token of 15 characters",
        FIRST + "|short, holds a token of 5 characters",
        "0123456789 abcdef, holds a token with a space",
        FIRST + "|" + SECOND + "|" + FIRST + ", holds 3 tokens"
    })
    void otherContentIsRejectedWithTheExpectedFormat(String lines, String cause) {
        assertThatThrownBy(() -> read(lines.replace('|', '\n')))
                .hasMessageStartingWith("admin-token-file: ")
                .hasMessageContainingAll(cause, "(expected: one or two lines");
    }
}

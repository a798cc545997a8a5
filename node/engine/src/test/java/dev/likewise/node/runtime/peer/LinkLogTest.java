package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LinkLogTest {
    private static final long HOUR = 3_600_000;
    private static final String EU = "eu/eu-1/a";
    private static final String ADDRESS = "127.0.0.1:9081";

    private final Logger logger = (Logger) LoggerFactory.getLogger(LinkLog.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private long ticks = 7;
    private final LinkLog log = new LinkLog(Set.of(ADDRESS)::contains, () -> ticks);

    @BeforeEach
    void listen() {
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        logger.addAppender(lines);
        lines.start();
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
        logger.setLevel(null);
        logger.setAdditive(true);
    }

    private List<String> logged() {
        List<String> logged = lines.list.stream()
                .map(line -> line.getLevel() + " " + line.getFormattedMessage())
                .toList();
        lines.list.clear();
        return logged;
    }

    private void rejected(String peer, String reason) {
        log.logEvent(new LinkEvent(LinkEvent.Kind.REJECTED, peer, reason));
    }

    @Test
    void rejectionIsLoggedAtMostOnceAnHour() {
        for (int i = 0; i < 5; i++) {
            rejected(EU, "another cluster");
            ticks += HOUR / 5;
        }
        assertThat(logged()).containsExactly("WARN Link to eu/eu-1/a REJECTED: another cluster");

        rejected(EU, "another cluster");
        rejected(EU, "another protocol");
        assertThat(logged())
                .containsExactly(
                        "WARN Link to eu/eu-1/a REJECTED: another cluster",
                        "WARN Link to eu/eu-1/a REJECTED: another protocol");
    }

    @Test
    void sourcePortIsIgnoredButDialedPortIsNot() {
        rejected("127.0.0.1:50001", "an HTTP request came");
        rejected("127.0.0.1:50002", "an HTTP request came");
        rejected(ADDRESS, "an HTTP request came");

        assertThat(logged())
                .containsExactly(
                        "WARN Link to 127.0.0.1:50001 REJECTED: an HTTP request came",
                        "WARN Link to 127.0.0.1:9081 REJECTED: an HTTP request came");
    }

    @Test
    void dialFailureIsLoggedOnceUntilTheLinkWasUp() {
        log.dialFailed(ADDRESS, "connection refused");
        log.dialFailed(ADDRESS, "connection refused");
        log.dialFailed(ADDRESS, "no route to host");
        log.dialFailed(ADDRESS, "connection refused");
        assertThat(logged())
                .containsExactly(
                        "INFO Dialing 127.0.0.1:9081 failed: connection refused",
                        "INFO Dialing 127.0.0.1:9081 failed: no route to host");

        log.logEvent(new LinkEvent(LinkEvent.Kind.UP, EU, ADDRESS));
        log.dialFailed(ADDRESS, "connection refused");
        assertThat(logged())
                .containsExactly(
                        "INFO Link to eu/eu-1/a UP 127.0.0.1:9081",
                        "INFO Dialing 127.0.0.1:9081 failed: connection refused");
    }

    /** Like a peer whose certificate is rejected, which the other side reports only after the link is up. */
    @Test
    void flappingLinkIsNotLoggedAgainUntilItIsStable() {
        for (int i = 0; i < 20; i++) {
            log.logEvent(new LinkEvent(LinkEvent.Kind.UP, EU, ADDRESS));
            log.logEvent(new LinkEvent(LinkEvent.Kind.REJECTED_BY_PEER, EU, "a certificate for another"));
            log.logEvent(new LinkEvent(LinkEvent.Kind.DOWN, EU, "rejected by the peer: a certificate for another"));
            ticks += 600;
        }
        assertThat(logged())
                .containsExactly(
                        "INFO Link to eu/eu-1/a UP 127.0.0.1:9081",
                        "WARN Link to eu/eu-1/a REJECTED_BY_PEER: a certificate for another",
                        "INFO Link to eu/eu-1/a DOWN: rejected by the peer: a certificate for another",
                        "INFO Link to eu/eu-1/a UP 127.0.0.1:9081");

        ticks += 10_000;
        log.logEvent(new LinkEvent(LinkEvent.Kind.UP, EU, ADDRESS));
        ticks += 10_000;
        log.logEvent(new LinkEvent(LinkEvent.Kind.DOWN, EU, "closed"));
        log.logEvent(new LinkEvent(LinkEvent.Kind.UP, EU, ADDRESS));
        assertThat(logged()).hasSize(3);
    }

    @Test
    void stoppingPeerCausesNoWarning() {
        log.logEvent(new LinkEvent(LinkEvent.Kind.PEER_STOPPING, EU, EU + " is shutting down"));
        log.logEvent(new LinkEvent(LinkEvent.Kind.DOWN, EU, "rejected by the peer: " + EU + " is shutting down"));

        assertThat(logged())
                .containsExactly("INFO Link to eu/eu-1/a DOWN: rejected by the peer: eu/eu-1/a is shutting down");
    }

    @Test
    void unknownPeersUseBoundedMemory() {
        rejected(EU, "another cluster");
        for (int i = 0; i < 2_000; i++) {
            rejected("10.0." + i / 250 + "." + i % 250 + ":1", "garbled");
        }
        logged();

        rejected(EU, "another cluster");
        assertThat(logged()).hasSize(1);
    }
}

package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped node's store loses a row, and anti-entropy restores it while both regions write to that shard. */
@Slow
class LostRowTest {
    /** Long enough that a busy machine does not use up a significant part of it. */
    private static final Duration INTERVAL = Duration.ofSeconds(20);

    /** Two clients per region send 100 likes per second in total. */
    private static final int CLIENTS = 4;

    private static final long MILLIS_PER_LIKE = 40;

    private final Http http = new Http();
    private final LikeClient client = new LikeClient();
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(CLIENTS);
    private final AtomicLong users = new AtomicLong();
    private final AtomicLong likesInUs = new AtomicLong();
    private final AtomicLong likesInEu = new AtomicLong();

    @TempDir
    Path home;

    private NodeProcess us;
    private NodeProcess eu;
    private List<NodeProcess> all;

    @BeforeEach
    void start() {
        us = new NodeProcess(home, "us");
        eu = new NodeProcess(home, "eu");
        all = List.of(us, eu);
        for (NodeProcess node : all) {
            node.with(LenientSettings.forNode("--shards=1", "--chaos=true"))
                    .with("--anti-entropy-interval=" + INTERVAL.toSeconds() + "s")
                    .start(all);
        }
        all.forEach(NodeProcess::awaitReady);
    }

    @AfterEach
    void stop() {
        clients.shutdownNow();
        all.forEach(NodeProcess::close);
    }

    @Test
    void lostLikeIsRestoredWithinThreeIntervalsUnderConstantWrites() throws Exception {
        await().until(() -> client.like(us.url(), "p", "lost"));
        await().ignoreExceptions().until(() -> client.likes(eu.url(), "p", "lost"));
        for (int i = 0; i < CLIENTS / 2; i++) {
            keepLiking(us, likesInUs);
            keepLiking(eu, likesInEu);
        }
        awaitMoreLikes();

        eu.stop();
        try (Tampering tampering = Tampering.with(eu.data())) {
            tampering.deleteRegister(RegisterKey.like("p", "lost"));
        }
        // The partition prevents a repair before the restarted node receives writes again.
        setLinkFault("{\"state\":\"partitioned\"}");
        eu.start(all);
        eu.awaitReady();
        awaitMoreLikes();
        assertThat(client.likes(eu.url(), "p", "lost")).isFalse();
        // The delay keeps deltas of both regions in flight, so that their applied vectors are never equal.
        setLinkFault("{\"delay_ms\":200}");

        await().atMost(INTERVAL.multipliedBy(3)).until(() -> client.likes(eu.url(), "p", "lost"));

        awaitMoreLikes();
        clients.shutdown();
        assertThat(clients.awaitTermination(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        // A like that was sent while eu stopped may count although its response was lost.
        long acknowledged = 1 + likesInUs.get() + likesInEu.get();
        await().untilAsserted(() -> assertThat(client.count(eu.url(), "p"))
                .isEqualTo(client.count(us.url(), "p"))
                .hasValueSatisfying(count -> assertThat(count).isBetween(acknowledged, acknowledged + CLIENTS)));
    }

    private void keepLiking(NodeProcess node, AtomicLong acknowledged) {
        String url = node.url();
        Runnable like = () -> {
            try {
                if (client.like(url, "p", "u" + users.incrementAndGet())) {
                    acknowledged.incrementAndGet();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        var unused = clients.scheduleAtFixedRate(like, 0, MILLIS_PER_LIKE, TimeUnit.MILLISECONDS);
    }

    private void awaitMoreLikes() {
        long inUs = likesInUs.get();
        long inEu = likesInEu.get();
        await().until(() -> likesInUs.get() > inUs + 50 && likesInEu.get() > inEu + 50);
    }

    private void setLinkFault(String fault) throws Exception {
        http.call("PUT", us.adminUrl() + "/v1/admin/links/" + eu.name(), fault);
    }
}

package dev.likewise.simulations.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.simulations.process.LikeClient;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the image as three regions with mutual TLS. Whatever happens to one region, the others stay available, and
 * afterward all regions count exactly the acknowledged likes.
 */
@Tag("containers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
class ContainersTest {
    private static final Pattern REPLICA = Pattern.compile("(eu/eu-1/[0-9a-z]+).*this node");

    private static final String IMAGE = System.getProperty("likewise.image");

    private final LikeClient client = new LikeClient();
    private ContainerCluster cluster;

    @BeforeAll
    void start(@TempDir Path secrets) throws IOException, InterruptedException {
        cluster = ContainerCluster.start(IMAGE, secrets);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private ContainerRegion us() {
        return cluster.sites().get(0);
    }

    private ContainerRegion eu() {
        return cluster.sites().get(1);
    }

    private ContainerRegion ap() {
        return cluster.sites().get(2);
    }

    /** Likes a post as the users {@code from} to {@code to - 1}, and asserts that each like is acknowledged. */
    private void like(ContainerRegion region, String post, int from, int to) throws InterruptedException {
        String url = region.url();
        for (int user = from; user < to; user++) {
            LikeClient.HttpResult response = client.tap(url, post, "u" + user);
            assertThat(response.isAcknowledgment())
                    .as("%s in %s: %s", "u" + user, region.region(), response)
                    .isTrue();
        }
    }

    private void awaitCount(String post, long expected) {
        for (ContainerRegion region : cluster.sites()) {
            await().untilAsserted(() -> assertThat(client.count(region.url(), post))
                    .as("%s in %s", post, region.region())
                    .contains(expected));
        }
    }

    private long count(ContainerRegion region, String post) throws InterruptedException {
        return client.count(region.url(), post).orElseThrow();
    }

    @Test
    void allRegionsCountTheSame() throws InterruptedException {
        like(us(), "together", 0, 40);
        like(eu(), "together", 20, 60);
        like(ap(), "together", 40, 80);
        awaitCount("together", 80);
    }

    @Test
    void partitionedRegionStaysAvailableAndConverges() throws InterruptedException {
        like(us(), "partition", 0, 10);
        awaitCount("partition", 10);
        cluster.isolate(ap());
        try {
            // The same users on both sides of the partition, and some different ones.
            like(us(), "partition", 10, 30);
            like(ap(), "partition", 20, 50);
            assertThat(count(us(), "partition")).isLessThanOrEqualTo(30);
            assertThat(count(ap(), "partition")).isEqualTo(40);
        } finally {
            cluster.heal();
        }
        awaitCount("partition", 50);
    }

    @Test
    void acknowledgedLikesSurviveAKill() throws InterruptedException {
        like(eu(), "killed", 0, 30);
        eu().kill();
        like(us(), "killed", 20, 40);
        eu().start();
        awaitCount("killed", 40);
    }

    @Test
    void aPausedRegionCatchesUp() throws InterruptedException {
        like(ap(), "paused", 0, 10);
        ap().pause();
        try {
            like(us(), "paused", 10, 30);
            like(eu(), "paused", 20, 40);
        } finally {
            ap().resume();
        }
        awaitCount("paused", 40);
    }

    @Test
    void aRestartKeepsTheVolume() throws InterruptedException {
        like(us(), "restarted", 0, 20);
        for (ContainerRegion region : cluster.sites()) {
            region.stop();
            region.start();
        }
        like(eu(), "restarted", 10, 30);
        awaitCount("restarted", 30);
    }

    @Test
    void regionThatLostItsVolumeIsRetiredAndRejoins() throws IOException, InterruptedException {
        like(eu(), "lost", 0, 20);
        awaitCount("lost", 20);
        String before = replicaOfEu();
        eu().destroy();
        like(us(), "lost", 10, 30);

        eu().create();
        like(eu(), "lost", 25, 40);
        awaitCount("lost", 40);
        assertThat(replicaOfEu()).isNotEqualTo(before);
        await().untilAsserted(() ->
                assertThat(us().run("likewise", "cluster", "members")).containsPattern(before + " +retired"));
        us().run("likewise", "cluster", "audit", "lost");
    }

    /** Returns the replica id that the node reports. */
    private String replicaOfEu() throws IOException, InterruptedException {
        Matcher replica = REPLICA.matcher(eu().run("likewise", "cluster", "members"));
        assertThat(replica.find()).isTrue();
        return replica.group(1);
    }
}

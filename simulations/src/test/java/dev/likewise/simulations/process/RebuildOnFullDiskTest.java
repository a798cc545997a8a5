package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.common.Trees;
import dev.likewise.node.runtime.disk.QuarantinedStore;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another process takes the disk space that a node needs to rebuild its damaged store. */
@Tag("privileged")
@Slow
class RebuildOnFullDiskTest {
    private static final int LIKES = 100_000;
    private static final int POSTS = 10;
    private static final int DISK_MIB = 128;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Http http = new Http();
    private final LikeClient client = new LikeClient();

    @TempDir
    Path home;

    private LoopDisk disk;
    private NodeProcess us;
    private NodeProcess eu;
    private List<NodeProcess> all;

    @BeforeEach
    void importLikes() throws Exception {
        disk = LoopDisk.create(home.resolve("disk.img"), home.resolve("mount"), DISK_MIB);
        us = new NodeProcess(home, "us");
        eu = new NodeProcess(home, disk.mountPoint().resolve("data"), "eu");
        all = List.of(us, eu);
        for (NodeProcess node : all) {
            node.with(LenientSettings.forNode("--memory-budget=8MiB", "--chaos=true", "--disk-free-percent-min=1"));
        }
        us.start(all);
        us.awaitReady();
        SplittableRandom random = new SplittableRandom(1);
        Stream<String> likes = IntStream.range(0, LIKES)
                .mapToObj(like -> "p" + like % POSTS + ",u" + random.nextLong() + ",2024-01-01T00:00:00Z");
        Path dump = Files.write(
                home.resolve("likes.csv"),
                Stream.concat(Stream.of("post,user,date"), likes).toList());
        try (ChildProcess command = ChildProcess.run(
                home.resolve("import.log"), List.of("import", dump.toString(), "--admin", us.adminUrl()))) {
            assertThat(command.awaitExit()).as(command.output()).isZero();
        }
        eu.start(all);
        eu.awaitReady();
        eu.stop();
    }

    @AfterEach
    void stop() throws Exception {
        for (NodeProcess node : all) {
            node.kill();
        }
        disk.close();
    }

    private String health() throws InterruptedException {
        return http.get(eu.adminUrl() + "/v1/admin/health")
                .map(JsonNode::toString)
                .orElse("");
    }

    private void awaitExactCounts() {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            assertThat(eu.output()).contains("recovered writes from");
            for (int post = 0; post < POSTS; post++) {
                assertThat(client.count(eu.url(), "p" + post)).contains((long) LIKES / POSTS);
            }
        });
        await().until(() -> client.like(eu.url(), "later", "ann"));
    }

    private void damageAndStart() throws IOException {
        NodeProcess.corruptTable(eu.data(), new SplittableRandom(1));
        eu.start(all);
    }

    private void awaitQuarantine() {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptions()
                .until(() -> QuarantinedStore.all(eu.data()).size() == 1
                        && http.get(eu.adminUrl() + "/v1/admin/status")
                                .orElseThrow()
                                .toString()
                                .contains("initial sync"));
    }

    @Test
    void alertFiresWhileARebuildStillFits() throws Exception {
        eu.start(all);
        eu.awaitReady();
        assertThat(health()).doesNotContain("LikewiseDiskNearFull");
        String metrics = client.ask(eu.adminUrl() + "/metrics", "").body();
        long required = (long) Double.parseDouble(find("\nlikewise_disk_free_min_bytes\\S* (\\S+)", metrics));
        assertThat(required).isGreaterThan(3 * Trees.bytes(eu.data().resolve("db")));

        disk.leave(required - required / 50);

        await().untilAsserted(() -> assertThat(health()).contains("LikewiseDiskNearFull", "Rebuilding its store"));
        eu.stop();
        damageAndStart();
        awaitExactCounts();
        assertThat(eu.output()).doesNotContain("no space left");
    }

    @Test
    void nodeKeepsItsStoreUntilItHasTheRoomThatItAsksFor() throws Exception {
        disk.leave(Trees.bytes(eu.data().resolve("db")));
        damageAndStart();

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(health()).contains("has no room to rebuild its store"));
        assertThat(QuarantinedStore.all(eu.data())).isEmpty();
        disk.leave(
                eu.data().toFile().getUsableSpace() + (Long.parseLong(find("Free (\\d+) MiB more", health())) << 20));

        awaitExactCounts();
    }

    @Test
    void snapshotResumesOnceThereIsRoom() throws Exception {
        http.call("PUT", us.adminUrl() + "/v1/admin/links/" + eu.name(), "{\"delay_ms\":300}");
        damageAndStart();
        awaitQuarantine();

        await().atMost(PATIENCE).untilAsserted(() -> {
            disk.fill();
            assertThat(health()).contains("no space left", "free some space");
        });

        disk.freeSpace();
        awaitExactCounts();
    }

    @Test
    void recoveryOfWritesResumesWithTheSpaceThatItAsksFor() throws Exception {
        damageAndStart();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(1)).until(this::isSalvaging);

        eu.freeze();
        disk.fill();
        eu.thaw();

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(health()).contains("no space left for it"));
        String advice = health();
        assertThat(advice).as("the store cannot be removed yet").doesNotContain("--remove");
        disk.leave(eu.data().toFile().getUsableSpace() + (Long.parseLong(find("free (\\d+) MiB or", advice)) << 20));
        awaitExactCounts();
    }

    private boolean isSalvaging() {
        return Stream.ofNullable(eu.data().resolve("quarantined").toFile().listFiles())
                .flatMap(Stream::of)
                .anyMatch(store -> Files.exists(store.toPath().resolve("salvaged/db/CURRENT")));
    }

    private static String find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}

package dev.likewise.simulations.process;

import static dev.likewise.simulations.process.TwoRegions.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * No member has an intact store, and the data is old: tombstones are purged and logs are trimmed. The operator runs the
 * commands that the nodes print.
 */
@Slow
class LastCopyDamageTest {
    private static final int LIKES = 200;
    private static final int UNLIKES = 50;
    private static final int PRIVATE = 20;

    private final Http http = new Http();
    private final LikeClient client = new LikeClient();

    @TempDir
    Path home;

    private NodeProcess us;
    private NodeProcess eu;

    /** Depends on where the blocks of a table end, because the comments in an intact block are recovered. */
    private int commentsReportedLost;

    @BeforeEach
    void create() {
        String[] settings = LenientSettings.forNode("--tap-age-limit=0ms", "--events-retention=0ms", "--shards=1");
        us = new NodeProcess(home, "us").with(settings);
        eu = new NodeProcess(home, "eu").with(settings);
        us.init();
    }

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    @Test
    void lossIsCountedAndThenFilledFromABackup() throws Exception {
        String restore = damageLoneNode();

        shell(restore.replace(" --data", " " + home.resolve("monday") + " --data") + " --yes");

        expectExactAndPrivate();
        JsonNode post = read("/v1/likes?posts=p&with=reactions").at("/posts/p");
        assertThat(post.at("/reactions/❤️").asInt()).isEqualTo(LIKES - UNLIKES);
        assertThat(read("/v1/posts/p/comments").path("comments")).hasSize(PRIVATE);
    }

    @Test
    void acceptedLossRevealsNoCountAndRevivesNoLike() throws Exception {
        shell(damageLoneNode() + " --yes --accept-loss");

        expectExactAndPrivate();
        assertThat(read("/v1/posts/p/comments").path("comments")).hasSize(PRIVATE - commentsReportedLost);
    }

    /** Returns the restore command that the node has printed, after checking that it stops at the loss. */
    private String damageLoneNode() throws Exception {
        us.start(List.of());
        us.awaitReady();
        like(us);
        for (int i = 0; i < PRIVATE; i++) {
            write("POST", "/v1/posts/p/comments?user=c" + i, "{\"text\":\"comment " + i + "\"}");
            write("PUT", "/v1/me/blocked/troll" + i + "?user=ann", "");
            hide("h" + i);
        }
        shell("likewise backup --name monday --to " + home + " --yes --admin " + us.adminUrl());
        hide("h" + PRIVATE);
        unlikeAndPurge(us);
        us.stop();
        List<Path> damaged = tables(us, "registers");
        for (Path table : damaged) {
            byte[] bytes = Files.readAllBytes(table);
            Arrays.fill(bytes, 0, bytes.length / 2, (byte) 0);
            Files.write(table, bytes);
        }
        us.start(List.of());
        String restore = advice(us, " restore " + us.data());
        assertThatThrownBy(() -> shell(restore + " --yes")).hasMessageContaining("in use by another process");
        us.stop();
        String refusal = assertThatThrownBy(() -> shell(restore + " --yes"))
                .hasMessageContainingAll(
                        "comments: ", "reactions: " + (LIKES - UNLIKES), "the newest backup after SOURCE")
                .actual()
                .getMessage();
        commentsReportedLost = Integer.parseInt(refusal.replaceAll("(?s).*comments: (\\d+).*", "$1"));
        assertThat(damaged).isNotEmpty().allMatch(Files::exists);
        return restore;
    }

    private void expectExactAndPrivate() throws Exception {
        us.start(List.of());
        // The damaged node has not printed the line that awaitReady counts.
        await().ignoreExceptions().until(() -> client.like(us.url(), "other", "ann"));
        assertThat(client.count(us.url(), "p")).contains((long) LIKES - UNLIKES);
        assertThat(client.likes(us.url(), "p", "u0")).isFalse();
        for (int i = 0; i <= PRIVATE; i++) {
            assertThat(read("/v1/posts/h" + i + "/likes").path("hidden").asBoolean())
                    .isTrue();
        }
        assertThat(read("/v1/me/blocked?user=ann").toString().split("troll", -1))
                .hasSize(PRIVATE + 1);
        shell("likewise cluster audit --admin " + us.adminUrl());
        followAdviceUntilHealthy(us);
    }

    @Test
    void memberThatHasLostItsNewestTablesRevivesNoLikeByJoining() throws Exception {
        List<NodeProcess> both = List.of(us, eu);
        both.forEach(node -> node.start(both));
        both.forEach(NodeProcess::awaitReady);
        like(eu);
        eu.stop();
        List<Path> older = tables(eu, "");
        eu.start(both);
        eu.awaitReady();
        unlikeAndPurge(eu, us);
        us.stop();
        eu.stop();
        for (Path table : tables(eu, "")) {
            if (!older.contains(table)) {
                Files.delete(table);
            }
        }
        Files.write(tables(us, "log").get(0), new byte[1]);

        both.forEach(node -> node.start(both));
        await().until(() -> health(us).toString().contains("No member has an intact copy"));
        String restore = advice(us, " restore " + us.data());
        us.stop();
        shell(restore + " --yes");
        us.start(both);
        shell(advice(eu, "cluster join") + " --yes");

        advice(eu, eu.data() + " --remove");
        advice(eu, us.data() + " --remove");
        followAdviceUntilHealthy(eu);
        for (NodeProcess node : both) {
            assertThat(client.count(node.url(), "p")).contains((long) LIKES - UNLIKES);
        }
    }

    @Test
    void damagedNodeOutlivesAPeerThatWasRestoredFromAnOlderBackup() throws Exception {
        List<NodeProcess> both = List.of(us, eu);
        both.forEach(node -> node.start(both));
        both.forEach(NodeProcess::awaitReady);
        like(eu);
        shell("likewise backup --name monday --to " + home + " --yes --admin " + eu.adminUrl());
        unlikeAndPurge(eu, us);
        us.stop();
        eu.stop();
        Files.move(eu.data(), home.resolve("lost"));
        shell("likewise restore " + home.resolve("monday") + " --yes --data " + eu.data());
        Files.delete(us.data().resolve("db/CURRENT"));

        both.forEach(node -> node.start(both));
        await().untilAsserted(() -> assertThat(health(us).toString())
                .contains("A node with other data is running as eu/")
                .doesNotContain("repair the network. It then rebuilds"));
        String restore = advice(us, " restore " + us.data());
        us.stop();
        shell(restore + " --yes");
        us.start(both);
        await().until(() ->
                both.stream().allMatch(node -> health(node).toString().contains("choose the side to keep")));
        assertThatThrownBy(() -> join(us, eu)).hasMessageContaining("--force");
        join(eu, us);

        for (NodeProcess node : both) {
            await().ignoreExceptions().until(() -> client.like(node.url(), "other", "ann"));
            assertThat(client.count(node.url(), "p")).contains((long) LIKES - UNLIKES);
        }
    }

    /** The node runs on a copy from before the unlikes, and has quarantined the store that purged them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyStoreWithTheUnlikesIsKeptAndRestored(boolean isDamaged) throws Exception {
        us.start(List.of());
        us.awaitReady();
        like(us);
        shell("likewise backup --name monday --to " + home + " --yes --admin " + us.adminUrl());
        unlikeAndPurge(us);
        String replica =
                get(us.adminUrl() + "/v1/admin/status").required("replica").asText();
        us.stop();
        Files.move(us.data(), home.resolve("correct"));
        shell("likewise restore " + home.resolve("monday") + " --yes --data " + us.data());
        Path store = Files.createDirectories(us.data().resolve("quarantined/correct"));
        Files.move(home.resolve("correct/db"), store.resolve("db"));
        new DataFiles(store).write("why", List.of(replica, "rebuilt"));
        if (isDamaged) {
            Files.delete(store.resolve("db/CURRENT"));
        }
        us.start(List.of());

        String restore = advice(us, " restore " + store);
        assertThat(health(us).toString()).doesNotContain("--remove");
        assertThatThrownBy(() -> shell("likewise salvage " + us.data() + " --remove correct --yes"))
                .hasMessageContaining("may be the only correct store");
        us.stop();
        shell(restore + " --yes");
        us.start(List.of());
        us.awaitReady();

        await().until(() -> new DataFiles(us.data()).oldestUnrecovered().isEmpty()
                && health(us).toString().contains("removed them since: " + UNLIKES));
        followAdviceUntilHealthy(us);
        assertThat(us.data().resolve("quarantined")).isEmptyDirectory();
        assertThat(client.count(us.url(), "p")).contains((long) LIKES - UNLIKES);
    }

    /** Runs every command that the node prints about the quarantined stores of its cluster. */
    private void followAdviceUntilHealthy(NodeProcess node) throws IOException {
        advice(node, "--remove");
        for (String command : health(node).findValuesAsText("command")) {
            if (command.contains(" import ") || command.contains(" salvage ")) {
                shell(command + (command.contains("--remove") ? " --yes" : ""));
            }
        }
        await().untilAsserted(() -> assertThat(health(node).required("issues"))
                .allMatch(issue -> issue.path("alert").asText().matches("Likewise(LatencyHigh|ErrorBudgetFast)")));
    }

    private void join(NodeProcess node, NodeProcess side) throws IOException {
        String cluster =
                get(side.adminUrl() + "/v1/admin/status").required("cluster_id").asText();
        shell("likewise cluster join " + cluster + " --yes --admin " + node.adminUrl());
    }

    private void like(NodeProcess node) throws Exception {
        for (int user = 0; user < LIKES; user++) {
            http.call("POST", node.url() + "/v1/posts/p/likes?user=u" + user, "{\"reaction\":\"❤️\"}");
        }
    }

    private void hide(String post) throws Exception {
        write("PUT", "/v1/posts/" + post + "/settings", "{\"author\":\"ann\",\"hide_count\":true}");
    }

    /** A shard sweeps its tombstones once a minute. */
    private void unlikeAndPurge(NodeProcess... nodes) throws InterruptedException {
        for (int user = 0; user < UNLIKES; user++) {
            assertThat(client.write("DELETE", nodes[0].url() + "/v1/posts/p/likes", "u" + user)
                            .isAcknowledgment())
                    .isTrue();
        }
        for (NodeProcess node : nodes) {
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> get(node.adminUrl() + "/v1/admin/status")
                                    .at("/tombstones/purged")
                                    .asLong()
                            >= UNLIKES);
        }
    }

    private void write(String method, String path, String body) throws Exception {
        http.call(method, us.url() + path, body);
    }

    private JsonNode read(String path) {
        return get(us.url() + path);
    }

    private JsonNode health(NodeProcess node) {
        return get(node.adminUrl() + "/v1/admin/health");
    }

    private JsonNode get(String url) {
        return await().until(() -> http.get(url), Optional::isPresent).orElseThrow();
    }

    private String advice(NodeProcess node, String words) {
        JsonNode health = await().until(
                        () -> health(node),
                        found -> TwoRegions.command(found, words).isPresent());
        return TwoRegions.command(health, words).orElseThrow();
    }

    /** Returns the table files of the column families whose names contain a text. */
    private static List<Path> tables(NodeProcess node, String family) throws IOException, RocksDBException {
        List<Path> tables = new ArrayList<>();
        try (Stream<Path> files = Files.list(node.data().resolve("db"));
                Options options = new Options()) {
            for (Path file : files.filter(one -> one.toString().endsWith(".sst"))
                    .sorted()
                    .toList()) {
                try (SstFileReader reader = new SstFileReader(options)) {
                    reader.open(file.toString());
                    byte[] name = reader.getTableProperties().getColumnFamilyName();
                    if (new String(name, StandardCharsets.UTF_8).contains(family)) {
                        tables.add(file);
                    }
                }
            }
        }
        return tables;
    }
}

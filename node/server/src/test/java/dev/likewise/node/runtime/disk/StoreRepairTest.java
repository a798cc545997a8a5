package dev.likewise.node.runtime.disk;

import static dev.likewise.node.TestCluster.likes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.replication.store.ShardState;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Restores a damaged store with old data. Its older tables and the backup {@code before} have 300 likes and a hidden
 * count. Its newer tables and the backup {@code after} lack 100 of the likes, whose tombstones are purged, and have 10
 * other likes and a block.
 */
@Slow
class StoreRepairTest {
    private static final RegisterKey HIDDEN = new RegisterKey(new Subject(Relation.HIDES_COUNT, "h"), Relation.FLAG);
    private static final RegisterKey BLOCK = new RegisterKey(new Subject(Relation.BLOCKS, "ann"), "troll");

    @TempDir
    static Path template;

    private static List<String> olderFiles;
    private static ShardState state;

    @TempDir
    Path dir;

    private Path data;

    @BeforeAll
    static void createTemplate() throws Exception {
        try (TestCluster cluster = new TestCluster(template)) {
            Node us = cluster.bootstrap(cluster.config("us")
                    .with("shards", "1")
                    .with("tap-age-limit", "0ms")
                    .with("purge-interval", "100ms")
                    .with("events-retention", "0ms"));
            likes(us, 0, 300);
            TestCluster.write(us, HIDDEN, true).get();
            TestCluster.backUp(us, template.resolve("before"));
            olderFiles = FileDamage.files(template.resolve("us"));
            likes(us, 300, 310);
            TestCluster.write(us, BLOCK, true).get();
            List<RegisterKey> removed = new ArrayList<>();
            for (int user = 0; user < 100; user++) {
                removed.add(RegisterKey.like("p" + user % 5, "u" + user));
                TestCluster.write(us, removed.get(user), false).get();
            }
            await().until(() -> us.reads().registers(removed).stream().allMatch(stored -> stored.isNone()));
            TestCluster.backUp(us, template.resolve("after"));
        }
        state = stateOf(FileDamage.copy(template.resolve("us"), template.resolve("opened")));
    }

    @BeforeEach
    void copyTemplate() throws IOException {
        data = FileDamage.copy(template.resolve("us"), dir.resolve("us"));
    }

    private static ShardState stateOf(Path data) {
        try (RocksNodeStore store = RocksNodeStore.open(data, StoreSettings.DEFAULT)) {
            return store.shard(0).state();
        }
    }

    /** Deletes the newer or all tables of the log, as if it were trimmed, and of these families. */
    private void lose(String which, String families) throws IOException, RocksDBException {
        for (String name : FileDamage.files(data)) {
            String family = name.endsWith(".sst") ? familyOf(data.resolve(name)) : "none";
            if (family.equals("log")
                    || (families.contains(family) && (which.equals("all") || !olderFiles.contains(name)))) {
                Files.delete(data.resolve(name));
            }
        }
    }

    private static String familyOf(Path table) throws RocksDBException {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.toString());
            return new String(reader.getTableProperties().getColumnFamilyName(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            all   | elements counters meta      |        | 210 | nothing
            all   | registers                   |        | 210 | nothing
            newer | registers                   |        | 210 | nothing
            newer | registers                   | before | 210 | nothing
            all   | registers                   | before | 210 | nothing
            all   | registers counters          |        | 210 | other writes of any kind: unknown
            all   | registers elements counters | after  | 210 | nothing
            newer | registers elements counters | after  | 210 | nothing
            all   | registers elements          |        | 0   | blocks: 1, hidden count: 1, likes: 210, other writes of any kind: unknown
            all   | registers elements          | before | 0   | blocks: 1, hidden count: 1, likes: 210, other writes of any kind: unknown
            newer | registers elements          |        | 300 | blocks: 1, removals of likes: 90, other writes of any kind: unknown
            """)
    void restoreIsExactOrStatesItsLoss(String which, String families, String backup, int likes, String loss)
            throws Exception {
        lose(which, families);

        Restore.Restored restored = new Restore(data, data)
                .run(Optional.ofNullable(backup).map(template::resolve), any -> true)
                .orElseThrow();

        assertThat(restored.loss()).hasToString(loss);
        assertThat(stateOf(data))
                .extracting(ShardState::applied, ShardState::purged, ShardState::horizon)
                .containsExactly(state.applied(), state.purged(), state.horizon());
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.start(cluster.config("us").with("shards", "1"));
            assertThat(TestCluster.total(us)).isEqualTo(likes);
            assertThat(us.view().members().cluster()).isEqualTo(restored.clusterId());
            if (likes == 210) {
                assertThat(us.reads().registers(List.of(HIDDEN, BLOCK, RegisterKey.like("p0", "u0"))))
                        .extracting(stored -> stored.register().present())
                        .containsExactly(true, true, false);
                await().until(() -> us.writes().rejection().isEmpty());
                TestCluster.tap(us, "p0", "u300", false).get();
                TestCluster.awaitTotals(209, us);
            }
        }
        assertThat(QuarantinedStore.all(data))
                .singleElement()
                .matches(kept -> kept.reason().endsWith("lost " + loss));
    }

    @Test
    void declinedLossChangesNoFile() throws Exception {
        lose("all", "registers elements");
        Object before = FileDamage.digests(data);

        assertThatThrownBy(() -> new Restore(data, data).run()).hasMessageContaining("without a loss");

        assertThat(FileDamage.digests(data)).isEqualTo(before);
    }

    @Test
    void backupOfAnotherHistoryIsRejected() throws Exception {
        lose("all", "registers");
        new Restore(template.resolve("after"), dir.resolve("test/us")).run();
        try (TestCluster cluster = new TestCluster(dir.resolve("test"))) {
            TestCluster.backUp(cluster.start(cluster.config("us").with("shards", "1")), dir.resolve("of-the-test"));
        }

        assertThatThrownBy(() -> new Restore(data, data).run(Optional.of(dir.resolve("of-the-test")), any -> true))
                .hasMessageContaining("does not hold the data of");
    }

    @Test
    void restoreInPlaceResumesWithTheStoreThatItHasQuarantined() throws Exception {
        lose("newer", "registers");
        DataFiles files = new DataFiles(data);
        Files.createFile(files.restoring());
        files.quarantine("old", List.of("us/us-1/old", "replaced by a restore"));
        assertThatThrownBy(() -> new Restore(template.resolve("before"), data)).hasMessageContaining("is not empty");

        new Restore(data, data).run();

        assertThat(files.unrecovered()).isEmpty();
        try (TestCluster cluster = new TestCluster(dir)) {
            assertThat(TestCluster.total(cluster.start(cluster.config("us").with("shards", "1"))))
                    .isEqualTo(210);
        }
    }
}

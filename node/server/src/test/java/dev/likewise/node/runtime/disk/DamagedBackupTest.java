package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.Trees;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Slow
class DamagedBackupTest {
    private static final long SEED = Long.getLong("seed", 1);
    private final Random random = new Random(SEED);

    @TempDir
    Path dir;

    private TestCluster cluster;
    private Node us;
    private Path backup;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(dir);
        us = cluster.bootstrap(cluster.config("us").with("auth", "visitor"));
        TestCluster.likes(us, 0, 200);
        backup = backUp("monday");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Path backUp(String name) {
        TestCluster.backUp(us, dir.resolve(name));
        return dir.resolve(name);
    }

    private static List<Path> tables(Path dir) throws IOException {
        return FileDamage.files(dir).stream()
                .filter(name -> name.endsWith(".sst"))
                .map(dir::resolve)
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void damageToAnyFileIsNamedAndNeverRestored(FileDamage damage) throws IOException {
        cluster.stop("us");
        Path data = dir.resolve("us");
        Trees.remove(data);
        Map<String, String> intact = FileDamage.digests(backup);
        assertThat(intact).containsKeys("backup", "SHA256SUMS", "visitor.key", "db/CURRENT");
        for (String name : intact.keySet()) {
            Path copy = FileDamage.copy(backup, dir.resolve("copy"));
            String what = "seed " + SEED + ", " + name + " at " + damage.apply(copy.resolve(name), random);
            Map<String, String> damaged = FileDamage.digests(copy);
            if (damaged.equals(intact)) {
                continue;
            }

            assertThat(BackupFiles.verify(copy))
                    .as(what)
                    .singleElement()
                    .asString()
                    .startsWith(copy.resolve(name) + " ");
            assertThatThrownBy(() -> new Restore(copy, data).run(), "%s", what)
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("is damaged (" + copy.resolve(name));
            assertThat(data.resolve("db")).as(what).doesNotExist();
            assertThat(FileDamage.digests(copy)).as(what).isEqualTo(damaged);
        }
        assertThatThrownBy(() -> cluster.bootstrap("us")).hasMessageContaining("run 'likewise restore' again");
        new Restore(backup, data).run();
        TestCluster.awaitTotals(200, cluster.start(cluster.config("us")));
    }

    @Test
    void allDamagedFilesAreNamed() throws IOException {
        List<Path> tables = tables(backup);
        for (Path table : tables) {
            FileDamage.TRUNCATION.apply(table, random);
        }
        assertThat(BackupFiles.verify(backup)).hasSameSizeAs(tables);
    }

    @Test
    void damagedStoreFailsItsBackupAndSparesEarlierOnes() throws IOException {
        for (Path table : tables(dir.resolve("us"))) {
            FileDamage.FLIPPED_BIT.apply(table, random);
        }

        assertThatThrownBy(() -> backUp("tuesday")).hasMessageContaining(".sst");
        assertThat(dir.resolve("tuesday")).doesNotExist();
        await().until(() -> us.view().health().issues().stream()
                .anyMatch(issue -> issue.alert().equals("LikewiseStoreDamaged")));
        assertThat(BackupFiles.verify(backup)).isEmpty();
    }

    @Test
    void backupTakesTheIntactCopyOfTheVisitorKey() throws IOException {
        FileDamage.ZEROED_BLOCK.apply(dir.resolve("us/visitor.key"), random);
        assertThat(backUp("tuesday").resolve("visitor.key")).hasSameBinaryContentAs(backup.resolve("visitor.key"));
    }

    @Test
    void filesThatOtherToolsAddAreNotDamage() throws IOException {
        Files.writeString(backup.resolve("notes.txt"), "before the upgrade");
        Files.writeString(backup.resolve("db/.DS_Store"), "icons");
        assertThat(BackupFiles.verify(backup)).isEmpty();
        new Restore(backup, dir.resolve("again")).run();
        assertThat(dir.resolve("again/db/.DS_Store"))
                .as("only verified files are restored")
                .doesNotExist();
    }

    @Test
    void adviceForTheLastCopyRecoversItsLikes() throws Exception {
        cluster.stop("us");
        Trees.remove(dir.resolve("us"));
        Files.delete(backup.resolve("db/CURRENT"));
        assertThatThrownBy(() -> new Restore(backup, dir.resolve("rejected")).run())
                .hasMessageContaining("copy its 'db' into a new directory, and restore that directory");

        FileDamage.copy(backup.resolve("db"), dir.resolve("copy/db"));
        new Restore(dir.resolve("copy"), dir.resolve("us")).run();
        Node again = cluster.start(cluster.config("us"));
        await().until(() -> again.view().notReady().isEmpty());
        assertThat(TestCluster.total(again)).isEqualTo(200);
    }
}

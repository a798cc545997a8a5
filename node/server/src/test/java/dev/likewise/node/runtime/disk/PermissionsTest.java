package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.common.Trees;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class PermissionsTest {
    @TempDir
    Path dir;

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    /** RocksDB's own files follow the umask, so their directory has to protect them. */
    private static void assertPrivate(Path tree) throws IOException {
        try (Stream<Path> all = Files.walk(tree)) {
            for (Path path :
                    all.filter(each -> !each.getParent().endsWith("db")).toList()) {
                assertThat(mode(path)).as("%s", path).isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------");
            }
        }
    }

    @Test
    void dataBackupsAndQuarantinedStoresAreOnlyForTheirOwner() throws Exception {
        Path data = Files.createDirectory(dir.resolve("us"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            cluster.bootstrap("eu");
            TestCluster.likes(us, 0, 1);
            cluster.awaitConverged();
            TestCluster.backUp(us, dir.resolve("backup"));
            cluster.stop("us");
            assertPrivate(data);

            Trees.remove(data);
            new Restore(dir.resolve("backup"), data).run();
            assertPrivate(data);

            // The node keeps a damaged store, with its report.
            Files.delete(data.resolve("db/CURRENT"));
            new Restore(data, data).run();
            TestCluster.join(cluster.start(cluster.config("us")), cluster.get("eu"));
            assertThat(QuarantinedStore.all(data).get(0).report()).isPresent();
        }
        assertPrivate(data);
    }
}

package dev.likewise.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.replication.wire.Chain;
import dev.likewise.testkit.Releases;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Guards the directory {@code simulations/compatibility}. */
class FrozenFixturesTest {
    /** Never change the digest of a final release. If a test of its fixtures fails, the code has broken a promise. */
    private static final Map<String, String> DIGESTS =
            Map.of("1.0", "23757ee864dce8194ec815dbc88dc2ffcdb9b4d466850b1ba4c404443cc42fd0");

    @Test
    void fixturesOfReleasesAreUnchanged() throws IOException {
        Map<String, String> found = new TreeMap<>();
        for (Path release : Releases.all()) {
            MessageDigest digest = Chain.sha256();
            try (Stream<Path> files = Files.list(release)) {
                for (Path file : files.sorted().toList()) {
                    digest.update(Files.readAllBytes(file));
                }
            }
            found.put(release.getFileName().toString(), HexFormat.of().formatHex(digest.digest()));
        }
        assertThat(found).as("see simulations/compatibility/README.md").isEqualTo(DIGESTS);
    }

    @Test
    void patchOfTheNextProtocolApplies() throws IOException {
        String patch = Files.readString(Repository.ROOT.resolve("simulations/compatibility/next-protocol.patch"));
        List<String> diffs =
                Stream.of(patch.split("(?m)^diff --git a/")).skip(1).toList();
        assertThat(diffs).isNotEmpty();
        for (String diff : diffs) {
            Path file = Repository.ROOT.resolve(diff.substring(0, diff.indexOf(' ')));
            if (diff.contains("\n--- /dev/null\n")) {
                assertThat(file).doesNotExist();
                continue;
            }
            String source = Files.readString(file);
            assertThat(Stream.of(diff.split("(?m)^@@.*\n")).skip(1).map(FrozenFixturesTest::before))
                    .as(
                            "the hunks for %s; update simulations/compatibility/next-protocol.patch as its first lines explain",
                            file)
                    .isNotEmpty()
                    .allMatch(source::contains);
        }
    }

    private static String before(String hunk) {
        return hunk.lines()
                .filter(line -> !line.startsWith("+"))
                .map(line -> line.isEmpty() ? line : line.substring(1))
                .collect(Collectors.joining("\n", "\n", "\n"));
    }
}

package dev.likewise.node.runtime.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.security.VisitorKeyFile;
import dev.likewise.replication.replica.Replica.StartMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DamagedMarkersTest {
    private final Random random = new Random(1);

    @TempDir
    Path dir;

    @ParameterizedTest
    @EnumSource
    void damageToEitherCopyChangesNothing(FileDamage damage) throws IOException {
        DataFiles files = new DataFiles(dir);
        for (String name : List.of("joining", "joining.copy")) {
            files.markJoining();
            damage.apply(dir.resolve(name), random);

            assertThat(files.isJoining()).isTrue();
            assertThat(files.startMode()).isEqualTo(StartMode.JOINING);
            files.markJoined();
            assertThat(dir).isEmptyDirectory();
        }
    }

    @ParameterizedTest
    @EnumSource(names = "REMOVAL", mode = EnumSource.Mode.EXCLUDE)
    void damageToBothCopiesFallsBackToTheSafeSide(FileDamage damage) throws IOException {
        DataFiles files = new DataFiles(dir);
        files.markJoining();
        files.markBackedUp(Instant.now(), true);
        files.markUnrecovered("0a");
        files.write(Rebootstrap.FILE, List.of("eu/eu-1/0a"));
        Files.createDirectories(files.quarantineDir("0a").resolve("db"));
        new DataFiles(files.quarantineDir("0a")).write(Rebootstrap.WHY, List.of("eu/eu-1/0a", "retired"));
        new LastFailure(files, "backup").fail("no space");
        for (String name : FileDamage.files(dir)) {
            damage.apply(dir.resolve(name), random);
        }

        assertThat(files.startMode()).isEqualTo(StartMode.JOINING);
        assertThat(files.backedUp()).contains(Instant.EPOCH);
        assertThat(files.unrecovered()).containsExactly("0a");
        assertThat(new LastFailure(files, "backup").reason()).isPresent();
        assertThatThrownBy(() -> Rebootstrap.inProgress(files)).isInstanceOf(DiskException.class);
    }

    @Test
    void noFlippedBitYieldsAnotherVisitorKey() throws IOException {
        VisitorKeyFile file = new VisitorKeyFile(dir.resolve("visitor.key"));
        file.repairOrCreate("s".repeat(43));
        file.saveSpare(Files.readAllLines(file.path()));
        byte[] intact = Files.readAllBytes(file.path());
        for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
            byte[] flipped = intact.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(file.path(), flipped, StandardOpenOption.WRITE);
            assertThat(new String(file.read().orElseThrow(), ISO_8859_1).strip())
                    .isEqualTo(new String(intact, ISO_8859_1).strip());
        }
    }
}

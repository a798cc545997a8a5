package dev.likewise.cli.consumer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.consumer.archive.Archive.Commit;
import dev.likewise.cli.consumer.archive.Archive.Manifest;
import dev.likewise.cli.consumer.archive.Archive.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an archive writes and deletes in a location that it may share with other files. */
class ArchiveTest {
    private static final byte[] FOREIGN = {1, 2, 3};

    @TempDir
    Path dir;

    private Archive archive;

    @BeforeEach
    void open() {
        archive = new Archive(new Directory(dir.resolve("cold")));
    }

    private Part upload(long commit, String content) throws IOException {
        byte[] packed = Archive.compress(List.of(content.getBytes(UTF_8)));
        Part part = Archive.partOf(commit, Instant.EPOCH, true, 0, packed);
        archive.writeManifest(new Manifest(commit, List.of(part)));
        archive.target().create(part.name(), packed);
        return part;
    }

    /** Commits a complete export, which makes all earlier commits obsolete. */
    private Part export(long number) throws IOException {
        return export(number, Instant.EPOCH);
    }

    private Part export(long number, Instant expires) throws IOException {
        Part part = upload(number, "export " + number);
        archive.append(new Commit(number, Instant.EPOCH, expires, "c", number, number, Instant.EPOCH, List.of(part)));
        return part;
    }

    @Test
    void locationWithOtherFilesIsRejectedAndLeftUnchanged() throws IOException {
        archive.target().create("exports/orders/000000000000.csv", FOREIGN);

        assertThatThrownBy(archive::prepare)
                .hasMessageContaining("is not empty and is not an archive (it contains 'exports')");
        assertThat(archive.target().topLevel()).containsExactly("exports");
    }

    @Test
    void theRootOfAFileSystemAndAnInterruptedStartCountAsEmpty() throws IOException {
        Files.createDirectories(dir.resolve("cold/lost+found"));
        Files.createFile(dir.resolve("cold/likewise-archive.123.partial"));

        archive.prepare();

        assertThat(archive.target().topLevel()).containsExactly("likewise-archive");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exports/orders/000000000000.csv",
                "exports/1970-01-01/shard-0000/000000000001-0123456789abcdef.ndjson.gz",
                "changes/000000000001.log",
                "commits/000000000000.json.gz",
                "manifests/000000000001-0123456789abcdef.json.gz"
            })
    void retentionKeepsAFileThatNoManifestLists(String foreign) throws IOException {
        archive.prepare();
        archive.target().create(foreign, FOREIGN);
        Part old = export(1);
        Part current = export(2);

        archive.dropExpired(Instant.EPOCH, Duration.ZERO);

        assertThat(archive.target().read(foreign)).isPresent();
        assertThat(archive.target().read(current.name())).isPresent();
        assertThat(archive.target().read(old.name())).isEmpty();
        assertThat(archive.has(1)).isFalse();
    }

    @Test
    void retentionKeepsAnUnexpiredCommitAndTheStateBeforeIt() throws IOException {
        Instant expires = Instant.EPOCH.plusSeconds(60);
        export(1);
        List<Part> kept = List.of(export(2), export(3, expires), export(4), export(5));

        archive.dropExpired(expires.minusMillis(1), Duration.ZERO);
        assertThat(archive.target().list("exports"))
                .containsExactlyInAnyOrderElementsOf(
                        kept.stream().map(Part::name).toList());

        archive.dropExpired(expires, Duration.ZERO);
        assertThat(archive.target().list("exports")).containsExactly(kept.get(3).name());
    }

    /** These files contain user IDs too, so erasure depends on their deletion. */
    @Test
    void retentionDeletesWhatAKilledWriterNeverCommitted() throws IOException {
        Part orphan = upload(1, "never committed");
        Files.createFile(dir.resolve("cold").resolve(orphan.name() + ".123.partial"));
        export(1);
        Part current = export(2);

        archive.dropExpired(Instant.EPOCH, Duration.ZERO);

        assertThat(archive.target().list("exports")).containsExactly(current.name());
        assertThat(archive.target().list("manifests")).hasSize(1);
    }

    @Test
    void deletingTheLastFileBelowASymbolicLinkKeepsTheLink() throws IOException {
        archive.prepare();
        Path link = Files.createSymbolicLink(dir.resolve("cold/exports"), Files.createDirectory(dir.resolve("big")));

        archive.target().delete(List.of(export(1).name()));

        assertThat(link).isSymbolicLink();
        assertThat(dir.resolve("big")).isEmptyDirectory();
    }
}

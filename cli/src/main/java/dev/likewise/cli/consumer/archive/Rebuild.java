package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.cli.consumer.MergedRegisters;
import dev.likewise.cli.consumer.archive.Archive.Commit;
import dev.likewise.cli.consumer.archive.Archive.Part;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the latest complete export of an archive and the changes after it, one file at a time. Not thread-safe.
 *
 * @param registers receives everything that is read
 * @param originCheck first receives the archive's cursor, which identifies its cluster, and may throw
 */
public record Rebuild(MergedRegisters registers, Consumer<String> originCheck) {
    /**
     * Reads and verifies all files that the rebuild needs.
     *
     * @param target is closed afterward
     * @param until if present, later commits are ignored
     * @param summary receives a summary of the archive's contents
     * @return the time of the last commit
     * @throws Failure if a file is missing or damaged, or if the archive has no complete export
     */
    public Instant read(
            ArchiveStorage target, Optional<Instant> until, Consumer<String> summary, Consumer<String> progress) {
        try (target) {
            return read(new Archive(target), until, summary, progress);
        } catch (IOException e) {
            throw ArchiveOptions.unusable("archive", target.toString(), e);
        }
    }

    private Instant read(Archive archive, Optional<Instant> until, Consumer<String> note, Consumer<String> progress)
            throws IOException {
        archive.checkFormat();
        Optional<Instant> lastGoodTime = Optional.empty();
        try {
            Commit head = until.isPresent() ? archive.newestUntil(until.get()) : archive.newest();
            if (head.exportFirst() == 0) {
                throw Failure.usage(archive.target() + " has no complete export"
                        + (until.isPresent()
                                ? " of that time: specify a later --until"
                                : ": let 'likewise archive' finish one"));
            }
            originCheck.accept(head.cursor());
            lastGoodTime = Optional.of(head.exportedAt());
            long changes = 0;
            for (long number = head.exportFirst(); number <= head.number(); number++) {
                Commit commit = archive.commit(number);
                boolean isExport = number <= head.exportLast();
                for (Part part : commit.files()) {
                    // Export files in later commits belong to an export that never completed.
                    if (part.isExport() == isExport) {
                        List<FeedLine> some = archive.read(part);
                        some.forEach(registers::merge);
                        changes += isExport ? 0 : some.size();
                    }
                }
                lastGoodTime = number >= head.exportLast() ? Optional.of(commit.at()) : lastGoodTime;
                progress.accept(number == head.number() ? "" : Text.count(head.number() - number, "commit") + " left");
            }
            note.accept("the archive has an export of " + Text.time(head.exportedAt()) + ", and "
                    + Text.count(changes, "change") + " up to " + Text.time(head.at()));
            return head.at();
        } catch (Archive.DamagedArchiveException e) {
            throw new Failure(
                    e.exitCode(),
                    e.getMessage()
                            + ", so nothing was imported: restore the file from a copy, or choose an earlier time with --until "
                            + lastGoodTime.map(Text::time).orElse("DATE"),
                    e);
        }
    }
}

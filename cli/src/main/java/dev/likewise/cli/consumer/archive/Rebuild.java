package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.consumer.archive.Archive.Commit;
import dev.likewise.cli.consumer.archive.Archive.Part;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Change;
import dev.likewise.node.http.admin.DumpLine;
import dev.likewise.node.json.JsonText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/**
 * Folds the newest complete export of an archive, and the changes after it, into the registers that win. They are kept in
 * a scratch RocksDB, so only one file of the archive is in memory. For one thread.
 */
public final class Rebuild implements AutoCloseable {
    private static final int BLOOM_BITS = 10;

    // The first byte of a key.
    /** relation, subject, 0, member → the change that wins. */
    private static final byte REGISTERS = 'r';
    /** The id of a comment → relation, subject. Lines about a comment need its post, which may be in another shard. */
    private static final byte PLACES = 'p';

    /** Takes the lines of the import. */
    @FunctionalInterface
    public interface Lines {
        void add(DumpLine line) throws IOException;
    }

    private final Path directory;
    private final BloomFilter bloom = new BloomFilter(BLOOM_BITS);
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setAvoidFlushDuringShutdown(true)
            .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(bloom));
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final RocksDB db;

    private Rebuild(Path directory) {
        this.directory = directory;
        try {
            db = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            closeOptions();
            throw failed(e);
        }
    }

    /** @param directory for the scratch files; it must not exist, and the caller removes it after {@link #close} */
    public static Rebuild in(Path directory) {
        RocksDB.loadLibrary();
        return new Rebuild(directory);
    }

    /**
     * Reads and checks all files that the rebuild needs.
     *
     * @param until if present, later commits are left out
     * @param note is told what the archive has
     * @return when the last commit was made
     * @throws Failure if a file is missing or damaged, or if the archive has no complete export
     */
    public Instant read(
            String place,
            ArchiveOptions access,
            Optional<Instant> until,
            Consumer<String> note,
            Consumer<String> progress) {
        try (Target target = access.open(place)) {
            return read(new Archive(target), until, note, progress);
        } catch (IOException e) {
            throw ArchiveOptions.unusable(place, e);
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    private Instant read(Archive archive, Optional<Instant> until, Consumer<String> note, Consumer<String> progress)
            throws IOException, RocksDBException {
        archive.checkFormat();
        Optional<Instant> whole = Optional.empty();
        try {
            Commit head = until.isPresent() ? archive.newestUntil(until.get()) : archive.newest();
            if (head.exportFirst() == 0) {
                throw Failure.usage(archive.target() + " has no complete export"
                        + (until.isPresent()
                                ? " of that time: give a later --until"
                                : ": let 'likewise archive' finish one"));
            }
            whole = Optional.of(head.exportedAt());
            long changes = 0;
            for (long number = head.exportFirst(); number <= head.number(); number++) {
                Commit commit = archive.commit(number);
                boolean isExport = number <= head.exportLast();
                for (Part part : commit.files()) {
                    // Later files of an export are those of one that was never complete.
                    if (part.isExport() == isExport) {
                        List<Change> some = archive.read(part);
                        fold(some);
                        changes += isExport ? 0 : some.size();
                    }
                }
                whole = number >= head.exportLast() ? Optional.of(commit.at()) : whole;
                progress.accept(number == head.number() ? "" : Text.count(head.number() - number, "commit") + " left");
            }
            note.accept("the archive has an export of " + JsonText.time(head.exportedAt()) + ", and "
                    + Text.count(changes, "change") + " up to " + JsonText.time(head.at()));
            return head.at();
        } catch (Archive.Damage e) {
            throw new Failure(
                    e.exitCode(),
                    e.getMessage()
                            + ", so nothing was imported: put a copy of the file back, or go back in time with --until "
                            + whole.map(JsonText::time).orElse("DATE"),
                    e);
        }
    }

    private void fold(List<Change> changes) throws RocksDBException {
        for (Change change : changes) {
            RegisterKey register = change.key();
            Subject subject = register.subject();
            byte[] key = key(REGISTERS, subject.relation(), subject.id() + '\0' + register.member());
            byte[] held = db.get(key);
            if (held == null || change.winsOver(Change.decode(held).get(0))) {
                db.put(unlogged, key, Change.encode(List.of(change)));
                if (Relation.holdsComments(subject.relation()) && change.present()) {
                    db.put(unlogged, key(PLACES, 0, register.member()), key(PLACES, subject.relation(), subject.id()));
                } else if (Relation.holdsComments(subject.relation())) {
                    db.delete(unlogged, key(PLACES, 0, register.member()));
                }
            }
        }
    }

    /** Gives a line for each register that is present. */
    public void writeTo(Lines lines) throws IOException {
        try (RocksIterator at = db.newIterator()) {
            for (at.seek(new byte[] {REGISTERS}); at.isValid(); at.next()) {
                Change change = Change.decode(at.value()).get(0);
                DumpLine.Held held = new DumpLine.Held(
                        change.key(),
                        change.weight(),
                        change.kind(),
                        change.body(),
                        change.since(),
                        change.version().time());
                Optional<DumpLine> line = DumpLine.of(held, this::placeOf);
                if (line.isPresent()) {
                    lines.add(line.get());
                }
            }
            at.status();
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    private Optional<Subject> placeOf(String comment) {
        try {
            return Optional.ofNullable(db.get(key(PLACES, 0, comment)))
                    .map(place ->
                            new Subject(place[1], new String(place, 2, place.length - 2, StandardCharsets.UTF_8)));
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    private static byte[] key(byte table, int relation, String text) {
        byte[] bytes = Ids.utf8(text);
        return ByteBuffer.allocate(2 + bytes.length)
                .put(table)
                .put((byte) relation)
                .put(bytes)
                .array();
    }

    private Failure failed(RocksDBException e) {
        return Failure.usage("cannot use " + directory + " (" + e.getMessage() + "): give another --scratch", e);
    }

    @Override
    public void close() {
        db.close();
        closeOptions();
    }

    private void closeOptions() {
        unlogged.close();
        options.close();
        bloom.close();
    }
}

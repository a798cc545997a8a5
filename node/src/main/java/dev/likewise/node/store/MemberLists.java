package dev.likewise.node.store;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows of {@code members}, written behind the answer (ADR 0023). Safe for all threads.
 *
 * <p>The users of one commit are far apart in the memtable, so each row would miss the processor's caches. Therefore a
 * commit writes all its changes as one {@link Note}. Later, another thread sorts the changes of many notes, writes the
 * rows, and erases the notes.
 *
 * <p>Invariant: the lists are the rows with all stored notes applied in order. Applying a note twice does no harm, so
 * this holds after a crash at any point. All reads apply the notes, so nobody sees the delay.
 */
final class MemberLists {
    /** The rows are written when this many changes wait. */
    static final int CHANGES_DUE = 32_768;

    /** The rows are also written when this many notes wait, because each read looks at each note. */
    static final int NOTES_DUE = 1_024;

    /** If this many times as much waits, a commit writes the rows first. That bounds the memory. */
    static final int OVERDUE = 4;

    /** Few enough that a commit waits less than a millisecond for one such write. */
    private static final int ROWS_A_WRITE = 256;

    private static final int BYTES_A_ROW = 48;
    private static final int SCAN_GROWTH = 16;
    private static final byte[] NO_VALUE = {};
    private static final Logger LOG = LoggerFactory.getLogger(MemberLists.class);

    private final Database database;
    private final IntFunction<BatchWriter> batches;
    private final Consumer<byte[]> writes;
    private final Executor behind;
    private final RowDamage damage;

    /** The stored notes. One writer makes all changes of a row, so these are in order. */
    private final Queue<Note> waiting = new ConcurrentLinkedQueue<>();

    private final AtomicInteger waitingNotes = new AtomicInteger();
    private final AtomicInteger waitingChanges = new AtomicInteger();
    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /**
     * Reads the notes that a crash has left.
     *
     * @param batches makes an empty batch of some capacity
     * @param writes writes a batch, or throws {@link StoreException}
     * @param behind runs the writing of rows
     */
    MemberLists(
            Database database,
            IntFunction<BatchWriter> batches,
            Consumer<byte[]> writes,
            Executor behind,
            RowDamage damage) {
        this.damage = damage;
        this.database = database;
        this.batches = batches;
        this.writes = writes;
        this.behind = behind;
        database.scan(Family.META, Keys.NOTES, Keys.after(Keys.NOTES), true, (key, value) -> {
            Note note = Note.read(key, value);
            lastNumber.set(note.number);
            remember(note);
            return true;
        });
    }

    /**
     * An empty note for one commit. Blocks if the rows are overdue.
     *
     * @throws StoreException if overdue rows cannot be written
     */
    Note newNote(int expectedChanges) {
        if (isDue(OVERDUE)) {
            writeRows();
        }
        return new Note(lastNumber.incrementAndGet(), expectedChanges);
    }

    /** Call this when the batch with the note is written, before its commit returns. */
    void written(Note note) {
        if (note.size > 0) {
            remember(note);
            if (isDue(1) && scheduled.compareAndSet(false, true)) {
                behind.execute(this::tryToWriteRows);
            }
        }
    }

    private void remember(Note note) {
        waiting.add(note);
        waitingNotes.incrementAndGet();
        waitingChanges.addAndGet(note.size);
    }

    private boolean isDue(int times) {
        return waitingChanges.get() >= times * CHANGES_DUE || waitingNotes.get() >= times * NOTES_DUE;
    }

    /** Writes the rows of all notes. If the store fails or is closed, the notes stay, and nothing is lost. Blocks. */
    void tryToWriteRows() {
        try {
            writeRows();
        } catch (StoreException | IllegalStateException e) {
            // WritePath has reported a failure, and the next commit or sync meets it too.
            LOG.debug("The rows of members stay in their notes: {}", e.getMessage());
        } finally {
            scheduled.set(false);
        }
    }

    /** As {@link #tryToWriteRows}, but throws {@link StoreException} if the store fails. */
    synchronized void writeRows() {
        List<Note> notes = List.copyOf(waiting);
        if (notes.isEmpty()) {
            return;
        }
        List<Change> changes = new ArrayList<>();
        notes.forEach(note -> note.forEach(changes::add));
        // The sort is stable, so the last change of a row is written last.
        changes.sort(Change::compare);
        for (int from = 0; from < changes.size(); from += ROWS_A_WRITE) {
            write(changes.subList(from, Math.min(changes.size(), from + ROWS_A_WRITE)));
        }
        erase(notes);
        waitingChanges.addAndGet(-changes.size());
    }

    private void write(List<Change> changes) {
        BatchWriter batch = batches.apply(changes.size() * BYTES_A_ROW);
        for (Change change : changes) {
            batch.key().raw(change.row());
            if (change.there()) {
                batch.put(Family.MEMBERS, NO_VALUE);
            } else {
                batch.delete(Family.MEMBERS);
            }
        }
        writes.accept(batch.toBytes());
    }

    /** Needs no sync before it: a crash keeps a prefix of the writes, so it never keeps this one without the rows. */
    private void erase(List<Note> oldest) {
        BatchWriter batch = batches.apply(oldest.size() * BYTES_A_ROW);
        for (Note note : oldest) {
            Keys.note(batch.key(), note.number);
            batch.delete(Family.META);
        }
        writes.accept(batch.toBytes());
        oldest.forEach(note -> waiting.remove());
        waitingNotes.addAndGet(-oldest.size());
    }

    /** A page of all lists. */
    List<MemberRow> page(Optional<MemberRow> after, int limit) {
        return page(
                List.copyOf(waiting),
                after.map(MemberLists::keyAfter).orElse(NO_VALUE),
                Keys.BEYOND_MEMBERS,
                true,
                limit);
    }

    /** A page of one list. */
    List<MemberRow> page(String member, int relation, Optional<MemberRow> after, int limit) {
        byte[] list = Keys.memberList(Keys.buffer(), member, relation).toBytes();
        List<Note> notes = waiting.stream().filter(note -> note.mayName(member)).toList();
        return page(notes, after.map(MemberLists::keyAfter).orElse(list), Keys.after(list), false, limit);
    }

    /** @param notes taken before the rows are read; in the other order, a change could be missing in both */
    private List<MemberRow> page(List<Note> notes, byte[] first, byte[] end, boolean once, int limit) {
        NavigableSet<byte[]> rows = new TreeSet<>(Arrays::compareUnsigned);
        byte[] from = first;
        // Notes may erase rows of a full page. Each further scan is much longer, because each applies all notes.
        for (long more = limit; rows.size() < limit && Arrays.compareUnsigned(from, end) < 0; more *= SCAN_GROWTH) {
            long enough = rows.size() + more;
            database.scan(
                    Family.MEMBERS,
                    from,
                    end,
                    once,
                    (key, value) -> !isReadable(key) || (rows.add(key) && rows.size() < enough));
            byte[] to = rows.size() < enough ? end : Keys.next(Keys.buffer().raw(rows.last()));
            for (Note note : notes) {
                note.applyTo(rows, from, to);
            }
            from = to;
        }
        return rows.stream()
                .limit(limit)
                .map(key -> Family.MEMBERS.decode(key, () -> Keys.member(key)))
                .toList();
    }

    private boolean isReadable(byte[] key) {
        return damage.decodeOrSkip(Family.MEMBERS, key, () -> Keys.member(key)).isPresent();
    }

    private static byte[] keyAfter(MemberRow row) {
        return Keys.next(Keys.member(Keys.buffer(), row.key(), row.time()));
    }

    /** Tells whether a row existed at a pinned moment. Reads the notes of that moment once. */
    static Predicate<MemberRow> at(Database.Pin pin) {
        Map<ByteBuffer, Boolean> noted = new HashMap<>();
        pin.scan(Family.META, Keys.NOTES, Keys.after(Keys.NOTES), (key, value) -> {
            Note.read(key, value).forEach(change -> noted.put(ByteBuffer.wrap(change.row()), change.there()));
            return true;
        });
        return row -> {
            byte[] key = Keys.member(Keys.buffer(), row.key(), row.time()).toBytes();
            Boolean there = noted.get(ByteBuffer.wrap(key));
            return there != null ? there : pin.get(Family.MEMBERS, key) != null;
        };
    }

    /**
     * Writes the row with this key, or erases it.
     *
     * @param head the first eight bytes of the key, which decide most comparisons
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Change(long head, byte[] row, boolean there) {
        Change(byte[] row, boolean there) {
            this(new ByteReader(row).u64(), row, there);
        }

        static int compare(Change a, Change b) {
            return a.head != b.head ? Long.compareUnsigned(a.head, b.head) : Arrays.compareUnsigned(a.row, b.row);
        }
    }

    /**
     * The changes of one commit, as one row of {@code meta}. Each change is the length of a key of {@code members}
     * (varint), that key, and 1 to write it or 0 to erase it (1 byte). A note does not change once it is written.
     */
    static final class Note {
        private final long number;
        private final ByteWriter changes;
        private final ByteWriter row = new ByteWriter(BYTES_A_ROW);

        /** The hash of each change's member. With these, a read of one list skips nearly all notes. */
        private int[] members;

        private int size;

        private Note(long number, int expectedChanges) {
            this.number = number;
            this.changes = new ByteWriter(expectedChanges * BYTES_A_ROW);
            this.members = new int[expectedChanges];
        }

        private static Note read(byte[] key, byte[] value) {
            return Family.META.decode(key, () -> {
                Note note = new Note(Keys.lastLong(key), 0);
                forEach(new ByteReader(value), change -> {
                    MemberRow row = Keys.member(change.row());
                    note.add(row.key(), row.time(), change.there());
                });
                return note;
            });
        }

        /** Notes that the row of a register is written or erased. Of two changes of one row, the later one wins. */
        void add(RegisterKey key, HybridTimestamp since, boolean there) {
            Keys.member(row.clear(), key, since);
            changes.varint(row.size()).raw(row).u8(there ? 1 : 0);
            if (size == members.length) {
                members = Arrays.copyOf(members, 2 * size + 1);
            }
            members[size++] = key.member().hashCode();
        }

        /** Adds this note to a batch, unless it is empty. */
        void addTo(BatchWriter batch) {
            if (size > 0) {
                Keys.note(batch.key(), number);
                batch.put(Family.META, changes);
            }
        }

        private boolean mayName(String member) {
            int hash = member.hashCode();
            for (int i = 0; i < size; i++) {
                if (members[i] == hash) {
                    return true;
                }
            }
            return false;
        }

        /** Applies the changes from one key, inclusive, to another, exclusive. */
        private void applyTo(Set<byte[]> rows, byte[] from, byte[] to) {
            forEach(change -> {
                if (Arrays.compareUnsigned(change.row(), from) < 0 || Arrays.compareUnsigned(change.row(), to) >= 0) {
                    return;
                }
                if (change.there()) {
                    rows.add(change.row());
                } else {
                    rows.remove(change.row());
                }
            });
        }

        private void forEach(Consumer<Change> visitor) {
            forEach(new ByteReader(changes.toBytes()), visitor);
        }

        private static void forEach(ByteReader in, Consumer<Change> visitor) {
            while (in.hasMore()) {
                visitor.accept(new Change(in.raw(in.count()), in.u8() != 0));
            }
        }
    }
}

package dev.likewise.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.StoreException;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whenever the rows are written, and wherever that ends, readers see what the commits said. */
class MemberListsTest {
    @TempDir
    private Path dir;

    private final SplittableRandom random = new SplittableRandom(23);
    private final NavigableSet<MemberRow> expected = new TreeSet<>();
    private final List<Runnable> behind = new ArrayList<>();
    private Database database;
    private MemberLists lists;
    private Runnable beforeWrite = () -> {};

    @BeforeEach
    void open() {
        StoreFiles.create(dir).close();
        database = new DataDirectory(dir).open(StoreFiles.SMALL);
        restart();
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    @Slow
    void readersSeeAllCommitsWhileRowsAreWrittenAndAfterACrashAtAnyWrite() {
        beforeWrite = () -> {
            commitSome();
            assertReadersSeeAll();
            if (random.nextInt(4) == 0) {
                throw new StoreException("planted", null);
            }
        };
        for (int round = 0; round < 25; round++) {
            for (int i = random.nextInt(30); i > 0; i--) {
                commitSome();
            }
            lists.tryToWriteRows();
            if (random.nextBoolean()) {
                restart();
            }
            assertReadersSeeAll();
        }
        beforeWrite = () -> {};
        lists.tryToWriteRows();
        assertThat(notes()).isEmpty();
        assertReadersSeeAll();
    }

    @Test
    void aShortPageBehindManyErasedRowsNeedsFewScans() {
        for (boolean there : List.of(true, false)) {
            lists.tryToWriteRows();
            commit(IntStream.range(0, 2_000).boxed().collect(Collectors.toMap(n -> row(n), n -> there)));
        }
        long before = database.reads();
        assertThat(lists.page(Optional.empty(), 1)).isEmpty();
        assertThat(database.reads() - before).isLessThan(10);
    }

    @Test
    void aMomentKeepsItsRowsWhenItsNotesAreErased() {
        commit(Map.of(row(1), true));
        try (Database.Pin pin = database.pin()) {
            commit(Map.of(row(1), false, row(2), true));
            lists.tryToWriteRows();
            assertThat(MemberLists.at(pin)).accepts(row(1)).rejects(row(2));
        }
    }

    @Test
    void manyChangesAreWrittenBehindTheirCommit() {
        commit(IntStream.range(1, MemberLists.CHANGES_DUE).boxed().collect(Collectors.toMap(n -> row(n), n -> true)));
        assertThat(behind).isEmpty();
        commit(Map.of(row(0), true));
        assertThat(notes()).hasSize(2);
        behind.remove(0).run();
        assertThat(notes()).isEmpty();
        commit(Map.of(row(0), false));
        assertThat(behind).isEmpty();
    }

    @Test
    void aCommitWritesOverdueRowsItselfOrFails() {
        for (int n = 0; n < MemberLists.OVERDUE * MemberLists.NOTES_DUE; n++) {
            commit(Map.of(row(n), true));
        }
        assertThat(behind).hasSize(1);
        beforeWrite = () -> {
            throw new StoreException("planted", null);
        };
        assertThatThrownBy(this::commitSome).isInstanceOf(StoreException.class);
        beforeWrite = () -> {};
        commitSome();
        assertThat(notes()).hasSize(1);
    }

    @Test
    void theBytesOfANoteNeverChange() {
        commit(Map.of(new MemberRow("u", new HybridTimestamp(1), Subject.post("p")), true));
        assertThat(notes()).containsExactly("6e6f74652f0000000000000001 0c750001fffffffffffffffe7001");
    }

    private void assertReadersSeeAll() {
        int limit = 1 + random.nextInt(20);
        assertPages(after -> lists.page(after, limit), limit, List.copyOf(expected));
        String member = row(random.nextInt(100)).member();
        assertPages(
                after -> lists.page(member, Relation.LIKE, after, 2),
                2,
                expected.stream().filter(row -> row.member().equals(member)).toList());
        try (Database.Pin pin = database.pin()) {
            assertThat(IntStream.range(0, 200)
                            .mapToObj(n -> row(n))
                            .filter(MemberLists.at(pin))
                            .sorted()
                            .toList())
                    .isEqualTo(List.copyOf(expected));
        }
    }

    private static void assertPages(
            Function<Optional<MemberRow>, List<MemberRow>> pages, int limit, List<MemberRow> all) {
        for (int from = 0; from <= all.size(); from += limit) {
            assertThat(pages.apply(from == 0 ? Optional.empty() : Optional.of(all.get(from - 1))))
                    .isEqualTo(all.subList(from, Math.min(all.size(), from + limit)));
        }
    }

    private static MemberRow row(int n) {
        return new MemberRow("ü" + n % 13, HybridTimestamp.ofMicros(n % 7), Subject.post("p" + n));
    }

    private void commitSome() {
        Map<MemberRow, Boolean> changes = new HashMap<>();
        random.ints(1 + random.nextInt(40), 0, 200).forEach(n -> changes.put(row(n), random.nextBoolean()));
        commit(changes);
    }

    private void commit(Map<MemberRow, Boolean> changes) {
        MemberLists.Note note = lists.newNote(0);
        changes.forEach((row, there) -> {
            note.add(row.key(), row.time(), there);
            expected.remove(row);
            if (there) {
                expected.add(row);
            }
        });
        BatchWriter batch = batch(0);
        note.addTo(batch);
        write(batch.toBytes());
        lists.written(note);
    }

    private void restart() {
        lists = new MemberLists(
                database,
                this::batch,
                batch -> {
                    beforeWrite.run();
                    write(batch);
                },
                behind::add,
                new RowDamage());
    }

    private BatchWriter batch(int capacity) {
        return new BatchWriter(database::familyNumber, capacity);
    }

    private void write(byte[] batch) {
        new WritePath(dir, database).write(batch);
    }

    private List<String> notes() {
        List<String> found = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        database.scan(
                Keys.Family.META,
                Keys.NOTES,
                Keys.after(Keys.NOTES),
                true,
                (key, value) -> found.add(hex.formatHex(key) + " " + hex.formatHex(value)));
        return found;
    }
}

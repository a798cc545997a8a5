package dev.likewise.replication.store;

import static dev.likewise.replication.store.CommitBuilder.liked;
import static dev.likewise.replication.store.CommitBuilder.unliked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The element index, and point lookups in read snapshots. */
abstract class ElementIndexConformance extends RegisterConformance {
    private static ElementRow row(RegisterKey key, long micros) {
        return ElementRow.of(key, HybridTimestamp.ofMicros(micros));
    }

    /** All rows, read a few at a time. */
    List<ElementRow> elementRows(int limit) {
        List<ElementRow> all = new ArrayList<>();
        List<ElementRow> piece = store.elementRows(Optional.empty(), limit);
        while (!piece.isEmpty()) {
            assertThat(piece).hasSizeLessThanOrEqualTo(limit);
            all.addAll(piece);
            piece = store.elementRows(Optional.of(piece.get(piece.size() - 1)), limit);
        }
        return all;
    }

    @Test
    void eachPresentRegisterHasOneRowAndNothingElseHas() {
        draft(0).put(KEY, liked(A, 1)).commit();
        draft(0).put(RegisterKey.like("gone", "user"), unliked(A, 2, 1)).commit();
        assertThat(elementRows(10)).containsExactly(row(KEY, 1));
        draft(0).put(KEY, liked(B, 5)).commit();
        assertThat(elementRows(10)).containsExactly(row(KEY, 5));
        draft(0).put(KEY, unliked(B, 6, 2)).commit();
        assertThat(elementRows(10)).isEmpty();
    }

    private static StoredRegister holding(int kind, Body body) {
        Stamp stamp = new Stamp(HybridTimestamp.ofMicros(1), A);
        return StoredRegister.of(CountingRule.tap(LwwRegister.NEVER, 1, kind, body, stamp.time(), stamp), 1);
    }

    private void putComment(RegisterKey key, CommentStatus status) {
        draft(0).put(key, holding(status.kind(), new Comment(status, "ann", "text").body(1)))
                .commit();
    }

    private List<RegisterKey> sourcesOf(String element, Relation relation) {
        return store.elementRows(element, relation, Optional.empty(), 10).stream()
                .map(ElementRow::key)
                .toList();
    }

    @Test
    void derivedRowsFollowTheirRegisters() {
        RegisterKey comment = new RegisterKey(Subject.comments("post"), "c");
        RegisterKey later = new RegisterKey(Subject.replies("p", "a"), "c1");
        ReportedText text = new ReportedText("ann", "text");
        RegisterKey copy = text.key("post", "c");
        putComment(later, CommentStatus.FILTERED);
        putComment(comment, CommentStatus.PENDING);
        draft(1).put(copy, holding(0, text.body())).commit();
        assertThat(sourcesOf(Relation.FLAG, Relation.QUEUE)).containsExactly(comment, copy, later);
        assertThat(sourcesOf(Relation.FLAG, Relation.RECENT)).containsExactly(comment, later);
        assertThat(elementRows(1)).hasSize(11).isSorted();

        putComment(comment, CommentStatus.VISIBLE);
        assertThat(sourcesOf(Relation.FLAG, Relation.QUEUE)).containsExactly(copy, later);
        assertThat(sourcesOf("ann", Relation.WROTE)).containsExactly(comment, copy, later);

        putComment(comment, CommentStatus.DELETED);
        draft(0).put(later, unliked(A, 2, 2)).commit();
        assertThat(sourcesOf("ann", Relation.WROTE)).containsExactly(copy);
        draft(1).put(copy, StoredRegister.NONE).commit();
        assertThat(elementRows(10)).containsExactly(row(comment, 1));
    }

    @Test
    void malformedCommentHasNoDerivedRows() {
        RegisterKey truncated = new RegisterKey(Subject.comments("post"), "c1");
        RegisterKey invalidAuthor = new RegisterKey(Subject.comments("post"), "c2");
        int kind = CommentStatus.PENDING.kind();
        draft(0).put(truncated, holding(kind, Body.of(1, new byte[] {9})))
                .put(invalidAuthor, holding(kind, new Comment(CommentStatus.PENDING, "a\0b", "text").body(1)))
                .commit();

        assertThat(elementRows(10)).containsExactly(row(truncated, 1), row(invalidAuthor, 1));
    }

    @Test
    void rowsOfAllShardsArePagedInOneOrder() {
        List<ElementRow> expected = new ArrayList<>();
        List<RegisterKey> keys = SampleIds.keys();
        for (int shard = 0; shard < SHARDS; shard++) {
            CommitBuilder draft = draft(shard);
            for (int i = shard; i < keys.size(); i += SHARDS) {
                draft.put(keys.get(i), StoredRegister.NONE, liked(A, 1 + i % 7));
                expected.add(row(keys.get(i), 1 + i % 7));
            }
            draft.commit();
        }
        expected.sort(null);
        assertThat(elementRows(100)).isEqualTo(expected);
        assertThat(elementRows(1_000_000)).isEqualTo(expected);
    }

    @Test
    void oneListHasItsOwnRowsOnlyNewestFirst() {
        List<ElementRow> expected = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            RegisterKey key = RegisterKey.like("post" + i, "user");
            draft(i % SHARDS).put(key, StoredRegister.NONE, liked(A, 1 + i % 7)).commit();
            expected.add(row(key, 1 + i % 7));
        }
        for (String neighbor : List.of("use", "user1", "usex")) {
            draft(0).put(RegisterKey.like("post", neighbor), liked(A, 3)).commit();
        }
        draft(1).put(new RegisterKey(new Subject(Relation.AUTHOR, "other"), "user"), liked(A, 2))
                .commit();
        expected.sort(null);

        List<ElementRow> found = new ArrayList<>();
        Optional<ElementRow> last = Optional.empty();
        for (List<ElementRow> piece = store.elementRows("user", Relation.LIKE, last, 3);
                !piece.isEmpty();
                piece = store.elementRows("user", Relation.LIKE, last, 3)) {
            assertThat(piece).hasSizeLessThanOrEqualTo(3);
            found.addAll(piece);
            last = Optional.of(piece.get(piece.size() - 1));
        }
        assertThat(found).isEqualTo(expected);
        assertThat(store.elementRows("nobody", Relation.LIKE, Optional.empty(), 3))
                .isEmpty();
    }

    @Test
    void repairedRowsAreWrittenRegardlessOfRegisters() {
        RegisterKey other = RegisterKey.like("other", "user");
        draft(0).put(KEY, liked(A, 1)).commit();
        draft(0).memberRow(row(KEY, 1), false).memberRow(row(other, 7), true).commit();
        assertThat(elementRows(10)).containsExactly(row(other, 7));
        draft(0).memberRow(row(KEY, 1), true).memberRow(row(other, 7), false).commit();
        assertThat(elementRows(10)).containsExactly(row(KEY, 1));
        assertThat(register(0, KEY)).isEqualTo(liked(A, 1));
        draft(0).memberRow(row(KEY, 1), true).memberRow(row(other, 7), false).commit();
        assertThat(elementRows(10)).containsExactly(row(KEY, 1));
    }

    @Test
    void repairedRowsOverrideDerivedRows() {
        draft(0).put(KEY, liked(A, 1)).commit();
        draft(0).put(KEY, liked(A, 2))
                .memberRow(row(KEY, 1), true)
                .memberRow(row(KEY, 2), false)
                .commit();
        assertThat(elementRows(10)).containsExactly(row(KEY, 1));
    }

    @Test
    void repairedRowsAreAsDurableAsTheirCommit() {
        draft(0).put(KEY, liked(A, 1)).commit();
        draft(0).memberRow(row(KEY, 1), false).commit();
        store.sync();
        store = crash(store);
        assertThat(elementRows(10)).isEmpty();
        draft(0).memberRow(row(KEY, 1), true).commit();
        store = reopen(store);
        assertThat(elementRows(10)).containsExactly(row(KEY, 1));
    }

    @Test
    void readSnapshotSupportsPointLookups() {
        RegisterKey absent = RegisterKey.like("post", "nobody");
        draft(0).put(KEY, liked(A, 1))
                .counterEntry(POST, A, new CounterEntry(1, 0))
                .commit();
        try (ShardReadSnapshot readSnapshot = store.shard(0).readSnapshot()) {
            draft(0).put(KEY, unliked(A, 2, 1))
                    .counterEntry(POST, A, new CounterEntry(1, 1))
                    .counterEntry(POST, B, new CounterEntry(3, 0))
                    .commit();
            assertThat(readSnapshot.registers(List.of(absent, KEY))).containsExactly(StoredRegister.NONE, liked(A, 1));
            assertThat(readSnapshot.counterEntries(POST)).isEqualTo(PnVector.EMPTY.with(A, new CounterEntry(1, 0)));
            assertThat(readSnapshot.counterEntries(Subject.post("pos"))).isEqualTo(PnVector.EMPTY);
            assertThat(readSnapshot.elementRows(List.of(row(KEY, 1), row(KEY, 2), row(absent, 1))))
                    .containsExactly(row(KEY, 1));
        }
        try (ShardReadSnapshot later = store.shard(0).readSnapshot()) {
            assertThat(later.elementRows(List.of(row(KEY, 1)))).isEmpty();
        }
    }

    @Test
    void readSnapshotPagesThroughOneSubject() {
        List<RegisterKey> keys = SampleIds.keys();
        CommitBuilder draft = draft(0);
        keys.forEach(key -> draft.put(key, StoredRegister.NONE, liked(A, 1)));
        draft.commit();
        try (ShardReadSnapshot readSnapshot = store.shard(0).readSnapshot()) {
            for (Subject subject : SampleIds.subjects()) {
                List<RegisterKey> found = new ArrayList<>();
                List<ShardReadSnapshot.KeyedRegister> piece = readSnapshot.registers(subject, "", 7);
                while (!piece.isEmpty()) {
                    assertThat(piece).hasSizeLessThanOrEqualTo(7);
                    piece.forEach(row -> found.add(row.key()));
                    piece = readSnapshot.registers(
                            subject, found.get(found.size() - 1).element(), 7);
                }
                assertThat(found)
                        .isEqualTo(keys.stream()
                                .filter(key -> key.subject().equals(subject))
                                .sorted()
                                .toList());
            }
        }
    }

    @Test
    void closedReadSnapshotRejectsReads() {
        ShardReadSnapshot readSnapshot = store.shard(0).readSnapshot();
        readSnapshot.close();
        assertThatThrownBy(() -> readSnapshot.counterEntries(POST)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> readSnapshot.registers(List.of(KEY))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> readSnapshot.elementRows(List.of(row(KEY, 1))))
                .isInstanceOf(IllegalStateException.class);
    }
}

package dev.likewise.replication.store;

import static dev.likewise.replication.store.CommitBuilder.liked;
import static dev.likewise.replication.store.CommitBuilder.unliked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** New stores, commits and registers. */
abstract class RegisterConformance extends StoreFixture {
    @Test
    void newStoreHoldsNothing() {
        assertThat(store.shards()).isEqualTo(SHARDS);
        assertThat(store.members()).isEqualTo(MemberTable.EMPTY);
        for (int i = 0; i < SHARDS; i++) {
            ShardReader shard = store.shard(i);
            assertThat(shard.state()).isEqualTo(ShardState.EMPTY);
            assertThat(shard.registers(List.of(KEY))).containsExactly(StoredRegister.NONE);
            assertThat(shard.registers(List.of())).isEmpty();
            assertThat(shard.counterEntries(POST)).isEqualTo(PnVector.EMPTY);
            assertThat(shard.deltas(A, 0, 1000)).isEmpty();
            assertThat(registers(i)).isEmpty();
            assertThat(registersOf(i, POST)).isEmpty();
            assertThat(counterEntries(i)).isEmpty();
        }
    }

    @Test
    void presentElementsArePagedInIdOrder() {
        CommitBuilder draft = draft(0);
        for (String element : List.of("a", "ab", "b", "c\u00e9", "\ud83d\ude00")) {
            draft.put(new RegisterKey(POST, element), liked(A, 1));
        }
        draft.put(new RegisterKey(POST, "aa"), unliked(A, 1, 1))
                .put(new RegisterKey(Subject.post(POST.id() + "x"), "a0"), liked(A, 1))
                .delta(A, 20)
                .commit();
        assertThat(elements(store.shard(0).presentElements(POST, "", 3))).containsExactly("a", "ab", "b");
        assertThat(elements(store.shard(0).presentElements(POST, "b", 3))).containsExactly("c\u00e9", "\ud83d\ude00");
        assertThat(elements(store.shard(0).presentElements(POST, "a", 1))).containsExactly("ab");
        assertThat(store.shard(1).presentElements(POST, "", 3)).isEmpty();
    }

    @Test
    void presentElementsArePagedBackwardsWithinTheSubject() {
        CommitBuilder draft = draft(0);
        SampleIds.keys().forEach(key -> draft.put(key, key.element().equals("aa") ? unliked(A, 1, 1) : liked(A, 1)));
        draft.delta(A, 20).commit();
        draft(1).put(KEY, liked(A, 1)).commit();
        ShardReader shard = store.shard(0);

        for (Subject subject : SampleIds.subjects()) {
            List<String> backwards = new ArrayList<>();
            for (List<String> page = elements(shard.presentElementsBefore(subject, "", 7));
                    !page.isEmpty();
                    page = elements(shard.presentElementsBefore(subject, page.get(page.size() - 1), 7))) {
                assertThat(page)
                        .hasSizeLessThanOrEqualTo(7)
                        .doesNotContain(backwards.isEmpty() ? "" : backwards.get(backwards.size() - 1));
                backwards.addAll(page);
            }
            Collections.reverse(backwards);
            assertThat(backwards)
                    .doesNotContain("aa")
                    .isNotEmpty()
                    .isEqualTo(elements(shard.presentElements(subject, "", 100)));
        }
        assertThat(elements(shard.presentElementsBefore(Subject.post("a"), "aab", 2)))
                .containsExactly("aaa", "a!");
        assertThat(shard.presentElementsBefore(POST, "", 3)).isEmpty();
    }

    @Test
    void kindsAndBodiesAreKept() {
        byte[] bytes = new byte[Body.BYTES_MAX];
        bytes[bytes.length - 1] = -1;
        LwwRegister first = CountingRule.put(2, Body.of(1, bytes))
                .apply(LwwRegister.NEVER, new Stamp(new HybridTimestamp(1), A))
                .orElseThrow();
        Stamp later = new Stamp(new HybridTimestamp(2), B);
        Map<RegisterKey, StoredRegister> written = Map.of(
                RegisterKey.like("p", "largest"), StoredRegister.of(first, 1),
                RegisterKey.like("p", "changed"),
                        StoredRegister.of(
                                CountingRule.put(31, Body.ERASED)
                                        .apply(first, later)
                                        .orElseThrow(),
                                1),
                RegisterKey.like("p", "removed"), StoredRegister.of(CountingRule.tap(first, false, later), 7));
        CommitBuilder draft = draft(1);
        written.forEach(draft::put);
        PnVector entries = PnVector.EMPTY;
        for (int kind = LwwRegister.KINDS - 1; kind >= 0; kind--) {
            draft.counterEntry(POST, A.forKind(kind), new CounterEntry(kind + 1, 0));
            entries = entries.with(A.forKind(kind), new CounterEntry(kind + 1, 0));
        }
        draft.commit();

        store = reopen(store);

        assertThat(registers(1)).isEqualTo(written);
        assertThat(store.shard(1).counterEntries(POST)).isEqualTo(entries);
        assertThat(counterEntries(1)).isEqualTo(Map.of(POST, entries));
    }

    private static List<String> elements(List<ShardReader.PresentElement> found) {
        return found.stream().map(ShardReader.PresentElement::element).toList();
    }

    @Test
    void numberOfShardsIsKept() {
        store = reopen(store);
        assertThat(store.shards()).isEqualTo(SHARDS);
    }

    @Test
    void commitIsVisibleBeforeItIsSynced() {
        draft(0).put(KEY, liked(A, 1))
                .counterEntry(POST, A, new CounterEntry(1, 0))
                .delta(A, 20)
                .commit();
        assertThat(register(0, KEY)).isEqualTo(liked(A, 1));
        assertThat(store.shard(0).counterEntries(POST).count()).isEqualTo(1);
        assertThat(store.shard(0).deltas(A, 0, 1000)).containsExactly(CommitBuilder.delta(A, 1, 20));
        assertThat(store.shard(0).state().applied().seq(A)).isEqualTo(1);
        assertThat(registers(0)).containsOnlyKeys(KEY);
    }

    @Test
    void commitIsVisibleToReadersMadeBeforeIt() {
        ShardReader early = store.shard(0);
        assertThat(early.registers(List.of(KEY))).containsExactly(StoredRegister.NONE);
        draft(0).put(KEY, liked(A, 1)).commit();
        assertThat(early.registers(List.of(KEY))).containsExactly(liked(A, 1));
    }

    /** For each relation, because a store may use a special layout for some of them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, Relation.MAX})
    void inMemoryLookupMatchesTheStoredRegister(int id) {
        Relation relation = Relation.of(id);
        RegisterKey key = new RegisterKey(new Subject(relation, "s"), "m");
        RegisterKey absent = new RegisterKey(new Subject(relation, "t"), "m");
        assertThat(store.shard(1).registerInMemory(key)).isEqualTo(StoredRegister.NONE);
        draft(1).put(key, liked(A, 1)).commit();
        assertThat(store.shard(1).registerInMemory(key)).isEqualTo(liked(A, 1));
        assertThat(store.shard(1).registerInMemory(absent)).isEqualTo(StoredRegister.NONE);
        store = reopen(store);
        assertThat(store.shard(1).registerInMemory(key)).isIn(liked(A, 1), null);
        assertThat(store.shard(1).registerInMemory(absent)).isIn(StoredRegister.NONE, null);
        draft(1).put(key, unliked(A, 2, 1)).commit();
        assertThat(store.shard(1).registerInMemory(key)).isEqualTo(unliked(A, 2, 1));
        draft(1).erase(key).commit();
        assertThat(store.shard(1).registerInMemory(key)).isEqualTo(StoredRegister.NONE);
    }

    @Test
    void shardsAreIsolated() {
        draft(0).put(KEY, liked(A, 1))
                .counterEntry(POST, A, new CounterEntry(1, 0))
                .delta(A, 20)
                .commit();
        draft(2).put(KEY, liked(B, 2))
                .counterEntry(POST, B, new CounterEntry(2, 0))
                .delta(A, 30)
                .commit();
        assertThat(registers(0)).isEqualTo(Map.of(KEY, liked(A, 1)));
        assertThat(registers(1)).isEmpty();
        assertThat(registers(2)).isEqualTo(Map.of(KEY, liked(B, 2)));
        assertThat(counterEntries(1)).isEmpty();
        assertThat(store.shard(2).counterEntries(POST).asMap()).isEqualTo(Map.of(B, new CounterEntry(2, 0)));
        assertThat(store.shard(1).deltas(A, 0, 1000)).isEmpty();
        assertThat(store.shard(2).deltas(A, 0, 1000)).containsExactly(CommitBuilder.delta(A, 1, 30));
        assertThat(store.shard(1).state()).isEqualTo(ShardState.EMPTY);
    }

    @Test
    void severalCommitsOfOneShardInOneCallApplyInOrder() {
        Commit first = draft(0).put(KEY, liked(A, 1)).delta(A, 20).build();
        Commit second = draft(0).put(KEY, liked(A, 1), unliked(A, 2, 2))
                .state(s -> first.state())
                .delta(A, 30)
                .build();
        store.commit(List.of(first, second));
        assertThat(register(0, KEY)).isEqualTo(unliked(A, 2, 2));
        assertThat(seqs(store.shard(0).deltas(A, 0, 1000))).containsExactly(1L, 2L);
        assertThat(store.shard(0).state().applied().seq(A)).isEqualTo(2);
    }

    @Test
    void emptyCommitChangesNothing() {
        store.commit(List.of());
        store.sync();
        store.sync();
        assertThat(registers(0)).isEmpty();
    }

    @Test
    void listsMayBeUsedAgainAfterACommit() {
        List<Commit> commits =
                new ArrayList<>(List.of(draft(0).put(KEY, liked(A, 1)).build()));
        store.commit(commits);
        commits.clear();
        store.sync();
        store = crash(store);
        assertThat(register(0, KEY)).isEqualTo(liked(A, 1));
    }

    @Test
    void registersComeInTheOrderOfTheKeysAsked() {
        List<RegisterKey> keys = IntStream.range(0, 100)
                .mapToObj(i -> RegisterKey.like("post", "user-" + i))
                .toList();
        CommitBuilder draft = draft(0);
        for (int i = 0; i < 100; i += 2) {
            draft.put(keys.get(i), liked(A, i + 1));
        }
        draft.commit();
        List<RegisterKey> asked = new ArrayList<>(keys);
        Collections.reverse(asked);
        asked.add(keys.get(42));
        List<StoredRegister> found = store.shard(0).registers(asked);
        assertThat(found).hasSize(101);
        assertThat(found.get(100)).isEqualTo(liked(A, 43));
        for (int i = 0; i < 100; i++) {
            assertThat(found.get(99 - i)).isEqualTo(i % 2 == 0 ? liked(A, i + 1) : StoredRegister.NONE);
        }
    }

    @Test
    void registerIsKeptWithAllItsFields() {
        LwwRegister passedOn = new LwwRegister(
                new Stamp(new HybridTimestamp(Long.MAX_VALUE), C),
                true,
                liked(A, 1).register().credits().plus(B, -2).plus(C, 2));
        LwwRegister owed = new LwwRegister(
                new Stamp(new HybridTimestamp(1), B),
                false,
                liked(A, 1).register().credits().plus(C, -1));
        LwwRegister corrected = new LwwRegister(
                new Stamp(HybridTimestamp.ofMicros(9), B),
                true,
                liked(A, 1).register().credits());
        Map<RegisterKey, StoredRegister> written = Map.of(
                RegisterKey.like("p", "passed-on"), StoredRegister.of(passedOn, 7),
                RegisterKey.like("p", "owed"), StoredRegister.of(owed, 1L << 40),
                RegisterKey.like("p", "corrected"), StoredRegister.of(corrected, 3),
                RegisterKey.like("p", "plain"), liked(C, 5));
        CommitBuilder draft = draft(1);
        written.forEach(draft::put);
        draft.commit();
        assertThat(registers(1)).isEqualTo(written);
        store = reopen(store);
        assertThat(registers(1)).isEqualTo(written);
    }

    @Test
    void tombstoneKeepsTheNumberOfItsDelta() {
        draft(0).put(KEY, unliked(A, 5, 123_456_789_012L)).commit();
        assertThat(register(0, KEY).tombstoneSeq()).isEqualTo(123_456_789_012L);
        assertThat(register(0, KEY).register().isTombstone()).isTrue();
        store = reopen(store);
        assertThat(register(0, KEY)).isEqualTo(unliked(A, 5, 123_456_789_012L));
    }

    @Test
    void registerIsReplaced() {
        draft(0).put(KEY, liked(A, 1)).commit();
        draft(0).put(KEY, unliked(B, 2, 1)).commit();
        draft(0).put(KEY, unliked(C, 3, 9)).commit();
        draft(0).put(KEY, liked(C, 4)).commit();
        assertThat(registers(0)).isEqualTo(Map.of(KEY, liked(C, 4)));
    }

    @Test
    void writingNoneDeletesTheRegister() {
        RegisterKey other = RegisterKey.like("post", "user2");
        draft(0).put(KEY, unliked(A, 1, 1)).put(other, liked(A, 2)).commit();
        draft(0).erase(KEY).commit();
        assertThat(register(0, KEY)).isEqualTo(StoredRegister.NONE);
        assertThat(registers(0)).isEqualTo(Map.of(other, liked(A, 2)));
        store.sync();
        store = crash(store);
        assertThat(registersOf(0, POST)).isEqualTo(Map.of(other, liked(A, 2)));
        draft(0).put(KEY, liked(A, 3)).commit();
        assertThat(register(0, KEY)).isEqualTo(liked(A, 3));
    }

    @Test
    void registersAreVisitedInTheOrderOfTheirKeys() {
        CommitBuilder draft = draft(0);
        List<RegisterKey> keys = SampleIds.keys();
        List<RegisterKey> shuffled = new ArrayList<>(keys);
        Collections.reverse(shuffled);
        Collections.rotate(shuffled, 7);
        for (RegisterKey key : shuffled) {
            draft.put(key, liked(A, 1));
        }
        draft.commit();
        List<RegisterKey> visited = new ArrayList<>();
        store.shard(0).forEachRegister((key, stored) -> visited.add(key));
        assertThat(visited).isEqualTo(keys.stream().sorted().toList());
        assertThat(store.shard(0).registers(keys)).doesNotContain(StoredRegister.NONE);
    }

    @Test
    void visitOfOneSubjectStopsAtItsNeighbors() {
        CommitBuilder draft = draft(0);
        SampleIds.keys().forEach(key -> draft.put(key, liked(A, 1)));
        draft.commit();
        for (Subject subject : SampleIds.subjects()) {
            List<RegisterKey> visited = new ArrayList<>();
            store.shard(0).forEachRegisterOf(subject, (key, stored) -> visited.add(key));
            assertThat(visited)
                    .isEqualTo(SampleIds.keys().stream()
                            .filter(key -> key.subject().equals(subject))
                            .sorted()
                            .toList());
        }
        assertThat(registersOf(0, Subject.post("nothing"))).isEmpty();
    }

    @Test
    void longestIdsAreKept() {
        String[] longest = {"x".repeat(128), "é".repeat(64), "😀".repeat(32), "x".repeat(127)};
        CommitBuilder draft = draft(0);
        for (String subject : longest) {
            for (String member : longest) {
                draft.put(RegisterKey.like(subject, member), liked(A, 1));
            }
            draft.counterEntry(Subject.post(subject), A, new CounterEntry(4, 0));
        }
        draft.commit();
        assertThat(registers(0)).hasSize(16);
        for (String subject : longest) {
            assertThat(registersOf(0, Subject.post(subject))).hasSize(4);
            assertThat(store.shard(0).counterEntries(Subject.post(subject)).count())
                    .isEqualTo(4);
            assertThat(register(0, RegisterKey.like(subject, subject))).isEqualTo(liked(A, 1));
        }
    }

    @Test
    void exceptionOfAVisitorEndsTheVisit() {
        draft(0).put(KEY, liked(A, 1))
                .put(RegisterKey.like("post", "user2"), liked(A, 1))
                .counterEntry(POST, A, new CounterEntry(2, 0))
                .commit();
        List<Object> visited = new ArrayList<>();
        assertThatThrownBy(() -> store.shard(0).forEachRegister((key, stored) -> {
                    visited.add(key);
                    throw new UnsupportedOperationException("enough");
                }))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessage("enough");
        assertThat(visited).containsExactly(KEY);
        assertThat(registers(0)).hasSize(2);
    }
}

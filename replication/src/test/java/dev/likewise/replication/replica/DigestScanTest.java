package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Seeded;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Message.DigestScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** What a weak digest would miss: duplicates, differences in values only, even numbers of losses. */
class DigestScanTest {
    private static List<ByteString> digest(NavigableMap<RegisterKey, StoredRegister> registers, int rows) {
        TestReplica replica = TestReplica.of("a");
        CommitBuilder draft = replica.draft();
        registers.forEach(draft::put);
        draft.commit();
        return digest(replica, rows);
    }

    private static List<ByteString> digest(TestReplica replica, int rows) {
        try (ShardAtCut shard = new ShardAtCut(replica.reader().readSnapshot(), new Rules())) {
            CountRepair repair = new CountRepair(replica.id, Set.of(), new Rules(), null);
            DigestScan scan = new DigestScan(shard, DigestScope.PROOF, new Rules(), List.of(replica.id), repair);
            StepState step = new StepState(Steps.at(1), replica.reader().state(), MemberTable.EMPTY, replica.reader());
            boolean ended = false;
            while (!ended) {
                ended = scan.step(step, rows);
            }
            return scan.hashes();
        }
    }

    private static LwwRegister like(int at, boolean present) {
        Stamp stamp = new Stamp(HybridTimestamp.ofMicros(1_000_000 + at), TestReplica.id("a"));
        return new LwwRegister(stamp, present, present ? Credits.of(TestReplica.id("a"), 1) : Credits.NONE);
    }

    private static NavigableMap<RegisterKey, StoredRegister> draw(Seeded random) {
        NavigableMap<RegisterKey, StoredRegister> registers = new TreeMap<>();
        int size = random.between(2, 40);
        while (registers.size() < size) {
            RegisterKey key = RegisterKey.like("p" + random.below(3), "u" + random.below(1_000));
            registers.put(key, StoredRegister.of(like(random.below(1_000), true), 0));
        }
        return registers;
    }

    @Test
    void digestIsIndependentOfBatchSize(TestInfo info) {
        Property.of(info).check(200, random -> {
            NavigableMap<RegisterKey, StoredRegister> registers = draw(random);
            assertThat(digest(registers, random.between(1, 50))).isEqualTo(digest(registers, 1_000));
        });
    }

    @Test
    void bareTombstonesDoNotCount(TestInfo info) {
        Property.of(info).check(200, random -> {
            NavigableMap<RegisterKey, StoredRegister> registers = draw(random);
            List<ByteString> before = digest(registers, 1_000);
            registers.put(RegisterKey.like("p1", "nobody"), StoredRegister.of(like(5, false), 3));
            assertThat(digest(registers, 1_000)).isEqualTo(before);
        });
    }

    @Test
    void anyDifferenceChangesTheDigest(TestInfo info) {
        Property.of(info).check(1_000, random -> {
            NavigableMap<RegisterKey, StoredRegister> registers = draw(random);
            NavigableMap<RegisterKey, StoredRegister> other = new TreeMap<>(registers);
            change(other, random);
            if (!other.equals(registers)) {
                assertThat(digest(other, 1_000))
                        .as("%s and %s", registers, other)
                        .isNotEqualTo(digest(registers, 1_000));
            }
        });
    }

    private static void change(NavigableMap<RegisterKey, StoredRegister> registers, Seeded random) {
        List<RegisterKey> keys = new ArrayList<>(registers.keySet());
        Collections.rotate(keys, random.below(keys.size()));
        RegisterKey one = keys.get(0);
        RegisterKey two = keys.get(keys.size() - 1);
        switch (random.below(5)) {
            case 0 -> keys.subList(0, 2 * random.between(1, keys.size() / 2)).forEach(registers::remove);
            case 1 -> {
                // The same register under two more keys, which an additive or XOR digest would miss.
                registers.put(RegisterKey.like("p0", "copy-1"), registers.get(one));
                registers.put(RegisterKey.like("p0", "copy-2"), registers.get(one));
            }
            case 2 -> {
                StoredRegister first = registers.get(one);
                registers.put(one, registers.get(two));
                registers.put(two, first);
            }
            case 3 -> {
                LwwRegister register = registers.get(one).register();
                Credits credits =
                        register.credits().plus(TestReplica.id("b"), 1).plus(TestReplica.id("c"), -1);
                registers.put(one, StoredRegister.of(new LwwRegister(register.stamp(), true, credits), 0));
            }
            default -> registers.put(one, StoredRegister.of(like(random.below(1_000), true), 0));
        }
    }

    /** Peers of other versions must use the same buckets. */
    @Test
    void bucketAssignmentIsStable() {
        assertThat(DigestScan.bucketOf(RegisterKey.like("p1", "u1"))).isEqualTo(7);
        assertThat(DigestScan.bucketOf(RegisterKey.like("post", "user"))).isEqualTo(23);
        assertThat(DigestScan.bucketOf(RegisterKey.like("päöst 👍", "ユーザー"))).isEqualTo(47);
        assertThat(DigestScan.bucketOf(new RegisterKey(new Subject(Relation.of(7), "post"), "user")))
                .isEqualTo(23);
    }

    @Test
    void elementsOfOneSubjectAreSpreadOverBuckets() {
        int[] members = new int[DigestScan.REGISTER_BUCKETS];
        for (int i = 0; i < 6_400; i++) {
            members[DigestScan.bucketOf(RegisterKey.like("p", "u" + i))]++;
        }

        assertThat(Arrays.stream(members).min().orElseThrow()).isGreaterThan(50);
        assertThat(Arrays.stream(members).max().orElseThrow()).isLessThan(160);
    }

    @Test
    void swappedKindsOfCounterEntriesChangeTheDigest() {
        TestReplica replica = TestReplica.of("a");
        replica.step(Steps.at(1), Steps.react("p", "u", 1), Steps.react("p", "v", 2));
        List<ByteString> before = digest(replica, 100);

        replica.draft()
                .counterEntry(Subject.post("p"), replica.id.forKind(1), new CounterEntry(2, 0))
                .counterEntry(Subject.post("p"), replica.id.forKind(2), new CounterEntry(1, 1))
                .commit();

        assertThat(digest(replica, 100)).isNotEqualTo(before);
    }
}

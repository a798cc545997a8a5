package dev.likewise.crdt.invariants;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RunHistory;
import dev.likewise.crdt.RunHistory.Run;
import dev.likewise.crdt.VersionVector;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInfo;

/** Lists every CRDT. The partial orders are defined here again, independently of the code under test. */
class LatticeInvariantsTest {
    private static final int RUNS = 3_000;

    private static final List<LatticeInvariants<?>> MERGEABLE = List.of(
            new LatticeInvariants<>(
                    "HybridTimestamp", Values.TIME, HybridTimestamp::max, (a, b) -> a.packed() >= b.packed()),
            new LatticeInvariants<>("LwwRegister", Values.REGISTER, LwwRegister::merge, LatticeInvariantsTest::covers),
            new LatticeInvariants<>("CounterEntry", Values.COUNTER_ENTRY, CounterEntry::merge, CounterEntry::covers),
            new LatticeInvariants<>("PnVector", Values.VECTOR, PnVector::merge, LatticeInvariantsTest::covers),
            new LatticeInvariants<>(
                    "VersionVector", Values.VERSION_VECTOR, VersionVector::merge, LatticeInvariantsTest::covers),
            new LatticeInvariants<>("Member", Values.MEMBER, ClusterMember::merge, LatticeInvariantsTest::covers),
            new LatticeInvariants<>(
                    "MemberTable", Values.MEMBER_TABLE, MemberTable::merge, LatticeInvariantsTest::covers));

    @TestFactory
    Stream<DynamicTest> everyMergeIsALattice(TestInfo info) {
        return MERGEABLE.stream().flatMap(invariants -> invariants.tests(Property.of(info), RUNS));
    }

    private static boolean covers(LwwRegister a, LwwRegister b) {
        return Comparator.comparingLong(
                                (LwwRegister register) -> register.body().rank())
                        .thenComparing(LwwRegister::stamp)
                        .thenComparing(Canonical.REGISTER::encode, Arrays::compareUnsigned)
                        .compare(a, b)
                >= 0;
    }

    private static boolean covers(PnVector a, PnVector b) {
        return b.asMap().entrySet().stream()
                .allMatch(entry -> a.counterEntry(entry.getKey()).covers(entry.getValue()));
    }

    private static boolean covers(VersionVector a, VersionVector b) {
        return b.asMap().entrySet().stream().allMatch(entry -> covers(a.of(entry.getKey()), entry.getValue()));
    }

    private static boolean covers(LogPosition a, LogPosition b) {
        return a.seq() > b.seq() || (a.seq() == b.seq() && Long.compareUnsigned(a.chain(), b.chain()) >= 0);
    }

    private static boolean covers(MemberTable a, MemberTable b) {
        return Long.compareUnsigned(a.cluster().value(), b.cluster().value()) >= 0
                && b.asMap().entrySet().stream()
                        .allMatch(entry -> a.asMap().containsKey(entry.getKey())
                                && covers(a.get(entry.getKey()), entry.getValue()));
    }

    private static boolean covers(ClusterMember a, ClusterMember b) {
        int byVersion = Long.compare(a.addressVersion(), b.addressVersion());
        int byGossip =
                Arrays.compare(a.gossip().toArray(String[]::new), b.gossip().toArray(String[]::new));
        int byHttp = Arrays.compare(a.http().toArray(String[]::new), b.http().toArray(String[]::new));
        int order = byVersion != 0 ? byVersion : byGossip != 0 ? byGossip : byHttp;
        return order >= 0 && (a.retired() || !b.retired()) && (a.synced() || !b.synced()) && covers(a.runs(), b.runs());
    }

    private static boolean covers(RunHistory a, RunHistory b) {
        int byStart = a.start().compareTo(b.start());
        Comparator<Run> byRun = Comparator.comparingLong(Run::id)
                .thenComparingLong(run -> run.start().packed());
        return byStart != 0
                ? byStart > 0
                : Arrays.compare(a.runs().toArray(Run[]::new), b.runs().toArray(Run[]::new), byRun) >= 0;
    }
}

package dev.likewise.replication.replica;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Short ways to say what happens to a replica. */
final class Steps {
    private Steps() {}

    /** The wall clock and the ticks so many milliseconds after the start. */
    static Now at(long millis) {
        return new Now(TestCluster.START_MICROS + 1_000 * millis, millis);
    }

    /** The working memory of a step that nothing has happened in. */
    static StepState begin(TestReplica replica, Now now) {
        return new StepState(
                now, replica.reader().state(), MemberTable.EMPTY, replica.reader(), new StepState.ColumnCache());
    }

    static Input.Tap like(String post, String user) {
        return tap(RegisterKey.like(post, user), true, 0);
    }

    static Input.Tap unlike(String post, String user) {
        return tap(RegisterKey.like(post, user), false, 0);
    }

    static Input.Tap tap(RegisterKey key, boolean present, long ageMicros) {
        return new Input.Tap(key, present, HybridTimestamp.ZERO, ageMicros);
    }

    static Input.Tap react(String post, String user, int kind) {
        return change(RegisterKey.like(post, user), CountingRule.put(kind, Body.NONE));
    }

    static Input.Tap change(RegisterKey key, Change change) {
        return new Input.Tap(key, true, HybridTimestamp.ZERO, 0, Optional.of(change));
    }

    /** Records of one origin, as they come from a peer. */
    static Input.Received records(ReplicaId from, List<StoredRecord> records) {
        return new Input.Received(from, Message.Records.of(records));
    }

    /** All that a replica has of one origin's log. */
    static List<StoredRecord> log(TestReplica replica, ReplicaId origin) {
        return replica.reader().records(origin, 0, Integer.MAX_VALUE);
    }

    /** A record of one register, the first of its origin's log. */
    static StoredRecord first(ReplicaId origin, RegisterKey key, Register register, PnCounter column) {
        RecordBuilder builder = new RecordBuilder(origin);
        builder.tap(key, register);
        return builder.seal(
                1,
                0,
                register.stamp().time(),
                Map.of(key.subject(), PnVector.of(register.stamp().replica(), column)));
    }

    static VersionVector has(ReplicaId origin, long seq) {
        return VersionVector.EMPTY.with(origin, new LogPosition(seq, 1));
    }

    static PeerView view(VersionVector applied) {
        return new PeerView(applied, VersionVector.EMPTY, HybridTimestamp.ZERO);
    }

    static Input.Members retired(ReplicaId replica) {
        return new Input.Members(MemberTable.EMPTY.with(replica, Member.UNKNOWN.asRetired()));
    }
}

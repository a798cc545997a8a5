package dev.likewise.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.TapOutcome;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how the outcome of a tap follows from the register and the user's session. */
class TapOutcomeTest {
    private static final ReplicaId SELF = ReplicaId.parse("eu/eu-1/a");
    private static final RegisterKey KEY = RegisterKey.like("p", "u");
    private static final PnVector ONE_LIKE = PnVector.EMPTY.with(SELF, new CounterEntry(1, 0));
    private static final LwwRegister LIKED = register(5, true);
    private static final LwwRegister UNLIKED = register(5, false);

    private static LwwRegister register(long micros, boolean present) {
        return new LwwRegister(
                new Stamp(HybridTimestamp.ofMicros(micros), SELF),
                present,
                present ? Credits.of(SELF, 1) : Credits.NONE);
    }

    private static Session.Tap session(long micros, boolean liked) {
        return new Session.Tap(SubjectHash.of("p"), HybridTimestamp.ofMicros(micros), liked);
    }

    private static TapOutcome taken(boolean like, boolean strict, Session.Tap lastTap, LwwRegister before) {
        TapRequest tap = new TapRequest(KEY, like, strict, lastTap, TapRequest.Age.now(), Optional.empty());
        WriteResult.Kind kind = before.present() == like ? WriteResult.Kind.UNCHANGED : WriteResult.Kind.CHANGED;
        return tap.outcome(new WriteResult(kind, register(20, like), before, ONE_LIKE), ONE_LIKE);
    }

    @Test
    void outcomeIsRelativeToRegisterUnlessSessionIsNewer() {
        assertThat(taken(true, false, null, UNLIKED).kind()).isEqualTo(TapOutcome.Effect.CHANGED);
        assertThat(taken(true, false, null, LIKED).kind()).isEqualTo(TapOutcome.Effect.UNCHANGED);
        assertThat(taken(true, false, session(4, true), UNLIKED).kind()).isEqualTo(TapOutcome.Effect.CHANGED);
        assertThat(taken(true, false, session(9, true), UNLIKED).kind()).isEqualTo(TapOutcome.Effect.UNCHANGED);
        assertThat(taken(false, false, session(9, false), LIKED).kind()).isEqualTo(TapOutcome.Effect.UNCHANGED);
    }

    @Test
    void strictUnlikeRequiresALike() {
        assertThat(taken(false, true, null, UNLIKED)).isEqualTo(TapOutcome.NOT_LIKED);
        assertThat(taken(false, true, session(9, false), LIKED)).isEqualTo(TapOutcome.NOT_LIKED);
        assertThat(taken(false, true, session(9, true), UNLIKED).kind()).isEqualTo(TapOutcome.Effect.CHANGED);
        assertThat(taken(false, true, null, LIKED).kind()).isEqualTo(TapOutcome.Effect.CHANGED);
    }

    @Test
    void supersededTapReportsTheCurrentState() {
        WriteResult late = new WriteResult(WriteResult.Kind.SUPERSEDED, LIKED, LIKED, ONE_LIKE);
        TapRequest plain = TapRequest.plain(KEY, false, TapRequest.Age.now());
        assertThat(plain.outcome(late, ONE_LIKE))
                .isEqualTo(new TapOutcome(TapOutcome.Effect.SUPERSEDED, true, LIKED.stamp(), 1));

        TapRequest known = new TapRequest(KEY, true, false, session(9, false), TapRequest.Age.now(), Optional.empty());
        assertThat(known.outcome(late, ONE_LIKE))
                .isEqualTo(new TapOutcome(TapOutcome.Effect.SUPERSEDED, false, Stamp.NEVER, 0));
    }
}

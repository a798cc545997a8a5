package dev.likewise.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.TapOutcome;
import dev.likewise.replication.store.TapOutcome.Kind;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a user is told of a tap, by the register and by the user's session. */
class TapOutcomeTest {
    private static final ReplicaId SELF = ReplicaId.parse("eu/eu-1/a");
    private static final RegisterKey KEY = RegisterKey.like("p", "u");
    private static final PnVector ONE_LIKE = PnVector.EMPTY.with(SELF, new PnCounter(1, 0));
    private static final Register LIKED = register(5, true);
    private static final Register UNLIKED = register(5, false);

    private static Register register(long micros, boolean present) {
        return new Register(
                new Stamp(HybridTimestamp.ofMicros(micros), SELF),
                present,
                present ? Credits.of(SELF, 1) : Credits.NONE);
    }

    private static Session.Tap session(long micros, boolean liked) {
        return new Session.Tap(SubjectHash.of("p"), HybridTimestamp.ofMicros(micros), liked);
    }

    private static TapOutcome taken(boolean like, boolean strict, Session.Tap lastTap, Register before) {
        TapRequest tap = new TapRequest(KEY, like, strict, lastTap, TapRequest.Age.now(), Optional.empty());
        TapResult.Kind kind = before.present() == like ? TapResult.Kind.UNCHANGED : TapResult.Kind.CHANGED;
        return tap.outcome(new TapResult(kind, register(20, like), before, ONE_LIKE), ONE_LIKE);
    }

    @Test
    void theRegisterSaysWhatChangedUnlessTheSessionIsNewer() {
        assertThat(taken(true, false, null, UNLIKED).kind()).isEqualTo(Kind.CHANGED);
        assertThat(taken(true, false, null, LIKED).kind()).isEqualTo(Kind.UNCHANGED);
        assertThat(taken(true, false, session(4, true), UNLIKED).kind()).isEqualTo(Kind.CHANGED);
        assertThat(taken(true, false, session(9, true), UNLIKED).kind()).isEqualTo(Kind.UNCHANGED);
        assertThat(taken(false, false, session(9, false), LIKED).kind()).isEqualTo(Kind.UNCHANGED);
    }

    @Test
    void aStrictUnlikeNeedsALike() {
        assertThat(taken(false, true, null, UNLIKED)).isEqualTo(TapOutcome.NOT_LIKED);
        assertThat(taken(false, true, session(9, false), LIKED)).isEqualTo(TapOutcome.NOT_LIKED);
        assertThat(taken(false, true, session(9, true), UNLIKED).kind()).isEqualTo(Kind.CHANGED);
        assertThat(taken(false, true, null, LIKED).kind()).isEqualTo(Kind.CHANGED);
    }

    @Test
    void aSupersededTapSaysWhatStands() {
        TapResult late = new TapResult(TapResult.Kind.SUPERSEDED, LIKED, LIKED, ONE_LIKE);
        TapRequest plain = TapRequest.plain(KEY, false, TapRequest.Age.now());
        assertThat(plain.outcome(late, ONE_LIKE)).isEqualTo(new TapOutcome(Kind.SUPERSEDED, true, LIKED.stamp(), 1));

        TapRequest known = new TapRequest(KEY, true, false, session(9, false), TapRequest.Age.now(), Optional.empty());
        assertThat(known.outcome(late, ONE_LIKE)).isEqualTo(new TapOutcome(Kind.SUPERSEDED, false, Stamp.NEVER, 0));
    }
}

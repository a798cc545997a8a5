package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.replica.Outcome.TapResult.Kind;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.RecordBuilder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Takes local taps: chooses a stamp above everything that the user can have seen, and writes the register.
 *
 * <p>Invariants: the stamps of local taps rise for each key. No stamp is at or below the purge horizon, because another
 * replica may still have a newer unlike that is purged here.
 */
final class LocalTaps {
    // 2020-01-01 and 2100-01-01, UTC. A wall clock outside of this range is wrong.
    private static final long EARLIEST_MICROS = 1_577_836_800_000_000L;
    private static final long LATEST_MICROS = 4_102_444_800_000_000L;
    private static final int FUTURE_TAPS_MAX = 10_000;
    private static final long MICROS_A_MILLI = 1_000;

    private final ReplicaId self;
    private final HybridClock clock;
    private final Rules rules;
    private final Counting counting;
    private final OwnLog log;
    private final CountLaneValues lane;

    /**
     * The real times, in ticks, of recent taps whose stamps are in the future because a clock was ahead. Oldest first.
     */
    private final Map<RegisterKey, Long> futureTaps = new LinkedHashMap<>();

    LocalTaps(ReplicaId self, HybridClock clock, Rules rules, Counting counting, OwnLog log, CountLaneValues lane) {
        this.self = self;
        this.clock = clock;
        this.rules = rules;
        this.counting = counting;
        this.log = log;
        this.lane = lane;
    }

    /** Whether a wall clock is in the years 2020 to 2099. */
    static boolean isPlausible(long wallMicros) {
        return wallMicros >= EARLIEST_MICROS && wallMicros < LATEST_MICROS;
    }

    /** Takes one tap whose register is loaded, and keeps its receipt. */
    TapResult take(StepState step, Input.Tap tap) {
        Register old = step.register(tap.key()).register();
        // No user may change a base count by choosing its member as a name.
        boolean writes = tap.writes() && (tap.dated().isPresent() || !tap.key().isBase());
        TapResult result = writes ? write(step, tap, old) : result(step, tap, Kind.SUPERSEDED, old, old);
        if (result.kind() != Kind.CLOCK_REFUSED && result.kind() != Kind.FENCED) {
            tap.receipt(result).ifPresent(receipt -> keep(step, receipt));
        }
        // Only now, so that a tap and its receipt are in the same record.
        log.sealIfFull(step);
        return result;
    }

    private void keep(StepState step, Receipt receipt) {
        step.receipts.add(receipt);
        if (step.members.hasSiblingOf(self)) {
            log.receipt(receipt);
        }
    }

    private TapResult write(StepState step, Input.Tap tap, Register old) {
        Register register;
        try {
            HybridTimestamp floor = rules.floor(step.state.horizon()).next();
            Stamp stamp = tap.dated().isPresent() ? datedStamp(tap, old, floor) : stamp(tap, old, floor, step.now);
            boolean overtaken = tap.dated().isEmpty() && old.body().isRanked() && !wins(stamp, old);
            if (overtaken) {
                // The tap may still win by its rank.
                stamp = new Stamp(leastTime(tap, old, floor, clock.limit(step.now.wallMicros())), self);
            }
            if (tap.fence().isOver(step.now)
                    || stamp.time().compareTo(tap.fence().until()) > 0) {
                return result(step, tap, Kind.FENCED, old, old);
            }
            if (!wins(stamp, old)) {
                return result(step, tap, Kind.SUPERSEDED, old, old);
            }
            Optional<Register> made = tap.apply(old, stamp);
            if (made.isEmpty()
                    || !rules.mayWrite(made.get(), old, step.state.horizon())
                    || (overtaken && !rules.winsLate(made.get(), old))) {
                return result(step, tap, Kind.SUPERSEDED, old, old);
            }
            register = made.get();
            if (register.credits().size() > RecordBuilder.CREDITS_MAX) {
                throw new ArithmeticException("credits of more replicas than a register may carry");
            }
        } catch (ArithmeticException outOfRange) {
            return result(step, tap, Kind.CLOCK_REFUSED, old, old);
        }
        counting.replace(step, tap.key(), StoredRegister.of(register, log.openSeq()));
        log.tap(tap.key(), register);
        rememberFutureTap(tap, register, step.now);
        boolean same = old.weight() == register.weight() && old.kind() == register.kind();
        return result(step, tap, same ? Kind.UNCHANGED : Kind.CHANGED, old, register);
    }

    /** Whether a stamp wins over a register. It must also win over a settling that is still to come. */
    private boolean wins(Stamp stamp, Register old) {
        return old.isUnsettled() ? stamp.time().compareTo(rules.lastTime(old)) > 0 : stamp.isAfter(old.stamp());
    }

    private TapResult result(StepState step, Input.Tap tap, Kind kind, Register before, Register register) {
        Subject subject = tap.key().subject();
        return new TapResult(kind, register, before, lane.over(subject, step.columns(subject)));
    }

    /**
     * The stamp of a tap; {@link Stamp#NEVER} if a newer tap supersedes it.
     *
     * @param floor the smallest time above the purge horizon
     */
    private Stamp stamp(Input.Tap tap, Register old, HybridTimestamp floor, Now time) {
        if (!isPlausible(time.wallMicros())) {
            throw new ArithmeticException("the wall clock is outside 2020 to 2100");
        }
        // The hybrid clock may follow a peer that is ahead. That must not push each forwarded tap over its fence.
        HybridTimestamp now =
                HybridTimestamp.min(clock.now(time.wallMicros()), tap.fence().until());
        HybridTimestamp limit = clock.limit(time.wallMicros());
        HybridTimestamp session = HybridTimestamp.min(tap.session(), limit);
        if (tap.ageMicros() <= 0) {
            HybridTimestamp arrived = tap.waitedMicros() == 0
                    ? now
                    : HybridTimestamp.min(now, limit).minusMicros(tap.waitedMicros());

            return isOvertaken(tap, arrived, old, limit)
                    ? Stamp.NEVER
                    : new Stamp(HybridTimestamp.max(arrived, leastTime(tap, old, floor, limit)), self);
        }
        if (old.stamp().time().compareTo(limit) > 0
                && tap.session().compareTo(old.stamp().time()) <= 0) {
            return isAfterFutureTap(tap, time) ? new Stamp(leastTime(tap, old, floor, limit), self) : Stamp.NEVER;
        }
        // A hybrid clock that is ahead of the wall clock hardly advances, so the age counts from at most the limit.
        HybridTimestamp tapped = HybridTimestamp.min(now, limit).minusMicros(tap.ageMicros());
        // The session may know a newer tap that has not arrived here, see ADR 0011.
        boolean afterSession = session.equals(HybridTimestamp.ZERO) || tapped.compareTo(session) > 0;
        return afterSession ? new Stamp(HybridTimestamp.max(tapped, floor), self) : Stamp.NEVER;
    }

    /** The smallest time above the horizon, the register, the session and the fence. The last two count up to a limit. */
    private HybridTimestamp leastTime(Input.Tap tap, Register old, HybridTimestamp floor, HybridTimestamp limit) {
        HybridTimestamp told = HybridTimestamp.min(
                HybridTimestamp.max(tap.session(), tap.fence().after()), limit);
        return HybridTimestamp.max(
                floor, HybridTimestamp.max(rules.lastTime(old), told).next());
    }

    /**
     * Whether the user tapped in another region while this tap waited in this node. A tap of this replica cannot
     * overtake, because local taps keep their order. A tap in the session cannot either, because the user made it
     * earlier. A tap below the fence may be this same tap, from a home that did not answer.
     */
    private boolean isOvertaken(Input.Tap tap, HybridTimestamp arrived, Register old, HybridTimestamp limit) {
        HybridTimestamp last = old.stamp().time();
        return tap.waitedMicros() > 0
                && !old.stamp().replica().equals(self)
                && last.compareTo(arrived) > 0
                && last.compareTo(limit) <= 0
                && tap.session().compareTo(last) < 0
                && tap.fence().after().compareTo(last) < 0;
    }

    /** Whether a late tap happened after the tap whose stamp is in the future. True if that tap is forgotten. */
    private boolean isAfterFutureTap(Input.Tap tap, Now now) {
        Long last = futureTaps.get(tap.key());
        return last == null || tappedAt(tap, now) > last;
    }

    private static long tappedAt(Input.Tap tap, Now now) {
        return now.ticks() - tap.ageMicros() / MICROS_A_MILLI;
    }

    private void rememberFutureTap(Input.Tap tap, Register register, Now now) {
        futureTaps.remove(tap.key());
        if (register.stamp().time().compareTo(clock.limit(now.wallMicros())) > 0) {
            futureTaps.put(tap.key(), tappedAt(tap, now));
            if (futureTaps.size() > FUTURE_TAPS_MAX) {
                futureTaps.remove(futureTaps.keySet().iterator().next());
            }
        }
    }

    /**
     * Stamp for a recovered or imported tap: its original time, raised above the purge horizon. {@link Stamp#NEVER} if
     * a newer register supersedes the tap.
     */
    private Stamp datedStamp(Input.Tap tap, Register old, HybridTimestamp floor) {
        Input.Dated dated = tap.dated().orElseThrow();
        boolean superseded = tap.again()
                .map(original ->
                        !rules.outranks(dated.body(), old.body()) && !rules.mayTakeAgain(original, old.stamp()))
                .orElseGet(() -> dated.isSupersededBy(old));
        if (superseded) {
            return Stamp.NEVER;
        }
        HybridTimestamp original = tap.again().map(Stamp::time).orElse(dated.date());
        Stamp stamp = new Stamp(HybridTimestamp.max(original, floor), self);
        return wins(stamp, old) ? stamp : new Stamp(rules.lastTime(old).next(), self);
    }
}

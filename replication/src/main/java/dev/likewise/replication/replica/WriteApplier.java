package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.LostWrites.LostWrite;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaBuilder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Applies local writes: stamps each with the time at which its user made it, and replaces the register if that is newer.
 * The time is the one that the tap states, or else follows from its age, or else is that of its arrival (ADR 0015).
 *
 * <p>Invariants: the stamps of local writes increase for each key. No stamp is at or below the purge horizon, because
 * another replica may still hold a newer unlike that has been purged here. A recovered write that replaces a register
 * is exempt from both: it may win by rank, and that register is newer than every purged tombstone of its key.
 */
final class WriteApplier {
    // 2020-01-01 and 2100-01-01, UTC. A wall clock outside of this range is wrong.
    private static final long EARLIEST_MICROS = 1_577_836_800_000_000L;
    private static final long LATEST_MICROS = 4_102_444_800_000_000L;
    private static final int FUTURE_TAPS_MAX = 10_000;
    private static final long MICROS_PER_MILLI = 1_000;

    private final ReplicaId self;
    private final HybridClock clock;
    private final Rules rules;
    private final Counting counting;
    private final DeltaLog log;
    private final CountLaneValues lane;
    private final CellRange range;

    /** Recent taps that a fast clock, here or at a client, has stamped in the future. Oldest first. */
    private final Map<RegisterKey, FutureTap> futureTaps = new LinkedHashMap<>();

    /** A stamp, and the ticks at which its tap claims to have been made and at which it was applied. */
    private record FutureTap(HybridTimestamp time, long tappedAt, long appliedAt) {}

    WriteApplier(
            ReplicaId self,
            HybridClock clock,
            Rules rules,
            Counting counting,
            DeltaLog log,
            CountLaneValues lane,
            CellRange range) {
        this.self = self;
        this.clock = clock;
        this.rules = rules;
        this.counting = counting;
        this.log = log;
        this.lane = lane;
        this.range = range;
    }

    /** Whether a wall clock is in the years 2020 to 2099. */
    static boolean isPlausible(long wallMicros) {
        return wallMicros >= EARLIEST_MICROS && wallMicros < LATEST_MICROS;
    }

    /** Applies one write whose register is loaded, and stores its idempotency record. */
    WriteResult apply(StepState step, Input.LocalWrite tap) {
        LwwRegister old = step.register(tap.key()).register();
        if (!range.accepts(tap)) {
            return result(step, tap, WriteResult.Kind.MISDIRECTED, old, old);
        }
        // A base count is stored under a reserved user id, which only backdated writes may change.
        boolean writes =
                tap.writes() && (tap.backdated().isPresent() || !tap.key().isBase());
        WriteResult result = writes ? write(step, tap, old) : result(step, tap, WriteResult.Kind.SUPERSEDED, old, old);
        if (!result.kind().isRejection()) {
            tap.idempotencyRecord(result)
                    .ifPresent(idempotencyRecord -> storeIdempotencyRecord(step, idempotencyRecord));
        }
        // Seals only now, so that a write and its idempotency record are in the same delta.
        log.sealIfFull(step);
        return result;
    }

    private void storeIdempotencyRecord(StepState step, IdempotencyRecord idempotencyRecord) {
        step.idempotencyRecords.add(idempotencyRecord);
        if (step.members.hasSiblingOf(self)) {
            log.addIdempotencyRecord(idempotencyRecord);
        }
    }

    private WriteResult write(StepState step, Input.LocalWrite tap, LwwRegister old) {
        LwwRegister register;
        try {
            HybridTimestamp floor = rules.floor(step.state.horizon()).next();
            Stamp stamp =
                    tap.backdated().isPresent() ? backdatedStamp(tap, old, floor) : stamp(tap, old, floor, step.now);
            boolean overtaken = tap.backdated().isEmpty() && old.body().isRanked() && !wins(stamp, old);
            if (overtaken) {
                // The write may still win by its rank.
                stamp = new Stamp(earliestTime(tap, old, floor, clock.limit(step.now.wallMicros())), self);
            }
            // All copies of a tap with a stated time have that time, so they need no upper bound.
            boolean stated = tap.statedMicros() > 0;
            if (tap.fence().isExpired(step.now)
                    || (!stated && stamp.time().compareTo(tap.fence().until()) > 0)) {
                return result(step, tap, WriteResult.Kind.FENCED, old, old);
            }
            if (!wins(stamp, old) && !winsByRank(tap, old)) {
                return result(step, tap, WriteResult.Kind.SUPERSEDED, old, old);
            }
            if (stated && stamp.time().compareTo(floor) < 0) {
                return result(step, tap, WriteResult.Kind.EXPIRED, old, old);
            }
            Optional<LwwRegister> replacement = tap.apply(old, stamp);
            if (replacement.isEmpty()
                    || !rules.mayWrite(replacement.get(), old, step.state.horizon())
                    || (overtaken && !rules.winsLate(replacement.get(), old))) {
                return result(step, tap, WriteResult.Kind.SUPERSEDED, old, old);
            }
            register = replacement.get();
            if (register.credits().size() > DeltaBuilder.CREDITS_MAX) {
                throw new ArithmeticException("credits of more replicas than a register may carry");
            }
        } catch (ArithmeticException outOfRange) {
            WriteResult.Kind cause = isPlausible(step.now.wallMicros())
                    ? WriteResult.Kind.REGISTER_FULL
                    : WriteResult.Kind.CLOCK_REJECTED;
            return result(step, tap, cause, old, old);
        }
        counting.replace(step, tap.key(), StoredRegister.of(register, log.openSeq()));
        log.addRegister(tap.key(), register);
        rememberFutureTap(tap, register, step.now);
        boolean same = old.weight() == register.weight() && old.kind() == register.kind();
        return result(step, tap, same ? WriteResult.Kind.UNCHANGED : WriteResult.Kind.CHANGED, old, register);
    }

    /** Whether a stamp wins over a register, and also over the timestamp reserved for settling it (ADR 0026). */
    private boolean wins(Stamp stamp, LwwRegister old) {
        return old.isUnsettled() ? stamp.time().compareTo(rules.lastTime(old)) > 0 : stamp.isAfter(old.stamp());
    }

    /** Whether a recovered write replaces a register whatever their stamps. */
    private boolean winsByRank(Input.LocalWrite tap, LwwRegister old) {
        return !old.isNever()
                && tap.recovered()
                        .filter(lost -> rules.outranks(lost.register().body(), old.body()))
                        .isPresent();
    }

    private WriteResult result(
            StepState step, Input.LocalWrite tap, WriteResult.Kind kind, LwwRegister before, LwwRegister register) {
        Subject subject = tap.key().subject();
        return new WriteResult(kind, register, before, lane.overlay(subject, step.counterEntries(subject)));
    }

    /**
     * Returns the stamp of a tap, or {@link Stamp#NEVER} if a newer tap supersedes it.
     *
     * @param floor the smallest time above the purge horizon
     */
    private Stamp stamp(Input.LocalWrite tap, LwwRegister old, HybridTimestamp floor, Now time) {
        if (!isPlausible(time.wallMicros())) {
            throw new ArithmeticException("the wall clock is outside 2020 to 2100");
        }
        // The hybrid clock may follow a peer that is ahead, which must not push forwarded taps over their fence.
        HybridTimestamp now =
                HybridTimestamp.min(clock.now(time.wallMicros()), tap.fence().until());
        HybridTimestamp limit = clock.limit(time.wallMicros());
        if (tap.statedMicros() > 0) {
            return stampStated(tap, old, floor, now, time);
        }
        if (tap.ageMicros() > 0) {
            return stampDelayed(tap, old, floor, now, limit, time);
        }
        HybridTimestamp arrived =
                tap.waitedMicros() == 0 ? now : HybridTimestamp.min(now, limit).minusMicros(tap.waitedMicros());
        return isOvertaken(tap, arrived, old, limit)
                ? Stamp.NEVER
                : new Stamp(HybridTimestamp.max(arrived, earliestTime(tap, old, floor, limit)), self);
    }

    /**
     * Stamps a tap with the time that it states, so that its order does not depend on how it got here. If the times
     * of a like and an unlike are equal, the unlike wins.
     */
    private Stamp stampStated(
            Input.LocalWrite tap, LwwRegister old, HybridTimestamp floor, HybridTimestamp now, Now time) {
        // A stated time may be ahead of the node that accepted it, whose clock may be as far ahead of this one.
        HybridTimestamp plausible = clock.limit(time.wallMicros() + 2 * Input.LocalWrite.STATED_AHEAD_MAX_MICROS);
        if (HybridTimestamp.max(old.stamp().time(), floor).compareTo(plausible) > 0) {
            // A wrong clock has made that stamp, so it does not tell which tap was the later one.
            return isAfterFutureTap(tap, time) ? new Stamp(earliestTime(tap, old, floor, now), self) : Stamp.NEVER;
        }
        HybridTimestamp stated = rules.statedTime(HybridTimestamp.of(tap.statedMicros(), tap.present() ? 0 : 1), now);
        // The session may contain a newer tap that has not arrived here yet; see ADR 0015.
        boolean isSuperseded =
                tap.session().compareTo(stated) >= 0 && tap.session().compareTo(plausible) <= 0;
        return isSuperseded ? Stamp.NEVER : new Stamp(stated, self);
    }

    /** Stamps a tap that arrived with an age, such as one from an offline client, with the time when it was made. */
    private Stamp stampDelayed(
            Input.LocalWrite tap,
            LwwRegister old,
            HybridTimestamp floor,
            HybridTimestamp now,
            HybridTimestamp limit,
            Now time) {
        HybridTimestamp session = HybridTimestamp.min(tap.session(), limit);
        FutureTap last = futureTaps.get(tap.key());
        boolean isFuture = old.stamp().time().compareTo(limit) > 0
                || (last != null && last.time().equals(old.stamp().time()));
        if (isFuture && tap.session().compareTo(old.stamp().time()) <= 0) {
            boolean isLater = tap.predecessor().equals(old.stamp().time()) || isAfterFutureTap(tap, time);
            return isLater ? new Stamp(earliestTime(tap, old, floor, limit), self) : Stamp.NEVER;
        }
        // A hybrid clock that is ahead of the wall clock does not track elapsed time, so it is capped at the drift
        // limit before the age is subtracted.
        HybridTimestamp tapped = HybridTimestamp.min(now, limit).minusMicros(tap.ageMicros());
        // The time directly after a tap is reserved for settling it (ADR 0026).
        tapped = HybridTimestamp.max(
                tapped, HybridTimestamp.min(tap.predecessor(), limit).next().next());
        // The session may contain a newer tap that has not arrived here yet; see ADR 0015.
        boolean afterSession = session.equals(HybridTimestamp.ZERO) || tapped.compareTo(session) > 0;
        return afterSession ? new Stamp(HybridTimestamp.max(tapped, floor), self) : Stamp.NEVER;
    }

    /** Returns the smallest time above the horizon, the register and {@link #lastKnownTime}, which is capped at a limit. */
    private HybridTimestamp earliestTime(
            Input.LocalWrite tap, LwwRegister old, HybridTimestamp floor, HybridTimestamp limit) {
        HybridTimestamp observed = HybridTimestamp.min(lastKnownTime(tap), limit);
        return HybridTimestamp.max(
                floor, HybridTimestamp.max(rules.lastTime(old), observed).next());
    }

    /**
     * Whether the user tapped again while this tap was waiting. A tap in the session cannot overtake it, because the
     * user made that one earlier. A tap below the fence may be this same tap, applied by a home node that did not
     * respond. Local taps keep their order, whatever their stamps, unless this one was held back.
     */
    private boolean isOvertaken(Input.LocalWrite tap, HybridTimestamp arrived, LwwRegister old, HybridTimestamp limit) {
        HybridTimestamp last = old.stamp().time();
        boolean isNewer = old.stamp().replica().equals(self)
                ? tap.wasHeld() && last.micros() - arrived.micros() > Input.LocalWrite.NEGLIGIBLE_WAIT_MICROS
                : last.compareTo(arrived) > 0;
        return tap.waitedMicros() > 0
                && isNewer
                && last.compareTo(limit) <= 0
                && lastKnownTime(tap).compareTo(last) < 0;
    }

    /** Returns the latest time that a tap is known to follow. */
    private static HybridTimestamp lastKnownTime(Input.LocalWrite tap) {
        return HybridTimestamp.max(
                HybridTimestamp.max(tap.session(), tap.predecessor()),
                tap.fence().after());
    }

    /**
     * Whether a late tap happened after the tap whose stamp is in the future. True if that tap is no longer tracked.
     */
    private boolean isAfterFutureTap(Input.LocalWrite tap, Now now) {
        FutureTap last = futureTaps.get(tap.key());
        return last == null
                || tappedAt(tap, now)
                        > (tap.statedMicros() > 0 ? last.tappedAt() : Math.min(last.tappedAt(), last.appliedAt()));
    }

    private static long tappedAt(Input.LocalWrite tap, Now now) {
        long ageMicros = tap.statedMicros() > 0 ? now.wallMicros() - tap.statedMicros() : tap.ageMicros();
        return now.ticks() - ageMicros / MICROS_PER_MILLI;
    }

    private void rememberFutureTap(Input.LocalWrite tap, LwwRegister register, Now now) {
        futureTaps.remove(tap.key());
        HybridTimestamp time = register.stamp().time();
        HybridTimestamp present = HybridTimestamp.min(clock.latest(), clock.limit(now.wallMicros()));
        if (time.micros() > Math.max(now.wallMicros(), present.micros())) {
            futureTaps.put(tap.key(), new FutureTap(time, tappedAt(tap, now), now.ticks()));
            if (futureTaps.size() > FUTURE_TAPS_MAX) {
                futureTaps.remove(futureTaps.keySet().iterator().next());
            }
        }
    }

    /** Returns the stamp of a recovered or imported write, or {@link Stamp#NEVER} if it is not applied. */
    private Stamp backdatedStamp(Input.LocalWrite tap, LwwRegister old, HybridTimestamp floor) {
        Optional<HybridTimestamp> time = tap.recovered().isPresent()
                ? recoveredTime(tap.recovered().get(), old, floor)
                : tap.backdated()
                        .filter(imported -> !imported.isSupersededBy(old))
                        .map(imported -> HybridTimestamp.max(imported.date(), floor));
        if (time.isEmpty()) {
            return Stamp.NEVER;
        }
        Stamp stamp = new Stamp(time.get(), self);
        return wins(stamp, old) || winsByRank(tap, old)
                ? stamp
                : new Stamp(rules.lastTime(old).next(), self);
    }

    /**
     * A recovered write keeps its time, so that it cannot override a newer write that has yet to arrive. If a newer
     * tombstone may have been purged, it is withheld, or moved above the horizon if that is safe (ADR 0046).
     */
    private Optional<HybridTimestamp> recoveredTime(LostWrite lost, LwwRegister old, HybridTimestamp floor) {
        if (!rules.outranks(lost.register().body(), old.body()) && !rules.mayReapply(lost.stamp(), old.stamp())) {
            return Optional.empty();
        }
        HybridTimestamp time = lost.stamp().time();
        if (old.isNever() && time.compareTo(floor) < 0) {
            return rules.mayRedate(lost.isSafeToRedate()) ? Optional.of(floor) : Optional.empty();
        }
        return Optional.of(rules.recoveredTime(time, floor));
    }
}

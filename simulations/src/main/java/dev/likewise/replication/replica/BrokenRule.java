package dev.likewise.replication.replica;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState.Pass;
import java.util.Map;

/**
 * Creates replicas with one deliberately broken rule, for the simulator. The class is in this package because
 * {@link Rules} is not public, and in this module because production code must have no switch that breaks a rule.
 */
public enum BrokenRule {
    /**
     * Counts only local taps, and makes no correction when a peer's register wins: a plain PN-counter next to a set.
     */
    NO_CORRECTION(new Rules() {
        @Override
        int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
            boolean own = replacement.stamp().replica().equals(replica.owner());
            return own ? super.creditChange(old, replacement, replica) : 0;
        }
    }),
    /** The origin pushes to every node of another region. */
    BRIDGEHEAD_UNUSED(new Rules() {
        @Override
        boolean leavesToBridgehead(boolean bridgeheadPassesOn) {
            return false;
        }
    }),
    BRIDGEHEAD_DOES_NOT_RELAY(new Rules() {
        @Override
        boolean forwardsToSiblings(boolean fromAnotherRegion) {
            return false;
        }
    }),
    STUCK_BRIDGEHEAD_KEPT(new Rules() {
        @Override
        boolean bypasses(boolean stuck) {
            return false;
        }
    }),
    /** A restart forgets how fresh the data is. */
    WATERMARKS_NOT_STORED(new Rules() {
        @Override
        boolean storesWatermarks() {
            return false;
        }
    }),
    /** A watermark that was stored while the clocks were ahead outlives their correction. */
    FUTURE_WATERMARK_KEPT(new Rules() {
        @Override
        boolean keepsWatermark(boolean future) {
            return true;
        }
    }),
    /** A watermark that a third replica passes on takes effect before its deltas have arrived. */
    RELAYED_WATERMARK_TRUSTED(new Rules() {
        @Override
        long relayedSeq(long appliedByRelay) {
            return 0;
        }
    }),
    GAP_SKIPPED(new Rules() {
        @Override
        boolean isNext(LogPosition applied, long seq) {
            return true;
        }
    }),
    GAP_SKIPPED_CHAIN_IGNORED(new Rules() {
        @Override
        boolean isNext(LogPosition applied, long seq) {
            return true;
        }

        @Override
        boolean extendsChain(long expected, long found) {
            return true;
        }
    }),
    CHAIN_IGNORED(new Rules() {
        @Override
        boolean extendsChain(long expected, long found) {
            return true;
        }
    }),
    OLDER_REGISTER_REPLACES(new Rules() {
        @Override
        boolean replaces(LwwRegister remote, LwwRegister held) {
            return held.isNever() || !remote.stamp().isAfter(held.stamp());
        }
    }),
    EVERY_REGISTER_REPLACES(new Rules() {
        @Override
        boolean replaces(LwwRegister remote, LwwRegister held) {
            return true;
        }
    }),
    NO_REGISTER_REPLACES(new Rules() {
        @Override
        boolean replaces(LwwRegister remote, LwwRegister held) {
            return held.isNever();
        }
    }),
    ENTRIES_IGNORED(new Rules() {
        @Override
        boolean acceptsEntry(ReplicaId entry, ReplicaId self, boolean retired) {
            return false;
        }
    }),
    /** A snapshot overwrites the local counter entry with the donor's copy of it. */
    OWN_ENTRY_FROM_SNAPSHOT(new Rules() {
        @Override
        boolean acceptsEntry(ReplicaId entry, ReplicaId self, boolean retired) {
            return true;
        }

        @Override
        CounterEntry mergeEntry(CounterEntry held, CounterEntry remote) {
            return remote;
        }
    }),
    PURGE_WITH_CREDITS(new Rules() {
        @Override
        boolean isPurgeable(LwwRegister tombstone) {
            return true;
        }
    }),
    NEVER_SETTLED(new Rules() {
        @Override
        boolean settles(ReplicaId self, ReplicaId settler) {
            return false;
        }
    }),
    /** Settling takes a stamp from the clock, as a new unlike would. */
    SETTLED_BY_THE_CLOCK(new Rules() {
        @Override
        LwwRegister settled(LwwRegister tombstone, ReplicaId self, HybridTimestamp clock) {
            return new LwwRegister(new Stamp(clock, self), false, Credits.NONE, clock, tombstone.body());
        }
    }),
    /** A tap may use the timestamp that is reserved for settling its tombstone. */
    SETTLING_TIME_NOT_RESERVED(new Rules() {
        @Override
        HybridTimestamp lastTime(LwwRegister held) {
            return held.stamp().time();
        }
    }),
    ENTRIES_PURGED_EARLY(new Rules() {
        @Override
        boolean hasEntries(VersionVector reported, VersionVector appliedWithEntries) {
            return true;
        }
    }),
    PURGED_ENTRY_BEGINS_AT_ZERO(new Rules() {
        @Override
        CounterEntry continuesAt(CounterEntry purged) {
            return CounterEntry.ZERO;
        }
    }),
    STATED_TIME_IGNORED(new Rules() {
        @Override
        HybridTimestamp statedTime(HybridTimestamp stated, HybridTimestamp now) {
            return now.micros() - stated.micros() < 2_000_000 ? now : stated;
        }
    }),
    CLOCK_NEVER_RESET(new Rules() {
        @Override
        boolean resetsClock(boolean farAhead) {
            return false;
        }
    }),
    CLOCK_RESET_BELOW_WATERMARK(new Rules() {
        @Override
        HybridTimestamp announcedTime(HybridTimestamp includedUntil) {
            return HybridTimestamp.ZERO;
        }
    }),
    SNAPSHOT_ID_FOLLOWS_CLOCK(new Rules() {
        @Override
        HybridTimestamp snapshotId(HybridTimestamp now, HybridTimestamp used) {
            return now;
        }
    }),
    PURGE_UNSTABLE(new Rules() {
        @Override
        boolean isStable(long seq, long cutSeq) {
            return true;
        }
    }),
    PURGE_BEFORE_TAP_AGE_LIMIT(new Rules() {
        @Override
        boolean isPastLateTaps(LwwRegister tombstone, HybridTimestamp clock, PurgeSettings settings) {
            return true;
        }
    }),
    PURGE_WITHOUT_REPORTS(new Rules() {
        @Override
        boolean needsReport() {
            return false;
        }
    }),
    /** Purges although a member has reported taps that this replica lacks. */
    PURGE_WITH_UNAPPLIED_DELTAS(new Rules() {
        @Override
        boolean isUsableInCut(boolean hasUnappliedDeltas, boolean knowsRetired) {
            return true;
        }
    }),
    PURGE_WHILE_PENDING(new Rules() {
        @Override
        boolean mayPurge(boolean pending, boolean allPeersContacted, boolean isRetired) {
            return allPeersContacted && !isRetired;
        }
    }),
    PURGE_BEFORE_ALL_MET(new Rules() {
        @Override
        boolean mayPurge(boolean pending, boolean allPeersContacted, boolean isRetired) {
            return !pending && !isRetired;
        }
    }),
    PURGE_WHILE_RETIRED(new Rules() {
        @Override
        boolean mayPurge(boolean pending, boolean allPeersContacted, boolean isRetired) {
            return !pending && allPeersContacted;
        }
    }),
    /** Trusts a member that has not yet connected to all of its own peers. */
    PURGE_BEFORE_MEMBERS_MET(new Rules() {
        @Override
        boolean knowsAll(boolean memberHasMetAll) {
            return true;
        }
    }),
    /** A node that is being rebuilt takes its snapshot from any complete peer. */
    OLDER_DONOR_ACCEPTED(new Rules() {
        @Override
        boolean mayDonate(VersionVector appliedByPeer, VersionVector purged) {
            return true;
        }
    }),
    OWN_LOG_TRIMMED_UNREPLICATED(new Rules() {
        @Override
        long mayTrimOwn(long someoneHas, long end) {
            return end;
        }
    }),
    HORIZON_IGNORED(new Rules() {
        @Override
        HybridTimestamp floor(HybridTimestamp horizon) {
            return HybridTimestamp.ZERO;
        }
    }),
    VECTOR_ADVANCED_EARLY(new Rules() {
        @Override
        boolean mayRaise(boolean lastMerged) {
            return true;
        }
    }),
    /** Treats a snapshot as merged as soon as its head arrives. */
    MERGED_EARLY(new Rules() {
        @Override
        boolean mayMerge(boolean allThere) {
            return true;
        }

        @Override
        boolean mayRaise(boolean lastMerged) {
            return true;
        }
    }),
    TOMBSTONE_POSITION_TOO_EARLY(new Rules() {
        @Override
        long tombstonePosition(long senderHas) {
            return 1;
        }
    }),
    DIGEST_WITH_TOMBSTONES(new Rules() {
        @Override
        boolean isCompared(LwwRegister register) {
            return true;
        }
    }),
    DIGEST_OF_ANY_VECTOR(new Rules() {
        @Override
        boolean isComparable(VersionVector here, VersionVector there) {
            return true;
        }
    }),
    DIGEST_ONLY_WHEN_IDLE(new Rules() {
        @Override
        boolean mayCutAt(VersionVector responder, VersionVector initiator) {
            return responder.equals(initiator);
        }
    }),
    RESTORED_LIKE_COUNTED_AGAIN(new Rules() {
        @Override
        boolean keepsCountOnRestore() {
            return false;
        }
    }),
    PURGE_BEFORE_PASS(new Rules() {
        @Override
        boolean awaitsPass(long intervalMillis, PurgeSettings purge) {
            return false;
        }
    }),
    PASS_STARTS_OVER(new Rules() {
        @Override
        Pass resumes(Pass stored) {
            return Pass.NONE;
        }
    }),
    COUNT_NEVER_REPAIRED(new Rules() {
        @Override
        boolean mayRepair(long change, boolean confirmedByAll) {
            return false;
        }
    }),
    COUNT_LOWERED_UNCONFIRMED(new Rules() {
        @Override
        boolean mayRepair(long change, boolean confirmedByAll) {
            return true;
        }
    }),
    REPAIR_IGNORES_COPIES(new Rules() {
        @Override
        CounterEntry repairsFrom(CounterEntry held, CounterEntry copy) {
            return held;
        }
    }),
    /** Values of the count lane are written into the stored counter entries. */
    LANE_STORED(new Rules() {
        @Override
        void acceptLaneValues(
                StepState step,
                CountLaneValues beside,
                ReplicaId origin,
                LogPosition end,
                Map<Subject, PnVector> entries,
                long appliedSeq) {
            entries.forEach((subject, owned) -> owned.forEach((id, entry) ->
                    step.setEntry(subject, id, CounterEntry.merge(step.counterEntry(subject, id), entry))));
        }
    }),
    /** Values from the count lane are retained after their delta has arrived. */
    LANE_NEVER_DROPPED(new Rules() {
        @Override
        boolean isAhead(long laneSeq, long appliedSeq) {
            return true;
        }
    }),
    /** A winning register of a peer corrects only the plain likes. */
    KIND_NOT_CORRECTED(new Rules() {
        @Override
        int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId entry) {
            boolean own = replacement.stamp().replica().equals(entry.owner());
            return own || entry.kind() == 0 ? super.creditChange(old, replacement, entry) : 0;
        }
    }),
    /** The new kind is incremented, but the old kind is not decremented. */
    OLD_KIND_NOT_DECREMENTED(new Rules() {
        @Override
        int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId entry) {
            boolean left = replacement.present() && old.kind() == entry.kind() && replacement.kind() != entry.kind();
            return left ? 0 : super.creditChange(old, replacement, entry);
        }
    }),
    /** The later stamp wins regardless of the ranks. */
    RANK_IGNORED(new Rules() {
        @Override
        boolean replaces(LwwRegister remote, LwwRegister held) {
            return remote.stamp().isAfter(held.stamp());
        }
    }),
    /** Of two registers with the same stamp, each replica keeps the one that it received first. */
    TIE_NOT_BROKEN(new Rules() {
        @Override
        boolean replaces(LwwRegister remote, LwwRegister held) {
            return !remote.stamp().equals(held.stamp()) && super.replaces(remote, held);
        }
    }),
    SETTLED_WITHOUT_RANK(new Rules() {
        @Override
        LwwRegister settled(LwwRegister tombstone, ReplicaId self, HybridTimestamp clock) {
            return new LwwRegister(super.settled(tombstone, self, clock).stamp(), false, Credits.NONE);
        }
    }),
    COMMENT_BELOW_HORIZON(new Rules() {
        @Override
        boolean mayWrite(LwwRegister made, LwwRegister old, HybridTimestamp horizon) {
            return made.winsOver(old);
        }
    }),
    LATE_DELETION_LOSES(new Rules() {
        @Override
        boolean winsLate(LwwRegister made, LwwRegister old) {
            return false;
        }
    }),
    /** A deletion from a lost disk loses to a newer edit. */
    RECOVERY_IGNORES_RANK(new Rules() {
        @Override
        boolean outranks(Body taken, Body held) {
            return false;
        }
    }),
    /** Of a retired replica's counter entries, only the one for plain likes tracks the registers. */
    RETIRED_KIND_NOT_UPDATED(new Rules() {
        @Override
        int derivedCorrection(LwwRegister old, LwwRegister replacement, ReplicaId entry) {
            return entry.kind() == 0 ? super.derivedCorrection(old, replacement, entry) : 0;
        }
    }),
    /** The replica does not compare its own log with the positions that peers report for it. */
    OWN_LOG_NOT_COMPARED(new Rules() {
        @Override
        boolean isBeyond(long known, long end) {
            return false;
        }

        @Override
        boolean contradicts(long knownChain, long ownChain) {
            return false;
        }
    }),
    RETIRED_ENTRY_ACCEPTED(new Rules() {
        @Override
        boolean acceptsEntry(ReplicaId entry, ReplicaId self, boolean retired) {
            return !entry.owner().equals(self);
        }
    }),
    /** The derived counter entry is not updated when registers are replaced. */
    RETIRED_ENTRY_NOT_UPDATED(new Rules() {
        @Override
        int derivedCorrection(LwwRegister old, LwwRegister replacement, ReplicaId retired) {
            return 0;
        }
    }),
    RETIRED_ENTRY_NOT_DERIVED(new Rules() {
        @Override
        long derivedNet(long sum, long held) {
            return held;
        }
    }),
    FORKS_NOT_DETECTED(new Rules() {
        @Override
        boolean isFork(long theirChain, long ourChain) {
            return false;
        }

        @Override
        boolean suspectsForks() {
            return false;
        }
    }),
    /** A recovered like at or below the horizon is moved above it, like a removal. */
    RECOVERY_REVIVES(new Rules() {
        @Override
        boolean mayRedate(boolean safe) {
            return true;
        }
    }),
    /** A recovered write is moved above the horizon even if it replaces a register. */
    RECOVERY_ALWAYS_REDATES(new Rules() {
        @Override
        HybridTimestamp recoveredTime(HybridTimestamp original, HybridTimestamp floor) {
            return HybridTimestamp.max(original, floor);
        }
    }),
    /** When a snapshot raises the applied vector, the replica assumes that its old position was not on a fork. */
    SNAPSHOT_HIDES_BRANCH(new Rules() {
        @Override
        boolean mayLeaveBranch(long leftSeq) {
            return false;
        }
    }),
    /** A shard applies writes for the other half of a split. */
    FOREIGN_WRITES_ACCEPTED(new Rules() {
        @Override
        boolean acceptsWrite(boolean inRange) {
            return true;
        }
    }),
    MOVED_REGISTERS_MERGED(new Rules() {
        @Override
        boolean ignores(boolean moved) {
            return false;
        }
    }),
    CUTOVER_WITHOUT_COMPARISON(new Rules() {
        @Override
        boolean comparesBeforeCutover(boolean isInOtherHalf) {
            return false;
        }
    }),
    COMPARES_WHILE_DROPPING(new Rules() {
        @Override
        boolean pausesComparing(boolean dropping) {
            return false;
        }
    }),
    RECOVERY_OVERWRITES_NEWER(new Rules() {
        @Override
        boolean mayReapply(Stamp taken, Stamp held) {
            return true;
        }
    });

    @SuppressWarnings("ImmutableEnumChecker") // rules have no state
    private final Rules rules;

    BrokenRule(Rules rules) {
        this.rules = rules;
    }

    /** Creates a production replica with this one rule broken. */
    public Replica replica(
            ReplicaSettings settings,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            StartMode beginning) {
        return new Replica(settings, self, shard, members, store, beginning, rules);
    }
}

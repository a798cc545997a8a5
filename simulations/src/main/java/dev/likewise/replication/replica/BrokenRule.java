package dev.likewise.replication.replica;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.Replica.Beginning;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.store.ShardReader;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Makes replicas with one broken rule, for the simulator. The class is in this package because {@link Rules} is not
 * public. It is in this module because production must have no switch that breaks a rule.
 */
public enum BrokenRule {
    /**
     * Counts only the own taps, and takes nothing back when a peer's register wins: a plain PN counter beside a set.
     */
    NO_CORRECTION(new Rules() {
        @Override
        int correction(Register old, Register replacement, ReplicaId replica) {
            boolean own = replacement.stamp().replica().equals(replica.owner());
            return own ? super.correction(old, replacement, replica) : 0;
        }
    }),
    /** The origin pushes to every node of another region. */
    BRIDGEHEAD_UNUSED(new Rules() {
        @Override
        boolean leavesToBridgehead(boolean bridgeheadPassesOn) {
            return false;
        }
    }),
    NOTHING_PASSED_ON(new Rules() {
        @Override
        boolean passesOn(boolean fromAnotherRegion) {
            return false;
        }
    }),
    STUCK_BRIDGEHEAD_KEPT(new Rules() {
        @Override
        boolean bypasses(boolean stuck) {
            return false;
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
        boolean replaces(Register heard, Register held) {
            return held.isNever() || !heard.stamp().isAfter(held.stamp());
        }
    }),
    EVERY_REGISTER_REPLACES(new Rules() {
        @Override
        boolean replaces(Register heard, Register held) {
            return true;
        }
    }),
    NO_REGISTER_REPLACES(new Rules() {
        @Override
        boolean replaces(Register heard, Register held) {
            return held.isNever();
        }
    }),
    COLUMNS_IGNORED(new Rules() {
        @Override
        boolean takesColumn(ReplicaId column, ReplicaId self, boolean retired) {
            return false;
        }
    }),
    /** A snapshot overwrites the own column with what its sender had heard of it. */
    OWN_COLUMN_FROM_SNAPSHOT(new Rules() {
        @Override
        boolean takesColumn(ReplicaId column, ReplicaId self, boolean retired) {
            return true;
        }

        @Override
        PnCounter heardColumn(PnCounter held, PnCounter heard) {
            return heard;
        }
    }),
    PURGE_WITH_CREDITS(new Rules() {
        @Override
        boolean isForgettable(Register tombstone) {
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
        Register settled(Register tombstone, ReplicaId self, HybridTimestamp clock) {
            return new Register(new Stamp(clock, self), false, Credits.NONE, clock, tombstone.body());
        }
    }),
    /** A tap may take the time that belongs to the settling of its tombstone. */
    SETTLING_TIME_TAKEN(new Rules() {
        @Override
        HybridTimestamp lastTime(Register held) {
            return held.stamp().time();
        }
    }),
    COLUMNS_PURGED_EARLY(new Rules() {
        @Override
        boolean hasColumns(VersionVector reported, VersionVector appliedWithColumns) {
            return true;
        }
    }),
    PURGED_COLUMN_BEGINS_AT_ZERO(new Rules() {
        @Override
        PnCounter continuesAt(PnCounter purged) {
            return PnCounter.ZERO;
        }
    }),
    PURGE_UNSTABLE(new Rules() {
        @Override
        boolean isStable(long seq, long cutSeq) {
            return true;
        }
    }),
    PURGE_YOUNG(new Rules() {
        @Override
        boolean isPastLateTaps(Register tombstone, HybridTimestamp clock, PurgeSettings settings) {
            return true;
        }
    }),
    PURGE_WITHOUT_REPORTS(new Rules() {
        @Override
        boolean needsReport() {
            return false;
        }
    }),
    /** Purges although a member knows of taps that this replica lacks. */
    PURGE_UNSETTLED(new Rules() {
        @Override
        boolean isSettled(boolean newsHere, boolean knowsRetired) {
            return true;
        }
    }),
    PURGE_WHILE_PENDING(new Rules() {
        @Override
        boolean mayPurge(boolean pending, boolean allMet) {
            return allMet;
        }
    }),
    PURGE_BEFORE_ALL_MET(new Rules() {
        @Override
        boolean mayPurge(boolean pending, boolean allMet) {
            return !pending;
        }
    }),
    /** Trusts a member that has not met all of its own peers. */
    PURGE_BEFORE_MEMBERS_MET(new Rules() {
        @Override
        boolean knowsAll(boolean memberHasMetAll) {
            return true;
        }
    }),
    OWN_TRIMMED_UNSENT(new Rules() {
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
    RAISED_EARLY(new Rules() {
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
    TOMBSTONE_AT_THE_START(new Rules() {
        @Override
        long tombstonePosition(long senderHas) {
            return 1;
        }
    }),
    DIGEST_WITH_TOMBSTONES(new Rules() {
        @Override
        boolean isCompared(Register register) {
            return true;
        }
    }),
    DIGEST_OF_ANY_VECTOR(new Rules() {
        @Override
        boolean isComparable(VersionVector here, VersionVector there) {
            return true;
        }
    }),
    /** Values of the count lane are written into the stored columns. */
    LANE_STORED(new Rules() {
        @Override
        void takeAhead(
                StepState step,
                CountLaneValues beside,
                ReplicaId origin,
                LogPosition end,
                Map<Subject, PnVector> columns,
                long appliedSeq) {
            columns.forEach((subject, owned) -> owned.forEach(
                    (id, column) -> step.setColumn(subject, id, PnCounter.merge(step.column(subject, id), column))));
        }
    }),
    /** Values of the count lane stay after their record has arrived. */
    LANE_NEVER_DROPPED(new Rules() {
        @Override
        boolean isAhead(long laneSeq, long appliedSeq) {
            return true;
        }
    }),
    /** A winning register of a peer corrects only the plain likes. */
    KIND_NOT_CORRECTED(new Rules() {
        @Override
        int correction(Register old, Register replacement, ReplicaId column) {
            boolean own = replacement.stamp().replica().equals(column.owner());
            return own || column.kind() == 0 ? super.correction(old, replacement, column) : 0;
        }
    }),
    /** A new kind is counted, and the old kind is not taken back. */
    OLD_KIND_STAYS(new Rules() {
        @Override
        int correction(Register old, Register replacement, ReplicaId column) {
            boolean left = replacement.present() && old.kind() == column.kind() && replacement.kind() != column.kind();
            return left ? 0 : super.correction(old, replacement, column);
        }
    }),
    /** The later stamp wins, whatever the ranks. */
    RANK_IGNORED(new Rules() {
        @Override
        boolean replaces(Register heard, Register held) {
            return heard.stamp().isAfter(held.stamp());
        }
    }),
    SETTLED_WITHOUT_RANK(new Rules() {
        @Override
        Register settled(Register tombstone, ReplicaId self, HybridTimestamp clock) {
            return new Register(super.settled(tombstone, self, clock).stamp(), false, Credits.NONE);
        }
    }),
    COMMENT_BELOW_HORIZON(new Rules() {
        @Override
        boolean mayWrite(Register made, Register old, HybridTimestamp horizon) {
            return made.winsOver(old);
        }
    }),
    LATE_DELETION_LOSES(new Rules() {
        @Override
        boolean winsLate(Register made, Register old) {
            return false;
        }
    }),
    /** A deletion from a lost disk loses to a newer edit. */
    TAKEN_AGAIN_WITHOUT_RANK(new Rules() {
        @Override
        boolean outranks(Body taken, Body held) {
            return false;
        }
    }),
    /** Of a retired replica's columns, only that of the plain likes follows the registers. */
    RETIRED_KIND_STANDS_STILL(new Rules() {
        @Override
        int derivedCorrection(Register old, Register replacement, ReplicaId column) {
            return column.kind() == 0 ? super.derivedCorrection(old, replacement, column) : 0;
        }
    }),
    /** The replica does not compare its own log with what peers know of it. */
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
    RETIRED_COLUMN_TAKEN(new Rules() {
        @Override
        boolean takesColumn(ReplicaId column, ReplicaId self, boolean retired) {
            return !column.owner().equals(self);
        }
    }),
    /** The derived column does not follow when registers are replaced. */
    RETIRED_COLUMN_STANDS_STILL(new Rules() {
        @Override
        int derivedCorrection(Register old, Register replacement, ReplicaId retired) {
            return 0;
        }
    }),
    RETIRED_COLUMN_NOT_DERIVED(new Rules() {
        @Override
        long derivedNet(long sum, long held) {
            return held;
        }
    }),
    FORKS_NOT_SEEN(new Rules() {
        @Override
        boolean isFork(long theirChain, long ourChain) {
            return false;
        }

        @Override
        boolean suspectsForks() {
            return false;
        }
    }),
    /** Relies on a single peer, although that peer may start over too. */
    SHARED_WITH_ONE(new Rules() {
        @Override
        long shared(LongStream had) {
            return had.max().orElse(0);
        }
    }),
    /** When a snapshot raises the applied vector, the replica assumes that its old position was not on a fork. */
    BRANCH_LEFT_BEHIND(new Rules() {
        @Override
        boolean mayLeaveBranch(long leftSeq) {
            return false;
        }
    }),
    TAKEN_AGAIN_OVER_NEWER(new Rules() {
        @Override
        boolean mayTakeAgain(Stamp taken, Stamp held) {
            return true;
        }
    });

    @SuppressWarnings("ImmutableEnumChecker") // rules have no state
    private final Rules rules;

    BrokenRule(Rules rules) {
        this.rules = rules;
    }

    /** A replica as production makes it, but for the one rule. */
    public Replica replica(
            ReplicaSettings settings,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            Beginning beginning) {
        return new Replica(settings, self, shard, members, store, beginning, rules);
    }
}

package dev.likewise.replication.replica;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The decisions that correctness depends on, one method each. Production uses this class as it is.
 *
 * <p>Each method is here so that a test can break it: the simulator's {@code BrokenRule} or {@code BrokenRulesTest}
 * overrides it, and a law must notice. That is why some methods only return a constant or their argument.
 */
class Rules {
    // Counting

    /** By how much the own column moves when a register is replaced. */
    int correction(Register old, Register replacement, ReplicaId replica) {
        return CountingRule.correction(old, replacement, replica);
    }

    /** As {@link #correction}, for the derived column of a retired replica. */
    int derivedCorrection(Register old, Register replacement, ReplicaId retired) {
        return correction(old, replacement, retired);
    }

    /**
     * The net of a retired replica's column after all registers were read.
     *
     * @param sum the sum of its credits
     * @param held the net before
     */
    long derivedNet(long sum, long held) {
        return sum;
    }

    // Registers, records and columns of others

    /** Whether a register from another replica replaces the one held. */
    boolean replaces(Register heard, Register held) {
        return heard.winsOver(held);
    }

    /**
     * Whether a local tap may write a register. A ranked register must not begin at or below the horizon. This
     * replica may have purged a final tombstone of its key, while another replica still has that tombstone. The rule
     * does not apply to a final register: its stamp is above the horizon, so it wins over that tombstone everywhere.
     */
    boolean mayWrite(Register made, Register old, HybridTimestamp horizon) {
        boolean begins = old.isNever() && made.body().isRanked() && !made.body().isFinal();
        return made.winsOver(old) && !(begins && made.since().compareTo(horizon) <= 0);
    }

    /** Whether a tap is written although a newer register has come while it waited. A deletion is. */
    boolean winsLate(Register made, Register old) {
        return made.body().isFinal() && !old.body().isFinal();
    }

    /** Whether a record is the next one to apply. No gap is ever skipped. */
    boolean isNext(LogPosition applied, long seq) {
        return seq == applied.seq() + 1;
    }

    /** Whether a record continues the log that is applied. */
    boolean extendsChain(long expected, long found) {
        return expected == found;
    }

    /** Whether a column from a peer is taken: not the own column, and not that of a retired replica. */
    boolean takesColumn(ReplicaId column, ReplicaId self, boolean retired) {
        return !column.owner().equals(self) && !retired;
    }

    /** Merges a received column into the local one. */
    PnCounter heardColumn(PnCounter held, PnCounter heard) {
        return PnCounter.merge(held, heard);
    }

    /** Whether messages of a peer are taken. Those of a retired peer are not. */
    boolean takesFrom(boolean retired) {
        return !retired;
    }

    // Bridgeheads

    /** Whether the origin sends no records to a node, because the node's bridgehead reports that it passes them on. */
    boolean leavesToBridgehead(boolean bridgeheadPassesOn) {
        return bridgeheadPassesOn;
    }

    /** Whether new records go on to the siblings. */
    boolean passesOn(boolean fromAnotherRegion) {
        return fromAnotherRegion;
    }

    /** Whether a node is neither a bridgehead nor left to one, so that it gets the records directly. */
    boolean bypasses(boolean stuck) {
        return stuck;
    }

    // The count lane

    /** Takes columns that come ahead of their records. They are only shown, never stored. */
    void takeAhead(
            StepState step,
            CountLaneValues beside,
            ReplicaId origin,
            LogPosition end,
            Map<Subject, PnVector> columns,
            long appliedSeq) {
        beside.take(step, origin, end, columns, appliedSeq);
    }

    /** Whether the record of a column from the count lane is not applied yet. */
    boolean isAhead(long laneSeq, long appliedSeq) {
        return laneSeq > appliedSeq;
    }

    // Purging and trimming

    /** Whether a tombstone has no credits. Other replicas still need a tombstone with credits for their columns. */
    boolean isForgettable(Register tombstone) {
        return tombstone.credits().isEmpty();
    }

    /** Whether this replica settles a tombstone. One replica is enough; more would only write more records. */
    boolean settles(ReplicaId self, ReplicaId settler) {
        return self.equals(settler);
    }

    /** The tombstone after settling. Its stamp does not come from the clock, so it wins over no tap. */
    Register settled(Register tombstone, ReplicaId self, HybridTimestamp clock) {
        return CountingRule.settle(tombstone, self);
    }

    /** The time that a new tap must be above. */
    HybridTimestamp lastTime(Register held) {
        return CountingRule.lastTime(held);
    }

    /** Whether a member has the last values of some columns. After the purge, no snapshot can bring them. */
    boolean hasColumns(VersionVector reported, VersionVector appliedWithColumns) {
        return reported.covers(appliedWithColumns);
    }

    /** Where an own column continues after it was purged. Peers may still have this value, and merge by maximum. */
    PnCounter continuesAt(PnCounter purged) {
        return purged;
    }

    /** Whether all members have the record of a tombstone. */
    boolean isStable(long seq, long cutSeq) {
        return seq <= cutSeq;
    }

    /** Whether every late tap that can still come is newer than a tombstone. */
    boolean isPastLateTaps(Register tombstone, HybridTimestamp clock, PurgeSettings settings) {
        return clock.micros() - settings.ageMicros() > tombstone.stamp().time().micros();
    }

    /** Whether a member without a report stops purging. */
    boolean needsReport() {
        return true;
    }

    /** Whether a member's report can bound a cut. */
    boolean isSettled(boolean newsHere, boolean knowsRetired) {
        return !newsHere && knowsRetired;
    }

    /** Whether a member knows all members. It does once it has met all its peers. */
    boolean knowsAll(boolean memberHasMetAll) {
        return memberHasMetAll;
    }

    /**
     * Whether tombstones may be purged now.
     *
     * @param pending whether a snapshot, a comparison or a derivation of columns is under way
     * @param allMet whether this node has met all configured peers
     */
    boolean mayPurge(boolean pending, boolean allMet) {
        return !pending && allMet;
    }

    /** The last own record that the limits of size and age may trim: one that another member has. */
    long mayTrimOwn(long someoneHas, long end) {
        return someoneHas;
    }

    /** The horizon for stamps of local taps: they must be above it. */
    HybridTimestamp floor(HybridTimestamp horizon) {
        return horizon;
    }

    // Lost and forked logs

    /** Whether a peer knows more records of the own log than there are. */
    boolean isBeyond(long known, long end) {
        return known > end;
    }

    /** Whether a peer has another record in the place of an own one. */
    boolean contradicts(long knownChain, long ownChain) {
        return knownChain != ownChain;
    }

    /** Whether a peer has another branch of a third replica's log. */
    boolean isFork(long theirChain, long ourChain) {
        return theirChain != ourChain;
    }

    /** Whether a snapshot that replaces records of a log may leave a branch of it behind. */
    boolean mayLeaveBranch(long leftSeq) {
        return leftSeq > 0;
    }

    /** Whether a broken chain in a retired replica's log counts as a fork. */
    boolean suspectsForks() {
        return true;
    }

    /** The number of the last own record that is safe if this disk is lost: all other members have it. */
    long shared(LongStream had) {
        return had.min().orElse(0);
    }

    /** Whether a tap from a lost disk is taken again. A newer register supersedes it. */
    boolean mayTakeAgain(Stamp taken, Stamp held) {
        return taken.isAfter(held);
    }

    /** Whether a tap from a lost disk is taken again although a newer register is here. */
    boolean outranks(Body taken, Body held) {
        return taken.rank() > held.rank();
    }

    // Snapshots

    /** Whether chunks may be merged. */
    boolean mayMerge(boolean allThere) {
        return allThere;
    }

    /** Whether the applied vector may move to that of the snapshot. */
    boolean mayRaise(boolean lastMerged) {
        return lastMerged;
    }

    /**
     * The record number for a tombstone that came without its record. A number that is too small would allow an early
     * purge.
     *
     * @param senderHas the number of the last record of that log that the sender has applied
     */
    long tombstonePosition(long senderHas) {
        return senderHas;
    }

    // Digests

    /** Whether two shards must have the same registers: both have applied the same records, with the same chains. */
    boolean isComparable(VersionVector here, VersionVector there) {
        return here.equals(there);
    }

    /** Whether all replicas must have a register. A tombstone without credits may be purged on some. */
    boolean isCompared(Register register) {
        return register.present() || !register.credits().isEmpty();
    }

    /** Whether to merge a peer's register. A tombstone without credits is skipped if it is already purged here. */
    boolean isMissed(Register theirs, Register held) {
        return !held.isNever() || isCompared(theirs);
    }
}

package dev.likewise.replication.replica;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.store.ShardState.Pass;
import java.util.Map;

/**
 * The decisions that correctness depends on, one per method. Production uses this class unchanged.
 *
 * <p>The methods are hooks for mutation testing: the simulator's {@code BrokenRule} or {@code BrokenRulesTest}
 * overrides one, and an invariant must then fail. That is why some methods only return a constant or their argument.
 */
class Rules {
    // Counting

    /** Returns the change of the local counter entry when a register is replaced. */
    int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
        return CountingRule.creditChange(old, replacement, replica);
    }

    /** Like {@link #creditChange}, for the derived counter entry of a retired replica. */
    int derivedCorrection(LwwRegister old, LwwRegister replacement, ReplicaId retired) {
        return creditChange(old, replacement, retired);
    }

    /**
     * Returns the net value of a retired replica's counter entry after all registers have been read.
     *
     * @param sum the sum of its credits
     * @param local the previous net value
     */
    long derivedNet(long sum, long local) {
        return sum;
    }

    // Stamps

    /** Whether the hybrid clock returns to the wall clock. Otherwise a corrected error would last until its date. */
    boolean resetsClock(boolean farAhead) {
        return farAhead;
    }

    /** Returns the time that a reset of the clock must respect. The clock may have advanced since it was announced. */
    HybridTimestamp announcedTime(HybridTimestamp includedUntil) {
        return includedUntil;
    }

    /** Returns the time of a tap that states one. It is the same for every attempt, on every replica. */
    HybridTimestamp statedTime(HybridTimestamp stated, HybridTimestamp now) {
        return stated;
    }

    // Watermarks

    /** Returns the delta that must be applied before a watermark that a third replica has passed on takes effect. */
    long relayedSeq(long appliedByRelay) {
        return appliedByRelay;
    }

    /** Whether a watermark survives a reset of the local clock. A future one would cover taps that are yet to come. */
    boolean keepsWatermark(boolean future) {
        return !future;
    }

    /** Whether a commit stores the watermarks. Those of retired origins still reveal a copy of their stores. */
    boolean storesWatermarks() {
        return true;
    }

    // Remote registers, deltas and counter entries

    /** Whether a register from another replica replaces the local one. */
    boolean replaces(LwwRegister remote, LwwRegister held) {
        return remote.winsOver(held);
    }

    /**
     * Whether a local write may store a register. A ranked register must not be created at or below the horizon,
     * because this replica may have purged a final tombstone for its key that another replica still holds. A final
     * register is exempt, since its stamp is above the horizon and it therefore wins over that tombstone everywhere.
     */
    boolean mayWrite(LwwRegister replacement, LwwRegister old, HybridTimestamp horizon) {
        boolean begins = old.isNever()
                && replacement.body().isRanked()
                && !replacement.body().isFinal();
        return replacement.winsOver(old) && !(begins && replacement.since().compareTo(horizon) <= 0);
    }

    /** Whether a write is applied although a newer register arrived while it was queued. This holds for deletions. */
    boolean winsLate(LwwRegister replacement, LwwRegister old) {
        return replacement.body().isFinal() && !old.body().isFinal();
    }

    /** Whether a delta is the next one to apply. Gaps are never skipped. */
    boolean isNext(LogPosition applied, long seq) {
        return seq == applied.seq() + 1;
    }

    /** Whether a delta extends the hash chain of the applied log. */
    boolean extendsChain(long expected, long found) {
        return expected == found;
    }

    /** Whether to accept a counter entry from a peer. Local entries and those of retired replicas are ignored. */
    boolean acceptsEntry(ReplicaId entry, ReplicaId self, boolean retired) {
        return !entry.owner().equals(self) && !retired;
    }

    /** Merges a received counter entry into the local copy. */
    CounterEntry mergeEntry(CounterEntry held, CounterEntry remote) {
        return CounterEntry.merge(held, remote);
    }

    /** Whether to accept messages from a peer. Those of a retired peer are ignored. */
    boolean acceptsFrom(boolean retired) {
        return !retired;
    }

    // Bridgeheads

    /** Whether the origin sends no deltas to a node, because the node's bridgehead reports that it forwards them. */
    boolean leavesToBridgehead(boolean bridgeheadPassesOn) {
        return bridgeheadPassesOn;
    }

    /** Whether new deltas are forwarded to the siblings. */
    boolean forwardsToSiblings(boolean fromAnotherRegion) {
        return fromAnotherRegion;
    }

    /** Whether a node neither acts as a bridgehead nor is served by one, so that it receives deltas directly. */
    boolean bypasses(boolean stuck) {
        return stuck;
    }

    // The count lane

    /** Accepts counter entries that arrive ahead of their deltas. They are only displayed, never stored. */
    void acceptLaneValues(
            StepState step,
            CountLaneValues lane,
            ReplicaId origin,
            LogPosition end,
            Map<Subject, PnVector> entries,
            long appliedSeq) {
        lane.receive(step, origin, end, entries, appliedSeq);
    }

    /** Whether the delta behind a count lane value has yet to be applied. */
    boolean isAhead(long laneSeq, long appliedSeq) {
        return laneSeq > appliedSeq;
    }

    // Purging and trimming

    /** Whether a tombstone has no credits. Other replicas still need one with credits to correct their entries. */
    boolean isPurgeable(LwwRegister tombstone) {
        return tombstone.credits().isEmpty();
    }

    /** Whether this replica settles a tombstone. One replica is enough; more would only write redundant deltas. */
    boolean settles(ReplicaId self, ReplicaId settler) {
        return self.equals(settler);
    }

    /** Returns the settled tombstone. Its stamp does not come from the clock, so it never wins over a tap. */
    LwwRegister settled(LwwRegister tombstone, ReplicaId self, HybridTimestamp clock) {
        return CountingRule.settle(tombstone, self);
    }

    /** Returns the time that a new write must exceed. */
    HybridTimestamp lastTime(LwwRegister held) {
        return CountingRule.lastTime(held);
    }

    /** Whether a member has the final values of some counter entries, which no snapshot can deliver after the purge. */
    boolean hasEntries(VersionVector reported, VersionVector appliedWithEntries) {
        return reported.covers(appliedWithEntries);
    }

    /** Returns the value at which a purged local entry continues. Peers may still hold it, and merge by maximum. */
    CounterEntry continuesAt(CounterEntry purged) {
        return purged;
    }

    /** Whether a tombstone is stable, which means that all members have its delta. */
    boolean isStable(long seq, long cutSeq) {
        return seq <= cutSeq;
    }

    /** Whether every late tap that can still arrive is newer than a tombstone. */
    boolean isPastLateTaps(LwwRegister tombstone, HybridTimestamp clock, PurgeSettings settings) {
        return clock.micros() - settings.ageMicros() > tombstone.stamp().time().micros();
    }

    /** Whether a member that has not reported blocks purging. */
    boolean needsReport() {
        return true;
    }

    /** Whether a member's report can be part of a consistent cut. */
    boolean isUsableInCut(boolean hasUnappliedDeltas, boolean knowsRetired) {
        return !hasUnappliedDeltas && knowsRetired;
    }

    /** Whether a member knows all members, which it does once it has contacted all its peers. */
    boolean knowsAll(boolean memberHasMetAll) {
        return memberHasMetAll;
    }

    /**
     * Whether tombstones may be purged now.
     *
     * @param pending whether a snapshot or a derivation of counter entries is in progress
     * @param allPeersContacted whether this node has contacted all configured peers
     * @param isRetired whether this replica is retired, so that its successor has to recover its tombstones
     */
    boolean mayPurge(boolean pending, boolean allPeersContacted, boolean isRetired) {
        return !pending && allPeersContacted && !isRetired;
    }

    /** Whether tombstones wait for anti-entropy. They do unless they are configured to expire between two passes. */
    boolean awaitsPass(long intervalMillis, PurgeSettings purge) {
        return intervalMillis < purge.ageMicros() / 1_000;
    }

    /** Returns the last local delta that the size and age limits may trim, which another member must have. */
    long mayTrimOwn(long ackedByAny, long end) {
        return ackedByAny;
    }

    /** Returns the time that the stamps of local writes must exceed. */
    HybridTimestamp floor(HybridTimestamp horizon) {
        return horizon;
    }

    // Lost and forked logs

    /** Whether a peer knows of deltas beyond the end of the local log. */
    boolean isBeyond(long known, long end) {
        return known > end;
    }

    /** Whether a peer has a different delta at a position of the local log. */
    boolean contradicts(long knownChain, long ownChain) {
        return knownChain != ownChain;
    }

    /** Whether a peer has a different branch of a third replica's log. */
    boolean isFork(long theirChain, long ourChain) {
        return theirChain != ourChain;
    }

    /** Whether a snapshot that replaces deltas of a log may hide a branch of it. */
    boolean mayLeaveBranch(long leftSeq) {
        return leftSeq > 0;
    }

    /** Whether a broken chain in a retired replica's log counts as a fork. */
    boolean suspectsForks() {
        return true;
    }

    /** Whether a write from a lost disk is reapplied. A newer register supersedes it. */
    boolean mayReapply(Stamp lost, Stamp held) {
        return lost.isAfter(held);
    }

    /** Whether a write from a lost disk is reapplied although the local register is newer. */
    boolean outranks(Body lost, Body held) {
        return lost.rank() > held.rank();
    }

    /** Whether a write from a lost disk is moved above the horizon, where it wins over any purged tombstone. */
    boolean mayRedate(boolean safe) {
        return safe;
    }

    /** Returns the time of a write from a lost disk that is newer than every purged tombstone of its key. */
    HybridTimestamp recoveredTime(HybridTimestamp original, HybridTimestamp floor) {
        return original;
    }

    // Snapshots

    /** Whether a peer may provide a snapshot. One that lacks a purged tombstone would bring back what that removed. */
    boolean mayDonate(VersionVector appliedByPeer, VersionVector purged) {
        return appliedByPeer.covers(purged);
    }

    /** Returns the id of a request for a snapshot, given an upper bound of all earlier ids. */
    HybridTimestamp snapshotId(HybridTimestamp now, HybridTimestamp used) {
        return HybridTimestamp.max(now, used.next());
    }

    /** Whether chunks may be merged. */
    boolean mayMerge(boolean allThere) {
        return allThere;
    }

    /** Whether the applied vector may move to that of the snapshot. */
    boolean mayRaise(boolean lastMerged) {
        return lastMerged;
    }

    /**
     * Returns the sequence number for a tombstone that arrived without its delta. A number that is too small would
     * allow a premature purge.
     *
     * @param senderHas the sequence number of the last delta of that log that the sender has applied
     */
    long tombstonePosition(long senderHas) {
        return senderHas;
    }

    // Cells

    /** Whether a local write is applied. After a cutover, nobody would take it to the cell that owns its user. */
    boolean acceptsWrite(boolean inRange) {
        return inRange;
    }

    /** Whether a remote register is ignored. Once it has moved, nothing would drop it again. */
    boolean ignores(boolean moved) {
        return moved;
    }

    /** Whether anti-entropy pauses. While members drop registers, the same deltas leave different ones. */
    boolean pausesComparing(boolean dropping) {
        return dropping;
    }

    /** Whether the cutover of a split waits until anti-entropy has found no difference from a member. */
    boolean comparesBeforeCutover(boolean isInOtherHalf) {
        return isInOtherHalf;
    }

    // Anti-entropy

    /** Whether the responder's applied vector can be the cut. The initiator can roll forward, but not back. */
    boolean mayCutAt(VersionVector responder, VersionVector initiator) {
        return responder.covers(initiator);
    }

    /** Returns the state in which a restarted shard continues its pass. */
    Pass resumes(Pass stored) {
        return stored;
    }

    /** Whether a counter entry that has drifted keeps its net value when a register is restored. */
    boolean keepsCountOnRestore() {
        return true;
    }

    /** Whether a count may be repaired. It falls only if no member has a register that would explain it. */
    boolean mayRepair(long change, boolean confirmedByAll) {
        return change >= 0 || confirmedByAll;
    }

    /** Returns the value from which a local entry is repaired. A peer would ignore one below its copy. */
    CounterEntry repairsFrom(CounterEntry held, CounterEntry copy) {
        return CounterEntry.merge(held, copy);
    }

    /** Whether all replicas must have a counter entry. One with a net value of 0 may have been purged on some. */
    boolean isCompared(CounterEntry entry) {
        return entry.net() != 0;
    }

    /** Whether two replicas must have the same registers, because they have applied the same deltas and chains. */
    boolean isComparable(VersionVector here, VersionVector there) {
        return here.equals(there);
    }

    /** Whether all replicas must have a register. A tombstone without credits may have been purged on some. */
    boolean isCompared(LwwRegister register) {
        return register.present() || !register.credits().isEmpty();
    }

    /** Whether to merge a peer's register. A tombstone without credits is skipped if it is already purged here. */
    boolean isMissed(LwwRegister theirs, LwwRegister held) {
        return !held.isNever() || isCompared(theirs);
    }
}

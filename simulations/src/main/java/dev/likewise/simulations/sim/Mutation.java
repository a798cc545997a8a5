package dev.likewise.simulations.sim;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.ChangeBatch;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.feed.ClusterReader.RegisterChange;
import dev.likewise.replication.feed.HighWaterMarks;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.MemberEntry;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.BrokenRule;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.Replica;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.stability.Stability.MemberReport;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.ElementRowWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.Message;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A deliberately broken rule, in the replica or in its driver. Each mutation specifies where the invariants must detect
 * it: within a number of seeds, or in a scenario.
 */
enum Mutation {
    /** No rule is broken. */
    NONE(null),
    NO_CORRECTION(BrokenRule.NO_CORRECTION),
    BRIDGEHEAD_UNUSED(BrokenRule.BRIDGEHEAD_UNUSED, "bridgehead-is-paused"),
    BRIDGEHEAD_DOES_NOT_RELAY(BrokenRule.BRIDGEHEAD_DOES_NOT_RELAY, "bridgehead-is-paused"),
    STUCK_BRIDGEHEAD_KEPT(BrokenRule.STUCK_BRIDGEHEAD_KEPT, "bridgehead-is-paused"),
    GAP_SKIPPED(BrokenRule.GAP_SKIPPED),
    GAP_SKIPPED_CHAIN_IGNORED(BrokenRule.GAP_SKIPPED_CHAIN_IGNORED),
    OLDER_REGISTER_REPLACES(BrokenRule.OLDER_REGISTER_REPLACES),
    EVERY_REGISTER_REPLACES(BrokenRule.EVERY_REGISTER_REPLACES),
    NO_REGISTER_REPLACES(BrokenRule.NO_REGISTER_REPLACES),
    ENTRIES_IGNORED(BrokenRule.ENTRIES_IGNORED),
    OWN_ENTRY_FROM_SNAPSHOT(BrokenRule.OWN_ENTRY_FROM_SNAPSHOT),
    PURGE_WITH_CREDITS(BrokenRule.PURGE_WITH_CREDITS, 80),
    NEVER_SETTLED(BrokenRule.NEVER_SETTLED, "credited-tombstone-is-settled"),
    SETTLED_BY_THE_CLOCK(BrokenRule.SETTLED_BY_THE_CLOCK, "like-while-its-tombstone-is-settled"),
    SETTLING_TIME_NOT_RESERVED(BrokenRule.SETTLING_TIME_NOT_RESERVED, "like-while-its-tombstone-is-settled"),
    ENTRIES_PURGED_EARLY(BrokenRule.ENTRIES_PURGED_EARLY, "counter-entries-of-an-erased-post"),
    PURGED_ENTRY_BEGINS_AT_ZERO(BrokenRule.PURGED_ENTRY_BEGINS_AT_ZERO, "counter-entries-of-an-erased-post"),
    PURGE_UNSTABLE(BrokenRule.PURGE_UNSTABLE),
    PURGE_BEFORE_TAP_AGE_LIMIT(BrokenRule.PURGE_BEFORE_TAP_AGE_LIMIT),
    PURGE_WITHOUT_REPORTS(BrokenRule.PURGE_WITHOUT_REPORTS, 200),
    PURGE_WITH_UNAPPLIED_DELTAS(BrokenRule.PURGE_WITH_UNAPPLIED_DELTAS, 80),
    PURGE_WHILE_PENDING(BrokenRule.PURGE_WHILE_PENDING, "purge-during-a-snapshot"),
    PURGE_BEFORE_ALL_MET(BrokenRule.PURGE_BEFORE_ALL_MET, 200),
    PURGE_BEFORE_MEMBERS_MET(BrokenRule.PURGE_BEFORE_MEMBERS_MET, "join-before-bootstrap-nodes-connect"),
    BOOTSTRAP_BEFORE_ALL_MET(BrokenRule.BOOTSTRAP_BEFORE_ALL_MET, "two-regions-restart-empty"),
    OWN_LOG_TRIMMED_UNREPLICATED(BrokenRule.OWN_LOG_TRIMMED_UNREPLICATED),
    HORIZON_IGNORED(BrokenRule.HORIZON_IGNORED, 150),
    VECTOR_ADVANCED_EARLY(BrokenRule.VECTOR_ADVANCED_EARLY),
    MERGED_EARLY(BrokenRule.MERGED_EARLY),
    TOMBSTONE_POSITION_TOO_EARLY(BrokenRule.TOMBSTONE_POSITION_TOO_EARLY),
    DIGEST_WITH_TOMBSTONES(BrokenRule.DIGEST_WITH_TOMBSTONES),
    DIGEST_OF_ANY_VECTOR(BrokenRule.DIGEST_OF_ANY_VECTOR),
    DIGEST_ONLY_WHEN_IDLE(BrokenRule.DIGEST_ONLY_WHEN_IDLE, "row-lost-under-load"),
    ENTRIES_CHECKED_AT_ANY_CUT(BrokenRule.ENTRIES_CHECKED_AT_ANY_CUT, "snapshot-verified-under-load"),
    LANE_STORED(BrokenRule.LANE_STORED),
    LANE_NEVER_DROPPED(BrokenRule.LANE_NEVER_DROPPED),
    KIND_NOT_CORRECTED(BrokenRule.KIND_NOT_CORRECTED),
    OLD_KIND_NOT_DECREMENTED(BrokenRule.OLD_KIND_NOT_DECREMENTED),
    RANK_IGNORED(BrokenRule.RANK_IGNORED),
    SETTLED_WITHOUT_RANK(BrokenRule.SETTLED_WITHOUT_RANK, "retry-of-a-purged-comment"),
    COMMENT_BELOW_HORIZON(BrokenRule.COMMENT_BELOW_HORIZON, "retry-of-a-purged-comment"),
    LATE_DELETION_LOSES(BrokenRule.LATE_DELETION_LOSES, "late-deletion"),
    /** A verdict applies to whatever text the comment has. */
    VERDICT_IGNORES_VERSION(null, "verdict-on-an-edited-comment") {
        @Override
        Optional<RegisterMutator> change(Operation operation) {
            return operation.verb() != Operation.Verb.MODERATE
                    ? operation.change()
                    : Optional.of((old, stamp) -> Comment.undeleted(old)
                            .flatMap(held -> Comment.moderate(CommentStatus.ofKind(operation.kind()), held.version())
                                    .apply(old, stamp)));
        }
    },
    /** The post's author can approve a comment that a moderator has restricted. */
    VERDICT_DOES_NOT_LOCK(null, "approval-against-a-verdict") {
        @Override
        Optional<RegisterMutator> change(Operation operation) {
            return operation.verb() == Operation.Verb.MODERATE && operation.kind() == CommentStatus.RESTRICTED.kind()
                    ? Optional.of(Comment.moderate(
                            Comment.CommentStatus.RESTRICTED, false, Comment.versionOf(operation.text())))
                    : operation.change();
        }
    },
    /** An approval has the rank of a verdict, so it wins over an earlier one in another region. */
    APPROVAL_RANKS_AS_VERDICT(null, "approval-against-a-verdict") {
        @Override
        Optional<RegisterMutator> change(Operation operation) {
            RegisterMutator verdict = Comment.moderate(CommentStatus.VISIBLE, Comment.versionOf(operation.text()));
            return operation.verb() != Operation.Verb.APPROVE
                    ? operation.change()
                    : operation
                            .change()
                            .map(approval -> (old, stamp) ->
                                    approval.apply(old, stamp).flatMap(allowed -> verdict.apply(old, stamp)));
        }
    },
    /** Another replica's counter entry is also merged into the local counter entry. */
    OWN_ENTRY_OVERWRITTEN(null) {
        @Override
        StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return with(outcome, commit -> overwritten(commit, self));
        }
    },
    /** A repeated like from another replica is stored with the time of its stamp as its date. */
    DATE_NOT_REPLICATED(null) {
        @Override
        StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return with(outcome, commit -> withoutDates(commit, self));
        }
    },
    /** The applied vector advances, but the delta and its rows are not written. */
    POSITION_WITHOUT_DELTA(null) {
        @Override
        StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return with(outcome, commit -> withoutOthers(commit, self));
        }
    },
    EFFECTS_BEFORE_SYNC(null) {
        @Override
        StepOutcome releasedEarly(StepOutcome outcome, Consumer<StepOutcome> release) {
            release.accept(outcome);
            return withSends(outcome, send -> false, List.of());
        }
    },
    /** Deltas are acknowledged before they are durable. */
    ACK_BEFORE_DURABLE(null) {
        @Override
        StepOutcome releasedEarly(StepOutcome outcome, Consumer<StepOutcome> release) {
            Predicate<StepOutcome.Send> isAck = send -> send.message() instanceof Message.Ack;
            release.accept(withSends(outcome, isAck, List.of()));
            return withSends(outcome, isAck.negate(), outcome.replies());
        }
    },
    /** The count lane sends counter entries before they are durable. */
    LANE_BEFORE_DURABLE(null) {
        @Override
        StepOutcome releasedEarly(StepOutcome outcome, Consumer<StepOutcome> release) {
            Predicate<StepOutcome.Send> isLane = send -> send.message() instanceof Message.CountLane;
            if (outcome.sends().stream().noneMatch(isLane)) {
                return outcome;
            }
            release.accept(withSends(outcome, isLane, List.of()));
            return withSends(outcome, isLane.negate(), outcome.replies());
        }
    },
    /** Consumers of the change feed see deltas that are not durable. */
    FEED_BEFORE_DURABLE(null) {
        @Override
        ShardView viewForConsumers(ShardView published, ShardState written) {
            return new ShardView(
                    published.shard(),
                    written.applied(),
                    written.purged(),
                    written.horizon(),
                    written.clock(),
                    Map.of(),
                    0);
        }
    },
    /** The cursor of a full page is the end of the logs, so the rest is skipped. */
    FEED_SKIPS_AFTER_FULL_PAGE(null) {
        @Override
        ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            ChangeBatch page = reader.page(after, limit);
            return page.more() ? new ChangeBatch(page.writes(), page.subjects(), reader.end(), false) : page;
        }
    },
    /** A node that is behind a cursor moves it back to its own end, so changes are delivered again. */
    FEED_CURSOR_MOVES_BACK(null) {
        @Override
        ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            return reader.page(after.notAfter(reader.end()), limit);
        }
    },
    /** A page is sorted by stamps, which differs from the order of a log that has late taps. */
    FEED_SORTED_BY_STAMP(null) {
        @Override
        ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            ChangeBatch page = reader.page(after, limit);
            List<RegisterChange> sorted = new ArrayList<>(page.writes());
            sorted.sort(Comparator.comparing(write -> write.register().stamp().time()));
            return new ChangeBatch(sorted, page.subjects(), page.next(), page.more());
        }
    },
    /** Trimmed deltas are skipped without an error. */
    FEED_HIDES_TRIM(null) {
        @Override
        ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            try {
                return reader.page(after, limit);
            } catch (GoneException gone) {
                return new ChangeBatch(List.of(), Set.of(), reader.end(), false);
            }
        }
    },
    /** A node refuses a cursor from a node that is ahead of it. */
    FEED_REFUSES_CURSOR_AHEAD(null) {
        @Override
        ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            reader.requireAllUpTo(after);
            return reader.page(after, limit);
        }
    },
    /** Consumers of the change feed do not export again after a replica is retired. */
    FEED_IGNORES_RETIREMENT(null, Mode.DISASTERS, 100, "") {
        @Override
        MemberTable membersForConsumers(MemberTable correct) {
            MemberTable visible = MemberTable.EMPTY;
            for (ReplicaId active : correct.active()) {
                visible = visible.with(active, correct.get(active));
            }
            return visible;
        }
    },
    /** The page with the last deltas of a retired replica tells the consumer that it has caught up. */
    FEED_ENDS_BEFORE_RETIREMENT(null, Mode.DISASTERS, 100, "") {
        @Override
        boolean hasMore(ChangeBatch page, ClusterPosition end) {
            return page.more() && end.isAheadOf(page.next());
        }
    },
    /** A cursor records only where to resume, although exports and counts include later writes. */
    FEED_WITHOUT_MARKS(null, "export-includes-rolled-back-write") {
        @Override
        ClusterPosition checkpoint(ClusterReader reader, ClusterPosition next) {
            return next;
        }
    },
    /** A node waits for the deltas in a cursor even after their origin has reported a later, shorter log. */
    FEED_AWAITS_LOST_DELTAS(null, "consumer-leaves-rolled-back-node") {
        @Override
        ShardView viewForConsumers(ShardView published, ShardState written) {
            return new ShardView(
                    published.shard(),
                    published.applied(),
                    published.purged(),
                    published.horizon(),
                    published.includedUntil(),
                    Map.of(),
                    0);
        }
    },
    /** A node discards a mark whose deltas it has trimmed, as if it had verified it. */
    FEED_TRUSTS_TRIMMED_MARK(null, "rolled-back-log-trimmed-during-export") {
        @Override
        ClusterPosition checkpoint(ClusterReader reader, ClusterPosition next) {
            HighWaterMarks marks =
                    new HighWaterMarks(reader.checkpoint(next).marks().byOrigin(), false);
            return new ClusterPosition(next.open(), next.closed(), next.closedDigest(), marks);
        }
    },
    /** A consumer of counts keeps a cursor that is ahead of the node from which it read the counts. */
    COUNTS_NOT_REPEATED(null) {
        @Override
        ClusterPosition afterCounts(ClusterPosition next, ClusterPosition end) {
            return next;
        }
    },
    WINDOW_IGNORED(null) {
        @Override
        ReplicaSettings settings(ReplicaSettings correct) {
            return with(correct, 1 << 20, correct.relayGraceMillis(), correct.resendMillis());
        }
    },
    /** A shard reports completeness up to its in-memory clock, which is not durable. */
    WATERMARK_NOT_DURABLE(null) {
        @Override
        StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            ShardView view = outcome.view();
            HybridTimestamp later =
                    HybridTimestamp.ofMicros(view.includedUntil().micros() + 100_000);
            return new StepOutcome(
                    outcome.commit(),
                    outcome.idempotencyRecords(),
                    outcome.replies(),
                    outcome.sends(),
                    outcome.counts(),
                    outcome.recount(),
                    outcome.laneEntries(),
                    new ShardView(
                            view.shard(),
                            view.applied(),
                            view.purged(),
                            view.horizon(),
                            later,
                            view.receivedUntil(),
                            view.unsentDeltas(),
                            view.pending(),
                            view.tombstones(),
                            view.unapplied(),
                            view.forks(),
                            view.retired(),
                            view.peers()),
                    outcome.faults(),
                    outcome.tally(),
                    outcome.unfinished());
        }
    },
    NO_RESEND(null, 100) {
        @Override
        ReplicaSettings settings(ReplicaSettings correct) {
            return with(correct, correct.windowBytes(), correct.relayGraceMillis(), NEVER);
        }
    },
    NO_RELAY(null) {
        @Override
        ReplicaSettings settings(ReplicaSettings correct) {
            return with(correct, correct.windowBytes(), NEVER, correct.resendMillis());
        }
    },
    /** After a failed write, the recreated replica is not told which links are up. */
    PEERS_NOT_RESTORED(null, 100) {
        @Override
        List<Input> firstInputs(List<Input> inputs) {
            return inputs.stream()
                    .filter(input -> !(input instanceof Input.PeerUp || input instanceof Input.AllPeersContacted))
                    .toList();
        }
    },

    // The following mutations are detectable only if nodes share a region.
    RESPONSE_BEFORE_ACK(null) {
        @Override
        void hold(SimRegion simRegion, Now now, StepOutcome durable) {
            simRegion.respond(durable.replies(), Durability.REGION);
            super.hold(simRegion, now, withSends(durable, send -> true, List.of()));
        }
    },

    /** A sibling with the same number of this node's deltas is assumed to have the same deltas. */
    ACK_CHAIN_NOT_COMPARED(null, "sibling-has-another-branch") {
        @Override
        void delivered(SimProcess process, int shard, Input input) {
            VersionVector own = process.view(shard).applied();
            ReplicaId self = process.node.id;
            if (input instanceof Input.PeerUp up && up.view().applied().seq(self) == own.seq(self)) {
                process.simRegion.region.acknowledged(process.node.clock.now(), up.peer(), shard, own);
            }
        }
    },

    ACK_OF_ANOTHER_REGION(null) {
        @Override
        void delivered(SimProcess process, int shard, Input input) {
            if (input instanceof Input.Received received
                    && received.message() instanceof Message.Ack ack
                    && !received.from().isSiblingOf(process.node.id)) {
                for (ReplicaId member : process.members().active()) {
                    process.simRegion.region.acknowledged(process.node.clock.now(), member, shard, ack.applied());
                }
            }
        }
    },

    NO_ACKS_TIMEOUT(null) {
        @Override
        Region.RegionSettings regionSettings(Region.RegionSettings correct) {
            return new Region.RegionSettings(
                    correct.acks(), NEVER, correct.forwardTimeoutMillis(), correct.heartbeatMillis());
        }
    },

    NO_FAILOVER(null) {
        @Override
        Region.RegionSettings regionSettings(Region.RegionSettings correct) {
            return new Region.RegionSettings(
                    correct.acks(), correct.acksTimeoutMillis(), NEVER, correct.heartbeatMillis());
        }
    },

    /**
     * A node sends its status to siblings only when it changes, so a sibling that timed out once is never used again.
     */
    HEARTBEAT_NOT_REPEATED(null, "home-is-slow-once") {
        @Override
        Region.RegionSettings regionSettings(Region.RegionSettings correct) {
            return new Region.RegionSettings(
                    correct.acks(), correct.acksTimeoutMillis(), correct.forwardTimeoutMillis(), NEVER);
        }
    },

    /** The home node accepts a forwarded tap at any time, with any stamp. */
    FENCE_IGNORED(null, "failover-while-a-region-is-ahead") {
        @Override
        void forward(ForwardFrame.Builder forward) {
            forward.setUntil(Fence.NONE.until().packed());
        }
    },

    FAILOVER_BELOW_FENCE(null, "failover-from-a-home-that-is-ahead") {
        @Override
        Fence fence(Fence correct) {
            return new Fence(HybridTimestamp.ZERO, correct.until());
        }
    },

    /** A node stores only the idempotency records of its own taps. */
    IDEMPOTENCY_RECORDS_NOT_REPLICATED(null) {
        @Override
        StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            List<IdempotencyRecord> own = outcome.idempotencyRecords().stream()
                    .filter(idempotencyRecord ->
                            self.equals(idempotencyRecord.outcome().version().replica()))
                    .toList();
            return with(outcome, outcome.commit(), own);
        }
    },

    IDEMPOTENCY_RECORDS_NOT_READ(null) {
        @Override
        boolean readsIdempotencyRecords() {
            return false;
        }
    },

    ALWAYS_OWN_HOME(null, "regions-without-faults") {
        @Override
        boolean forwards() {
            return false;
        }
    },

    // The following mutations are detectable only in schedules with disasters.

    OWN_LOG_NOT_COMPARED(BrokenRule.OWN_LOG_NOT_COMPARED, "rollback-of-an-idle-node"),
    RETIRED_ENTRY_ACCEPTED(BrokenRule.RETIRED_ENTRY_ACCEPTED, Mode.DISASTERS),
    RETIRED_ENTRY_NOT_UPDATED(BrokenRule.RETIRED_ENTRY_NOT_UPDATED, Mode.DISASTERS),
    RETIRED_ENTRY_NOT_DERIVED(BrokenRule.RETIRED_ENTRY_NOT_DERIVED, Mode.DISASTERS),
    RETIRED_KIND_NOT_UPDATED(BrokenRule.RETIRED_KIND_NOT_UPDATED, Mode.DISASTERS),
    RECOVERY_IGNORES_RANK(BrokenRule.RECOVERY_IGNORES_RANK, "deletion-on-a-retired-disk"),
    FORKS_NOT_DETECTED(BrokenRule.FORKS_NOT_DETECTED, "fork-whose-writers-are-lost"),
    TIE_NOT_BROKEN(BrokenRule.TIE_NOT_BROKEN, "branches-with-the-same-stamp"),
    RECOVERY_REVIVES(BrokenRule.RECOVERY_REVIVES, "same-backup-restored-twice"),
    RECOVERY_ALWAYS_REDATES(BrokenRule.RECOVERY_ALWAYS_REDATES, "two-old-disks-disagree"),
    SNAPSHOT_HIDES_BRANCH(BrokenRule.SNAPSHOT_HIDES_BRANCH, "branch-behind-a-snapshot"),
    RECOVERY_OVERWRITES_NEWER(BrokenRule.RECOVERY_OVERWRITES_NEWER, "unlikes-during-a-recovery"),
    /** The handshake does not recognize a node that has bootstrapped alone, so its cluster admits it. */
    LONE_NODE_ADMITTED(null, "peerless-node-restarts-empty") {
        @Override
        Frame received(Frame frame, ReplicaId self) {
            if (!frame.hasHello()) {
                return frame;
            }
            Frame.Builder broken = frame.toBuilder();
            ReportFrame.Builder report = broken.getHelloBuilder().getReportBuilder();
            List<MemberEntry> otherNames = report.getMembersList().stream()
                    .filter(member -> !member.getReplica().startsWith(self.fullName()))
                    .toList();
            report.clearMembers().addAllMembers(otherNames).addMembers(Frames.entry(self, ClusterMember.UNKNOWN));
            return broken.build();
        }
    },
    /** An erasure completes when its node has the writes of all members, whether or not they have its removals. */
    REMOVALS_NOT_AWAITED(null, "erasure-loses-its-removals") {
        @Override
        Stability stability(Stability correct) {
            return withApplied(correct, VersionVector::merge);
        }
    },
    /** An erasure completes when all members have its removals, although it lacks some of their writes. */
    WRITES_NOT_AWAITED(null, "erasure-lacks-a-retired-log") {
        @Override
        Stability stability(Stability correct) {
            return withApplied(correct, Mutation::shared);
        }
    },
    /** An erasure removes a comment's register before the replies that can only be found through it. */
    PATH_REMOVED_EARLY(null, "erasure-loses-a-reply") {
        @Override
        List<PendingWrite> erasureWrites(List<PendingWrite> correct) {
            return correct.stream()
                    .map(write -> write.key().subject().relation() == Relation.COMMENT
                            ? PendingWrite.of(TapRequest.plain(write.key(), false, TapRequest.Age.now()))
                            : write)
                    .toList();
        }
    },
    /** Only the node that has written a comment indexes it by its author. */
    AUTHOR_NOT_DERIVED(null, Mode.DISASTERS) {
        @Override
        StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return with(outcome, commit -> derivedOnlyAtOrigin(commit, Relation.WROTE, self));
        }
    },
    /** Only the node that has held or reported a comment queues it. */
    QUEUE_NOT_DERIVED(null, Mode.DISASTERS) {
        @Override
        StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return with(outcome, commit -> derivedOnlyAtOrigin(commit, Relation.QUEUE, self));
        }
    },
    /** A pin counts even if its comment is hidden or deleted. */
    PIN_IGNORES_STATUS(null, Mode.DISASTERS) {
        @Override
        boolean isPinned(boolean correct, boolean hasPin) {
            return hasPin;
        }
    },
    /** A reply keeps a copy of the name of its parent's author. */
    MENTION_COPIED(null, Mode.DISASTERS) {
        @Override
        Optional<String> mention(Optional<String> correct, Optional<String> whenWritten) {
            return whenWritten;
        }
    },
    /** An erasure writes its proof only when it removes the request. */
    PROOF_NOT_AWAITED(null, Mode.DISASTERS) {
        @Override
        List<PendingWrite> erasureWrites(List<PendingWrite> correct) {
            List<PendingWrite> writes = new ArrayList<>(correct);
            writes.removeIf(write -> write.key().subject().equals(Erasure.PROOFS));
            correct.stream()
                    .filter(write -> write.key().subject().relation() == Relation.ERASURE)
                    .flatMap(write -> Erasure.namedBy(write.key()).stream())
                    .map(erasure -> TapRequest.plain(Erasure.proofKey(erasure.proof()), true, TapRequest.Age.now()))
                    .forEach(proof -> writes.add(0, PendingWrite.of(proof)));
            return writes;
        }
    },
    /** A node takes its copy of a retired log for complete, although another member has more of it. */
    RETIRED_LOG_CLOSED_EARLY(null, "export-behind-a-retired-log") {
        @Override
        Stability stability(Stability correct) {
            return withApplied(correct, Mutation::shared);
        }
    },
    /** A node trusts the report of a member that may still be receiving deltas from a retired replica. */
    RETIREMENT_NOT_CONFIRMED(null, "export-before-a-retirement-is-known") {
        @Override
        Stability stability(Stability correct) {
            return withReports(
                    correct,
                    (own, peer) -> peer.withMembership(correct.members().retired(), peer.allPeersContacted()));
        }
    },
    /** The taps in a quarantined store are not recovered. */
    NO_TAP_RECOVERY(null, Mode.DISASTERS) {
        @Override
        LostWrites lostWrites(ShardReader old, ShardReader fresh) {
            return new LostWrites(old, old);
        }
    };

    private static final long NEVER = 1L << 40;

    /** Most mutations must be detected within the seeds from 1 to this value. */
    private static final long SEEDS = 40;

    private final BrokenRule rule;
    private final Mode mode;
    private final long seeds;
    private final String scenario;

    Mutation(BrokenRule rule) {
        this(rule, SEEDS);
    }

    Mutation(BrokenRule rule, long seeds) {
        this(rule, Mode.RELIABLE_DISKS, seeds, "");
    }

    Mutation(BrokenRule rule, Mode mode) {
        this(rule, mode, SEEDS, "");
    }

    /** Creates a mutation that random schedules expose too rarely, so that it needs a scenario. */
    Mutation(BrokenRule rule, String scenario) {
        this(rule, Mode.RELIABLE_DISKS, 0, scenario);
    }

    Mutation(BrokenRule rule, Mode mode, long seeds, String scenario) {
        this.rule = rule;
        this.mode = mode;
        this.seeds = seeds;
        this.scenario = scenario;
    }

    /** Returns the scenario that must detect the mutation, or an empty string if random schedules must. */
    String scenario() {
        return scenario;
    }

    /** Returns the mode of the schedules that must detect the mutation. */
    Mode mode() {
        return mode;
    }

    /** Returns the name on the command line, such as {@code no-correction}. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the number of seeds, from 1, within which the mutation must be detected, or 0 if it has a scenario. */
    long seeds() {
        return seeds;
    }

    /** Creates a replica, with the broken rule if the mutation has one. */
    final Replica replica(
            ReplicaSettings correct,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            StartMode beginning) {
        ReplicaSettings settings = settings(correct);
        return rule == null
                ? new Replica(settings, self, shard, members, store, beginning)
                : rule.replica(settings, self, shard, members, store, beginning);
    }

    /** Returns the taps that exist only in a quarantined store. */
    LostWrites lostWrites(ShardReader old, ShardReader fresh) {
        return new LostWrites(old, fresh);
    }

    ReplicaSettings settings(ReplicaSettings correct) {
        return correct;
    }

    /** The view of a shard up to which consumers of the change feed read. */
    ShardView viewForConsumers(ShardView published, ShardState written) {
        return published;
    }

    /** Returns what a node believes that the members have. */
    Stability stability(Stability correct) {
        return correct;
    }

    /** Returns the writes that a node submits for a pass of an erasure. */
    List<PendingWrite> erasureWrites(List<PendingWrite> correct) {
        return correct;
    }

    /** Returns whether a node shows a comment as pinned. */
    boolean isPinned(boolean correct, boolean hasPin) {
        return correct;
    }

    /** Returns the user whom a node shows as the mention of a reply. */
    Optional<String> mention(Optional<String> correct, Optional<String> whenWritten) {
        return correct;
    }

    /** A page of the change feed. */
    ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
        return reader.page(after, limit);
    }

    /** Returns whether a consumer must read on after a page from a node whose logs end at {@code end}. */
    boolean hasMore(ChangeBatch page, ClusterPosition end) {
        return page.more();
    }

    /** Returns the cursor that a node gives to a consumer that resumes at {@code next}. */
    ClusterPosition checkpoint(ClusterReader reader, ClusterPosition next) {
        return reader.checkpoint(next);
    }

    /** Returns the member table that consumers of the change feed see. */
    MemberTable membersForConsumers(MemberTable correct) {
        return correct;
    }

    /**
     * Returns the cursor at which a consumer of counts resumes after a page from a node whose logs end at {@code end}.
     */
    ClusterPosition afterCounts(ClusterPosition next, ClusterPosition end) {
        return next.notAfter(end);
    }

    /** Returns the first inputs of a recreated replica. */
    List<Input> firstInputs(List<Input> inputs) {
        return List.copyOf(inputs);
    }

    /** Returns the outcome of a step, as modified by a broken driver. */
    StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
        return outcome;
    }

    /** Releases the effects that a broken driver releases before the sync, and returns the remaining ones. */
    StepOutcome releasedEarly(StepOutcome outcome, Consumer<StepOutcome> release) {
        return outcome;
    }

    Region.RegionSettings regionSettings(Region.RegionSettings correct) {
        return correct;
    }

    /** Returns whether an entry node forwards requests to the user's home node. */
    boolean forwards() {
        return true;
    }

    /** May modify a request that is forwarded to a home node. */
    void forward(ForwardFrame.Builder forward) {}

    /** Returns the code that applies an operation. */
    Optional<RegisterMutator> change(Operation operation) {
        return operation.change();
    }

    /** Returns the fence under which a node executes a tap. */
    Fence fence(Fence correct) {
        return correct;
    }

    boolean readsIdempotencyRecords() {
        return true;
    }

    /** Passes a durable step to the region, which holds its responses until the siblings acknowledge it. */
    void hold(SimRegion simRegion, Now now, StepOutcome durable) {
        simRegion.region.durable(now, durable);
    }

    /** Returns a received frame, as the links of a node see it. */
    Frame received(Frame frame, ReplicaId self) {
        return frame;
    }

    /** Observes an input before it reaches a shard. */
    void delivered(SimProcess process, int shard, Input input) {}

    private static Stability withReports(Stability correct, BiFunction<ShardView, PeerView, PeerView> change) {
        Map<ReplicaId, MemberReport> reports = new TreeMap<>(correct.reports());
        reports.replaceAll((member, report) -> new MemberReport(
                report.receivedAt(),
                report.retiring(),
                correct.views().stream()
                        .map(own -> change.apply(own, report.shards().get(own.shard())))
                        .toList()));
        return new Stability(correct.self(), correct.members(), correct.views(), correct.unmetPeers(), reports);
    }

    /** Replaces each reported applied vector with a function of it and the node's own. */
    private static Stability withApplied(Stability correct, BinaryOperator<VersionVector> change) {
        return withReports(
                correct,
                (own, peer) -> new PeerView(
                        change.apply(own.applied(), peer.applied()),
                        peer.purged(),
                        peer.includedUntil(),
                        peer.pending(),
                        peer.retired(),
                        peer.allPeersContacted()));
    }

    /** Returns the deltas that both vectors include. */
    private static VersionVector shared(VersionVector a, VersionVector b) {
        Map<ReplicaId, LogPosition> both = new TreeMap<>(a.asMap());
        both.replaceAll((origin, position) -> position.seq() <= b.seq(origin) ? position : b.of(origin));
        return VersionVector.of(both);
    }

    private static ReplicaSettings with(ReplicaSettings correct, int window, long relayGrace, long resend) {
        return new ReplicaSettings(
                correct.maxClockDriftMicros(),
                window,
                correct.pullBytes(),
                relayGrace,
                resend,
                correct.deltaBytes(),
                correct.retention(),
                correct.purge(),
                correct.snapshots(),
                correct.lane(),
                correct.digestMillis());
    }

    /** Deletes the rows of one relation that the store derives from other replicas' registers. */
    private static Commit derivedOnlyAtOrigin(Commit commit, Relation relation, ReplicaId self) {
        List<ElementRowWrite> deletions = commit.registers().stream()
                .filter(write -> !self.equals(write.after().register().stamp().replica()))
                .flatMap(write ->
                        ElementRow.derivedFrom(write.key(), write.after().register()).stream())
                .filter(row -> row.subject().relation() == relation)
                .map(row -> new ElementRowWrite(row, false))
                .toList();
        return new Commit(
                commit.shard(),
                commit.registers(),
                commit.counters(),
                commit.deltas(),
                commit.trims(),
                commit.stage(),
                deletions,
                commit.state());
    }

    private static StepOutcome with(StepOutcome outcome, UnaryOperator<Commit> change) {
        return with(outcome, outcome.commit().map(change), outcome.idempotencyRecords());
    }

    private static StepOutcome with(
            StepOutcome outcome, Optional<Commit> commit, List<IdempotencyRecord> idempotencyRecords) {
        return new StepOutcome(
                commit,
                idempotencyRecords,
                outcome.replies(),
                outcome.sends(),
                outcome.counts(),
                outcome.recount(),
                outcome.laneEntries(),
                outcome.view(),
                outcome.faults(),
                outcome.tally(),
                outcome.unfinished());
    }

    private static StepOutcome withSends(
            StepOutcome outcome, Predicate<StepOutcome.Send> kept, List<StepOutcome.WriteReply> replies) {
        return new StepOutcome(
                outcome.commit(),
                outcome.idempotencyRecords(),
                replies,
                outcome.sends().stream().filter(kept).toList(),
                outcome.counts(),
                outcome.recount(),
                outcome.laneEntries(),
                outcome.view(),
                outcome.faults(),
                outcome.tally(),
                outcome.unfinished());
    }

    private static Commit withoutDates(Commit commit, ReplicaId self) {
        List<Commit.RegisterWrite> registers = commit.registers().stream()
                .map(write -> {
                    LwwRegister correct = write.after().register();
                    if (!correct.present() || correct.stamp().replica().equals(self)) {
                        return write;
                    }
                    LwwRegister wrong = new LwwRegister(
                            correct.stamp(),
                            true,
                            correct.credits(),
                            correct.stamp().time(),
                            correct.body());
                    return new Commit.RegisterWrite(write.key(), write.before(), StoredRegister.of(wrong, 0));
                })
                .toList();
        return new Commit(
                commit.shard(),
                registers,
                commit.counters(),
                commit.deltas(),
                commit.trims(),
                commit.stage(),
                commit.state());
    }

    private static Commit overwritten(Commit commit, ReplicaId self) {
        Map<Subject, Commit.CounterWrite> entries = new TreeMap<>();
        commit.counters().forEach((subject, write) -> {
            List<CounterEntry> written = new ArrayList<>();
            write.forEachChange((replica, entry) -> written.add(entry));
            PnVector wrong = written.stream()
                    .reduce(CounterEntry::merge)
                    .map(entry -> write.after().with(self, entry))
                    .orElse(write.after());
            entries.put(subject, new Commit.CounterWrite(write.before(), wrong));
        });
        return new Commit(
                commit.shard(),
                commit.registers(),
                entries,
                commit.deltas(),
                commit.trims(),
                commit.stage(),
                commit.state());
    }

    private static Commit withoutOthers(Commit commit, ReplicaId self) {
        boolean onlyOthers =
                commit.deltas().stream().noneMatch(delta -> delta.origin().equals(self));
        return onlyOthers ? new Commit(commit.shard(), List.of(), new TreeMap<>(), List.of(), commit.state()) : commit;
    }
}

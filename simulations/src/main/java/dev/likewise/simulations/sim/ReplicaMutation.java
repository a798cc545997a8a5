package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.BrokenRule;
import dev.likewise.replication.replica.Replica;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.store.ShardReader;

/** Mutations of the rules inside a replica. {@link BrokenRule} has the broken code. */
enum ReplicaMutation implements Mutation {
    NO_CORRECTION(BrokenRule.NO_CORRECTION, Detector.seeds()),
    BRIDGEHEAD_UNUSED(BrokenRule.BRIDGEHEAD_UNUSED, Detector.scenario("bridgehead-is-paused")),
    BRIDGEHEAD_DOES_NOT_RELAY(BrokenRule.BRIDGEHEAD_DOES_NOT_RELAY, Detector.scenario("bridgehead-is-paused")),
    STUCK_BRIDGEHEAD_KEPT(BrokenRule.STUCK_BRIDGEHEAD_KEPT, Detector.scenario("bridgehead-is-paused")),
    WATERMARKS_NOT_STORED(BrokenRule.WATERMARKS_NOT_STORED, Detector.seeds()),
    FUTURE_WATERMARK_KEPT(BrokenRule.FUTURE_WATERMARK_KEPT, Detector.scenario("restart-with-corrected-clocks")),
    RELAYED_WATERMARK_TRUSTED(BrokenRule.RELAYED_WATERMARK_TRUSTED, Detector.seeds()),
    GAP_SKIPPED(BrokenRule.GAP_SKIPPED, Detector.seeds()),
    GAP_SKIPPED_CHAIN_IGNORED(BrokenRule.GAP_SKIPPED_CHAIN_IGNORED, Detector.seeds()),
    OLDER_REGISTER_REPLACES(BrokenRule.OLDER_REGISTER_REPLACES, Detector.seeds()),
    EVERY_REGISTER_REPLACES(BrokenRule.EVERY_REGISTER_REPLACES, Detector.seeds()),
    NO_REGISTER_REPLACES(BrokenRule.NO_REGISTER_REPLACES, Detector.seeds()),
    ENTRIES_IGNORED(BrokenRule.ENTRIES_IGNORED, Detector.seeds()),
    OWN_ENTRY_FROM_SNAPSHOT(BrokenRule.OWN_ENTRY_FROM_SNAPSHOT, Detector.seeds()),
    PURGE_WITH_CREDITS(BrokenRule.PURGE_WITH_CREDITS, Detector.seeds(80)),
    NEVER_SETTLED(BrokenRule.NEVER_SETTLED, Detector.scenario("credited-tombstone-is-settled")),
    SETTLED_BY_THE_CLOCK(BrokenRule.SETTLED_BY_THE_CLOCK, Detector.scenario("like-while-its-tombstone-is-settled")),
    SETTLING_TIME_NOT_RESERVED(
            BrokenRule.SETTLING_TIME_NOT_RESERVED, Detector.scenario("like-while-its-tombstone-is-settled")),
    ENTRIES_PURGED_EARLY(BrokenRule.ENTRIES_PURGED_EARLY, Detector.scenario("counter-entries-of-an-erased-post")),
    PURGED_ENTRY_BEGINS_AT_ZERO(
            BrokenRule.PURGED_ENTRY_BEGINS_AT_ZERO, Detector.scenario("counter-entries-of-an-erased-post")),
    STATED_TIME_IGNORED(BrokenRule.STATED_TIME_IGNORED, Detector.seeds()),
    CLOCK_NEVER_RESET(BrokenRule.CLOCK_NEVER_RESET, Detector.scenario("corrected-clock")),
    CLOCK_RESET_BELOW_WATERMARK(
            BrokenRule.CLOCK_RESET_BELOW_WATERMARK, Detector.scenario("clock-set-back-between-commits")),
    SNAPSHOT_ID_FOLLOWS_CLOCK(
            BrokenRule.SNAPSHOT_ID_FOLLOWS_CLOCK, Detector.scenario("snapshot-after-a-corrected-clock")),
    PURGE_UNSTABLE(BrokenRule.PURGE_UNSTABLE, Detector.seeds()),
    PURGE_BEFORE_TAP_AGE_LIMIT(BrokenRule.PURGE_BEFORE_TAP_AGE_LIMIT, Detector.seeds()),
    PURGE_WITHOUT_REPORTS(BrokenRule.PURGE_WITHOUT_REPORTS, Detector.seeds(200)),
    PURGE_WITH_UNAPPLIED_DELTAS(BrokenRule.PURGE_WITH_UNAPPLIED_DELTAS, Detector.seeds(80)),
    PURGE_WHILE_PENDING(BrokenRule.PURGE_WHILE_PENDING, Detector.scenario("purge-during-a-snapshot")),
    PURGE_BEFORE_ALL_MET(BrokenRule.PURGE_BEFORE_ALL_MET, Detector.seeds(200)),
    PURGE_WHILE_RETIRED(BrokenRule.PURGE_WHILE_RETIRED, Detector.scenario("unlike-ages-before-a-join")),
    PURGE_BEFORE_MEMBERS_MET(
            BrokenRule.PURGE_BEFORE_MEMBERS_MET, Detector.scenario("join-before-initial-nodes-connect")),
    OLDER_DONOR_ACCEPTED(BrokenRule.OLDER_DONOR_ACCEPTED, Detector.scenario("sibling-joins-an-older-copy")),
    OWN_LOG_TRIMMED_UNREPLICATED(BrokenRule.OWN_LOG_TRIMMED_UNREPLICATED, Detector.seeds()),
    HORIZON_IGNORED(BrokenRule.HORIZON_IGNORED, Detector.seeds(150)),
    VECTOR_ADVANCED_EARLY(BrokenRule.VECTOR_ADVANCED_EARLY, Detector.seeds()),
    MERGED_EARLY(BrokenRule.MERGED_EARLY, Detector.seeds()),
    TOMBSTONE_POSITION_TOO_EARLY(BrokenRule.TOMBSTONE_POSITION_TOO_EARLY, Detector.seeds()),
    FOREIGN_WRITES_ACCEPTED(BrokenRule.FOREIGN_WRITES_ACCEPTED, Detector.scenario("write-in-flight-at-cutover")),
    MOVED_REGISTERS_MERGED(BrokenRule.MOVED_REGISTERS_MERGED, Detector.scenario("moved-likes-relayed-after-the-drop")),
    CUTOVER_WITHOUT_COMPARISON(
            BrokenRule.CUTOVER_WITHOUT_COMPARISON, Detector.scenario("new-nodes-copy-a-damaged-member")),
    COMPARES_WHILE_DROPPING(BrokenRule.COMPARES_WHILE_DROPPING, Detector.scenario("member-drops-late")),
    DIGEST_WITH_TOMBSTONES(BrokenRule.DIGEST_WITH_TOMBSTONES, Detector.seeds()),
    DIGEST_OF_ANY_VECTOR(BrokenRule.DIGEST_OF_ANY_VECTOR, Detector.seeds()),
    DIGEST_ONLY_WHEN_IDLE(BrokenRule.DIGEST_ONLY_WHEN_IDLE, Detector.scenario("row-lost-under-load")),
    RESTORED_LIKE_COUNTED_AGAIN(BrokenRule.RESTORED_LIKE_COUNTED_AGAIN, Detector.scenario("rows-lost-on-two-nodes")),
    COUNT_LOWERED_UNCONFIRMED(BrokenRule.COUNT_LOWERED_UNCONFIRMED, Detector.scenario("rows-lost-on-two-nodes")),
    PURGE_BEFORE_PASS(BrokenRule.PURGE_BEFORE_PASS, Detector.scenario("long-pass-with-restarts")),
    PASS_STARTS_OVER(BrokenRule.PASS_STARTS_OVER, Detector.scenario("long-pass-with-restarts")),
    COUNT_NEVER_REPAIRED(BrokenRule.COUNT_NEVER_REPAIRED, Detector.scenario("counters-damaged-under-load")),
    REPAIR_IGNORES_COPIES(BrokenRule.REPAIR_IGNORES_COPIES, Detector.scenario("counters-damaged-under-load")),
    LANE_STORED(BrokenRule.LANE_STORED, Detector.seeds()),
    LANE_NEVER_DROPPED(BrokenRule.LANE_NEVER_DROPPED, Detector.seeds()),
    KIND_NOT_CORRECTED(BrokenRule.KIND_NOT_CORRECTED, Detector.seeds()),
    OLD_KIND_NOT_DECREMENTED(BrokenRule.OLD_KIND_NOT_DECREMENTED, Detector.seeds()),
    RANK_IGNORED(BrokenRule.RANK_IGNORED, Detector.seeds()),
    SETTLED_WITHOUT_RANK(BrokenRule.SETTLED_WITHOUT_RANK, Detector.scenario("retry-of-a-purged-comment")),
    COMMENT_BELOW_HORIZON(BrokenRule.COMMENT_BELOW_HORIZON, Detector.scenario("retry-of-a-purged-comment")),
    LATE_DELETION_LOSES(BrokenRule.LATE_DELETION_LOSES, Detector.scenario("late-deletion")),
    OWN_LOG_NOT_COMPARED(BrokenRule.OWN_LOG_NOT_COMPARED, Detector.scenario("rollback-of-an-idle-node")),
    RETIRED_ENTRY_ACCEPTED(BrokenRule.RETIRED_ENTRY_ACCEPTED, Detector.disasters()),
    RETIRED_ENTRY_NOT_UPDATED(BrokenRule.RETIRED_ENTRY_NOT_UPDATED, Detector.disasters()),
    RETIRED_ENTRY_NOT_DERIVED(BrokenRule.RETIRED_ENTRY_NOT_DERIVED, Detector.disasters()),
    RETIRED_KIND_NOT_UPDATED(BrokenRule.RETIRED_KIND_NOT_UPDATED, Detector.scenario("reaction-of-a-retired-replica")),
    RECOVERY_IGNORES_RANK(BrokenRule.RECOVERY_IGNORES_RANK, Detector.scenario("deletion-on-a-retired-disk")),
    FORKS_NOT_DETECTED(BrokenRule.FORKS_NOT_DETECTED, Detector.scenario("fork-whose-writers-are-lost")),
    TIE_NOT_BROKEN(BrokenRule.TIE_NOT_BROKEN, Detector.scenario("branches-with-the-same-stamp")),
    RECOVERY_REVIVES(BrokenRule.RECOVERY_REVIVES, Detector.scenario("same-backup-restored-twice")),
    RECOVERY_ALWAYS_REDATES(BrokenRule.RECOVERY_ALWAYS_REDATES, Detector.scenario("two-old-disks-disagree")),
    SNAPSHOT_HIDES_BRANCH(BrokenRule.SNAPSHOT_HIDES_BRANCH, Detector.scenario("branch-behind-a-snapshot")),
    RECOVERY_OVERWRITES_NEWER(BrokenRule.RECOVERY_OVERWRITES_NEWER, Detector.scenario("unlikes-during-a-recovery"));

    private final BrokenRule rule;
    private final Detector detector;

    ReplicaMutation(BrokenRule rule, Detector detector) {
        this.rule = rule;
        this.detector = detector;
    }

    @Override
    public Detector detector() {
        return detector;
    }

    @Override
    public Replica replica(
            ReplicaSettings settings,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            StartMode mode) {
        return rule.replica(settings, self, shard, members, store, mode);
    }
}

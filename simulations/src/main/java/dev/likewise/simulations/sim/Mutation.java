package dev.likewise.simulations.sim;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.feed.ClusterReader.Page;
import dev.likewise.replication.feed.ClusterReader.Write;
import dev.likewise.replication.proto.Forward;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.BrokenRule;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Replica;
import dev.likewise.replication.replica.Replica.Beginning;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.simulations.sim.Simulation.Course;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A rule that is broken on purpose, in the replica or in the driver around it. Each mutation names where the laws must
 * notice it: within a number of seeds, or in a scenario.
 */
enum Mutation {
    /** No rule is broken. */
    NONE(null),
    NO_CORRECTION(BrokenRule.NO_CORRECTION),
    BRIDGEHEAD_UNUSED(BrokenRule.BRIDGEHEAD_UNUSED, "bridgehead-is-paused"),
    NOTHING_PASSED_ON(BrokenRule.NOTHING_PASSED_ON, "bridgehead-is-paused"),
    STUCK_BRIDGEHEAD_KEPT(BrokenRule.STUCK_BRIDGEHEAD_KEPT, "bridgehead-is-paused"),
    GAP_SKIPPED(BrokenRule.GAP_SKIPPED),
    GAP_SKIPPED_CHAIN_IGNORED(BrokenRule.GAP_SKIPPED_CHAIN_IGNORED),
    OLDER_REGISTER_REPLACES(BrokenRule.OLDER_REGISTER_REPLACES),
    EVERY_REGISTER_REPLACES(BrokenRule.EVERY_REGISTER_REPLACES),
    NO_REGISTER_REPLACES(BrokenRule.NO_REGISTER_REPLACES),
    COLUMNS_IGNORED(BrokenRule.COLUMNS_IGNORED),
    OWN_COLUMN_FROM_SNAPSHOT(BrokenRule.OWN_COLUMN_FROM_SNAPSHOT),
    PURGE_WITH_CREDITS(BrokenRule.PURGE_WITH_CREDITS, 80),
    NEVER_SETTLED(BrokenRule.NEVER_SETTLED, "credited-tombstone-is-settled"),
    SETTLED_BY_THE_CLOCK(BrokenRule.SETTLED_BY_THE_CLOCK, "like-while-its-tombstone-is-settled"),
    SETTLING_TIME_TAKEN(BrokenRule.SETTLING_TIME_TAKEN, "like-while-its-tombstone-is-settled"),
    COLUMNS_PURGED_EARLY(BrokenRule.COLUMNS_PURGED_EARLY, "columns-of-a-forgotten-post"),
    PURGED_COLUMN_BEGINS_AT_ZERO(BrokenRule.PURGED_COLUMN_BEGINS_AT_ZERO, "columns-of-a-forgotten-post"),
    PURGE_UNSTABLE(BrokenRule.PURGE_UNSTABLE),
    PURGE_YOUNG(BrokenRule.PURGE_YOUNG),
    PURGE_WITHOUT_REPORTS(BrokenRule.PURGE_WITHOUT_REPORTS, 200),
    PURGE_UNSETTLED(BrokenRule.PURGE_UNSETTLED, 80),
    PURGE_WHILE_PENDING(BrokenRule.PURGE_WHILE_PENDING, "purge-while-a-snapshot-is-under-way"),
    PURGE_BEFORE_ALL_MET(BrokenRule.PURGE_BEFORE_ALL_MET, 200),
    PURGE_BEFORE_MEMBERS_MET(BrokenRule.PURGE_BEFORE_MEMBERS_MET, "newcomer-of-a-founder-that-has-not-met-all"),
    OWN_TRIMMED_UNSENT(BrokenRule.OWN_TRIMMED_UNSENT),
    HORIZON_IGNORED(BrokenRule.HORIZON_IGNORED, 150),
    RAISED_EARLY(BrokenRule.RAISED_EARLY),
    MERGED_EARLY(BrokenRule.MERGED_EARLY),
    TOMBSTONE_AT_THE_START(BrokenRule.TOMBSTONE_AT_THE_START),
    DIGEST_WITH_TOMBSTONES(BrokenRule.DIGEST_WITH_TOMBSTONES),
    DIGEST_OF_ANY_VECTOR(BrokenRule.DIGEST_OF_ANY_VECTOR),
    LANE_STORED(BrokenRule.LANE_STORED),
    LANE_NEVER_DROPPED(BrokenRule.LANE_NEVER_DROPPED),
    KIND_NOT_CORRECTED(BrokenRule.KIND_NOT_CORRECTED),
    OLD_KIND_STAYS(BrokenRule.OLD_KIND_STAYS),
    RANK_IGNORED(BrokenRule.RANK_IGNORED),
    SETTLED_WITHOUT_RANK(BrokenRule.SETTLED_WITHOUT_RANK, "retry-of-a-purged-comment"),
    COMMENT_BELOW_HORIZON(BrokenRule.COMMENT_BELOW_HORIZON, "retry-of-a-purged-comment"),
    LATE_DELETION_LOSES(BrokenRule.LATE_DELETION_LOSES, "deletion-that-comes-late"),
    /** A verdict applies to whatever text the comment has. */
    VERDICT_IGNORES_VERSION(null, "verdict-on-an-edited-comment") {
        @Override
        Optional<Change> change(Deed deed) {
            return deed.verb() != Deed.Verb.JUDGE
                    ? deed.change()
                    : Optional.of((old, stamp) -> Comment.living(old)
                            .flatMap(held -> Comment.judge(Status.ofKind(deed.kind()), held.version())
                                    .apply(old, stamp)));
        }
    },
    /** The post's author can approve a comment that a moderator has restricted. */
    VERDICT_DOES_NOT_LOCK(null, "approval-against-a-verdict") {
        @Override
        Optional<Change> change(Deed deed) {
            return deed.verb() == Deed.Verb.JUDGE && deed.kind() == Status.RESTRICTED.kind()
                    ? Optional.of(Comment.referToAuthor(Comment.versionOf(deed.text())))
                    : deed.change();
        }
    },
    /** An approval has the rank of a verdict, so it wins over an earlier one in another region. */
    APPROVAL_RANKS_AS_VERDICT(null, "approval-against-a-verdict") {
        @Override
        Optional<Change> change(Deed deed) {
            Change verdict = Comment.judge(Status.VISIBLE, Comment.versionOf(deed.text()));
            return deed.verb() != Deed.Verb.APPROVE
                    ? deed.change()
                    : deed.change()
                            .map(approval -> (old, stamp) ->
                                    approval.apply(old, stamp).flatMap(allowed -> verdict.apply(old, stamp)));
        }
    },
    /** The column of another replica is merged into the own column as well. */
    OWN_COLUMN_OVERWRITTEN(null) {
        @Override
        Outcome outcome(Outcome outcome, ReplicaId self) {
            return with(outcome, commit -> overwritten(commit, self));
        }
    },
    /** A repeated like from another replica is stored with the time of its stamp as its date. */
    DATE_NOT_REPLICATED(null) {
        @Override
        Outcome outcome(Outcome outcome, ReplicaId self) {
            return with(outcome, commit -> withoutDates(commit, self));
        }
    },
    /** The applied vector moves, but the record and its rows are not written. */
    POSITION_WITHOUT_RECORD(null) {
        @Override
        Outcome outcome(Outcome outcome, ReplicaId self) {
            return with(outcome, commit -> withoutOthers(commit, self));
        }
    },
    EFFECTS_BEFORE_SYNC(null) {
        @Override
        Outcome releasedEarly(Outcome outcome, Consumer<Outcome> release) {
            release.accept(outcome);
            return withSends(outcome, send -> false, List.of());
        }
    },
    /** Records are acknowledged before they are durable. */
    ACK_BEFORE_DURABLE(null) {
        @Override
        Outcome releasedEarly(Outcome outcome, Consumer<Outcome> release) {
            Predicate<Outcome.Send> isAck = send -> send.message() instanceof Message.Ack;
            release.accept(withSends(outcome, isAck, List.of()));
            return withSends(outcome, isAck.negate(), outcome.replies());
        }
    },
    /** Columns travel ahead before they are durable. */
    LANE_BEFORE_DURABLE(null) {
        @Override
        Outcome releasedEarly(Outcome outcome, Consumer<Outcome> release) {
            Predicate<Outcome.Send> isLane = send -> send.message() instanceof Message.CountLane;
            if (outcome.sends().stream().noneMatch(isLane)) {
                return outcome;
            }
            release.accept(withSends(outcome, isLane, List.of()));
            return withSends(outcome, isLane.negate(), outcome.replies());
        }
    },
    /** Consumers of the change feed see records that are not durable. */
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
        Page changes(ClusterReader reader, ClusterPosition after, int limit) {
            Page page = reader.page(after, limit);
            return page.more() ? new Page(page.writes(), page.subjects(), reader.end(), false) : page;
        }
    },
    /** A node that is behind a cursor moves it back to its own end, so changes are delivered again. */
    FEED_CURSOR_MOVES_BACK(null) {
        @Override
        Page changes(ClusterReader reader, ClusterPosition after, int limit) {
            return reader.page(after.notAfter(reader.end()), limit);
        }
    },
    /** A page is sorted by stamps, which differs from the order of a log that has late taps. */
    FEED_SORTED_BY_STAMP(null) {
        @Override
        Page changes(ClusterReader reader, ClusterPosition after, int limit) {
            Page page = reader.page(after, limit);
            List<Write> sorted = new ArrayList<>(page.writes());
            sorted.sort(Comparator.comparing(write -> write.register().stamp().time()));
            return new Page(sorted, page.subjects(), page.next(), page.more());
        }
    },
    /** Trimmed records are skipped without an error. */
    FEED_HIDES_TRIM(null) {
        @Override
        Page changes(ClusterReader reader, ClusterPosition after, int limit) {
            try {
                return reader.page(after, limit);
            } catch (GoneException gone) {
                return new Page(List.of(), Set.of(), reader.end(), false);
            }
        }
    },
    /** A node refuses a cursor from a node that is ahead of it. */
    FEED_REFUSES_CURSOR_AHEAD(null) {
        @Override
        Page changes(ClusterReader reader, ClusterPosition after, int limit) {
            reader.requireAllUpTo(after);
            return reader.page(after, limit);
        }
    },
    /** A consumer of the cluster's changes makes no export after a replica is retired. */
    RETIREMENT_UNTOLD(null, Course.DISASTERS, 100, "") {
        @Override
        MemberTable membersForConsumers(MemberTable right) {
            MemberTable told = MemberTable.EMPTY;
            for (ReplicaId active : right.active()) {
                told = told.with(active, right.get(active));
            }
            return told;
        }
    },
    /** A consumer of counts stays ahead of a node whose counts it has taken. */
    COUNTS_NOT_REPEATED(null) {
        @Override
        ClusterPosition afterCounts(ClusterPosition next, ClusterPosition end) {
            return next;
        }
    },
    WINDOW_IGNORED(null) {
        @Override
        ReplicaSettings settings(ReplicaSettings right) {
            return with(right, 1 << 20, right.relayGraceMillis(), right.resendMillis());
        }
    },
    /** A shard promises to be complete up to its running clock, which is not on disk. */
    PROMISE_NOT_WRITTEN(null) {
        @Override
        Outcome outcome(Outcome outcome, ReplicaId self) {
            ShardView view = outcome.view();
            HybridTimestamp later =
                    HybridTimestamp.ofMicros(view.includedUntil().micros() + 100_000);
            return new Outcome(
                    outcome.commit(),
                    outcome.receipts(),
                    outcome.replies(),
                    outcome.sends(),
                    outcome.counts(),
                    outcome.recount(),
                    outcome.ahead(),
                    new ShardView(
                            view.shard(),
                            view.applied(),
                            view.purged(),
                            view.horizon(),
                            later,
                            view.heardUntil(),
                            view.unsentRecords(),
                            view.pending(),
                            view.tombstones(),
                            view.heard(),
                            view.forks(),
                            view.peers()),
                    outcome.faults(),
                    outcome.tally(),
                    outcome.unfinished());
        }
    },
    NO_RESEND(null, 100) {
        @Override
        ReplicaSettings settings(ReplicaSettings right) {
            return with(right, right.windowBytes(), right.relayGraceMillis(), NEVER);
        }
    },
    NO_RELAY(null) {
        @Override
        ReplicaSettings settings(ReplicaSettings right) {
            return with(right, right.windowBytes(), NEVER, right.resendMillis());
        }
    },
    /** After a failed write the new replica does not hear which links are up. */
    PEERS_FORGOTTEN(null, 100) {
        @Override
        List<Input> firstInputs(List<Input> inputs) {
            return inputs.stream()
                    .filter(input -> !(input instanceof Input.PeerUp || input instanceof Input.AllMet))
                    .toList();
        }
    },

    // The laws notice these only where nodes share a region.
    ANSWER_BEFORE_ACK(null) {
        @Override
        void hold(SimRegion front, Now now, Outcome durable) {
            front.answer(durable.replies(), Durability.REGION);
            super.hold(front, now, withSends(durable, send -> true, List.of()));
        }
    },

    /** A sibling that has as many own records as this node counts as having the same records. */
    ACK_CHAIN_NOT_COMPARED(null, "sibling-has-another-branch") {
        @Override
        void delivered(SimProcess process, int shard, Input input) {
            VersionVector own = process.view(shard).applied();
            ReplicaId self = process.node.id;
            if (input instanceof Input.PeerUp up && up.view().applied().seq(self) == own.seq(self)) {
                process.front.region.acknowledged(process.node.clock.now(), up.peer(), shard, own);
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
                    process.front.region.acknowledged(process.node.clock.now(), member, shard, ack.applied());
                }
            }
        }
    },

    NO_ACKS_TIMEOUT(null) {
        @Override
        Region.Settings regionSettings(Region.Settings right) {
            return new Region.Settings(right.acks(), NEVER, right.forwardTimeoutMillis(), right.heartbeatMillis());
        }
    },

    NO_FAILOVER(null) {
        @Override
        Region.Settings regionSettings(Region.Settings right) {
            return new Region.Settings(right.acks(), right.acksTimeoutMillis(), NEVER, right.heartbeatMillis());
        }
    },

    /** A node tells its siblings only of changes, so a sibling that was silent once stays silent. */
    STANDING_NOT_REPEATED(null, "home-is-slow-once") {
        @Override
        Region.Settings regionSettings(Region.Settings right) {
            return new Region.Settings(right.acks(), right.acksTimeoutMillis(), right.forwardTimeoutMillis(), NEVER);
        }
    },

    /** The home takes a forwarded tap at any time, with any stamp. */
    FENCE_IGNORED(null, "failover-while-a-region-is-ahead") {
        @Override
        void forward(Forward.Builder forward) {
            forward.setUntil(Fence.NONE.until().packed());
        }
    },

    FAILOVER_BELOW_FENCE(null, "failover-from-a-home-that-is-ahead") {
        @Override
        Fence fence(Fence right) {
            return new Fence(HybridTimestamp.ZERO, right.until());
        }
    },

    /** A node stores only the receipts of its own taps. */
    RECEIPTS_NOT_CARRIED(null) {
        @Override
        Outcome outcome(Outcome outcome, ReplicaId self) {
            List<Receipt> own = outcome.receipts().stream()
                    .filter(receipt -> self.equals(receipt.outcome().version().replica()))
                    .toList();
            return with(outcome, outcome.commit(), own);
        }
    },

    RECEIPTS_NOT_READ(null) {
        @Override
        boolean readsReceipts() {
            return false;
        }
    },

    ALWAYS_OWN_HOME(null, "regions-without-faults") {
        @Override
        boolean forwards() {
            return false;
        }
    },

    // The laws notice these only where disks are lost and replicas retired.

    OWN_LOG_NOT_COMPARED(BrokenRule.OWN_LOG_NOT_COMPARED, Course.DISASTERS, 100, ""),
    RETIRED_COLUMN_TAKEN(BrokenRule.RETIRED_COLUMN_TAKEN, Course.DISASTERS),
    RETIRED_COLUMN_STANDS_STILL(BrokenRule.RETIRED_COLUMN_STANDS_STILL, Course.DISASTERS),
    RETIRED_COLUMN_NOT_DERIVED(BrokenRule.RETIRED_COLUMN_NOT_DERIVED, Course.DISASTERS),
    RETIRED_KIND_STANDS_STILL(BrokenRule.RETIRED_KIND_STANDS_STILL, Course.DISASTERS),
    TAKEN_AGAIN_WITHOUT_RANK(BrokenRule.TAKEN_AGAIN_WITHOUT_RANK, "deletion-on-a-retired-disk"),
    FORKS_NOT_SEEN(BrokenRule.FORKS_NOT_SEEN, "branches-of-a-log-whose-writers-are-gone"),
    SHARED_WITH_ONE(BrokenRule.SHARED_WITH_ONE, "branch-that-only-a-lost-disk-had-too"),
    BRANCH_LEFT_BEHIND(BrokenRule.BRANCH_LEFT_BEHIND, "branch-behind-a-snapshot"),
    TAKEN_AGAIN_OVER_NEWER(BrokenRule.TAKEN_AGAIN_OVER_NEWER, Course.DISASTERS),
    /** The taps in a store that was set aside are not recovered. */
    NOTHING_TAKEN_AGAIN(null, Course.DISASTERS) {
        @Override
        LostTaps unsent(ShardReader old, ReplicaId whose, ShardReader fresh, ShardState seeded) {
            return new LostTaps(old, whose, fresh, old.state());
        }
    };

    private static final long NEVER = 1L << 40;

    /** The laws must notice most mutations within the seeds from 1 to this one. */
    private static final long SEEDS = 40;

    private final BrokenRule rule;
    private final Course course;
    private final long seeds;
    private final String scenario;

    Mutation(BrokenRule rule) {
        this(rule, SEEDS);
    }

    Mutation(BrokenRule rule, long seeds) {
        this(rule, Course.SOUND_DISKS, seeds, "");
    }

    Mutation(BrokenRule rule, Course course) {
        this(rule, course, SEEDS, "");
    }

    /** A mutation that random schedules show too seldom. */
    Mutation(BrokenRule rule, String scenario) {
        this(rule, Course.SOUND_DISKS, 0, scenario);
    }

    Mutation(BrokenRule rule, Course course, long seeds, String scenario) {
        this.rule = rule;
        this.course = course;
        this.seeds = seeds;
        this.scenario = scenario;
    }

    /** The scenario that must notice the mutation; empty if seeds must. */
    String scenario() {
        return scenario;
    }

    /** The kind of schedules that must notice the mutation. */
    Course course() {
        return course;
    }

    /** The laws must notice the mutation within the seeds from 1 to this one; 0 if a scenario must. */
    long seeds() {
        return seeds;
    }

    /** A replica. If the broken rule is one of the replica's, it breaks it. */
    final Replica replica(
            ReplicaSettings right,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            Beginning beginning) {
        ReplicaSettings settings = settings(right);
        return rule == null
                ? new Replica(settings, self, shard, members, store, beginning)
                : rule.replica(settings, self, shard, members, store, beginning);
    }

    /** The taps that only a store that was set aside holds. */
    LostTaps unsent(ShardReader old, ReplicaId whose, ShardReader fresh, ShardState seeded) {
        return new LostTaps(old, whose, fresh, seeded);
    }

    ReplicaSettings settings(ReplicaSettings right) {
        return right;
    }

    /** The view of a shard up to which consumers of the change feed read. */
    ShardView viewForConsumers(ShardView published, ShardState written) {
        return published;
    }

    /** A page of the change feed. */
    Page changes(ClusterReader reader, ClusterPosition after, int limit) {
        return reader.page(after, limit);
    }

    /** The members, as consumers of the cluster's changes are told. */
    MemberTable membersForConsumers(MemberTable right) {
        return right;
    }

    /** Where a consumer of counts goes on after a page of a node with this end. */
    ClusterPosition afterCounts(ClusterPosition next, ClusterPosition end) {
        return next.notAfter(end);
    }

    /** The first inputs of a replica that was made again. */
    List<Input> firstInputs(List<Input> inputs) {
        return List.copyOf(inputs);
    }

    /** The outcome of a step, as a broken driver handles it. */
    Outcome outcome(Outcome outcome, ReplicaId self) {
        return outcome;
    }

    /** Releases the effects that a broken driver releases right after the commit; returns the others. */
    Outcome releasedEarly(Outcome outcome, Consumer<Outcome> release) {
        return outcome;
    }

    Region.Settings regionSettings(Region.Settings right) {
        return right;
    }

    /** Whether an entry node asks the region for the user's home. */
    boolean forwards() {
        return true;
    }

    /** May change a request on its way to a home. */
    void forward(Forward.Builder forward) {}

    /** The code that carries out a deed. */
    Optional<Change> change(Deed deed) {
        return deed.change();
    }

    /** The fence with which a node takes a tap. */
    Fence fence(Fence right) {
        return right;
    }

    boolean readsReceipts() {
        return true;
    }

    /** Gives a durable step to the region, which holds its answers. */
    void hold(SimRegion front, Now now, Outcome durable) {
        front.region.durable(now, durable);
    }

    /** Sees an input on its way to a shard. */
    void delivered(SimProcess process, int shard, Input input) {}

    private static ReplicaSettings with(ReplicaSettings right, int window, long relayGrace, long resend) {
        return new ReplicaSettings(
                right.maxClockDriftMicros(),
                window,
                right.pullBytes(),
                relayGrace,
                resend,
                right.recordBytes(),
                right.retention(),
                right.purge(),
                right.snapshots(),
                right.lane(),
                right.digestMillis());
    }

    private static Outcome with(Outcome outcome, UnaryOperator<Commit> change) {
        return with(outcome, outcome.commit().map(change), outcome.receipts());
    }

    private static Outcome with(Outcome outcome, Optional<Commit> commit, List<Receipt> receipts) {
        return new Outcome(
                commit,
                receipts,
                outcome.replies(),
                outcome.sends(),
                outcome.counts(),
                outcome.recount(),
                outcome.ahead(),
                outcome.view(),
                outcome.faults(),
                outcome.tally(),
                outcome.unfinished());
    }

    private static Outcome withSends(Outcome outcome, Predicate<Outcome.Send> kept, List<Outcome.Reply> replies) {
        return new Outcome(
                outcome.commit(),
                outcome.receipts(),
                replies,
                outcome.sends().stream().filter(kept).toList(),
                outcome.counts(),
                outcome.recount(),
                outcome.ahead(),
                outcome.view(),
                outcome.faults(),
                outcome.tally(),
                outcome.unfinished());
    }

    private static Commit withoutDates(Commit commit, ReplicaId self) {
        List<Commit.RegisterWrite> registers = commit.registers().stream()
                .map(write -> {
                    Register right = write.after().register();
                    if (!right.present() || right.stamp().replica().equals(self)) {
                        return write;
                    }
                    Register wrong = new Register(
                            right.stamp(), true, right.credits(), right.stamp().time(), right.body());
                    return new Commit.RegisterWrite(write.key(), write.before(), StoredRegister.of(wrong, 0));
                })
                .toList();
        return new Commit(
                commit.shard(),
                registers,
                commit.columns(),
                commit.records(),
                commit.trims(),
                commit.stage(),
                commit.state());
    }

    private static Commit overwritten(Commit commit, ReplicaId self) {
        NavigableMap<Subject, NavigableMap<ReplicaId, PnCounter>> columns = new TreeMap<>();
        commit.columns().forEach((subject, written) -> {
            NavigableMap<ReplicaId, PnCounter> changed = new TreeMap<>(written);
            written.forEach((replica, column) -> changed.merge(self, column, PnCounter::merge));
            columns.put(subject, changed);
        });
        return new Commit(
                commit.shard(),
                commit.registers(),
                columns,
                commit.records(),
                commit.trims(),
                commit.stage(),
                commit.state());
    }

    private static Commit withoutOthers(Commit commit, ReplicaId self) {
        boolean onlyOthers =
                commit.records().stream().noneMatch(record -> record.origin().equals(self));
        return onlyOthers ? new Commit(commit.shard(), List.of(), new TreeMap<>(), List.of(), commit.state()) : commit;
    }
}

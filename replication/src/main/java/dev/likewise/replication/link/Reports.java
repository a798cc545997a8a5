package dev.likewise.replication.link;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.MemberEntry;
import dev.likewise.replication.proto.Report;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.wire.Frames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The reports on one link. A report holds only what has changed since the last report that the peer has confirmed, as
 * absolute values. So a lost report costs only time. See ADR 0005.
 */
final class Reports {
    private Reports() {}

    /**
     * What a node tells its peers of itself.
     *
     * @param members all replicas that it has heard of
     * @param views its shards, by number
     * @param allMet whether it has met each peer that it was told of
     */
    record Knowledge(MemberTable members, List<ShardView> views, boolean allMet) {}

    /**
     * Writes this side's reports on one link: what has changed since the last report that the other side is known to have
     * seen. So a lost report costs nothing but time.
     */
    static final class Writer {
        private static final int UNSEEN_MAX = 64;

        private record Sent(long ticks, MemberTable members, List<ShardView> views) {}

        private static final Sent NOTHING = new Sent(0, MemberTable.EMPTY, List.of());

        private final NavigableMap<Long, Sent> unseen = new TreeMap<>();
        private Sent seen = NOTHING;
        private long number;

        /** The next report. */
        Report.Builder next(Now now, Knowledge known) {
            Report.Builder report = Report.newBuilder()
                    .setNumber(++number)
                    .setWallMicros(now.wallMicros())
                    .setAllMet(known.allMet());
            addMembers(report, known.members());
            for (ShardView view : known.views()) {
                shardReport(view).ifPresent(report::addShards);
            }
            unseen.put(number, new Sent(now.ticks(), known.members(), known.views()));
            if (unseen.size() > UNSEEN_MAX) {
                unseen.pollFirstEntry();
            }
            return report;
        }

        private void addMembers(Report.Builder report, MemberTable members) {
            members.asMap().forEach((replica, member) -> {
                Member known = seen.members().asMap().get(replica);
                if (!member.equals(known)) {
                    report.addMembers(Frames.entry(replica, member));
                }
            });
        }

        private Optional<ShardReport> shardReport(ShardView view) {
            ShardView known = view.shard() < seen.views().size() ? seen.views().get(view.shard()) : null;
            if (view.equals(known)) {
                return Optional.empty();
            }
            return Optional.of(ShardReport.newBuilder()
                    .setShard(view.shard())
                    .addAllApplied(Frames.positions(
                            changed(known == null ? VersionVector.EMPTY : known.applied(), view.applied())))
                    .addAllPurged(Frames.positions(
                            changed(known == null ? VersionVector.EMPTY : known.purged(), view.purged())))
                    .setIncludedUntil(view.includedUntil().packed())
                    .setPending(view.pending())
                    .addAllHeard(Frames.positions(view.heard()))
                    .addAllForks(Frames.tips(view.forks()))
                    .build());
        }

        private static VersionVector changed(VersionVector known, VersionVector current) {
            NavigableMap<ReplicaId, LogPosition> changed = new TreeMap<>(current.asMap());
            changed.entrySet().removeIf(entry -> entry.getValue().equals(known.of(entry.getKey())));
            return VersionVector.of(changed);
        }

        /**
         * The other side has seen a report.
         *
         * @return when that report was sent, in ticks; empty if it was too long ago or never
         */
        Optional<Long> seen(long seenNumber) {
            Sent sent = unseen.get(seenNumber);
            if (sent == null) {
                return Optional.empty();
            }
            seen = sent;
            unseen.headMap(seenNumber, true).clear();
            return Optional.of(sent.ticks());
        }
    }

    /** Puts the other side's reports on one link together to what it says now of each shard. */
    static final class Reader {
        private final List<PeerView> views;
        private final Set<ReplicaId> retired = new TreeSet<>();
        private boolean allMet;
        private long number;
        private long cameAt;

        Reader(int shards) {
            views = new ArrayList<>(Collections.nCopies(shards, PeerView.NOTHING));
        }

        /**
         * Takes a report, unless a later one was taken before.
         *
         * @return the numbers of the shards it speaks of
         * @throws IllegalArgumentException if it names a shard that there is not
         */
        List<Integer> take(Report report, long ticks) {
            if (report.getNumber() <= number) {
                return List.of();
            }
            Set<Integer> shards = new TreeSet<>();
            if (takeMembership(report)) {
                for (int shard = 0; shard < views.size(); shard++) {
                    shards.add(shard);
                }
            }
            for (ShardReport shard : report.getShardsList()) {
                checkShard(shard.getShard());
                views.set(shard.getShard(), updated(views.get(shard.getShard()), shard));
                shards.add(shard.getShard());
            }
            number = report.getNumber();
            cameAt = ticks;
            return List.copyOf(shards);
        }

        /** Whether the other side knows more of the members than before, which it then does in every shard. */
        private boolean takeMembership(Report report) {
            boolean more = report.getAllMet() && !allMet;
            allMet |= report.getAllMet();
            for (MemberEntry entry : report.getMembersList()) {
                more |= entry.getRetired() && retired.add(ReplicaId.parse(entry.getReplica()));
            }
            if (more) {
                views.replaceAll(known -> known.withMembership(retired, allMet));
            }
            return more;
        }

        void checkShard(int shard) {
            if (shard < 0 || shard >= views.size()) {
                throw new IllegalArgumentException("shard: " + shard + " (expected: 0 to " + (views.size() - 1) + ")");
            }
        }

        private PeerView updated(PeerView known, ShardReport report) {
            return new PeerView(
                    overwritten(known.applied(), Frames.vector(report.getAppliedList())),
                    overwritten(known.purged(), Frames.vector(report.getPurgedList())),
                    new HybridTimestamp(report.getIncludedUntil()),
                    report.getPending(),
                    Frames.vector(report.getHeardList()),
                    Frames.tips(report.getForksList()),
                    retired,
                    allMet);
        }

        /** Not the maximum: what a peer says of itself now is what counts, also where it went back. */
        private static VersionVector overwritten(VersionVector known, VersionVector changed) {
            VersionVector vector = known;
            for (var entry : changed.asMap().entrySet()) {
                vector = vector.with(entry.getKey(), entry.getValue());
            }
            return vector;
        }

        PeerView view(int shard) {
            return views.get(shard);
        }

        List<PeerView> views() {
            return List.copyOf(views);
        }

        /** The number of the last report taken, 0 if none. */
        long number() {
            return number;
        }

        /** When it came, in ticks. */
        long cameAt() {
            return cameAt;
        }
    }
}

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
import java.util.stream.Collectors;

/**
 * The reports on one link. A report holds only what has changed since the last report that the peer has confirmed, as
 * absolute values. So a lost report costs only time. See ADR 0005.
 */
final class Reports {
    private Reports() {}

    /**
     * The state that a node reports.
     *
     * @param members all replicas that it knows
     * @param views its shards, by number
     * @param allMet whether it has met all its configured peers
     * @param health what it says of its health; empty for nothing
     */
    record Knowledge(MemberTable members, List<ShardView> views, boolean allMet, String health) {}

    /** Writes this side's reports, and remembers them until the peer confirms one. */
    static final class Writer {
        private static final int UNSEEN_MAX = 64;

        private record Sent(long ticks, MemberTable members, List<ShardView> views, String health) {}

        private static final Sent NOTHING = new Sent(0, MemberTable.EMPTY, List.of(), "");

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
            if (!known.health().equals(seen.health())) {
                report.setHealth(known.health());
            }
            for (ShardView view : known.views()) {
                shardReport(view).ifPresent(report::addShards);
            }
            unseen.put(number, new Sent(now.ticks(), known.members(), known.views(), known.health()));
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
            // Reports do not carry the progress of peers, so a change of it alone is no news.
            if (known != null
                    && view.withoutPeers().equals(known.withoutPeers())
                    && view.passesTo().equals(known.passesTo())) {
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
                    .addAllPassesTo(
                            view.passesTo().stream().map(ReplicaId::toString).toList())
                    .build());
        }

        private static VersionVector changed(VersionVector known, VersionVector current) {
            NavigableMap<ReplicaId, LogPosition> changed = new TreeMap<>(current.asMap());
            changed.entrySet().removeIf(entry -> entry.getValue().equals(known.of(entry.getKey())));
            return VersionVector.of(changed);
        }

        /**
         * The peer confirms a report, which becomes the base for the next differences.
         *
         * @return when that report was sent, in ticks; empty if it is unknown or forgotten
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

    /**
     * Adds up the peer's reports to a complete view of each shard. The views are the base for the next difference on
     * this link. Shards get these same objects as inputs.
     */
    static final class Reader {
        private final List<PeerView> views;
        private final Set<ReplicaId> retired = new TreeSet<>();
        private boolean allMet;
        private long number;
        private long cameAt;
        private String health = "";

        Reader(int shards) {
            views = new ArrayList<>(Collections.nCopies(shards, PeerView.NOTHING));
        }

        /**
         * Takes a report, unless it is a duplicate or older than the last one.
         *
         * @return the numbers of the shards that it updates
         * @throws IllegalArgumentException if it names a shard that does not exist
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
            if (report.hasHealth()) {
                health = report.getHealth();
            }
            number = report.getNumber();
            cameAt = ticks;
            return List.copyOf(shards);
        }

        /** Takes new retirements and the all-met flag into the views of all shards. Returns whether any was new. */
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
                    allMet,
                    report.getPassesToList().stream().map(ReplicaId::parse).collect(Collectors.toSet()));
        }

        /** Overwrites and does not merge: the peer's latest position counts, even if it went back. */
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

        /** What the peer said last of its health; empty if it said nothing. */
        String health() {
            return health;
        }

        /** The number of the last report taken, 0 if none. */
        long number() {
            return number;
        }

        /** When the last report arrived, in ticks. */
        long cameAt() {
            return cameAt;
        }
    }
}

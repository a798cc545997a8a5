package dev.likewise.replication.link;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.OriginTime;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability.MemberReport;
import dev.likewise.replication.wire.CellFrames;
import dev.likewise.replication.wire.Frames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The periodic status reports on one link. A report contains only the values that have changed since the last report
 * that the peer acknowledged. The values are absolute, so a lost report only causes a delay.
 */
final class Reports {
    private Reports() {}

    /**
     * The state that a node reports.
     *
     * @param members all replicas that it knows
     * @param views its shards, by number
     * @param allPeersContacted whether it has contacted all its configured peers
     * @param health its health summary; may be empty
     * @param cellConfirmed see {@link Gossip#confirm}
     */
    record ReportedState(
            MemberTable members,
            List<ShardView> views,
            boolean allPeersContacted,
            String health,
            boolean cellConfirmed) {
        /** Whether the view of a shard is older than the last retirement. */
        boolean isRetiring() {
            int retired = members.retired().size();
            return views.stream().anyMatch(view -> view.retired() < retired);
        }
    }

    /** Builds this side's reports, and retains them until the peer acknowledges one. */
    static final class Writer {
        private static final int UNACKNOWLEDGED_MAX = 64;

        private record Sent(long ticks, MemberTable members, List<ShardView> views, String health) {}

        private static final Sent NOTHING = new Sent(0, MemberTable.EMPTY, List.of(), "");

        private final NavigableMap<Long, Sent> unacknowledged = new TreeMap<>();
        private Sent seen = NOTHING;
        private long number;

        /** Builds the next report. */
        ReportFrame.Builder next(Now now, ReportedState known) {
            ReportFrame.Builder report = ReportFrame.newBuilder()
                    .setNumber(++number)
                    .setWallMicros(now.wallMicros())
                    .setAllPeersContacted(known.allPeersContacted())
                    .setRetiring(known.isRetiring())
                    .setCellConfirmed(known.cellConfirmed())
                    .setCellScanned(ShardView.scanned(known.views()));
            addMembers(report, known.members());
            if (!known.health().equals(seen.health())) {
                report.setHealth(known.health());
            }
            for (ShardView view : known.views()) {
                shardReport(view).ifPresent(report::addShards);
            }
            unacknowledged.put(number, new Sent(now.ticks(), known.members(), known.views(), known.health()));
            if (unacknowledged.size() > UNACKNOWLEDGED_MAX) {
                unacknowledged.pollFirstEntry();
            }
            return report;
        }

        private void addMembers(ReportFrame.Builder report, MemberTable members) {
            members.asMap().forEach((replica, member) -> {
                ClusterMember known = seen.members().asMap().get(replica);
                if (!member.equals(known)) {
                    report.addMembers(Frames.entry(replica, member));
                }
            });
            if (!members.cluster().equals(seen.members().cluster())) {
                report.setClusterId(members.cluster().value());
            }
            if (!members.cell().equals(seen.members().cell())) {
                report.setCell(CellFrames.bytes(Canonical.CELL_STATE, members.cell()));
            }
        }

        private Optional<ShardReport> shardReport(ShardView view) {
            ShardView known = view.shard() < seen.views().size() ? seen.views().get(view.shard()) : null;
            // Reports do not include the progress of peers, so a change in it alone needs no report.
            if (known != null
                    && view.withoutPeers().equals(known.withoutPeers())
                    && view.forwardsTo().equals(known.forwardsTo())) {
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
                    .addAllUnapplied(Frames.positions(view.unapplied()))
                    .addAllForks(Frames.tips(view.forks()))
                    .addAllForwardsTo(
                            view.forwardsTo().stream().map(ReplicaId::toString).toList())
                    .addAllReceivedUntil(newOrLowered(known == null ? Map.of() : known.receivedUntil(), view))
                    .build());
        }

        /** Repeating watermarks as they advance would make the traffic grow with the cube of the number of nodes. */
        private static List<OriginTime> newOrLowered(Map<ReplicaId, HybridTimestamp> known, ShardView view) {
            return view.receivedUntil().entrySet().stream()
                    .filter(entry -> {
                        HybridTimestamp before = known.getOrDefault(entry.getKey(), HybridTimestamp.ZERO);
                        return before.equals(HybridTimestamp.ZERO)
                                || entry.getValue().compareTo(before) < 0;
                    })
                    .sorted(Map.Entry.comparingByKey())
                    .map(entry -> OriginTime.newBuilder()
                            .setOrigin(entry.getKey().toString())
                            .setUntil(entry.getValue().packed())
                            .build())
                    .toList();
        }

        private static VersionVector changed(VersionVector known, VersionVector current) {
            NavigableMap<ReplicaId, LogPosition> changed = new TreeMap<>(current.asMap());
            changed.entrySet().removeIf(entry -> entry.getValue().equals(known.of(entry.getKey())));
            return VersionVector.of(changed);
        }

        /**
         * Records that the peer has acknowledged a report, which becomes the base for later differences.
         *
         * @return when that report was sent, in ticks; empty if it is unknown or no longer retained
         */
        Optional<Long> seen(long seenNumber) {
            Sent sent = unacknowledged.get(seenNumber);
            if (sent == null) {
                return Optional.empty();
            }
            seen = sent;
            unacknowledged.headMap(seenNumber, true).clear();
            return Optional.of(sent.ticks());
        }
    }

    /**
     * Accumulates the peer's reports into a complete view of each shard. The views are the base for the next difference
     * on this link, and the shards receive the same objects as inputs.
     */
    static final class Reader {
        private final List<PeerView> views;
        private MemberTable members = MemberTable.EMPTY;
        private Set<ReplicaId> retired = Set.of();
        private boolean allPeersContacted;
        private boolean retiring;
        private long number;
        private long receivedAt;
        private String health = "";
        private CellReport cell = new CellReport(CellState.NONE, false, 0);

        Reader(int shards) {
            views = new ArrayList<>(Collections.nCopies(shards, PeerView.NOTHING));
        }

        /**
         * Applies a report, unless it is a duplicate or older than the last one.
         *
         * @return the numbers of the shards that it updates
         * @throws IllegalArgumentException if it names a shard that does not exist
         */
        List<Integer> apply(ReportFrame report, long ticks) {
            if (report.getNumber() <= number) {
                return List.of();
            }
            Set<Integer> shards = new TreeSet<>();
            if (applyMembership(report)) {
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
            retiring = report.getRetiring();
            cell = new CellReport(
                    report.hasCell() ? Frames.cell(report) : cell.state(),
                    report.getCellConfirmed(),
                    report.getCellScanned());
            number = report.getNumber();
            receivedAt = ticks;
            return List.copyOf(shards);
        }

        /**
         * Applies new retirements and the all-met flag to the views of all shards. Returns whether anything changed.
         */
        private boolean applyMembership(ReportFrame report) {
            boolean more = report.getAllPeersContacted() && !allPeersContacted;
            allPeersContacted |= report.getAllPeersContacted();
            if (report.getMembersCount() > 0 || report.getClusterId() != 0) {
                members = Frames.merge(members, report.getMembersList()).with(new ClusterId(report.getClusterId()));
                more |= !members.retired().equals(retired);
                retired = members.retired();
            }
            if (more) {
                views.replaceAll(known -> known.withMembership(retired, allPeersContacted));
            }
            return more;
        }

        void checkShard(int shard) {
            if (shard < 0 || shard >= views.size()) {
                throw new IllegalArgumentException("shard: " + shard + " (expected: 0 to " + (views.size() - 1) + ")");
            }
        }

        private PeerView updated(PeerView known, ShardReport report) {
            Map<ReplicaId, HybridTimestamp> receivedUntil = new HashMap<>(known.receivedUntil());
            for (OriginTime time : report.getReceivedUntilList()) {
                receivedUntil.put(ReplicaId.parse(time.getOrigin()), new HybridTimestamp(time.getUntil()));
            }
            return new PeerView(
                    overwritten(known.applied(), Frames.vector(report.getAppliedList())),
                    overwritten(known.purged(), Frames.vector(report.getPurgedList())),
                    new HybridTimestamp(report.getIncludedUntil()),
                    report.getPending(),
                    Frames.vector(report.getUnappliedList()),
                    Frames.tips(report.getForksList()),
                    retired,
                    allPeersContacted,
                    report.getForwardsToList().stream().map(ReplicaId::parse).collect(Collectors.toSet()),
                    receivedUntil);
        }

        /** Overwrites instead of merging, because the peer's latest position is authoritative even if it went back. */
        private static VersionVector overwritten(VersionVector known, VersionVector changed) {
            VersionVector vector = known;
            for (var entry : changed.asMap().entrySet()) {
                vector = vector.with(entry.getKey(), entry.getValue());
            }
            return vector;
        }

        /** The peer's member table. */
        MemberTable members() {
            return members.with(cell.state());
        }

        PeerView view(int shard) {
            return views.get(shard);
        }

        List<PeerView> views() {
            return List.copyOf(views);
        }

        MemberReport last() {
            return new MemberReport(receivedAt, retiring, views);
        }

        CellReport cell() {
            return cell;
        }

        /** The peer's last health summary; empty if it has sent none. */
        String health() {
            return health;
        }

        /** The number of the last applied report, or 0 if there is none. */
        long number() {
            return number;
        }

        /** When the last report arrived, in ticks. */
        long receivedAt() {
            return receivedAt;
        }
    }
}

package dev.likewise.simulations.sim;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.stability.Stability.MemberReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;

/** Mutations of causal stability, and of the erasures and retired logs that wait for it. */
enum StabilityMutation implements Mutation {
    /** An erasure completes when its node has the writes of all members, whether or not they have its removals. */
    REMOVALS_NOT_AWAITED(Detector.scenario("erasure-loses-its-removals")) {
        @Override
        public Stability stability(Stability correct) {
            return withApplied(correct, VersionVector::merge);
        }
    },
    /** An erasure completes when all members have its removals, although it lacks some of their writes. */
    WRITES_NOT_AWAITED(Detector.scenario("erasure-lacks-a-retired-log")) {
        @Override
        public Stability stability(Stability correct) {
            return withApplied(correct, StabilityMutation::shared);
        }
    },
    /** The erasure of a post finds a reply only through its comment, which an earlier pass may have removed. */
    ORPHANS_NOT_ERASED(Detector.scenario("reply-outlives-its-erased-comment")) {
        @Override
        public List<PendingWrite> erasureWrites(List<PendingWrite> correct) {
            return correct.stream()
                    .filter(write -> write.key().subject().relation() != Relation.REPLY
                            || correct.stream()
                                    .anyMatch(other -> other.key()
                                            .element()
                                            .equals(write.key().subject().localId())))
                    .toList();
        }
    },
    /** An erasure finds a report only through its comment, which an earlier pass may have deleted. */
    LATE_REPORTS_NOT_ERASED(Detector.scenario("report-lags-behind-its-copy")) {
        @Override
        public List<PendingWrite> erasureWrites(List<PendingWrite> correct) {
            boolean deletes = correct.stream()
                    .anyMatch(write -> write.key().subject().relation().holdsComments());
            return correct.stream()
                    .filter(write -> deletes || write.key().subject().relation() != Relation.REPORT)
                    .toList();
        }
    },
    /** An erasure knows only the built-in relations. */
    NAMED_RELATIONS_NOT_ERASED(Detector.scenario("follows-during-a-partition")) {
        @Override
        public List<PendingWrite> erasureWrites(List<PendingWrite> correct) {
            return correct.stream()
                    .filter(write -> !write.key().subject().relation().isNamed())
                    .toList();
        }
    },
    /** An erasure writes its proof only when it removes the request. */
    PROOF_NOT_AWAITED(Detector.disasters()) {
        @Override
        public List<PendingWrite> erasureWrites(List<PendingWrite> correct) {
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
    RETIRED_LOG_CLOSED_EARLY(Detector.scenario("export-behind-a-retired-log")) {
        @Override
        public Stability stability(Stability correct) {
            return withApplied(correct, StabilityMutation::shared);
        }
    },
    /** A node trusts the report of a member that may still be receiving deltas from a retired replica. */
    RETIREMENT_NOT_CONFIRMED(Detector.scenario("export-before-a-retirement-is-known")) {
        @Override
        public Stability stability(Stability correct) {
            return withReports(
                    correct,
                    (own, peer) -> peer.withMembership(correct.members().retired(), peer.allPeersContacted()));
        }
    };

    private final Detector detector;

    StabilityMutation(Detector detector) {
        this.detector = detector;
    }

    @Override
    public Detector detector() {
        return detector;
    }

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
    static Stability withApplied(Stability correct, BinaryOperator<VersionVector> change) {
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
}

package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteReply;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Mutations of forwarding, acknowledgment and idempotency, most of which need several nodes in one region. */
enum RegionMutation implements Mutation {
    RESPONSE_BEFORE_ACK(Detector.seeds()) {
        @Override
        public void hold(SimRegion simRegion, Now now, StepOutcome durable) {
            simRegion.respond(durable.replies(), Durability.REGION);
            simRegion.region.durable(now, DriverMutation.withSends(durable, send -> true, List.of()));
        }
    },
    /** A sibling with the same number of this node's deltas is assumed to have the same deltas. */
    ACK_CHAIN_NOT_COMPARED(Detector.scenario("sibling-has-another-branch")) {
        @Override
        public void delivered(SimProcess process, int shard, Input input) {
            VersionVector own = process.view(shard).applied();
            ReplicaId self = process.node.id;
            if (input instanceof Input.PeerUp up && up.view().applied().seq(self) == own.seq(self)) {
                process.simRegion.region.acknowledged(process.node.clock.now(), up.peer(), shard, own);
            }
        }
    },
    ACK_OF_ANOTHER_REGION(Detector.seeds()) {
        @Override
        public void delivered(SimProcess process, int shard, Input input) {
            if (input instanceof Input.Received received
                    && received.message() instanceof Message.Ack ack
                    && !received.from().isSiblingOf(process.node.id)) {
                for (ReplicaId member : process.members().active()) {
                    process.simRegion.region.acknowledged(process.node.clock.now(), member, shard, ack.applied());
                }
            }
        }
    },
    STRICT_ACKS_FALL_BACK(Detector.seeds()) {
        @Override
        public List<WriteReply> unconfirmed(SimRegion simRegion, List<WriteReply> correct) {
            simRegion.respond(correct, Durability.NODE);
            return List.of();
        }
    },
    SIBLING_COUNTS_AS_SECOND_REGION(Detector.scenario("region-lost-right-after-the-response")) {
        @Override
        public Region.Settings regionSettings(Region.Settings correct) {
            return new Region.Settings(
                    correct.acks().isStrict() ? Durability.TWO_NODES : correct.acks(),
                    correct.acksTimeoutMillis(),
                    correct.forwardTimeoutMillis(),
                    correct.heartbeatMillis());
        }
    },
    /** A write that has changed nothing is acknowledged at once. */
    NO_OP_NOT_HELD(Detector.scenario("retry-waits-for-the-copy")) {
        @Override
        public void hold(SimRegion simRegion, Now now, StepOutcome durable) {
            Map<Boolean, List<WriteReply>> isNoOp = durable.replies().stream()
                    .collect(Collectors.partitioningBy(reply -> reply.result().kind() == WriteResult.Kind.SUPERSEDED));
            simRegion.respond(isNoOp.get(true), Durability.NODE);
            simRegion.region.durable(now, DriverMutation.withSends(durable, send -> true, isNoOp.get(false)));
        }
    },
    /** A replay waits only for the local log, even if another node has written the tap. */
    ORIGIN_OF_REPLAY_IGNORED(Detector.scenario("retry-at-the-sibling-waits-for-the-copy")) {
        @Override
        public void hold(SimRegion simRegion, Now now, StepOutcome durable) {
            List<WriteReply> replies = durable.replies().stream()
                    .map(reply -> new WriteReply(
                            reply.write(),
                            new WriteResult(
                                    reply.result().kind(), LwwRegister.NEVER, LwwRegister.NEVER, PnVector.EMPTY)))
                    .toList();
            simRegion.region.durable(now, DriverMutation.withSends(durable, send -> true, replies));
        }
    },
    OMITTED_WRITES_NOT_AWAITED(Detector.seeds(200)) {
        @Override
        public boolean awaitsAllWrites() {
            return false;
        }
    },
    NO_ACKS_TIMEOUT(Detector.seeds()) {
        @Override
        public Region.Settings regionSettings(Region.Settings correct) {
            return new Region.Settings(
                    correct.acks(), NEVER, correct.forwardTimeoutMillis(), correct.heartbeatMillis());
        }
    },
    NO_FAILOVER(Detector.seeds()) {
        @Override
        public Region.Settings regionSettings(Region.Settings correct) {
            return new Region.Settings(correct.acks(), correct.acksTimeoutMillis(), NEVER, correct.heartbeatMillis());
        }
    },
    /**
     * A node sends its status to siblings only when it changes, so a sibling that timed out once is never used again.
     */
    HEARTBEAT_NOT_REPEATED(Detector.scenario("home-is-slow-once")) {
        @Override
        public Region.Settings regionSettings(Region.Settings correct) {
            return new Region.Settings(
                    correct.acks(), correct.acksTimeoutMillis(), correct.forwardTimeoutMillis(), NEVER);
        }
    },
    /** The home node accepts a forwarded tap at any time, with any stamp. */
    FENCE_IGNORED(Detector.scenario("failover-while-a-region-is-ahead")) {
        @Override
        public void forward(ForwardFrame.Builder forward) {
            forward.setUntil(Fence.NONE.until().packed());
        }
    },
    FAILOVER_BELOW_FENCE(Detector.scenario("failover-from-a-home-that-is-ahead")) {
        @Override
        public Fence fence(Fence correct) {
            return new Fence(HybridTimestamp.ZERO, correct.until());
        }
    },
    /** The taps of a batch are ordered only by their ages. */
    PREDECESSOR_IGNORED(Detector.scenario("batches-across-skewed-siblings")) {
        @Override
        public HybridTimestamp predecessor(HybridTimestamp correct) {
            return HybridTimestamp.ZERO;
        }
    },
    /** A node stores only the idempotency records of its own taps. */
    IDEMPOTENCY_RECORDS_NOT_REPLICATED(Detector.seeds()) {
        @Override
        public StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            List<IdempotencyRecord> own = outcome.idempotencyRecords().stream()
                    .filter(idempotencyRecord ->
                            self.equals(idempotencyRecord.outcome().version().replica()))
                    .toList();
            return DriverMutation.with(outcome, outcome.commit(), own);
        }
    },
    IDEMPOTENCY_RECORDS_NOT_READ(Detector.seeds()) {
        @Override
        public boolean readsIdempotencyRecords() {
            return false;
        }
    },
    HELLO_NEVER_SERVING(Detector.scenario("damaged-node-yields-to-its-sibling")) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            return withServing(frame, false);
        }
    },
    HELLO_ALWAYS_SERVING(Detector.scenario("damaged-node-yields-to-its-sibling")) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            return withServing(frame, true);
        }
    },
    ALWAYS_OWN_HOME(Detector.scenario("regions-without-faults")) {
        @Override
        public boolean forwards() {
            return false;
        }
    };

    private final Detector detector;

    RegionMutation(Detector detector) {
        this.detector = detector;
    }

    private static Frame withServing(Frame frame, boolean serving) {
        return frame.hasHello()
                ? frame.toBuilder()
                        .setHello(frame.getHello().toBuilder().setServing(serving))
                        .build()
                : frame;
    }

    @Override
    public Detector detector() {
        return detector;
    }
}

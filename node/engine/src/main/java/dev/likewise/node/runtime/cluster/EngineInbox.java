package dev.likewise.node.runtime.cluster;

import dev.likewise.crdt.MemberTable;
import dev.likewise.node.runtime.disk.ActiveStore;
import dev.likewise.node.runtime.disk.FileVerifier;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.runtime.peer.LinkLog;
import dev.likewise.node.runtime.peer.ShardInbox;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.MembershipStatus.Obstacle;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes what arrives from peers to the engine, on the event loop of the links. */
final class EngineInbox implements ShardInbox {
    private static final Logger LOG = LoggerFactory.getLogger(EngineInbox.class);

    private final Engine engine;
    private final ActiveStore store;
    private final FileVerifier verifier;
    private final Consumer<Successor> onRetired;
    private final LinkLog log;

    /** @param peers the configured addresses of peers */
    EngineInbox(
            List<String> peers,
            Engine engine,
            ActiveStore store,
            FileVerifier verifier,
            Consumer<Successor> onRetired) {
        this.engine = engine;
        this.store = store;
        this.verifier = verifier;
        this.onRetired = onRetired;
        this.log = new LinkLog(
                address -> peers.contains(address) || isOfMember(address, engine.members()), engine.clock()::ticks);
    }

    private static boolean isOfMember(String address, MemberTable members) {
        return members.active().stream()
                .anyMatch(member -> members.get(member).gossip().contains(address));
    }

    /** Deleted files can still be synced, but peers must not count them as a copy of their writes. */
    @Override
    public void deliver(int shard, Input input) {
        boolean bringsWrites = input instanceof Input.Received received
                && (received.message() instanceof Message.Deltas || received.message() instanceof Message.SnapshotPart);
        if (!bringsWrites || !engine.lifecycle().has(Fault.DISK_GONE)) {
            engine.deliver(shard, input);
        }
    }

    @Override
    public void membersChanged(MemberTable members) {
        engine.membersChanged(members);
    }

    @Override
    public void linkEvent(LinkEvent event) {
        log.logEvent(event);
    }

    @Override
    public boolean isIntactSince(long ticks) {
        return store.damage().isEmpty() && verifier.isIntactSince(ticks);
    }

    @Override
    public boolean hasRoomForRebuild() {
        return store.bytesMissingForRebuild() == 0;
    }

    @Override
    public void obstacleChanged(Obstacle obstacle) {
        String reason = switch (obstacle) {
            case COPY -> "this node runs on a copy of a member's store";
            case OTHER_CLUSTER -> "this node has founded a cluster, but its peers are in another";
            case NAME_TAKEN -> "another node with this node's name is running";
            // These have a phase or a fault of their own.
            case NONE, NO_DONOR, RETIRED, DAMAGED -> "";
        };
        if (reason.isEmpty()) {
            engine.lifecycle().clear(Fault.CONFLICT);
        } else {
            LOG.error("Not serving: {}; see 'likewise status'", reason);
            engine.lifecycle().raise(Fault.CONFLICT, reason);
        }
    }

    @Override
    public void replaceWith(Successor successor) {
        onRetired.accept(successor);
    }

    @Override
    public void dialFailed(String address, String reason) {
        log.dialFailed(address, reason);
    }

    @Override
    public void clockVerdictChanged(Optional<String> wrong) {
        wrong.ifPresentOrElse(
                reason -> engine.lifecycle().raise(Fault.CLOCK_WRONG, reason),
                () -> engine.lifecycle().clear(Fault.CLOCK_WRONG));
    }

    @Override
    public long pendingBytes() {
        return engine.waitingDeltaBytes();
    }
}

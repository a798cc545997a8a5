package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.RejectionFrame;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.wire.Frames;
import java.util.List;
import java.util.function.Consumer;

/** Mutations of how a node recognizes its cluster, gives up its store, and returns. */
enum BootstrapMutation implements Mutation {
    /** A node speaks its newest protocol version with every peer. */
    PEER_PROTOCOL_IGNORED(Detector.seeds()) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            return withHello(frame, hello -> hello.setProtocol(at.build.maxProtocol()));
        }
    },
    /** A node links with a peer that has dropped all of its protocol versions. */
    MIN_PROTOCOL_IGNORED(Detector.scenario("upgrade-skips-a-release")) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            return withHello(frame, HelloFrame.Builder::clearMinProtocol);
        }
    },
    /** A node demands its newest protocol version. */
    PROTOCOL_MUST_MATCH(Detector.seeds()) {
        @Override
        public Frame sent(Frame frame, Gossip gossip) {
            return withHello(frame, hello -> hello.setMinProtocol(hello.getProtocol()));
        }
    },
    /** A node trusts every peer that has its cluster's name. */
    CLUSTER_ID_IGNORED(Detector.disasters()) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            return frame.hasReport()
                    ? frame.toBuilder()
                            .setReport(frame.getReport().toBuilder().clearClusterId())
                            .build()
                    : withHello(
                            frame,
                            hello -> hello.getReportBuilder()
                                    .setClusterId(at.members().cluster().value()));
        }
    },
    /** A restored copy keeps the identity of its cluster, whose members obey when it says that they are retired. */
    RESTORE_KEEPS_CLUSTER_ID(Detector.scenario("foreign-node-dials-an-empty-node")) {
        @Override
        public MemberTable restoredMembers(MemberTable backup, ReplicaId self) {
            return backup.active().stream().reduce(backup, MemberTable::withRetired, MemberTable::merge);
        }
    },
    /** A node takes every process that has a member's id for that member. */
    COPY_ACCEPTED(Detector.scenario("copy-of-a-stopped-node")) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            return withHello(
                    frame,
                    hello -> hello.getReportBuilder().getMembersBuilderList().forEach(member -> {
                        if (member.getRunsCount() > 1) {
                            member.getRunsBuilder(member.getRunsCount() - 1)
                                    .setStart(HybridTimestamp.ofMicros(at.node.clock.wallMicros() + 1_000_000)
                                            .packed());
                        }
                    }));
        }
    },
    /** A copy does not remember that it has found its original running. */
    ORIGINAL_IGNORED(Detector.scenario("copy-that-no-peer-can-recognize")) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            return frame.getHello().getReplica().equals(at.node.id.toString()) ? Frame.getDefaultInstance() : frame;
        }
    },
    /** A node that is rejected for its name keeps trying, and so takes over when the other one restarts. */
    NAME_TAKEN_IGNORED(Detector.scenario("replacement-of-a-running-node")) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            return frame.getRejection().getCode() == RejectionFrame.Code.NAME_TAKEN
                    ? Frames.rejection(RejectionFrame.Code.DUPLICATE, "")
                    : frame;
        }
    },
    /** An empty node joins any cluster that dials it. */
    JOINS_WHOEVER_DIALS(Detector.scenario("foreign-node-dials-an-empty-node")) {
        @Override
        public boolean hasDialed(boolean correct, SimProcess at) {
            return correct || at.members().cluster().isNone();
        }
    },
    /** A machine that is reverted in place does not notice that it has the member's address. */
    REVERTED_MACHINE_REJECTED(Detector.scenario("all-machines-reverted")) {
        @Override
        public Frame sent(Frame frame, Gossip gossip) {
            return withHello(frame, HelloFrame.Builder::clearDialedAddress);
        }
    },
    /** A node obeys a peer that has retired it, without asking whether that peer has the removals that it has purged. */
    OLDER_COPY_OBEYED(Detector.scenario("older-copy-retires-the-others")) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            boolean retires = Frames.merge(
                            MemberTable.EMPTY, frame.getHello().getReport().getMembersList())
                    .isRetired(at.node.id);
            return !retires
                    ? frame
                    : withHello(
                            frame,
                            hello -> hello.getReportBuilder()
                                    .getShardsBuilderList()
                                    .forEach(shard -> shard.clearApplied()
                                            .addAllApplied(Frames.positions(
                                                    at.view(shard.getShard()).applied()))));
        }
    },
    /** A recovered cell takes the cluster that it has replaced for the original, and yields to it. */
    RECOVERED_CELL_YIELDS(Detector.scenario("survivor-meets-the-recovered-cell")) {
        @Override
        public Frame received(Frame frame, SimProcess at) {
            boolean isForeign = at.members()
                    .cluster()
                    .conflictsWith(new ClusterId(frame.getHello().getReport().getClusterId()));
            return isForeign
                    ? withHello(frame, hello -> hello.getReportBuilder().clearCell())
                    : frame;
        }
    },

    /** A retired node quarantines its store although no member has offered a snapshot. */
    LAST_COPY_GIVEN_UP(Detector.scenario("all-nodes-distrust-their-disks")) {
        @Override
        public Successor successor(Successor correct) {
            return new Successor(correct.reason(), correct.members(), Successor.Mode.REBUILD);
        }
    },
    /** A donor offers a snapshot without verifying its files. */
    DONOR_UNVERIFIED(Detector.scenario("donor-has-latent-damage")) {
        @Override
        public long verifiedSince(long correct) {
            return Long.MIN_VALUE;
        }
    },
    /** A donor relies on any earlier verification. */
    DONOR_VERIFIED_ONCE(Detector.scenario("donor-has-latent-damage")) {
        @Override
        public long verifiedSince(long correct) {
            return Long.MIN_VALUE + 1;
        }
    },
    /** A damaged node merely retires itself, so it may continue as the last copy. */
    DAMAGED_STORE_KEPT(Detector.scenario("donor-has-latent-damage")) {
        @Override
        public void storeDamaged(Gossip gossip, Now now) {
            gossip.retireSelf(now, "its store is damaged");
        }
    },
    /** A Hello does not mention damage, so an intact store waits for a damaged one that has more data. */
    DAMAGE_UNANNOUNCED(Detector.scenario("intact-member-is-retired")) {
        @Override
        public Frame sent(Frame frame, Gossip gossip) {
            return withHello(frame, HelloFrame.Builder::clearDamaged);
        }
    },
    /** A node that cannot open its store forgets what it has purged, and what it has heard. */
    STAND_IN_FORGETS_PURGES(Detector.scenario("stand-in-meets-a-reverted-peer")) {
        @Override
        public ShardState standIn(ShardState damaged) {
            return ShardState.EMPTY;
        }
    },
    /** The new store of a rebuild forgets what the old one has purged. */
    REBUILD_FORGETS_PURGES(Detector.scenario("sibling-joins-an-older-copy")) {
        @Override
        public Successor successor(Successor correct) {
            return correct.mode() == Successor.Mode.REBUILD
                    ? new Successor(correct.reason(), correct.members(), Successor.Mode.JOIN)
                    : correct;
        }
    },
    /** A rebuild begins on a disk that is too full for it. */
    ROOM_UNCHECKED(Detector.scenario("rebuild-waits-for-room")) {
        @Override
        public boolean hasRoom(boolean correct) {
            return true;
        }
    },
    /** Health ignores the nodes that are not members. */
    DIVERGENCE_UNREPORTED(Detector.scenario("regions-retire-each-other")) {
        @Override
        public MembershipStatus membershipStatus(MembershipStatus correct) {
            return new MembershipStatus(
                    correct.obstacle(), correct.awaited(), List.of(), correct.donors(), correct.damaged());
        }
    },
    /** Health takes every initial sync for progress. */
    DEADLOCK_UNREPORTED(Detector.scenario("every-node-is-joining")) {
        @Override
        public MembershipStatus membershipStatus(MembershipStatus correct) {
            return new MembershipStatus(
                    MembershipStatus.Obstacle.NONE, List.of(), correct.conflicts(), List.of(), List.of());
        }
    },
    /** The taps in a quarantined store are not recovered. */
    NO_TAP_RECOVERY(Detector.disasters()) {
        @Override
        public LostWrites lostWrites(ShardReader old, ShardReader fresh, CellState cell) {
            return new LostWrites(old, old, cell::hasMoved);
        }
    };

    private final Detector detector;

    BootstrapMutation(Detector detector) {
        this.detector = detector;
    }

    @Override
    public Detector detector() {
        return detector;
    }

    private static Frame withHello(Frame frame, Consumer<HelloFrame.Builder> change) {
        Frame.Builder broken = frame.toBuilder();
        if (frame.hasHello()) {
            change.accept(broken.getHelloBuilder());
        }
        return broken.build();
    }
}

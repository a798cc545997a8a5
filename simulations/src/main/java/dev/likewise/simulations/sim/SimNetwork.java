package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The network between nodes: opens connections, carries frames, and breaks connections. */
final class SimNetwork {
    private static final int REJECTED_MICROS = 2_000;

    /** The maximum time after which a connection attempt without a response fails. */
    static final int TIMEOUT_MAX_MICROS = 2_000_000;

    final Partitions partitions;
    private final World world;
    private final SeededRandom random;
    private final long[][] baseMicros;
    private final List<Endpoint> ends = new ArrayList<>();
    private Plan.Network plan;

    SimNetwork(World world, SeededRandom random) {
        this.world = world;
        this.random = random;
        this.plan = world.plan.network();
        int nodes = world.plan.nodes();
        partitions = new Partitions(nodes);
        baseMicros = new long[nodes][nodes];
        for (int from = 0; from < nodes; from++) {
            for (int to = 0; to < nodes; to++) {
                baseMicros[from][to] = random.below(delayMaxMicros(from, to));
            }
        }
    }

    /** Ends all network faults except permanent partitions. */
    void heal() {
        plan = plan.healed();
        partitions.healAll();
    }

    /** Restores the faults of the plan, after a schedule has set itself up on a healed network. */
    void degrade() {
        plan = world.plan.network();
    }

    private int delayMaxMicros(int from, int to) {
        Plan.Regions regions = world.plan.regions();
        boolean siblings = from != to && regions.together(from, to);
        return siblings ? Math.min(regions.delayMaxMicros(), plan.delayMaxMicros()) : plan.delayMaxMicros();
    }

    /** Draws the latency of the next frame. */
    private long delayMicros(int from, int to) {
        long base = Math.min(baseMicros[from][to], plan.delayMaxMicros());
        long jitter = plan.ordered() ? 1 + base / 4 : 1 + delayMaxMicros(from, to);
        return 1 + base + random.between(0, jitter) + partitions.slowMicros[from][to];
    }

    /** Starts a connection attempt, whose result is reported to the process later. */
    void dial(SimProcess from, long link, String address) {
        Optional<SimNode> target = Stream.concat(
                        world.nodes.stream().filter(node -> !from.node.isFirewalled && node.isAt(address)),
                        world.copies.stream()
                                .filter(copy -> from.node.isCopy
                                        && !copy.isAbsent()
                                        && copy.address().equals(address)))
                .findFirst();
        int a = from.node.index;
        if (target.isEmpty() || partitions.isPartitioned(a, target.get().index)) {
            notConnected(from, link, random.between(REJECTED_MICROS, TIMEOUT_MAX_MICROS), "no response");
            return;
        }
        world.time.after(delayMicros(a, target.get().index), () -> arrive(from, link, address, target.get()));
    }

    private void arrive(SimProcess from, long link, String address, SimNode target) {
        int a = from.node.index;
        int b = target.index;
        if (partitions.isPartitioned(a, b) || partitions.isPartitioned(b, a) || target.isPoweredOff()) {
            notConnected(from, link, random.between(REJECTED_MICROS, TIMEOUT_MAX_MICROS), "no response");
        } else if (target.process() == null || !from.isAlive()) {
            notConnected(from, link, delayMicros(b, a), "connection refused");
        } else {
            connect(from, link, address, target.process());
        }
    }

    private static void notConnected(SimProcess from, long link, long micros, String reason) {
        from.after(micros, () -> from.closed(link, reason));
    }

    private void connect(SimProcess from, long link, String address, SimProcess to) {
        long back = delayMicros(to.node.index, from.node.index);
        Endpoint dialed = new Endpoint(from, link, world.time.now() + back);
        Endpoint accepted = new Endpoint(to, to.nextLinkId(), world.time.now());
        dialed.connect(accepted);
        ends.removeIf(end -> !end.isOpen());
        ends.add(dialed);
        ends.add(accepted);
        to.connected(accepted, from.node.address(), false);
        from.after(back, () -> {
            if (dialed.isOpen()) {
                from.connected(dialed, address, true);
            }
        });
    }

    /**
     * Breaks one connection and loses its frames in flight. Each side is notified later, or only detects a timeout.
     *
     * @param picked selects the connection
     */
    void breakOne(SeededRandom picked) {
        List<Endpoint> open = ends.stream().filter(Endpoint::isOpen).toList();
        if (open.isEmpty()) {
            return;
        }
        Endpoint end = picked.pick(open);
        end.out.breakOff();
        end.peer.out.breakOff();
        for (Endpoint side : ends) {
            if ((side == end || side == end.peer) && random.chance(80)) {
                world.time.after(random.between(1, 500_000), () -> side.closed("connection broken"));
            }
        }
    }

    /** Closes all connections of a terminated process. The peers receive a reset, unless the machine is also down. */
    void processGone(SimProcess process) {
        for (Endpoint end : ends) {
            if (end.process == process) {
                end.shut();
            } else if (end.peer.process == process
                    && !process.node.isPoweredOff()
                    && !partitions.isPartitioned(process.node.index, end.node())) {
                long delay = delayMicros(process.node.index, end.node());
                world.time.after(delay, () -> end.closed("reset by the other side"));
            }
        }
    }

    /** Tracks which directions between nodes are partitioned, slow or stalled. */
    static final class Partitions {
        private final boolean[][] blocked;
        private final boolean[][] permanent;
        private final long[][] slowMicros;

        /** For each direction, one bit for each shard whose messages are lost. */
        private final long[][] stalled;

        private Partitions(int nodes) {
            blocked = new boolean[nodes][nodes];
            permanent = new boolean[nodes][nodes];
            slowMicros = new long[nodes][nodes];
            stalled = new long[nodes][nodes];
        }

        boolean isPartitioned(int from, int to) {
            return blocked[from][to] || permanent[from][to];
        }

        /** Blocks one direction. */
        void block(int from, int to) {
            blocked[from][to] = true;
        }

        void partitionBoth(int a, int b) {
            block(a, b);
            block(b, a);
        }

        void isolate(int node) {
            for (int other = 0; other < blocked.length; other++) {
                partitionBoth(node, other);
            }
        }

        /** Blocks both directions, and is not undone by a heal. */
        void partitionPermanently(int a, int b) {
            permanent[a][b] = true;
            permanent[b][a] = true;
        }

        void slow(int from, int to, long micros) {
            slowMicros[from][to] = micros;
        }

        /** Loses one shard's messages in one direction. The link stays up, so the other shards get ahead of it. */
        void stall(int from, int to, int shard) {
            stalled[from][to] |= 1L << shard;
        }

        boolean isStalled(int from, int to, int shard) {
            return (stalled[from][to] & 1L << shard) != 0;
        }

        void heal(int a, int b) {
            stalled[a][b] = 0;
            stalled[b][a] = 0;
            blocked[a][b] = false;
            blocked[b][a] = false;
            slowMicros[a][b] = 0;
            slowMicros[b][a] = 0;
        }

        void healAll() {
            for (int a = 0; a < blocked.length; a++) {
                for (int b = 0; b < blocked.length; b++) {
                    heal(a, b);
                }
            }
        }
    }

    /** One side of a connection: a process, and the id of the link in that process. */
    final class Endpoint {
        final SimProcess process;
        final long link;

        /** The time at which the process learns of the connection. No frame arrives earlier. */
        private final long connectedAt;

        private Endpoint peer;
        private Pipe out;
        private boolean open = true;

        private Endpoint(SimProcess process, long link, long connectedAt) {
            this.process = process;
            this.link = link;
            this.connectedAt = connectedAt;
        }

        private void connect(Endpoint other) {
            peer = other;
            other.peer = this;
            out = new Pipe(this, other);
            other.out = new Pipe(other, this);
        }

        int node() {
            return process.node.index;
        }

        SimProcess remote() {
            return peer.process;
        }

        /** Returns whether the node has connected to itself. */
        boolean isToSelf() {
            return peer.process == process;
        }

        boolean isOpen() {
            return open && process.isAlive();
        }

        void write(byte[] frame) {
            out.frame(frame);
        }

        /** Closes the connection. The peer is notified after everything that has been written. */
        void close() {
            shut();
            out.end("closed by the other side");
        }

        private void shut() {
            open = false;
        }

        /** Notifies this side that the connection has ended. */
        private void closed(String reason) {
            if (isOpen()) {
                open = false;
                process.closed(link, reason);
            }
        }
    }

    /**
     * One direction of a connection. An ordered connection queues its frames, even during a partition. On an unordered
     * connection each frame is delivered independently, and may be lost, duplicated or reordered.
     */
    private final class Pipe {
        private static final int RETRY_MICROS = 50_000;

        /** The bytes of a frame, or the reason why the connection ends. */
        @SuppressWarnings("ArrayRecordComponent") // never compared
        private record Packet(byte[] frame, String end, long readyAt) {}

        private final Endpoint source;
        private final Endpoint target;
        private final ArrayDeque<Packet> queued = new ArrayDeque<>();
        private long queuedBytes;
        private long lastReadyAt;
        private boolean pumping;
        private boolean broken;

        private Pipe(Endpoint source, Endpoint target) {
            this.source = source;
            this.target = target;
        }

        private void frame(byte[] bytes) {
            if (plan.ordered()) {
                if (queuedBytes + bytes.length > plan.bufferBytes()) {
                    world.counters.increment(Counter.FRAMES_LOST);
                    return;
                }
                queuedBytes += bytes.length;
                queue(bytes, null);
                return;
            }
            int copies = random.chance(plan.duplicatePercent()) ? 2 : 1;
            for (int i = 0; i < copies; i++) {
                if (random.chance(plan.lossPercent())) {
                    world.counters.increment(Counter.FRAMES_LOST);
                } else {
                    travel(new Packet(bytes, null, readyAt()));
                }
            }
        }

        private void end(String reason) {
            if (plan.ordered()) {
                queue(null, reason);
            } else {
                travel(new Packet(null, reason, readyAt()));
            }
        }

        private void breakOff() {
            broken = true;
            queued.clear();
        }

        private long readyAt() {
            long arrival = world.time.now() + delayMicros(source.node(), target.node());
            return Math.max(arrival, target.connectedAt + 1);
        }

        private void queue(byte[] frame, String end) {
            lastReadyAt = Math.max(lastReadyAt, readyAt());
            queued.addLast(new Packet(frame, end, lastReadyAt));
            pump();
        }

        private void pump() {
            if (!pumping && !queued.isEmpty() && !broken) {
                pumping = true;
                world.time.after(queued.peekFirst().readyAt() - world.time.now(), this::arrive);
            }
        }

        private void arrive() {
            pumping = false;
            if (broken || queued.isEmpty()) {
                return;
            }
            if (partitions.isPartitioned(source.node(), target.node())) {
                pumping = true;
                world.time.after(RETRY_MICROS, this::arrive);
                return;
            }
            Packet next = queued.removeFirst();
            queuedBytes -= next.frame() == null ? 0 : next.frame().length;
            deliver(next);
            pump();
        }

        private void travel(Packet packet) {
            world.time.after(packet.readyAt() - world.time.now(), () -> {
                if (!broken && !partitions.isPartitioned(source.node(), target.node())) {
                    deliver(packet);
                } else if (!broken) {
                    world.counters.increment(Counter.FRAMES_LOST);
                }
            });
        }

        private void deliver(Packet packet) {
            if (!target.isOpen()) {
                reset();
            } else if (packet.frame() != null) {
                target.process.received(target.link, packet.frame());
            } else {
                target.closed(packet.end());
            }
        }

        /**
         * Sends a reset because no process is listening, provided that the machine is up and the return path is open.
         */
        private void reset() {
            boolean machineUp = !target.process.node.isPoweredOff();
            if (machineUp && source.isOpen() && !partitions.isPartitioned(target.node(), source.node())) {
                long delay = delayMicros(target.node(), source.node());
                world.time.after(delay, () -> source.closed("reset by the other side"));
            }
        }
    }
}

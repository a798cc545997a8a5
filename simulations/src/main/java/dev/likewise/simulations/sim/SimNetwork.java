package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The network between nodes: opens connections, carries frames, and breaks connections. */
final class SimNetwork {
    private static final int REFUSED_MICROS = 2_000;

    /** The longest time until a dial without an answer fails. */
    static final int TIMEOUT_MAX_MICROS = 2_000_000;

    final Cuts cuts;
    private final World world;
    private final Seeded random;
    private final long[][] baseMicros;
    private final List<End> ends = new ArrayList<>();
    private Plan.Network plan;

    SimNetwork(World world, Seeded random) {
        this.world = world;
        this.random = random;
        this.plan = world.plan.network();
        int nodes = world.plan.nodes();
        cuts = new Cuts(nodes);
        baseMicros = new long[nodes][nodes];
        for (int from = 0; from < nodes; from++) {
            for (int to = 0; to < nodes; to++) {
                baseMicros[from][to] = random.below(delayMaxMicros(from, to));
            }
        }
    }

    /** Ends all faults of the network, except cuts for good. */
    void heal() {
        plan = plan.healed();
        cuts.healAll();
    }

    private int delayMaxMicros(int from, int to) {
        Plan.Regions regions = world.plan.regions();
        boolean siblings = from != to && regions.together(from, to);
        return siblings ? Math.min(regions.delayMaxMicros(), plan.delayMaxMicros()) : plan.delayMaxMicros();
    }

    /** How long the next frame takes. */
    private long delayMicros(int from, int to) {
        long base = Math.min(baseMicros[from][to], plan.delayMaxMicros());
        long jitter = plan.ordered() ? 1 + base / 4 : 1 + delayMaxMicros(from, to);
        return 1 + base + random.between(0, jitter) + cuts.slowMicros[from][to];
    }

    /** A process dials. It hears the result later. */
    void dial(SimProcess from, long link, String address) {
        Optional<SimNode> target =
                world.nodes.stream().filter(node -> node.isAt(address)).findFirst();
        int a = from.node.index;
        if (target.isEmpty() || cuts.isCut(a, target.get().index)) {
            notConnected(from, link, random.between(REFUSED_MICROS, TIMEOUT_MAX_MICROS), "no answer");
            return;
        }
        world.time.after(delayMicros(a, target.get().index), () -> arrive(from, link, target.get()));
    }

    private void arrive(SimProcess from, long link, SimNode target) {
        int a = from.node.index;
        int b = target.index;
        if (cuts.isCut(a, b) || cuts.isCut(b, a) || target.isDark()) {
            notConnected(from, link, random.between(REFUSED_MICROS, TIMEOUT_MAX_MICROS), "no answer");
        } else if (target.process() == null || !from.isAlive()) {
            notConnected(from, link, delayMicros(b, a), "connection refused");
        } else {
            connect(from, link, target.process());
        }
    }

    private static void notConnected(SimProcess from, long link, long micros, String reason) {
        from.after(micros, () -> from.closed(link, reason));
    }

    private void connect(SimProcess from, long link, SimProcess to) {
        long back = delayMicros(to.node.index, from.node.index);
        End dialled = new End(from, link, world.time.now() + back);
        End accepted = new End(to, to.nextLinkId(), world.time.now());
        dialled.connect(accepted);
        ends.removeIf(end -> !end.isOpen());
        ends.add(dialled);
        ends.add(accepted);
        world.counters.increment(Counter.LINKS);
        to.connected(accepted, from.node.address(), false);
        from.after(back, () -> {
            if (dialled.isOpen()) {
                from.connected(dialled, to.node.address(), true);
            }
        });
    }

    /**
     * Breaks one connection. Frames under way are lost. Each side notices later, or only by the silence of the other.
     *
     * @param picked draws the connection
     */
    void breakOne(Seeded picked) {
        List<End> open = ends.stream().filter(End::isOpen).toList();
        if (open.isEmpty()) {
            return;
        }
        End end = picked.pick(open);
        end.out.breakOff();
        end.peer.out.breakOff();
        for (End side : ends) {
            if ((side == end || side == end.peer) && random.chance(80)) {
                world.time.after(random.between(1, 500_000), () -> side.closed("connection broken"));
            }
        }
    }

    /** Closes all connections of a process that ended. The other sides hear of it, unless the machine is off too. */
    void processGone(SimProcess process) {
        for (End end : ends) {
            if (end.process == process) {
                end.shut();
            } else if (end.peer.process == process
                    && !process.node.isDark()
                    && !cuts.isCut(process.node.index, end.node())) {
                long delay = delayMicros(process.node.index, end.node());
                world.time.after(delay, () -> end.closed("reset by the other side"));
            }
        }
    }

    /** Which directions between nodes are cut, and which are slow. */
    static final class Cuts {
        private final boolean[][] cut;
        private final boolean[][] forGood;
        private final long[][] slowMicros;

        private Cuts(int nodes) {
            cut = new boolean[nodes][nodes];
            forGood = new boolean[nodes][nodes];
            slowMicros = new long[nodes][nodes];
        }

        boolean isCut(int from, int to) {
            return cut[from][to] || forGood[from][to];
        }

        /** Cuts one direction. */
        void cut(int from, int to) {
            cut[from][to] = true;
        }

        void cutBoth(int a, int b) {
            cut(a, b);
            cut(b, a);
        }

        void isolate(int node) {
            for (int other = 0; other < cut.length; other++) {
                cutBoth(node, other);
            }
        }

        /** Cuts both directions; no heal ends it. */
        void cutForGood(int a, int b) {
            forGood[a][b] = true;
            forGood[b][a] = true;
        }

        void slow(int from, int to, long micros) {
            slowMicros[from][to] = micros;
        }

        void heal(int a, int b) {
            cut[a][b] = false;
            cut[b][a] = false;
            slowMicros[a][b] = 0;
            slowMicros[b][a] = 0;
        }

        void healAll() {
            for (int a = 0; a < cut.length; a++) {
                for (int b = 0; b < cut.length; b++) {
                    heal(a, b);
                }
            }
        }
    }

    /** One side of a connection: a process, and the number of the link in that process. */
    final class End {
        final SimProcess process;
        final long link;

        /** The process hears of the connection at this moment. Nothing arrives before. */
        private final long connectedAt;

        private End peer;
        private Pipe out;
        private boolean open = true;

        private End(SimProcess process, long link, long connectedAt) {
            this.process = process;
            this.link = link;
            this.connectedAt = connectedAt;
        }

        private void connect(End other) {
            peer = other;
            other.peer = this;
            out = new Pipe(this, other);
            other.out = new Pipe(other, this);
        }

        int node() {
            return process.node.index;
        }

        /** Whether a node has dialled itself. */
        boolean isToSelf() {
            return peer.process == process;
        }

        boolean isOpen() {
            return open && process.isAlive();
        }

        void write(byte[] frame) {
            out.frame(frame);
        }

        /** This side closes the connection. The other side hears of it after everything that was written. */
        void close() {
            shut();
            out.end("closed by the other side");
        }

        private void shut() {
            open = false;
        }

        /** This side learns that the connection is over. */
        private void closed(String reason) {
            if (isOpen()) {
                open = false;
                process.closed(link, reason);
            }
        }
    }

    /**
     * One direction of a connection. An ordered connection keeps its frames in a line, also while the direction is cut.
     * In a connection without order each frame travels alone, and may be lost, doubled or overtaken.
     */
    private final class Pipe {
        private static final int RETRY_MICROS = 50_000;

        /** The bytes of a frame, or the reason why the connection ends. */
        @SuppressWarnings("ArrayRecordComponent") // never compared
        private record Parcel(byte[] frame, String end, long readyAt) {}

        private final End source;
        private final End target;
        private final ArrayDeque<Parcel> line = new ArrayDeque<>();
        private long lineBytes;
        private long lastReadyAt;
        private boolean pumping;
        private boolean broken;

        private Pipe(End source, End target) {
            this.source = source;
            this.target = target;
        }

        private void frame(byte[] bytes) {
            if (plan.ordered()) {
                if (lineBytes + bytes.length > plan.bufferBytes()) {
                    world.counters.increment(Counter.FRAMES_LOST);
                    return;
                }
                lineBytes += bytes.length;
                queue(bytes, null);
                return;
            }
            int copies = random.chance(plan.doublePercent()) ? 2 : 1;
            for (int i = 0; i < copies; i++) {
                if (random.chance(plan.lossPercent())) {
                    world.counters.increment(Counter.FRAMES_LOST);
                } else {
                    travel(new Parcel(bytes, null, readyAt()));
                }
            }
        }

        private void end(String reason) {
            if (plan.ordered()) {
                queue(null, reason);
            } else {
                travel(new Parcel(null, reason, readyAt()));
            }
        }

        private void breakOff() {
            broken = true;
            line.clear();
        }

        private long readyAt() {
            long arrival = world.time.now() + delayMicros(source.node(), target.node());
            return Math.max(arrival, target.connectedAt + 1);
        }

        private void queue(byte[] frame, String end) {
            lastReadyAt = Math.max(lastReadyAt, readyAt());
            line.addLast(new Parcel(frame, end, lastReadyAt));
            pump();
        }

        private void pump() {
            if (!pumping && !line.isEmpty() && !broken) {
                pumping = true;
                world.time.after(line.peekFirst().readyAt() - world.time.now(), this::arrive);
            }
        }

        private void arrive() {
            pumping = false;
            if (broken || line.isEmpty()) {
                return;
            }
            if (cuts.isCut(source.node(), target.node())) {
                pumping = true;
                world.time.after(RETRY_MICROS, this::arrive);
                return;
            }
            Parcel next = line.removeFirst();
            lineBytes -= next.frame() == null ? 0 : next.frame().length;
            deliver(next);
            pump();
        }

        private void travel(Parcel parcel) {
            world.time.after(parcel.readyAt() - world.time.now(), () -> {
                if (!broken && !cuts.isCut(source.node(), target.node())) {
                    deliver(parcel);
                } else if (!broken) {
                    world.counters.increment(Counter.FRAMES_LOST);
                }
            });
        }

        private void deliver(Parcel parcel) {
            if (!target.isOpen()) {
                reset();
            } else if (parcel.frame() != null) {
                target.process.received(target.link, parcel.frame());
            } else {
                target.closed(parcel.end());
            }
        }

        /** No process listens there. The machine says so, if it runs and the way back is open. */
        private void reset() {
            boolean answers = !target.process.node.isDark();
            if (answers && source.isOpen() && !cuts.isCut(target.node(), source.node())) {
                long delay = delayMicros(target.node(), source.node());
                world.time.after(delay, () -> source.closed("reset by the other side"));
            }
        }
    }
}

package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parameters of one schedule. Everything else is drawn at random during the run.
 *
 * @param initialNodes nodes that run from the start, at least 1
 * @param joiners nodes that join later with an empty disk
 * @param placement shards and spread
 * @param replicas limits of the replicas, small enough for a schedule to reach them
 * @param links heartbeats and timeouts
 * @param driver the latencies within a node
 * @param network the behavior of the network
 * @param work the behavior of the users
 * @param faults the kinds and frequencies of faults
 * @param faultPhaseMillis the duration of the fault phase, in virtual milliseconds
 * @param regions which nodes share a region
 */
record Plan(
        int initialNodes,
        int joiners,
        ShardPlacement placement,
        ReplicaSettings replicas,
        Links links,
        Driver driver,
        Network network,
        Work work,
        Faults faults,
        long faultPhaseMillis,
        Regions regions) {
    private static final int DAY_MILLIS = 86_400_000;
    private static final int STRICT_PERCENT = 20;

    /** Draws the plan of a seed. Every part is randomized, so that different seeds test different configurations. */
    static Plan draw(SeededRandom random) {
        int shards = random.pick(1, 1, 2, 3);
        long faultPhase = random.pick(1_500, 3_000, 6_000, 10_000);
        Driver driver = Driver.draw(random);
        int initialNodes = random.pick(2, 2, 3, 3, 4, 5);
        int joiners = random.pick(0, 0, 1, 1, 2);
        Plan plan = new Plan(
                initialNodes,
                joiners,
                new ShardPlacement(shards, random.between(1, shards)),
                drawReplicas(random, driver),
                Links.draw(random),
                driver,
                Network.draw(random),
                Work.draw(random, faultPhase),
                Faults.draw(random),
                faultPhase,
                Regions.draw(random, initialNodes + joiners));
        Plan mixed = random.coin() ? plan : plan.with(plan.work().with(WriteMix.draw(random)), faultPhase);
        return random.chance(STRICT_PERCENT) ? mixed.with(plan.regions().drawStrict(random)) : mixed;
    }

    /** Returns a small cluster for a scenario, with no faults except those that the scenario injects. */
    static Plan faultFree(int nodes) {
        return new Plan(
                nodes,
                0,
                new ShardPlacement(1, 1),
                new ReplicaSettings(500_000, 4_000, 4_000, 300, 300, 400),
                Links.QUICK,
                Driver.QUICK,
                Network.RELIABLE,
                Work.NONE,
                Faults.NONE,
                0,
                Regions.ONE_NODE_EACH);
    }

    /** Draws small limits, so that windows fill up, logs are trimmed and tombstones are purged within seconds. */
    private static ReplicaSettings drawReplicas(SeededRandom random, Driver driver) {
        return new ReplicaSettings(
                1_000L * random.pick(0, 50, 500, 500),
                random.pick(1, 200, 600, 4_000, 1 << 16),
                random.pick(1, 150, 500, 1 << 16),
                random.pick(100, 300, 1_000, 2_000),
                random.pick(100, 300, 1_000, 2_000),
                random.pick(1, 100, 400, 1 << 16),
                new RetentionSettings(
                        random.pick(0, 300, 2_000, 1 << 20),
                        random.pick(0, 300, 2_000, 1 << 20),
                        random.pick(0, 0, 500, 1 << 20),
                        random.pick(0, 0, 1_000, 1 << 20),
                        random.pick(20, 100, 500, 10_000)),
                random.chance(20)
                        ? PurgeSettings.STANDARD
                        : new PurgeSettings(
                                1_000L * random.pick(0, 0, 50, 500, 3_000),
                                random.pick(20, 100, 500),
                                random.pick(1, 3, 500)),
                // A receiver must not time out before its snapshot donor can have responded.
                new SnapshotSettings(
                        random.pick(1, 1, 3, 1_000),
                        random.pick(1, 2, 8),
                        random.pick(100, 300, 1_000),
                        Math.max(4 * driver.roundTripMillis(), random.pick(300, 1_000, 5_000)),
                        random.pick(1, 2, 4)),
                new CountLaneSettings(
                        random.pick(1, 20, 100),
                        random.pick(1, 3, 2_000),
                        random.pick(1, 5, 50_000),
                        random.pick(1, 1_000, 100_000)),
                random.pick(50, 300, 1_000, DAY_MILLIS));
    }

    /** Returns the number of nodes, including those that join later. */
    int nodes() {
        return initialNodes + joiners;
    }

    /** Whether some region has more than one node. */
    boolean hasSiblings() {
        return regions.count() < nodes();
    }

    Plan withInitialNodes(int others) {
        return copy(others, joiners, faultPhaseMillis, work);
    }

    Plan withJoiners(int others) {
        return copy(initialNodes, others, faultPhaseMillis, work);
    }

    Plan with(Work other, long millis) {
        return copy(initialNodes, joiners, millis, other);
    }

    /** Replaces the component that has the type of {@code part}. */
    Plan with(Record part) {
        return copy(initialNodes, joiners, faultPhaseMillis, part);
    }

    private Plan copy(int newInitialNodes, int newJoiners, long newMillis, Record part) {
        if (Stream.of(Plan.class.getRecordComponents())
                .noneMatch(known -> known.getType().isInstance(part))) {
            throw new IllegalArgumentException("not a component of a plan: " + part);
        }
        return new Plan(
                newInitialNodes,
                newJoiners,
                part instanceof ShardPlacement other ? other : placement,
                part instanceof ReplicaSettings other ? other : replicas,
                part instanceof Links other ? other : links,
                part instanceof Driver other ? other : driver,
                part instanceof Network other ? other : network,
                part instanceof Work other ? other : work,
                part instanceof Faults other ? other : faults,
                newMillis,
                part instanceof Regions other ? other : regions);
    }

    /**
     * Returns the time, in virtual milliseconds, within which the cluster must converge after the faults are healed.
     * Nodes first detect dead links, reconnect, resend lost deltas and pull gaps. Each missing delta then costs one
     * round trip if the window holds only one. If logs are trimmed, snapshots are transferred sequentially, at worst
     * with one row per chunk, and a donor may be dead or busy a few times.
     */
    long healMillis(long deltas) {
        return 2_000
                + 3 * (links.timeoutMillis() + links.redialMaxMillis())
                + 20 * replicas.resendMillis()
                + 10 * replicas.relayGraceMillis()
                + 3L * nodes() * replicas.snapshots().timeoutMillis()
                + 3 * driver.roundTripMillis() * deltas;
    }

    @Override
    public String toString() {
        return initialNodes + " nodes, " + joiners + " more later, " + placement.shards() + " shards, spread "
                + placement.spread() + ", " + faultPhaseMillis + " ms, " + replicas + ", " + links + ", " + driver
                + ", "
                + network + ", " + work + ", " + faults + ", " + regions;
    }

    /**
     * The assignment of nodes to regions, which is round-robin: of two regions, the first has the nodes 0, 2 and 4.
     *
     * @param count the maximum number of regions
     * @param delayMaxMicros the maximum base delay of a frame within a region
     * @param acks the durability that responses wait for
     * @param acksTimeoutMillis the timeout for the acknowledgments of other nodes
     * @param forwardTimeoutMillis the timeout for one home node
     * @param waitMicros a tap that is queued for longer is backdated by its wait. Production uses 100 ms; 1 ms makes
     *     this frequent
     * @param keyedPercent the percentage of taps with an idempotency key
     */
    record Regions(
            int count,
            int delayMaxMicros,
            Durability acks,
            int acksTimeoutMillis,
            int forwardTimeoutMillis,
            int waitMicros,
            int keyedPercent) {
        private static final List<String> NAMES = List.of("af", "ap", "ca", "eu", "me", "sa", "us", "za");
        private static final int SIBLINGS_PERCENT = 40;

        static final Regions ONE_NODE_EACH = new Regions(NAMES.size(), 500, Durability.REGION, 250, 150, 1_000, 0);

        /** Returns regions with production settings, in which all taps have idempotency keys. */
        static Regions of(int count) {
            return new Regions(count, 500, Durability.REGION, 250, 150, 100_000, 100);
        }

        /**
         * Draws regions of up to one, two or three nodes. The number of nodes, and thus the schedule's cost, is
         * unchanged.
         */
        static Regions draw(SeededRandom random, int nodes) {
            int size = random.pick(2, 2, 3);
            return random.chance(SIBLINGS_PERCENT)
                    ? new Regions(
                            (nodes + size - 1) / size,
                            random.pick(100, 500, 5_000),
                            random.chance(85) ? Durability.REGION : Durability.NODE,
                            random.pick(30, 250, 250, 1_000),
                            random.pick(20, 150, 150, 400),
                            random.pick(1_000, 100_000),
                            random.pick(0, 50, 100))
                    : ONE_NODE_EACH;
        }

        /** Draws a strict value of {@code acks} that these regions can provide. */
        Regions drawStrict(SeededRandom random) {
            return with(
                    count > 1 && random.chance(60) ? Durability.TWO_REGIONS : Durability.TWO_NODES,
                    random.pick(250, 1_000, 2_500));
        }

        Regions with(Durability otherAcks, int timeoutMillis) {
            return new Regions(
                    count, delayMaxMicros, otherAcks, timeoutMillis, forwardTimeoutMillis, waitMicros, keyedPercent);
        }

        boolean together(int node, int other) {
            return node % count == other % count;
        }

        /** Returns the initial replica id of a node. */
        ReplicaId idOf(int node) {
            return ReplicaId.of(NAMES.get(node % count), "n" + (1 + node / count), "1");
        }
    }

    /**
     * The latencies within a node, and the assignment of shards to writers.
     *
     * @param stepMaxMicros the maximum time that inputs wait for a step
     * @param syncMaxMicros the maximum duration of a sync
     * @param tickMillis the interval between two ticks of a shard
     * @param oneWriter whether all shards share a writer, and therefore a commit
     * @param batchMax the maximum number of inputs per step
     */
    record Driver(int stepMaxMicros, int syncMaxMicros, int tickMillis, boolean oneWriter, int batchMax) {
        static final Driver QUICK = new Driver(1_000, 5_000, 100, true, 64);

        /**
         * Slow steps get batches of several inputs, because ticks and heartbeats alone would otherwise overload the
         * node.
         */
        static Driver draw(SeededRandom random) {
            int stepMaxMicros = random.pick(1, 1_000, 10_000);
            return new Driver(
                    stepMaxMicros,
                    random.pick(1, 5_000, 50_000, 300_000),
                    random.pick(100, 300, 1_000),
                    random.coin(),
                    stepMaxMicros == 10_000 ? random.pick(4, 4, 64) : random.pick(1, 4, 64));
        }

        /** The longest time to send a delta, sync it and acknowledge it on a healed network. */
        long roundTripMillis() {
            long delays = 2L * 3 * Network.HEALED_DELAY_MAX_MICROS;
            long steps = 2L * stepMaxMicros;
            long syncs = 2L * syncMaxMicros + 2_000;
            return 1 + (delays + steps + syncs) / 1_000;
        }
    }

    /**
     * Limits of the links in virtual milliseconds; see {@link dev.likewise.replication.link.GossipSettings}.
     *
     * @param discovery whether the initial nodes know only some peers, and join the first one, which has founded the
     *     cluster. Otherwise they all know each other, and accept writes from the start
     */
    record Links(
            long heartbeatMillis,
            long timeoutMillis,
            long redialMinMillis,
            long redialMaxMillis,
            long tickMillis,
            boolean discovery) {
        static final Links QUICK = new Links(200, 1_000, 50, 500, 50, false);

        static Links draw(SeededRandom random) {
            long heartbeat = random.pick(100, 200, 500, 1_000);
            long redialMin = random.pick(20, 100, 200);
            return new Links(
                    heartbeat,
                    heartbeat * random.between(2, 5) + random.pick(1, 200),
                    redialMin,
                    redialMin * random.pick(1, 4, 16),
                    random.pick(50, 100, 100),
                    random.coin());
        }

        Links withoutDiscovery() {
            return new Links(heartbeatMillis, timeoutMillis, redialMinMillis, redialMaxMillis, tickMillis, false);
        }
    }

    /**
     * The behavior of the network.
     *
     * @param ordered whether a connection preserves order and loses nothing until it breaks, like TCP. Otherwise each
     *     frame is delivered independently, which is harsher than what the protocol meets in production
     * @param delayMaxMicros the maximum latency of a frame; each direction has its own base delay
     * @param lossPercent the percentage of frames lost on unordered connections
     * @param duplicatePercent the percentage of frames duplicated on unordered connections
     * @param bufferBytes the buffer size of an ordered connection; further frames are dropped
     */
    record Network(boolean ordered, int delayMaxMicros, int lossPercent, int duplicatePercent, int bufferBytes) {
        /** The longest base delay of a healed network. */
        static final int HEALED_DELAY_MAX_MICROS = 10_000;

        static final Network RELIABLE = new Network(true, 10_000, 0, 0, 1 << 20);

        static Network draw(SeededRandom random) {
            return new Network(
                    random.chance(40),
                    random.pick(100, 10_000, 50_000, 200_000),
                    random.pick(0, 1, 5, 20, 40),
                    random.pick(0, 1, 10, 30),
                    random.pick(2_000, 10_000, 1 << 20));
        }

        /**
         * Returns the same network without faults, in which connections behave like TCP. If small frames were still
         * reordered, a sender would have to resend them repeatedly and would finish only by chance.
         */
        Network healed() {
            return new Network(true, Math.min(delayMaxMicros, HEALED_DELAY_MAX_MICROS), 0, 0, 1 << 20);
        }
    }

    /**
     * The behavior of the users.
     *
     * @param taps the number of taps, distributed over the fault phase
     * @param users the number of users, which is small so that their taps conflict
     * @param posts the number of posts, also small
     * @param likePercent taps that are likes
     * @param latePercent taps with an age
     * @param sessionPercent taps with the version of the user's last tap
     * @param homePercent taps in the user's own region; the others go to any region
     * @param lostResponsePercent responses that do not reach the user
     * @param retryPercent unacknowledged taps that the user retries, in any region
     * @param burst the maximum number of simultaneous taps
     * @param window the number of taps after which users move on to other keys, because old likes rarely change; 0 for
     *     never
     */
    record Work(
            int taps,
            int users,
            int posts,
            int likePercent,
            int latePercent,
            int sessionPercent,
            int homePercent,
            int lostResponsePercent,
            int retryPercent,
            int burst,
            int window,
            WriteMix mix) {
        static final Work NONE = new Work(0, 1, 1, 50, 0, 100, 100, 0, 0, 1, 0, WriteMix.NONE);

        static Work draw(SeededRandom random, long faultPhaseMillis) {
            return new Work(
                    (int) Math.min(120, faultPhaseMillis / random.pick(20, 50, 200)),
                    random.pick(1, 2, 3, 5),
                    random.pick(1, 1, 2, 3),
                    random.pick(30, 55, 80),
                    random.pick(0, 0, 10, 30),
                    random.pick(0, 50, 100, 100),
                    random.pick(0, 50, 90, 100),
                    random.pick(0, 0, 10, 30),
                    random.pick(0, 50, 100),
                    random.pick(1, 3, 10),
                    random.pick(0, 4, 15, 30),
                    WriteMix.NONE);
        }

        Work withTaps(int others) {
            return with(others, mix);
        }

        Work with(WriteMix other) {
            return with(taps, other);
        }

        private Work with(int others, WriteMix otherMix) {
            return new Work(
                    others,
                    users,
                    posts,
                    likePercent,
                    latePercent,
                    sessionPercent,
                    homePercent,
                    lostResponsePercent,
                    retryPercent,
                    burst,
                    window,
                    otherMix);
        }

        /** Returns users who receive every response and tap sequentially. */
        Work plain() {
            return new Work(taps, users, posts, likePercent, 0, 100, homePercent, 0, 0, 1, window, mix);
        }
    }

    /**
     * The share of reactions, comments and stated times. They replace plain taps, so the schedule's cost is unchanged.
     *
     * @param reactionPercent likes that have a reaction
     * @param commentPercent writes that add or change a comment
     * @param removePercent comment changes that replace the comment with a tombstone
     * @param statedPercent taps that a back end delivers later, in batches, with their times
     */
    record WriteMix(int reactionPercent, int commentPercent, int removePercent, int statedPercent) {
        static final WriteMix NONE = new WriteMix(0, 0, 0, 0);

        static WriteMix draw(SeededRandom random) {
            return new WriteMix(
                    random.pick(30, 70, 100),
                    random.pick(0, 30, 60, 90),
                    random.pick(0, 10, 30),
                    random.pick(0, 0, 30, 60));
        }
    }

    /**
     * The kinds and frequencies of faults.
     *
     * @param everyMillis the mean interval between two faults; 0 for no faults
     * @param weights the relative frequency of each {@link Kind}, in declaration order
     * @param downMaxMillis the maximum time that a crashed node stays down
     * @param pointPerMille the probability of a crash at each {@link CrashInjector.Point}, in thousandths
     * @param rarePointPerMille the same probability in steps that stage, merge, purge or trim
     * @param skewMicros the maximum initial clock skew
     * @param partitionPermanently whether one partition is never healed. All nodes remain connected through others
     * @param absentee whether one node stays down after the heal, until the others have converged without it
     * @param movePercent restarts after which a node announces a new address. The configured address keeps working
     */
    record Faults(
            int everyMillis,
            List<Integer> weights,
            int downMaxMillis,
            int pointPerMille,
            int rarePointPerMille,
            long skewMicros,
            boolean partitionPermanently,
            boolean absentee,
            int movePercent) {
        /** The kinds of faults. */
        enum Kind {
            PARTITION_PAIR,
            PARTITION_ONE_WAY,
            ISOLATE,
            HEAL_ONE,
            HEAL_ALL,
            SLOW,
            STALL_SHARD,
            BREAK,
            CRASH,
            STOP,
            PAUSE,
            CLOCK,
            WRITE_FAILS,
            SYNC_FAILS
        }

        static final Faults NONE = new Faults(0, List.of(), 1, 0, 0, 0, false, false, 0);

        private static final List<Kind> KINDS = List.of(Kind.values());

        Faults {
            weights = List.copyOf(weights);
        }

        static Faults draw(SeededRandom random) {
            List<Integer> weights =
                    KINDS.stream().map(kind -> random.pick(0, 0, 1, 3, 10)).toList();
            boolean partitionPermanently = random.chance(30);
            return new Faults(
                    random.pick(50, 200, 500, 2_000),
                    weights,
                    random.pick(10, 500, 3_000),
                    random.pick(0, 0, 1, 5),
                    random.pick(0, 0, 10, 50),
                    random.pick(0, 0, 20_000, 400_000, 3_000_000),
                    partitionPermanently,
                    !partitionPermanently && random.chance(30),
                    random.pick(0, 0, 30));
        }

        /** Draws a kind according to the weights. Returns empty if all weights are 0. */
        Optional<Kind> pick(SeededRandom random) {
            int index = random.weighted(weights);
            return index < 0 ? Optional.empty() : Optional.of(KINDS.get(index));
        }

        int weight(Kind kind) {
            return weights.isEmpty() ? 0 : weights.get(KINDS.indexOf(kind));
        }

        Faults without(Kind kind) {
            if (weight(kind) == 0) {
                return this;
            }
            List<Integer> fewer = new ArrayList<>(weights);
            fewer.set(KINDS.indexOf(kind), 0);
            return with(fewer, partitionPermanently, absentee);
        }

        /** Returns these faults without crashes within a step, clock skew, or faults that outlast the heal. */
        Faults withoutPoints() {
            return new Faults(everyMillis, weights, downMaxMillis, 0, 0, 0, false, false, 0);
        }

        /** Returns these faults without those that outlast the heal. */
        Faults withoutAbsence() {
            return with(weights, false, false);
        }

        private Faults with(List<Integer> otherWeights, boolean permanentPartition, boolean absent) {
            return new Faults(
                    everyMillis,
                    otherWeights,
                    downMaxMillis,
                    pointPerMille,
                    rarePointPerMille,
                    skewMicros,
                    permanentPartition,
                    absent,
                    movePercent);
        }

        /**
         * Returns whether all nodes must be configured as each other's peers, because discovery may never connect them.
         */
        boolean needsAllPeers() {
            return partitionPermanently || absentee;
        }
    }
}

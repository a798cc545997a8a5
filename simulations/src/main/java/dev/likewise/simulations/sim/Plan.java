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

/**
 * The parameters of one schedule. Chance decides the rest.
 *
 * @param founders nodes that run from the start, at least 1
 * @param joiners nodes that join later with an empty disk
 * @param placement shards and spread
 * @param replicas limits of the replicas; small, so that a schedule reaches them
 * @param links heartbeats and time limits
 * @param driver how long the parts of a node take
 * @param network how messages travel
 * @param work what users do
 * @param faults which faults come, and how often
 * @param safetyMillis how long faults last, in virtual milliseconds
 * @param regions which nodes share a region
 */
record Plan(
        int founders,
        int joiners,
        ShardPlacement placement,
        ReplicaSettings replicas,
        Links links,
        Driver driver,
        Network network,
        Work work,
        Faults faults,
        long safetyMillis,
        Regions regions) {
    private static final int DAY_MILLIS = 86_400_000;

    /** The plan of a seed. Every part is drawn anew, so that no two seeds are alike. */
    static Plan draw(Seeded random) {
        int shards = random.pick(1, 1, 2, 3);
        long safety = random.pick(1_500, 3_000, 6_000, 10_000);
        Driver driver = Driver.draw(random);
        int founders = random.pick(2, 2, 3, 3, 4, 5);
        int joiners = random.pick(0, 0, 1, 1, 2);
        Plan plan = new Plan(
                founders,
                joiners,
                new ShardPlacement(shards, random.between(1, shards)),
                drawReplicas(random, driver),
                Links.draw(random),
                driver,
                Network.draw(random),
                Work.draw(random, safety),
                Faults.draw(random),
                safety,
                Regions.draw(random, founders + joiners));
        return random.coin() ? plan : plan.with(plan.work().with(Talk.draw(random)), safety);
    }

    /** A small cluster for a scenario, in which nothing fails but what the scenario breaks. */
    static Plan calm(int nodes) {
        return new Plan(
                nodes,
                0,
                new ShardPlacement(1, 1),
                new ReplicaSettings(500_000, 4_000, 4_000, 300, 300, 400),
                Links.QUICK,
                Driver.QUICK,
                Network.CALM,
                Work.NONE,
                Faults.NONE,
                0,
                Regions.ONE_NODE_EACH);
    }

    /** Small limits, so that windows close, logs are trimmed and tombstones are purged within seconds. */
    private static ReplicaSettings drawReplicas(Seeded random, Driver driver) {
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
                // A receiver does not give up a source before the source can have answered.
                new SnapshotSettings(
                        random.pick(1, 1, 3, 1_000),
                        random.pick(1, 2, 8),
                        random.pick(100, 300, 1_000),
                        Math.max(4 * driver.exchangeMillis(), random.pick(300, 1_000, 5_000)),
                        random.pick(1, 2, 4)),
                new CountLaneSettings(
                        random.pick(1, 20, 100),
                        random.pick(1, 3, 2_000),
                        random.pick(1, 5, 50_000),
                        random.pick(1, 1_000, 100_000)),
                random.pick(50, 300, 1_000, DAY_MILLIS));
    }

    /** All nodes, those that join later too. */
    int nodes() {
        return founders + joiners;
    }

    /** Whether some region has more than one node. */
    boolean hasSiblings() {
        return regions.count() < nodes();
    }

    Plan with(Regions other) {
        return new Plan(
                founders, joiners, placement, replicas, links, driver, network, work, faults, safetyMillis, other);
    }

    Plan withFounders(int others) {
        return new Plan(
                others, joiners, placement, replicas, links, driver, network, work, faults, safetyMillis, regions);
    }

    Plan withJoiners(int others) {
        return new Plan(
                founders, others, placement, replicas, links, driver, network, work, faults, safetyMillis, regions);
    }

    Plan with(ShardPlacement other) {
        return new Plan(
                founders, joiners, other, replicas, links, driver, network, work, faults, safetyMillis, regions);
    }

    Plan with(ReplicaSettings other) {
        return new Plan(
                founders, joiners, placement, other, links, driver, network, work, faults, safetyMillis, regions);
    }

    Plan with(Network other) {
        return new Plan(
                founders, joiners, placement, replicas, links, driver, other, work, faults, safetyMillis, regions);
    }

    Plan with(Driver other) {
        return new Plan(
                founders, joiners, placement, replicas, links, other, network, work, faults, safetyMillis, regions);
    }

    Plan with(Work other, long millis) {
        return new Plan(founders, joiners, placement, replicas, links, driver, network, other, faults, millis, regions);
    }

    Plan with(Faults other) {
        return new Plan(
                founders, joiners, placement, replicas, links, driver, network, work, other, safetyMillis, regions);
    }

    /**
     * The longest time, in virtual milliseconds, that the cluster may take to converge after the heal. Nodes notice
     * dead links and dial again, send lost records again and pull gaps. Then each missing record costs one exchange, if
     * the window holds no more. Where logs are trimmed, snapshots follow one after the other, at worst one row a chunk,
     * and a source may be dead or busy a few times.
     */
    long healMillis(long records) {
        return 2_000
                + 3 * (links.timeoutMillis() + links.redialMaxMillis())
                + 20 * replicas.resendMillis()
                + 10 * replicas.relayGraceMillis()
                + 3L * nodes() * replicas.snapshots().giveUpMillis()
                + 3 * driver.exchangeMillis() * records;
    }

    @Override
    public String toString() {
        return founders + " nodes, " + joiners + " more later, " + placement.shards() + " shards, spread "
                + placement.spread() + ", " + safetyMillis + " ms, " + replicas + ", " + links + ", " + driver + ", "
                + network + ", " + work + ", " + faults + ", " + regions;
    }

    /**
     * Which nodes share a region. The nodes go to the regions in turn: of two regions, the first has the nodes 0, 2, 4.
     *
     * @param count the most regions
     * @param delayMaxMicros the longest base delay of a frame within a region
     * @param acks the durability that answers wait for
     * @param acksTimeoutMillis the longest wait for the siblings' disks
     * @param forwardTimeoutMillis the longest wait for one home
     * @param waitMicros a longer wait of a tap counts as its age. Production allows 100 ms; with 1 ms it happens often
     * @param keyedPercent taps with an idempotency key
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

        /** Regions with the settings of production. All taps have keys. */
        static Regions of(int count) {
            return new Regions(count, 500, Durability.REGION, 250, 150, 100_000, 100);
        }

        /** Up to two or three nodes a region, or one. The number of nodes stays, and so does the schedule's cost. */
        static Regions draw(Seeded random, int nodes) {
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

        boolean together(int node, int other) {
            return node % count == other % count;
        }

        /** The replica id with which a node begins. */
        ReplicaId idOf(int node) {
            return ReplicaId.of(NAMES.get(node % count), "n" + (1 + node / count), "1");
        }
    }

    /**
     * How long the parts of a node take, and how shards share a writer.
     *
     * @param stepMaxMicros the longest time that inputs wait for a step
     * @param syncMaxMicros the longest time that a sync takes
     * @param tickMillis the pause between two ticks of a shard
     * @param oneWriter whether all shards share a writer, and so a commit
     * @param batchMax the most inputs that one step takes
     */
    record Driver(int stepMaxMicros, int syncMaxMicros, int tickMillis, boolean oneWriter, int batchMax) {
        static final Driver QUICK = new Driver(1_000, 5_000, 100, true, 64);

        /** Slow steps take several inputs at once. Else ticks and heartbeats alone would be too much for the node. */
        static Driver draw(Seeded random) {
            int stepMaxMicros = random.pick(1, 1_000, 10_000);
            return new Driver(
                    stepMaxMicros,
                    random.pick(1, 5_000, 50_000, 300_000),
                    random.pick(100, 300, 1_000),
                    random.coin(),
                    stepMaxMicros == 10_000 ? random.pick(4, 4, 64) : random.pick(1, 4, 64));
        }

        /** The longest time to send a record, sync it and acknowledge it on a healed network. */
        long exchangeMillis() {
            long delays = 2L * 3 * Network.HEALED_DELAY_MAX_MICROS;
            long steps = 2L * stepMaxMicros;
            long syncs = 2L * syncMaxMicros + 2_000;
            return 1 + (delays + steps + syncs) / 1_000;
        }
    }

    /** Limits of the links in virtual milliseconds; see {@link dev.likewise.replication.link.GossipSettings}. */
    record Links(
            long heartbeatMillis, long timeoutMillis, long redialMinMillis, long redialMaxMillis, long tickMillis) {
        static final Links QUICK = new Links(200, 1_000, 50, 500, 50);

        static Links draw(Seeded random) {
            long heartbeat = random.pick(100, 200, 500, 1_000);
            long redialMin = random.pick(20, 100, 200);
            return new Links(
                    heartbeat,
                    heartbeat * random.between(2, 5) + random.pick(1, 200),
                    redialMin,
                    redialMin * random.pick(1, 4, 16),
                    random.pick(50, 100, 100));
        }
    }

    /**
     * How messages travel.
     *
     * @param ordered whether a connection keeps order and loses nothing until it breaks, as TCP does. If not, each
     *     frame travels alone: the protocol must bear more than it meets in production
     * @param delayMaxMicros the longest time that a frame takes; each direction has its own base delay
     * @param lossPercent lost frames, where order is not kept
     * @param doublePercent frames that arrive twice, where order is not kept
     * @param bufferBytes the most bytes that wait in an ordered connection; the network drops more
     */
    record Network(boolean ordered, int delayMaxMicros, int lossPercent, int doublePercent, int bufferBytes) {
        /** The longest base delay of a healed network. */
        static final int HEALED_DELAY_MAX_MICROS = 10_000;

        static final Network CALM = new Network(true, 10_000, 0, 0, 1 << 20);

        static Network draw(Seeded random) {
            return new Network(
                    random.chance(40),
                    random.pick(100, 10_000, 50_000, 200_000),
                    random.pick(0, 1, 5, 20, 40),
                    random.pick(0, 1, 10, 30),
                    random.pick(2_000, 10_000, 1 << 20));
        }

        /**
         * The same network without faults: connections behave like TCP. If small frames still overtook each other, a
         * sender would have to send them again and again, and would finish only by luck.
         */
        Network healed() {
            return new Network(true, Math.min(delayMaxMicros, HEALED_DELAY_MAX_MICROS), 0, 0, 1 << 20);
        }
    }

    /**
     * What users do.
     *
     * @param taps the number of taps, spread over the time of faults
     * @param users the number of users; few, so that they collide
     * @param posts the number of posts; few
     * @param likePercent taps that are likes
     * @param latePercent taps with an age
     * @param sessionPercent taps with the version of the user's last tap
     * @param homePercent taps in the user's own region; the others go to any region
     * @param lostAnswerPercent answers that do not reach the user
     * @param retryPercent unanswered taps that the user tries again, in any region
     * @param burst the most taps that come together
     * @param window after this many taps users go on to other pairs, because users seldom touch likes of yesterday; 0
     *     for never
     */
    record Work(
            int taps,
            int users,
            int posts,
            int likePercent,
            int latePercent,
            int sessionPercent,
            int homePercent,
            int lostAnswerPercent,
            int retryPercent,
            int burst,
            int window,
            Talk talk) {
        static final Work NONE = new Work(0, 1, 1, 50, 0, 100, 100, 0, 0, 1, 0, Talk.NONE);

        static Work draw(Seeded random, long safetyMillis) {
            return new Work(
                    (int) Math.min(120, safetyMillis / random.pick(20, 50, 200)),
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
                    Talk.NONE);
        }

        Work withTaps(int others) {
            return with(others, talk);
        }

        Work with(Talk other) {
            return with(taps, other);
        }

        private Work with(int others, Talk otherTalk) {
            return new Work(
                    others,
                    users,
                    posts,
                    likePercent,
                    latePercent,
                    sessionPercent,
                    homePercent,
                    lostAnswerPercent,
                    retryPercent,
                    burst,
                    window,
                    otherTalk);
        }

        /** Users who get every answer, and tap one after the other. */
        Work plain() {
            return new Work(taps, users, posts, likePercent, 0, 100, homePercent, 0, 0, 1, window, talk);
        }
    }

    /**
     * Reactions and comments. They take the place of plain taps, so the schedule's cost stays.
     *
     * @param reactionPercent likes that name a reaction
     * @param commentPercent taps that add or change a comment
     * @param removePercent changes of a comment that make a tombstone of it
     */
    record Talk(int reactionPercent, int commentPercent, int removePercent) {
        static final Talk NONE = new Talk(0, 0, 0);

        static Talk draw(Seeded random) {
            return new Talk(random.pick(30, 70, 100), random.pick(0, 30, 60, 90), random.pick(0, 10, 30));
        }
    }

    /**
     * Which faults come, and how often.
     *
     * @param everyMillis the mean pause between two faults; 0 for no faults
     * @param weights how often each {@link Kind} comes, in the order of the enum
     * @param downMaxMillis the longest time that a crashed node stays down
     * @param pointPerMille of 1,000 passages of a {@link Crashes.Point}, those at which the node crashes
     * @param rarePointPerMille the same in steps that stage, merge, purge or trim
     * @param skewMicros the largest clock skew at the start
     * @param cutForGood whether one cut outlasts the heal. All nodes still reach each other through others
     * @param absentee whether one node stays down after the heal, until the others are at rest without it
     * @param movePercent restarts after which a node announces another address. The configured address works as well
     */
    record Faults(
            int everyMillis,
            List<Integer> weights,
            int downMaxMillis,
            int pointPerMille,
            int rarePointPerMille,
            long skewMicros,
            boolean cutForGood,
            boolean absentee,
            int movePercent) {
        /** The kinds of faults. */
        enum Kind {
            CUT_PAIR,
            CUT_ONE_WAY,
            ISOLATE,
            HEAL_ONE,
            HEAL_ALL,
            SLOW,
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

        static Faults draw(Seeded random) {
            List<Integer> weights =
                    KINDS.stream().map(kind -> random.pick(0, 0, 1, 3, 10)).toList();
            boolean cutForGood = random.chance(30);
            return new Faults(
                    random.pick(50, 200, 500, 2_000),
                    weights,
                    random.pick(10, 500, 3_000),
                    random.pick(0, 0, 1, 5),
                    random.pick(0, 0, 10, 50),
                    random.pick(0, 0, 20_000, 400_000, 3_000_000),
                    cutForGood,
                    !cutForGood && random.chance(30),
                    random.pick(0, 0, 30));
        }

        /** One of the kinds by their weights; empty if all weights are 0. */
        Optional<Kind> pick(Seeded random) {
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
            return with(fewer, cutForGood, absentee);
        }

        /** Without crashes within a step, without clock skew, and without faults that outlast the heal. */
        Faults withoutPoints() {
            return new Faults(everyMillis, weights, downMaxMillis, 0, 0, 0, false, false, 0);
        }

        /** Without faults that outlast the heal. */
        Faults withoutAbsence() {
            return with(weights, false, false);
        }

        private Faults with(List<Integer> otherWeights, boolean cut, boolean absent) {
            return new Faults(
                    everyMillis,
                    otherWeights,
                    downMaxMillis,
                    pointPerMille,
                    rarePointPerMille,
                    skewMicros,
                    cut,
                    absent,
                    movePercent);
        }

        /**
         * Whether all nodes must know all others from the start, because the node that could tell them may never meet
         * them.
         */
        boolean needsAllPeers() {
            return cutForGood || absentee;
        }
    }
}

package dev.likewise.simulations.chaos;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.Fault.Injected;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.Recorder;
import dev.likewise.simulations.process.ChildProcess;
import dev.likewise.simulations.process.NodeProcess;
import dev.likewise.simulations.process.SlowDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Injects each {@link FaultKind} into a cluster of processes. */
final class ProcessFaults {
    private static final int LOSS_PERCENT_MAX = 40;
    private static final int DELAY_MILLIS_MAX = 400;
    private static final int DELAYED_MILLIS = 10_000;

    /** Opening a store takes about ten syncs, so some recoveries fail, each at a different step, and some succeed. */
    private static final int SYNCS_BETWEEN_FAILURES_MAX = 20;

    private static final int SLOW_READ_MILLIS_MAX = 40;

    /** Two such skews together stay below {@code max-clock-drift}. */
    private static final int SKEW_MILLIS_MAX = 200;

    private static final int JUMP_MILLIS_MIN = 1_000;
    private static final int JUMP_MILLIS_MAX = 30_000;

    /** Longer than {@code acks-timeout}, so that taps are acknowledged with both levels of durability. */
    private static final int SILENCED_MICROS = 500_000;

    /** Longer than {@code acks-timeout} with a strict value, so that a node which then acknowledges a tap loses it. */
    private static final int REGION_SILENCED_MICROS = 2_000_000;

    /** The wait after each node of a rollout, in which the load balancer brings it back into rotation. */
    private static final int SETTLE_MICROS = 3_000_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ProcessCluster cluster;
    private final Recorder recorder;
    private final Http http;
    private final Lock linkFaultLock;
    private final Optional<Path> otherBuild;
    private final Set<ProcessSite> upgraded = new HashSet<>();

    /**
     * @param linkFaultLock prevents link faults while it is held
     * @param otherBuild the launcher of the build to upgrade to
     */
    ProcessFaults(ProcessCluster cluster, Recorder recorder, Http http, Lock linkFaultLock, Optional<Path> otherBuild) {
        this.otherBuild = otherBuild;
        this.cluster = cluster;
        this.recorder = recorder;
        this.http = http;
        this.linkFaultLock = linkFaultLock;
    }

    Fault of(FaultKind kind) {
        return new Fault(kind.label(), kind.target(), kind.clocks(), injector(kind));
    }

    private Fault.Injector injector(FaultKind kind) {
        return switch (kind) {
            case PARTITION -> this::partition;
            case ONE_WAY -> this::oneWay;
            case RING -> this::ring;
            case ISOLATE -> random -> Fault.isolate(cluster, random);
            case ISOLATE_NODE -> this::isolateNode;
            case LOSS -> this::loss;
            case DELAY -> this::delay;
            case KILL -> random -> Fault.kill(cluster, random);
            case PAUSE -> random -> Fault.pause(cluster, random);
            case RESTART -> random -> Fault.rollingRestart(cluster);
            case UPGRADE -> random -> new Injected(switchBuild(Site.any(cluster.sites(), random)), () -> {});
            case ROLLOUT -> random -> new Injected(rollOut(true), () -> rollOut(false));
            case SKEW -> this::skew;
            case JUMP -> this::jump;
            case DISK_FULL -> this::fillDisk;
            case FSYNC -> this::failSyncs;
            case SLOW_DISK -> this::slowDownDisks;
            case POWER_LOSS -> this::powerLoss;
            case CORRUPT -> this::corrupt;
            case LOST_DISK -> this::loseDisk;
            case LOST_REGION -> this::loseRegion;
        };
    }

    // ---- links ----

    private int index(SplittableRandom random) {
        return random.nextInt(cluster.regions().size());
    }

    private String region(int index) {
        return cluster.regions().get(index % cluster.regions().size());
    }

    private List<ProcessSite> nodes(int index) {
        return cluster.in(region(index));
    }

    private Injected partition(SplittableRandom random) throws IOException {
        int one = index(random);
        cluster.partition(nodes(one), nodes(one + 1));
        return new Injected(region(one) + " and " + region(one + 1), cluster::heal);
    }

    private Injected oneWay(SplittableRandom random) throws IOException {
        int one = index(random);
        cluster.drop(nodes(one), nodes(one + 1));
        return new Injected(region(one) + " to " + region(one + 1), cluster::heal);
    }

    /** Drops each region's packets to the next one, so that packets between neighbors flow in only one direction. */
    private Injected ring(SplittableRandom random) throws IOException {
        boolean forward = random.nextBoolean();
        for (int i = 0; i < cluster.regions().size(); i++) {
            cluster.drop(nodes(forward ? i : i + 1), nodes(forward ? i + 1 : i));
        }
        return new Injected(forward ? "each to the next" : "each to the previous", cluster::heal);
    }

    /** Clients still reach both sides, so a user has two home nodes. */
    private Injected isolateNode(SplittableRandom random) throws IOException {
        ProcessSite site = any(random);
        boolean fromAll = random.nextBoolean();
        cluster.partition(List.of(site), fromAll ? cluster.sites() : cluster.siblings(site));
        return new Injected(site.name() + (fromAll ? " from all nodes" : " from its siblings"), cluster::heal);
    }

    private Injected loss(SplittableRandom random) throws IOException {
        int percent = 5 + random.nextInt(LOSS_PERCENT_MAX - 5);
        cluster.dropRandomly(percent);
        return new Injected(percent + " % of packets between all", cluster::heal);
    }

    /** Uses the nodes' built-in link faults. The delay expires, in case a node misses the request that ends it. */
    private Injected delay(SplittableRandom random) throws InterruptedException {
        int millis = 20 + random.nextInt(DELAY_MILLIS_MAX - 20);
        onEachLink(
                "PUT",
                "{\"direction\":\"out\",\"delay_ms\":" + millis + ",\"jitter_ms\":" + millis / 2 + ",\"for_ms\":"
                        + DELAYED_MILLIS + "}");
        return new Injected(millis + " ms on all links", () -> onEachLink("DELETE", ""));
    }

    private void onEachLink(String method, String body) throws InterruptedException {
        for (ProcessSite site : cluster.nodes()) {
            for (ProcessSite peer : cluster.nodes()) {
                if (peer != site) {
                    try {
                        http.call(method, link(site, peer), body);
                    } catch (IOException down) {
                        // The node is down, and will restart without link faults.
                    }
                }
            }
        }
    }

    private static String link(ProcessSite from, ProcessSite to) {
        return from.adminUrl() + "/v1/admin/links/" + to.process().name();
    }

    // ---- builds ----

    /** Restarts a node or gateway into the build that it is not running, and describes that. */
    private String switchBuild(ProcessSite site) throws InterruptedException {
        boolean upgrade = !upgraded.remove(site) && upgraded.add(site);
        site.stop();
        site.process().launchedBy(upgrade ? otherBuild.orElseThrow() : null);
        site.start();
        return site.name() + (upgrade ? " to the other build" : " back to this build");
    }

    private String rollOut(boolean upgrade) throws InterruptedException {
        for (ProcessSite site : cluster.sites()) {
            if (upgraded.contains(site) != upgrade) {
                switchBuild(site);
                pause(SETTLE_MICROS);
            }
        }
        return "to the other build and back";
    }

    private void pause(int micros) {
        long until = recorder.now() + micros;
        await().until(() -> recorder.now() >= until);
    }

    // ---- clocks and disks ----

    private ProcessSite any(SplittableRandom random) {
        return Site.any(cluster.nodes(), random);
    }

    private Injected skew(SplittableRandom random) throws IOException {
        return offset(any(random), random.nextInt(-SKEW_MILLIS_MAX, SKEW_MILLIS_MAX));
    }

    private Injected jump(SplittableRandom random) throws IOException {
        int millis = random.nextInt(JUMP_MILLIS_MIN, JUMP_MILLIS_MAX);
        return offset(any(random), random.nextBoolean() ? millis : -millis);
    }

    private static Injected offset(ProcessSite site, int millis) throws IOException {
        site.setClock(millis);
        return new Injected(site.name() + " by " + millis + " ms", () -> site.setClock(0));
    }

    private Injected fillDisk(SplittableRandom random) {
        ProcessSite site = any(random);
        site.disk().fill();
        return new Injected(site.name(), () -> site.disk().freeSpace());
    }

    private Injected failSyncs(SplittableRandom random) throws IOException {
        ProcessSite site = any(random);
        int oneIn = random.nextBoolean() ? 1 : 2 + random.nextInt(SYNCS_BETWEEN_FAILURES_MAX);
        ChildProcess failing = site.process().failSyncs(oneIn);
        return new Injected(site.name() + (oneIn == 1 ? ", all syncs" : ", one sync in " + oneIn), failing::close);
    }

    private Injected slowDownDisks(SplittableRandom random) throws Exception {
        Duration read = Duration.ofMillis(random.nextInt(SLOW_READ_MILLIS_MAX / 4, SLOW_READ_MILLIS_MAX + 1));
        cluster.slowDisk().delay(read, read.dividedBy(4));
        // The store of a run fits into the caches, so only a restart makes a node read it.
        Injected killed = Fault.kill(cluster, random);
        killed.recovery().end();
        return new Injected(
                read.toMillis() + " ms per read, and a restart of "
                        + killed.detail().get(),
                () -> cluster.slowDisk().delay(SlowDisk.READ, SlowDisk.SYNC));
    }

    /**
     * Freezes the process first. A sync that runs while ext4 shuts down may report success, and after a real power loss
     * no process would see that.
     */
    private Injected powerLoss(SplittableRandom random) throws IOException, InterruptedException {
        ProcessSite site = any(random);
        site.pause();
        site.disk().losePower();
        site.kill();
        return new Injected(site.name(), () -> {
            site.disk().restorePower();
            site.start();
        });
    }

    private Injected loseDisk(SplittableRandom random) throws Exception {
        ProcessSite site = any(random);
        return destroy(site.name(), List.of(site), safeBefore -> {
            if (!cluster.siblings(site).isEmpty()) {
                // First only siblings receive the node's taps, then no node does. A false "region" therefore loses a
                // tap.
                silence(List.of(site), cluster.outside(site.region()), SILENCED_MICROS);
                silence(List.of(site), cluster.siblings(site), SILENCED_MICROS);
            }
            site.kill();
            recorder.add(new HistoryEvent.DiskLost(site.name(), safeBefore, recorder.now()));
        });
    }

    /** The region's links fail first, so that any tap which it acknowledges without a copy elsewhere is lost. */
    private Injected loseRegion(SplittableRandom random) throws Exception {
        String region = region(index(random));
        List<ProcessSite> sites = cluster.in(region);
        return destroy(region, sites, safeBefore -> {
            silence(sites, cluster.outside(region), REGION_SILENCED_MICROS);
            for (ProcessSite site : sites) {
                site.kill();
            }
            recorder.add(new HistoryEvent.RegionLost(region, safeBefore, recorder.now()));
        });
    }

    /** Kills the nodes whose disks will be destroyed, and records the loss. */
    private interface Crash {
        void happen(long safeBefore) throws IOException, InterruptedException;
    }

    /**
     * Destroys the disks of nodes. First waits until the peers have everything that they have acknowledged so far,
     * because those taps must survive. When the fault ends, the nodes rejoin under their old names.
     */
    private Injected destroy(String detail, List<ProcessSite> sites, Crash crash) throws Exception {
        linkFaultLock.lock();
        try {
            long safeBefore = recorder.now();
            List<String> replicas = new ArrayList<>();
            for (ProcessSite site : sites) {
                replicas.add(awaitReplication(site));
            }
            crash.happen(safeBefore);
            for (ProcessSite site : sites) {
                site.process().loseDisk();
            }
            return new Injected(detail, () -> replace(sites, replicas));
        } catch (Exception | Error e) {
            linkFaultLock.unlock();
            throw e;
        }
    }

    /**
     * Flips a bit while a node is stopped, and waits until it reports the file. Its peers stay out of reach until the
     * fault ends, when it must rebuild itself without an operator.
     */
    private Injected corrupt(SplittableRandom random) throws Exception {
        linkFaultLock.lock();
        try {
            ProcessSite site = any(random);
            long safeBefore = recorder.now();
            String replica = awaitReplication(site);
            site.stop();
            String file = NodeProcess.corruptTable(site.process().data(), random);
            for (ProcessSite peer : othersThan(site)) {
                http.call("PUT", link(peer, site), "{\"state\":\"partitioned\"}");
            }
            site.launch();
            awaitAdmin(
                    site,
                    "health",
                    "has not reported " + file,
                    health -> health.toString().contains(file));
            recorder.add(new HistoryEvent.DiskLost(site.name(), safeBefore, recorder.now()));
            StringBuilder detail = new StringBuilder(site.name() + ", " + file + ", detected" + atNow());
            return new Injected(detail::toString, () -> {
                try {
                    for (ProcessSite peer : othersThan(site)) {
                        http.call("DELETE", link(peer, site), "");
                    }
                    awaitAdmin(
                            site,
                            "status",
                            "has not rebuilt itself",
                            status -> !status.path("replica").asText().equals(replica)
                                    && status.path("ready").asBoolean());
                    site.process().awaitReady();
                    detail.append(", rebuilt").append(atNow());
                } finally {
                    linkFaultLock.unlock();
                }
            });
        } catch (Exception | Error e) {
            linkFaultLock.unlock();
            throw e;
        }
    }

    private String atNow() {
        return String.format(Locale.ROOT, " at %.1f s", recorder.now() / 1e6);
    }

    private void awaitAdmin(ProcessSite site, String route, String otherwise, Predicate<JsonNode> condition) {
        await(site.name() + " " + otherwise)
                .atMost(TIMEOUT)
                .failFast(site::requireAlive)
                .until(() -> http.get(site.adminUrl() + "/v1/admin/" + route)
                        .filter(condition)
                        .isPresent());
    }

    private List<ProcessSite> othersThan(ProcessSite site) {
        return cluster.sites().stream().filter(other -> other != site).toList();
    }

    /** Waits until all peers have what the node has written so far, and returns its replica id. */
    private String awaitReplication(ProcessSite site) throws InterruptedException {
        JsonNode state = http.get(state(site))
                .orElseThrow(() -> new IllegalStateException(site.name() + " does not report its state"));
        String replica = state.path("replica").asText();
        await().atMost(TIMEOUT).until(() -> allHave(othersThan(site), replica, state));
        return replica;
    }

    /** Drops the nodes' frames to these peers until their processes exit, and lets clients tap for a while. */
    private void silence(List<ProcessSite> sites, List<ProcessSite> peers, int micros)
            throws IOException, InterruptedException {
        for (ProcessSite site : sites) {
            for (ProcessSite peer : peers) {
                http.call("PUT", link(site, peer), "{\"direction\":\"out\",\"state\":\"partitioned\"}");
            }
        }
        pause(micros);
    }

    private static String state(ProcessSite site) {
        return site.adminUrl() + "/v1/admin/state";
    }

    /** Returns whether all sites have applied the replica's log of each shard up to the state {@code wanted}. */
    private boolean allHave(List<ProcessSite> sites, String replica, JsonNode wanted) throws InterruptedException {
        for (ProcessSite site : sites) {
            Optional<JsonNode> state = http.get(state(site));
            if (state.isEmpty() || !hasAll(state.get(), replica, wanted)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasAll(JsonNode state, String replica, JsonNode wanted) {
        return IntStream.range(0, wanted.path("shards").size())
                .allMatch(shard -> applied(state, shard, replica) >= applied(wanted, shard, replica));
    }

    private static long applied(JsonNode state, int shard, String replica) {
        return state.path("shards").path(shard).path("vector").path(replica).asLong();
    }

    /**
     * An empty node retires its previous incarnation itself. Without siblings an operator does so first, so that both
     * paths are tested.
     */
    private void replace(List<ProcessSite> sites, List<String> replicas) throws Exception {
        try {
            ProcessSite first = sites.get(0);
            if (cluster.siblings(first).isEmpty()) {
                String operator = othersThan(first).get(0).adminUrl();
                http.call("POST", operator + "/v1/admin/retire", "{\"replica\":\"" + replicas.get(0) + "\"}");
            }
            sites.forEach(ProcessSite::launch);
            sites.forEach(site -> site.process().awaitReady());
        } finally {
            linkFaultLock.unlock();
        }
    }
}

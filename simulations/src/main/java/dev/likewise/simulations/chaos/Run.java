package dev.likewise.simulations.chaos;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.RunContext.StopSignal;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryEvent.Acks;
import dev.likewise.simulations.chaos.check.IndexedHistory.Pair;
import dev.likewise.simulations.chaos.check.Recorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/**
 * One chaos run against a running cluster. Clients tap while faults are injected. The run then waits until the cluster
 * has converged, and records its final state.
 */
public final class Run {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /**
     * How long the regions must agree. A node may still process a request that its client has abandoned, and it pushes
     * live counts at most once per second.
     */
    private static final Duration STABLE_PERIOD = Duration.ofSeconds(4);

    /**
     * The time between the starts of two workloads if no request may fail. All nodes are cold at first and share one
     * machine, so the first requests of all workloads together could exceed the clients' timeout.
     */
    private static final Duration RAMP_UP_STEP = Duration.ofSeconds(1);

    /**
     * The parameters of a run.
     *
     * @param command the command line that repeats the run
     * @param perSecond the total rate of taps and comment writes, over all workloads
     * @param acks the setting that the nodes were started with
     */
    public record Plan(String command, List<Workload> workloads, long seconds, int perSecond, long seed, Acks acks) {
        public Plan {
            workloads = List.copyOf(workloads);
        }
    }

    private final Plan plan;
    private final Cluster cluster;
    private final Optional<CellOperator> operator;
    private final Recorder recorder;
    private final Consumer<String> progress;
    private final RunContext context;
    private final Commenters commenters;
    private final StopSignal stopFaults = new StopSignal();
    private final StopSignal stopWatchers = new StopSignal();
    private final List<FeedConsumer> followers = new ArrayList<>();

    /**
     * @param progress receives a line for each fault and for the final phase; called on several threads
     */
    public Run(Plan plan, Cluster cluster, Recorder recorder, Http http, Consumer<String> progress) {
        this(plan, cluster, Optional.empty(), Optional.empty(), recorder, http, progress);
    }

    /** @param operator present if the cluster consists of cells */
    Run(
            Plan plan,
            Cluster cluster,
            Optional<CellOperator> operator,
            Optional<Balancer> balancer,
            Recorder recorder,
            Http http,
            Consumer<String> progress) {
        this.plan = plan;
        this.cluster = cluster;
        this.operator = operator;
        this.recorder = recorder;
        this.progress = progress;
        this.context = new RunContext(
                recorder, cluster.endpoints(), http, new StopSignal(), ConcurrentHashMap.newKeySet(), balancer);
        this.commenters = new Commenters(context);
    }

    /**
     * Executes the run.
     *
     * @param faults may be empty
     * @param linkFaultLock held during each link fault, and by any fault that needs working links
     * @throws ExecutionException if a client throws
     */
    public void execute(List<Fault> faults, Lock linkFaultLock) throws InterruptedException, ExecutionException {
        recorder.add(new HistoryEvent.RunStarted(
                plan.command(),
                recorder.began().toString(),
                plan.seed(),
                plan.seconds(),
                context.sites().stream().map(Site::name).toList(),
                faults.stream().map(Fault::name).toList(),
                plan.acks()));
        if (operator.isPresent()) {
            recorder.add(new HistoryEvent.CellsStarted());
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<Void>> watchers =
                    watchers().stream().map(threads::submit).toList();
            SplittableRandom random = new SplittableRandom(plan.seed());
            Lock nodeFaultLock = operator.map(CellOperator::nodeFaultLock).orElseGet(ReentrantLock::new);
            List<Future<Void>> nemeses = nemeses(faults, nodeFaultLock, linkFaultLock, random).stream()
                    .map(threads::submit)
                    .toList();
            List<Future<Void>> clients =
                    clients(random).stream().map(threads::submit).toList();
            Optional<Future<Void>> splits = operator.map(one -> threads.submit(() -> one.run(stopFaults, random)));
            context.stop().pause(plan.seconds() * 1_000);
            stopFaults.request();
            join(nemeses);
            if (splits.isPresent()) {
                // The clients continue, so that a split which the faults have delayed still runs under load.
                operator.orElseThrow().finish(splits.get(), TIMEOUT);
            }
            context.stop().request();
            join(clients);
            progress.accept("no more faults and taps; waiting until all regions have the same state");
            awaitConvergence();
            stopWatchers.request();
            join(watchers);
            recordFinalState();
            if (operator.isPresent()) {
                operator.get().audit();
            }
            recorder.add(new HistoryEvent.End(recorder.now()));
        } finally {
            threads.shutdownNow();
        }
    }

    private List<Callable<Void>> nemeses(
            List<Fault> faults, Lock nodeFaultLock, Lock linkFaultLock, SplittableRandom random) {
        List<Callable<Void>> nemeses = new ArrayList<>();
        for (Fault.Target target : Fault.Target.values()) {
            List<Fault> own =
                    faults.stream().filter(fault -> fault.target() == target).toList();
            Lock faultLock = target == Fault.Target.LINKS ? linkFaultLock : nodeFaultLock;
            nemeses.add(new Nemesis(own, recorder, stopFaults, faultLock, random.split(), progress));
        }
        return nemeses;
    }

    private List<Callable<Void>> clients(SplittableRandom random) {
        List<Callable<Void>> clients = new ArrayList<>();
        double perSecond = (double) plan.perSecond() / plan.workloads().size();
        long stepMillis = context.balancer().isPresent() ? RAMP_UP_STEP.toMillis() : 0;
        for (Workload workload : plan.workloads()) {
            long delayMillis = stepMillis * plan.workloads().indexOf(workload);
            for (Callable<Void> client : workload.clients(context, commenters, perSecond, random.split())) {
                clients.add(() -> context.stop().pause(delayMillis) ? null : client.call());
            }
        }
        if (plan.workloads().contains(Workload.FEED)) {
            for (Site site : context.sites()) {
                FeedConsumer follower = new FeedConsumer(context, site, followers.size() % 2 == 0);
                followers.add(follower);
                clients.add(follower::run);
            }
        }
        return clients;
    }

    /** Records the initial counts, and returns the observers that keep running until the cluster has converged. */
    private List<Callable<Void>> watchers() throws InterruptedException, ExecutionException {
        List<Callable<Void>> watchers = new ArrayList<>();
        context.balancer()
                .ifPresent(balancer -> context.sites()
                        .forEach(site -> watchers.add(() -> balancer.check(site, context.http(), stopWatchers))));
        if (!posts().isEmpty()) {
            CountSampler sampler = new CountSampler(context, posts(), plan.seconds());
            sampler.sampleAll();
            watchers.add(() -> sampler.run(stopWatchers));
        }
        if (plan.workloads().contains(Workload.LIVE)) {
            for (Site site : context.sites()) {
                Watcher watcher = new Watcher(context, site, posts());
                watchers.add(() -> watcher.run(stopWatchers));
            }
        }
        return watchers;
    }

    private List<String> posts() {
        return plan.workloads().stream()
                .flatMap(workload -> workload.posts().stream())
                .toList();
    }

    private static void join(List<Future<Void>> running) throws InterruptedException, ExecutionException {
        for (Future<Void> one : running) {
            one.get();
        }
    }

    // ---- convergence ----

    /** Waits until all regions have reported the same state for a while, or until a node has died. */
    private void awaitConvergence() {
        try {
            await().during(STABLE_PERIOD)
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(500))
                    .failFast(() -> cluster.sites().forEach(Site::requireAlive))
                    .until(this::agree);
        } catch (ConditionTimeoutException e) {
            recorder.add(new HistoryEvent.Anomaly(
                    "regions do not have the same state " + TIMEOUT.toSeconds() + " s after the last fault",
                    recorder.now()));
        } catch (TerminalFailureException dead) {
            recorder.add(new HistoryEvent.Anomaly("a node is not running: " + dead.getMessage(), recorder.now()));
        }
    }

    private boolean agree() throws InterruptedException {
        for (List<? extends Site> nodes : cluster.replicaGroups()) {
            if (!haveSameState(nodes)) {
                return false;
            }
        }
        return true;
    }

    private boolean haveSameState(List<? extends Site> nodes) throws InterruptedException {
        Set<JsonNode> states = new HashSet<>();
        for (Site site : nodes) {
            Optional<JsonNode> state = context.http().get(site.adminUrl() + "/v1/admin/state");
            if (state.isEmpty()) {
                return false;
            }
            states.add(state.get().path("shards"));
        }
        return states.size() == 1;
    }

    /** Records the final counts, likers, registers, feeds, reactions and comments. */
    private void recordFinalState() throws InterruptedException {
        for (FeedConsumer follower : followers) {
            follower.drain();
        }
        for (Site site : context.sites()) {
            for (String post : posts()) {
                long count = context.http()
                        .get(site.url() + path(post) + "/likes")
                        .map(json -> json.path("count").asLong())
                        .orElse(-1L);
                recorder.add(new HistoryEvent.Converged(site.name(), post, count, likers(site, post)));
                if (Workload.REACTIONS.posts().contains(post)) {
                    recordReactions(site, post);
                }
            }
            commenters.recordFinalState(site);
        }
        for (Pair pair : context.tapped()) {
            recordRegister(context.sites().get(0), pair);
        }
    }

    private static String path(String post) {
        return "/v1/posts/" + Http.encode(post);
    }

    private List<String> likers(Site site, String post) throws InterruptedException {
        List<String> likers = new ArrayList<>();
        String cursor = "";
        do {
            Optional<JsonNode> page = context.http()
                    .get(site.url() + path(post) + "/likers?limit=1000&user=checker"
                            + (cursor.isEmpty() ? "" : "&cursor=" + Http.encode(cursor)));
            page.ifPresent(json -> json.path("likers")
                    .forEach(liker -> likers.add(liker.path("user").asText())));
            cursor = page.map(json -> json.path("next_cursor").asText("")).orElse("");
        } while (!cursor.isEmpty() && !cursor.equals("null"));
        return likers;
    }

    /** Records nothing if a read fails. The checks detect the missing entry. */
    private void recordReactions(Site site, String post) throws InterruptedException {
        String url = site.url() + path(post) + "/likes?with=reactions";
        Map<String, List<String>> mine = new TreeMap<>();
        for (Pair pair : context.tapped()) {
            if (pair.post().equals(post)) {
                Optional<JsonNode> own = context.http().get(url + "&user=" + Http.encode(pair.user()));
                if (own.isEmpty()) {
                    return;
                }
                List<String> names = new ArrayList<>();
                own.get().path("mine").forEach(name -> names.add(name.asText()));
                mine.put(pair.user(), names);
            }
        }
        context.http().get(url).ifPresent(json -> {
            Map<String, Long> counts = new TreeMap<>();
            json.path("reactions")
                    .properties()
                    .forEach(kind -> counts.put(kind.getKey(), kind.getValue().asLong()));
            recorder.add(new HistoryEvent.ReactionsRead(
                    site.name(), post, json.path("count").asLong(), counts, mine));
        });
    }

    private void recordRegister(Site site, Pair pair) throws InterruptedException {
        context.http()
                .get(site.url() + path(pair.post()) + "/likers/" + Http.encode(pair.user()))
                .ifPresent(json -> recorder.add(new HistoryEvent.FinalRegister(
                        site.name(),
                        pair.user(),
                        pair.post(),
                        json.path("present").asBoolean(),
                        json.path("version").isNull()
                                ? ""
                                : json.path("version").asText())));
    }
}

package dev.likewise.simulations.chaos;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.Stage.Stop;
import dev.likewise.simulations.chaos.check.Entry;
import dev.likewise.simulations.chaos.check.Observed.Pair;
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
 * One run on a running cluster. Clients tap while faults are injected. Then the run waits until the cluster is at rest,
 * and records its final state.
 */
public final class Run {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /**
     * How long the regions must agree. A node may still read a request that its client gave up, and it pushes live
     * counts at most once a second.
     */
    private static final Duration QUIET = Duration.ofSeconds(4);

    /**
     * The parameters of a run.
     *
     * @param command the command line that repeats the run
     * @param perSecond taps and writes of comments a second, of all workloads together
     */
    public record Plan(String command, List<Workload> workloads, long seconds, int perSecond, long seed) {
        public Plan {
            workloads = List.copyOf(workloads);
        }
    }

    private final Plan plan;
    private final Recorder recorder;
    private final Consumer<String> progress;
    private final Stage stage;
    private final Commenters commenters;
    private final Stop faultsOver = new Stop();
    private final Stop watchersOver = new Stop();
    private final List<Follower> followers = new ArrayList<>();

    /** @param progress gets a line for each fault and for the final phase; called on several threads */
    public Run(Plan plan, Cluster cluster, Recorder recorder, Http http, Consumer<String> progress) {
        this.plan = plan;
        this.recorder = recorder;
        this.progress = progress;
        this.stage = new Stage(recorder, cluster.sites(), http, new Stop(), ConcurrentHashMap.newKeySet());
        this.commenters = new Commenters(stage);
    }

    /**
     * Plays the run to its end.
     *
     * @param faults may be empty
     * @param soundLinks held during each link fault, and by any fault that needs working links
     * @throws ExecutionException if a client throws
     */
    public void play(List<Fault> faults, Lock soundLinks) throws InterruptedException, ExecutionException {
        recorder.add(new Entry.Run(
                plan.command(),
                recorder.began().toString(),
                plan.seed(),
                plan.seconds(),
                stage.sites().stream().map(Site::name).toList(),
                faults.stream().map(Fault::name).toList()));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            SplittableRandom random = new SplittableRandom(plan.seed());
            List<Future<Void>> nemeses = nemeses(faults, soundLinks, random).stream()
                    .map(threads::submit)
                    .toList();
            List<Future<Void>> players =
                    players(random).stream().map(threads::submit).toList();
            List<Future<Void>> watchers =
                    watchers().stream().map(threads::submit).toList();
            stage.stop().pause(plan.seconds() * 1_000);
            faultsOver.ask();
            join(nemeses);
            stage.stop().ask();
            join(players);
            progress.accept("no more faults and taps; waiting until all regions have the same state");
            awaitRest();
            watchersOver.ask();
            join(watchers);
            recordRest();
            recorder.add(new Entry.End(recorder.now()));
        } finally {
            threads.shutdownNow();
        }
    }

    private List<Callable<Void>> nemeses(List<Fault> faults, Lock soundLinks, SplittableRandom random) {
        List<Callable<Void>> nemeses = new ArrayList<>();
        for (Fault.Target target : Fault.Target.values()) {
            List<Fault> own =
                    faults.stream().filter(fault -> fault.target() == target).toList();
            Lock held = target == Fault.Target.LINKS ? soundLinks : new ReentrantLock();
            nemeses.add(new Nemesis(own, recorder, faultsOver, held, random.split(), progress));
        }
        return nemeses;
    }

    private List<Callable<Void>> players(SplittableRandom random) {
        List<Callable<Void>> players = new ArrayList<>();
        double perSecond = (double) plan.perSecond() / plan.workloads().size();
        for (Workload workload : plan.workloads()) {
            players.addAll(workload.players(stage, commenters, perSecond, random.split()));
        }
        if (plan.workloads().contains(Workload.FEED)) {
            for (Site site : stage.sites()) {
                Follower follower = new Follower(stage, site, followers.size() % 2 == 0);
                followers.add(follower);
                players.add(follower::run);
            }
        }
        return players;
    }

    private List<Callable<Void>> watchers() {
        List<Callable<Void>> watchers = new ArrayList<>();
        if (plan.workloads().contains(Workload.LIVE)) {
            for (Site site : stage.sites()) {
                Watcher watcher = new Watcher(stage, site, posts());
                watchers.add(() -> watcher.run(watchersOver));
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

    // ---- at rest ----

    /** Waits until all regions have reported the same state for a while. A dead node ends the wait. */
    private void awaitRest() {
        try {
            await().during(QUIET)
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(500))
                    .failFast(() -> stage.sites().forEach(Site::requireAlive))
                    .until(this::agree);
        } catch (ConditionTimeoutException e) {
            recorder.add(new Entry.Trouble(
                    "regions do not have the same state " + PATIENCE.toSeconds() + " s after the last fault",
                    recorder.now()));
        } catch (TerminalFailureException dead) {
            recorder.add(new Entry.Trouble("a node does not run: " + dead.getMessage(), recorder.now()));
        }
    }

    private boolean agree() throws InterruptedException {
        Set<JsonNode> states = new HashSet<>();
        for (Site site : stage.sites()) {
            Optional<JsonNode> state = stage.http().get(site.adminUrl() + "/v1/admin/state");
            if (state.isEmpty()) {
                return false;
            }
            states.add(state.get().path("shards"));
        }
        return states.size() == 1;
    }

    /** Records the counts, likers, registers, feeds, reactions and comments at rest. */
    private void recordRest() throws InterruptedException {
        for (Follower follower : followers) {
            follower.drain();
        }
        for (Site site : stage.sites()) {
            for (String post : posts()) {
                long count = stage.http()
                        .get(site.url() + path(post) + "/likes")
                        .map(said -> said.path("count").asLong())
                        .orElse(-1L);
                recorder.add(new Entry.Rest(site.name(), post, count, likers(site, post)));
                if (Workload.REACTIONS.posts().contains(post)) {
                    reactions(site, post);
                }
            }
            commenters.recordRest(site);
        }
        for (Pair pair : stage.tapped()) {
            register(stage.sites().get(0), pair);
        }
    }

    private static String path(String post) {
        return "/v1/posts/" + Http.encode(post);
    }

    private List<String> likers(Site site, String post) throws InterruptedException {
        List<String> likers = new ArrayList<>();
        String cursor = "";
        do {
            Optional<JsonNode> page = stage.http()
                    .get(site.url() + path(post) + "/likers?limit=1000&user=checker"
                            + (cursor.isEmpty() ? "" : "&cursor=" + Http.encode(cursor)));
            page.ifPresent(said -> said.path("likers")
                    .forEach(liker -> likers.add(liker.path("user").asText())));
            cursor = page.map(said -> said.path("next_cursor").asText("")).orElse("");
        } while (!cursor.isEmpty() && !cursor.equals("null"));
        return likers;
    }

    /** Records nothing if the node refuses a read. The checks notice the gap. */
    private void reactions(Site site, String post) throws InterruptedException {
        String url = site.url() + path(post) + "/likes?with=reactions";
        Map<String, List<String>> mine = new TreeMap<>();
        for (Pair pair : stage.tapped()) {
            if (pair.post().equals(post)) {
                Optional<JsonNode> own = stage.http().get(url + "&user=" + Http.encode(pair.user()));
                if (own.isEmpty()) {
                    return;
                }
                List<String> names = new ArrayList<>();
                own.get().path("mine").forEach(name -> names.add(name.asText()));
                mine.put(pair.user(), names);
            }
        }
        stage.http().get(url).ifPresent(said -> {
            Map<String, Long> counts = new TreeMap<>();
            said.path("reactions")
                    .properties()
                    .forEach(kind -> counts.put(kind.getKey(), kind.getValue().asLong()));
            recorder.add(
                    new Entry.Reactions(site.name(), post, said.path("count").asLong(), counts, mine));
        });
    }

    private void register(Site site, Pair pair) throws InterruptedException {
        stage.http()
                .get(site.url() + path(pair.post()) + "/edges/" + Http.encode(pair.user()))
                .ifPresent(said -> recorder.add(new Entry.Register(
                        site.name(),
                        pair.user(),
                        pair.post(),
                        said.path("present").asBoolean(),
                        said.path("version").isNull()
                                ? ""
                                : said.path("version").asText())));
    }
}

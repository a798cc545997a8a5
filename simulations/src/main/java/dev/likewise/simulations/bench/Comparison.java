package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.bench.Generator.Sample;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Compares the contenders of one workload. They take turns in each round, so that variations in the machine's speed
 * affect all of them equally. At the end, each server's counts must match the taps that it acknowledged.
 */
final class Comparison {
    /** A server is idle if it uses at most a tenth of a core for this long. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** After this many polls, the next turn begins even if the server is still busy. */
    private static final int IDLE_POLLS_MAX = 15;
    /** Longer than the pause between two refreshes of the rankings. */
    private static final Duration LONG_IDLE = Duration.ofMillis(1_500);
    /** The unit of CPU times in /proc. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final String COMPILER = "C2 Compiler";

    /** The threads of a node whose CPU time is reported separately, by name prefix. */
    private static final Map<String, String> THREADS = Map.of(
            "likewise-http", "loops", "likewise-writer", "writers", COMPILER, "jit", "rocksdb:low", "compaction");

    /** A thread of a server. Linux truncates the name to 15 characters. */
    private record ServerThread(String id, String name) {}

    private final Testbed testbed;
    private final BenchOptions options;
    private final Result result;
    private final Map<String, Testbed.Task<Map<String, Double>>> turns = new LinkedHashMap<>();
    private final Map<Traffic, Server> checks = new LinkedHashMap<>();

    Comparison(Testbed testbed, BenchOptions options, Result result) {
        this.testbed = testbed;
        this.options = options;
        this.result = result;
    }

    /** Warms up a server, and adds it as a contender with this load. */
    void addContender(String name, Server server, Load load) throws IOException {
        testbed.warmUp(server, load);
        check(server, load.traffic());
        turns.put(name, () -> measure(server, load, options.turnSeconds()));
    }

    /** Adds a contender whose turn returns its own metrics. */
    void addTurn(String name, Testbed.Task<Map<String, Double>> turn) {
        turns.put(name, turn);
    }

    /** Warms up the nodes, and returns the median of their throughput under a closed-loop load, in taps per second. */
    double ceiling(Nodes nodes, Load load) throws IOException {
        testbed.warmUp(nodes, load);
        check(nodes, load.traffic());
        List<Double> rates = new ArrayList<>();
        for (int round = 0; round < options.rounds; round++) {
            rates.add(measure(nodes, load, options.turnSeconds()).get(Result.RATE));
        }
        return Result.Summary.of(rates)
                .map(Result.Summary::median)
                .filter(rate -> rate > 0)
                .orElseThrow(() -> new IOException(nodes.name() + " acknowledged no tap"));
    }

    /** Compares the server's counts with this traffic at the end. */
    void check(Server server, Traffic traffic) {
        result.describe(server.name(), server.description());
        checks.put(traffic, server);
    }

    /** Runs all rounds, and checks the counts. */
    void run() throws IOException {
        List<String> order = new ArrayList<>(turns.keySet());
        new HashSet<>(checks.values()).forEach(Comparison::awaitIdle);
        for (int round = 0; round < options.rounds; round++) {
            for (String name : order) {
                result.add(name, turns.get(name).run());
            }
            // Vary the order, so that no contender always follows the same one.
            Collections.reverse(order);
        }
        for (Map.Entry<Traffic, Server> check : checks.entrySet()) {
            if (!check.getValue().hasCorrectCounts(check.getKey())) {
                result.miscounted(check.getValue().name());
            }
        }
    }

    /** Waits for up to three seconds until a server has finished its background work. */
    static void awaitIdle(Server server) {
        cpuNanosWhenIdle(server.pids());
    }

    /**
     * Waits until a server has finished work that occurs in bursts once per second, which a short poll could miss.
     *
     * @return false if the server is still busy after the timeout
     */
    static boolean awaitLongIdle(Server server, int idlePercent, Duration timeout) {
        try {
            AtomicLong before = new AtomicLong(sum(cpuNanos(server.pids())));
            Awaitility.await()
                    .atMost(timeout)
                    .pollDelay(LONG_IDLE)
                    .pollInterval(LONG_IDLE)
                    .until(() -> {
                        long now = sum(cpuNanos(server.pids()));
                        return now - before.getAndSet(now)
                                <= server.pids().size() * LONG_IDLE.toNanos() * idlePercent / 100;
                    });
            return true;
        } catch (ConditionTimeoutException busy) {
            return false;
        }
    }

    /** Runs one turn and returns its metrics. */
    Map<String, Double> measure(Server server, Load load, double seconds) throws IOException {
        Map<String, Double> metrics = new LinkedHashMap<>();
        if (load.rate() > 0) {
            metrics.put(Result.OFFERED, load.rate());
        }
        load.prepare(seconds);
        metrics.putAll(measure(server.pids(), () -> {
            Sample sample = testbed.generator().run(load, seconds);
            long ended = System.nanoTime();
            server.awaitReplication();
            if (server instanceof Nodes nodes && nodes.haveOtherRegions()) {
                long nanos = sample.nanos() + System.nanoTime() - ended;
                metrics.put("replicated_per_second", sample.acknowledged() * 1e9 / nanos);
            }
            return sample;
        }));
        return metrics;
    }

    static void pause(long nanos) {
        new CompletableFuture<Void>()
                .completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS)
                .join();
    }

    /** Returns the metrics of a turn, with the CPU time of these processes. */
    static Map<String, Double> measure(Map<String, Long> pids, Testbed.Task<Sample> turn) throws IOException {
        Map<String, Long> before = cpuNanos(pids);
        Map<ServerThread, Long> threadsBefore = threadNanos(pids, Map.of());
        long start = System.nanoTime();
        Sample sample = turn.run();
        double nanosOfTurn = (double) (System.nanoTime() - start);
        Map<ServerThread, Long> duringTurn = threadNanos(pids, threadsBefore);
        Map<String, Long> after = cpuNanosWhenIdle(pids);
        double operations = (double) sample.acknowledged();
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put(Result.RATE, sample.perSecond());
        metrics.put(Result.CPU, (sum(after) - sum(before)) / 1e3 / operations);
        if (pids.size() > 1) {
            after.forEach((node, nanos) ->
                    metrics.put(Result.CPU + "_" + node, (nanos - before.get(node)) / 1e3 / operations));
        }
        Map<String, Double> parts = new TreeMap<>();
        pids.forEach((node, pid) -> threadNanos(Map.of(node, pid), threadsBefore)
                .forEach((thread, nanos) -> THREADS.forEach((prefix, kind) -> {
                    if (thread.name().startsWith(prefix)) {
                        parts.merge(kind, nanos / 1e3 / operations / pids.size(), Double::sum);
                        // Gateways and nodes warm up at different rates.
                        if (kind.equals("jit") && pids.size() > 1) {
                            parts.merge(node + "_jit", nanos / 1e3 / operations, Double::sum);
                        }
                    }
                })));
        parts.forEach((part, micros) -> metrics.put(Result.CPU + "_" + part, micros));
        // No request waits for the compiler.
        duringTurn.entrySet().stream()
                .filter(thread -> !thread.getKey().name().startsWith(COMPILER))
                .max(Map.Entry.comparingByValue())
                .ifPresent(busiest ->
                        metrics.put("busiest_thread " + busiest.getKey().name(), busiest.getValue() / nanosOfTurn));
        metrics.putAll(latencies(sample));
        metrics.put("generator_cpu_us", sample.cpuNanos() / 1e3 / operations);
        metrics.put("generator_cores", (double) sample.cpuNanos() / sample.nanos());
        return metrics;
    }

    static Map<String, Double> latencies(Sample sample) {
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("p50_ms", sample.millisAt(50));
        metrics.put(Result.P99, sample.millisAt(99));
        metrics.put(Result.MAX, sample.millisAt(100));
        sample.stalls().ifPresent(stalls -> metrics.put(Result.STALLS, (double) stalls));
        metrics.put(Result.ERRORS, (double) sample.errors());
        metrics.put(Result.UNAVAILABLE, (double) sample.unavailableNanos().getTotalCount());
        metrics.put("p99_503_ms", Sample.millisAt(sample.unavailableNanos(), 99));
        return metrics;
    }

    /** Waits for background work such as compaction, so that it is charged to this turn rather than the next. */
    private static Map<String, Long> cpuNanosWhenIdle(Map<String, Long> pids) {
        Map<String, Long> now = cpuNanos(pids);
        for (int poll = 0; poll < IDLE_POLLS_MAX; poll++) {
            long before = sum(now);
            pause(IDLE_NANOS);
            now = cpuNanos(pids);
            if (sum(now) - before <= pids.size() * IDLE_NANOS / 10) {
                break;
            }
        }
        return now;
    }

    private static long sum(Map<String, Long> nanos) {
        return nanos.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<String, Long> cpuNanos(Map<String, Long> pids) {
        Map<String, Long> nanos = new TreeMap<>();
        pids.forEach((name, pid) -> nanos.put(
                name, withChildren(pid).mapToLong(Comparison::cpuNanos).sum()));
        return nanos;
    }

    /** Returns the CPU time of each thread since an earlier result, or nothing without /proc. */
    private static Map<ServerThread, Long> threadNanos(Map<String, Long> pids, Map<ServerThread, Long> earlier) {
        Map<ServerThread, Long> nanos = new HashMap<>();
        pids.values().stream().flatMap(Comparison::withChildren).forEach(process -> {
            File[] tasks = new File("/proc/" + process.pid() + "/task").listFiles();
            for (File task : Objects.requireNonNullElse(tasks, new File[0])) {
                try {
                    String name = Files.readString(task.toPath().resolve("comm"));
                    long ran = Long.parseLong(
                            Files.readString(task.toPath().resolve("schedstat")).split(" ")[0]);
                    ServerThread thread = new ServerThread(task.getName(), name.strip());
                    nanos.put(thread, ran - earlier.getOrDefault(thread, 0L));
                } catch (IOException ended) {
                    // The thread has exited in the meantime. Its time is still included in the total of the process.
                }
            }
        });
        return nanos;
    }

    /** On Linux this includes children that have exited, such as PostgreSQL's per-connection processes. */
    private static long cpuNanos(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            // utime, stime, cutime and cstime
            return TICK_NANOS
                    * Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
        } catch (IOException notLinux) {
            return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
        }
    }

    /** Returns a process and its children. */
    private static Stream<ProcessHandle> withChildren(long pid) {
        return ProcessHandle.of(pid).stream().flatMap(parent -> Stream.concat(Stream.of(parent), parent.children()));
    }
}

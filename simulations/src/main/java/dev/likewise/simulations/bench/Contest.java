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
 * One workload's contenders. They take turns in each round, so that a machine's changing speed hits all alike. At the
 * end, each server must count what it has acknowledged.
 */
final class Contest {
    /** A server is at rest if it uses at most a tenth of a core for so long. */
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** After so many looks, the next turn begins although the server still works. */
    private static final int REST_LOOKS_MAX = 15;
    /** Longer than the pause between two refreshes of the rankings. */
    private static final Duration LONG_REST = Duration.ofMillis(1_500);
    /** The unit of CPU times in /proc. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The threads of a node whose time is shown apart, by the start of their names. */
    private static final Map<String, String> THREADS =
            Map.of("likewise-http", "loops", "likewise-writer", "writers", "C2 Compiler", "jit");

    private final Lab lab;
    private final Plan plan;
    private final Result result;
    private final Map<String, Lab.Task<Map<String, Double>>> turns = new LinkedHashMap<>();
    private final Map<Traffic, Server> checks = new LinkedHashMap<>();

    Contest(Lab lab, Plan plan, Result result) {
        this.lab = lab;
        this.plan = plan;
        this.result = result;
    }

    /** Warms a server up, and enters it with this load. */
    void enter(String name, Server server, Load load) throws IOException {
        lab.warmUp(server, load);
        check(server, load.traffic());
        turns.put(name, () -> measure(server, load, plan.seconds));
    }

    /** Enters a contender that works in this process. */
    void enter(String name, Lab.Task<Sample> turn) {
        turns.put(name, () -> measure(Map.of(name, ProcessHandle.current().pid()), turn));
    }

    /** Compares the server's counts with this traffic at the end. */
    void check(Server server, Traffic traffic) {
        result.describe(server.name(), server.about());
        checks.put(traffic, server);
    }

    /** Plays all rounds, and checks the counts. */
    void play() throws IOException {
        List<String> order = new ArrayList<>(turns.keySet());
        for (Server server : new HashSet<>(checks.values())) {
            cpuNanosAtRest(server.pids());
        }
        for (int round = 0; round < plan.rounds; round++) {
            for (String name : order) {
                result.add(name, turns.get(name).run());
            }
            // No contender should always follow the same other one.
            Collections.reverse(order);
        }
        for (Map.Entry<Traffic, Server> check : checks.entrySet()) {
            if (!check.getValue().hasCounted(check.getKey())) {
                result.miscounted(check.getValue().name());
            }
        }
    }

    /**
     * Waits until a server has ended work that comes in bursts, one each second. A single look could fall between two.
     *
     * @return false if the server still works after a minute
     */
    static boolean awaitLongRest(Server server) {
        try {
            AtomicLong before = new AtomicLong(sum(cpuNanos(server.pids())));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollDelay(LONG_REST)
                    .pollInterval(LONG_REST)
                    .until(() -> {
                        long now = sum(cpuNanos(server.pids()));
                        return now - before.getAndSet(now) <= server.pids().size() * LONG_REST.toNanos() / 10;
                    });
            return true;
        } catch (ConditionTimeoutException busy) {
            return false;
        }
    }

    /** The figures of one turn. */
    Map<String, Double> measure(Server server, Load load, double seconds) throws IOException {
        return measure(server.pids(), () -> {
            Sample sample = lab.generator().run(load, seconds);
            server.settle();
            return sample;
        });
    }

    private static Map<String, Double> measure(Map<String, Long> pids, Lab.Task<Sample> turn) throws IOException {
        Map<String, Long> before = cpuNanos(pids);
        Map<String, Long> threadsBefore = threadNanos(pids);
        Map<String, Long> compilersBefore = compilerNanos(pids);
        Sample sample = turn.run();
        Map<String, Long> after = cpuNanosAtRest(pids);
        double operations = (double) sample.acknowledged();
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put(Result.RATE, sample.perSecond());
        figures.put(Result.CPU, (sum(after) - sum(before)) / 1e3 / operations);
        if (pids.size() > 1) {
            after.forEach((node, nanos) ->
                    figures.put(Result.CPU + "_" + node, (nanos - before.get(node)) / 1e3 / operations));
            compilerNanos(pids)
                    .forEach((node, nanos) -> figures.put(
                            Result.CPU + "_" + node + "_jit",
                            Math.max(0, nanos - compilersBefore.get(node)) / 1e3 / operations));
        }
        threadNanos(pids)
                .forEach((threads, nanos) -> figures.put(
                        Result.CPU + "_" + threads,
                        Math.max(0, nanos - threadsBefore.getOrDefault(threads, 0L)) / 1e3 / operations));
        figures.putAll(latencies(sample));
        if (sample.cpuNanos() > 0) {
            figures.put("generator_cpu_us", sample.cpuNanos() / 1e3 / operations);
            figures.put("generator_cores", (double) sample.cpuNanos() / sample.nanos());
        }
        return figures;
    }

    static Map<String, Double> latencies(Sample sample) {
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("p50_ms", sample.millisAt(50));
        figures.put(Result.P99, sample.millisAt(99));
        figures.put("max_ms", sample.millisAt(100));
        sample.stalls().ifPresent(stalls -> figures.put(Result.STALLS, (double) stalls));
        figures.put(Result.ERRORS, (double) sample.errors());
        return figures;
    }

    /** Waits for work behind the answers, such as compaction. So the turn pays for that work, and not the next turn. */
    private static Map<String, Long> cpuNanosAtRest(Map<String, Long> pids) {
        Map<String, Long> now = cpuNanos(pids);
        for (int look = 0; look < REST_LOOKS_MAX; look++) {
            long before = sum(now);
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, REST_NANOS, TimeUnit.NANOSECONDS)
                    .join();
            now = cpuNanos(pids);
            if (sum(now) - before <= pids.size() * REST_NANOS / 10) {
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
        pids.forEach((name, pid) ->
                nanos.put(name, family(pid).mapToLong(Contest::cpuNanos).sum()));
        return nanos;
    }

    /** The CPU time of each kind of {@link #THREADS}, as the mean over the nodes. Empty where /proc does not tell it. */
    private static Map<String, Long> threadNanos(Map<String, Long> pids) {
        Map<String, Long> nanos = new TreeMap<>();
        for (long pid : pids.values()) {
            File[] tasks = new File("/proc/" + pid + "/task").listFiles();
            for (File task : Objects.requireNonNullElse(tasks, new File[0])) {
                try {
                    String name = Files.readString(task.toPath().resolve("comm"));
                    long ran = Long.parseLong(
                            Files.readString(task.toPath().resolve("schedstat")).split(" ")[0]);
                    THREADS.keySet().stream()
                            .filter(name::startsWith)
                            .forEach(start -> nanos.merge(THREADS.get(start), ran / pids.size(), Long::sum));
                } catch (IOException ended) {
                    // The thread has ended meanwhile. Its time is still in the sum of the process.
                }
            }
        }
        return nanos;
    }

    /** The CPU time of each process's optimising compiler. A gateway and a node do not warm up at the same speed. */
    private static Map<String, Long> compilerNanos(Map<String, Long> pids) {
        Map<String, Long> nanos = new TreeMap<>();
        pids.forEach(
                (name, pid) -> nanos.put(name, threadNanos(Map.of(name, pid)).getOrDefault("jit", 0L)));
        return nanos;
    }

    /** On Linux this includes children that have ended, such as PostgreSQL's process for a connection. */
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

    /** A process and its children. The children of this process are other contenders, and are left out. */
    private static Stream<ProcessHandle> family(long pid) {
        if (pid == ProcessHandle.current().pid()) {
            return Stream.of(ProcessHandle.current());
        }
        return ProcessHandle.of(pid).stream().flatMap(parent -> Stream.concat(Stream.of(parent), parent.children()));
    }
}

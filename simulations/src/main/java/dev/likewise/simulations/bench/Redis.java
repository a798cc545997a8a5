package dev.likewise.simulations.bench;

import static dev.likewise.simulations.bench.Server.HOST;

import dev.likewise.simulations.process.ChildProcess;
import dev.likewise.simulations.process.Command;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Redis, or Kvrocks, which implements Redis's commands on RocksDB. Both sync their log before each reply. A post is a set
 * of users, and the scripts also keep a separate count.
 */
final class Redis {
    private static final String LIKE = "local count = 'count:' .. KEYS[1] "
            + "if redis.call('SISMEMBER', KEYS[1], ARGV[1]) == 1 then return tonumber(redis.call('GET', count)) end "
            + "redis.call('SADD', KEYS[1], ARGV[1]) return redis.call('INCR', count)";
    private static final String UNLIKE =
            "return redis.call('DECRBY', 'count:' .. KEYS[1], redis.call('SREM', KEYS[1], ARGV[1]))";
    private static final String COUNTS =
            "local counts = {} for i, key in ipairs(KEYS) do counts[i] = redis.call('SCARD', key) end return counts";

    private final int port = NodeProcess.freePort(HOST);

    private Redis() {}

    private Server start(Testbed testbed, String name, String program, List<String> settings) throws IOException {
        Path home = testbed.directory(name);
        String version = Command.run(program, "--version").replaceAll("(?s) (sha=|\\(commit).*", "");
        String description = version.strip() + ", " + String.join(", ", settings);
        List<String> lines = new ArrayList<>(List.of("bind " + HOST, "port " + port, "dir \"" + home + "\""));
        lines.addAll(settings);
        Path file = Files.write(home.resolve(name + ".conf"), lines);
        List<String> command = name.equals(BenchOptions.REDIS)
                ? List.of(program, file.toString())
                : List.of(program, "--config", file.toString(), "--log-dir", "stdout");
        ChildProcess process = testbed.own(() -> ChildProcess.start(home.resolve("log"), command));
        process.awaitText("Ready to accept connections");
        Protocol taps =
                Protocol.evalsha(call(List.of("SCRIPT", "LOAD", LIKE)), call(List.of("SCRIPT", "LOAD", UNLIKE)));
        return new Server.SinglePort(
                name, description, taps, port, Map.of(name, process.pid()), this::hasCorrectCounts);
    }

    static Server redis(Testbed testbed) throws IOException {
        List<String> settings = List.of("appendonly yes", "appendfsync always", "save \"\"");
        return new Redis().start(testbed, BenchOptions.REDIS, "redis-server", settings);
    }

    /** A worker of Kvrocks blocks while it syncs, so only the commands of different workers can share a sync. */
    static Server kvrocks(Testbed testbed) throws IOException {
        List<String> settings = List.of("rocksdb.write_options.sync yes", "workers 16");
        return new Redis().start(testbed, BenchOptions.KVROCKS, "kvrocks", settings);
    }

    /** Returns whether a server's program and the client are on the path. */
    static boolean isInstalled(String program) {
        return Command.find(program).isPresent() && Command.find("redis-cli").isPresent();
    }

    private String call(List<String> words) throws IOException {
        Stream<String> client = Stream.of("redis-cli", "-h", HOST, "-p", Integer.toString(port));
        return Command.run(Stream.concat(client, words.stream()).toArray(String[]::new))
                .strip();
    }

    private boolean hasCorrectCounts(Traffic traffic) throws IOException {
        List<String> words = new ArrayList<>(traffic.posts());
        words.addAll(0, List.of("EVAL", COUNTS, Integer.toString(words.size())));
        return traffic.matches(call(words).lines().map(Long::valueOf).toList());
    }
}

package dev.likewise.simulations.bench;

import dev.likewise.simulations.process.Child;
import dev.likewise.simulations.process.Command;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A Redis that syncs its append-only file before each answer. A post is a set of users, and a count beside it. */
final class Redis implements Server {
    private static final String LIKE = "local count = 'count:' .. KEYS[1] "
            + "if redis.call('SISMEMBER', KEYS[1], ARGV[1]) == 1 then return tonumber(redis.call('GET', count)) end "
            + "redis.call('SADD', KEYS[1], ARGV[1]) return redis.call('INCR', count)";
    private static final String UNLIKE =
            "return redis.call('DECRBY', 'count:' .. KEYS[1], redis.call('SREM', KEYS[1], ARGV[1]))";
    private static final String COUNTS =
            "local counts = {} for i, key in ipairs(KEYS) do counts[i] = redis.call('SCARD', key) end return counts";

    private final int port = NodeProcess.freePort(HOST);
    private final Child process;
    private final String version;
    private final Protocol taps;

    Redis(Lab lab) throws IOException {
        Path home = lab.directory(name());
        version = Command.run("redis-server", "--version").replaceAll("(?s) sha=.*", "");
        Path settings = Files.writeString(home.resolve("redis.conf"), """
                bind %s
                port %s
                dir "%s"
                appendonly yes
                appendfsync always
                save ""
                """.formatted(HOST, port, home));
        process = lab.own(() -> Child.start(home.resolve("log"), List.of("redis-server", settings.toString())));
        process.awaitText("Ready to accept connections");
        taps = Protocol.evalsha(call(List.of("SCRIPT", "LOAD", LIKE)), call(List.of("SCRIPT", "LOAD", UNLIKE)));
    }

    static boolean isInstalled() {
        return Command.find("redis-server").isPresent()
                && Command.find("redis-cli").isPresent();
    }

    private String call(List<String> words) throws IOException {
        Stream<String> client = Stream.of("redis-cli", "-h", HOST, "-p", Integer.toString(port));
        return Command.run(Stream.concat(client, words.stream()).toArray(String[]::new))
                .strip();
    }

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public String about() {
        return version + ", appendfsync always";
    }

    @Override
    public Protocol taps() {
        return taps;
    }

    @Override
    public List<InetSocketAddress> addresses(Protocol protocol) {
        return List.of(Server.address(port));
    }

    @Override
    public Map<String, Long> pids() {
        return Map.of(name(), process.pid());
    }

    @Override
    public boolean hasCounted(Traffic traffic) throws IOException {
        List<String> words = new ArrayList<>(traffic.posts());
        words.addAll(0, List.of("EVAL", COUNTS, Integer.toString(words.size())));
        return traffic.explains(0, call(words).lines().map(Long::valueOf).toList());
    }
}

package dev.likewise.simulations.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.bench.Generator.Sample;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three regions with TLS and a new token for each session, at a fixed rate. After each round, every region must have
 * the exact count of every post. {@code .ci/soak} runs it for long enough to judge memory too.
 */
@Slow
class SoakTest {
    private static final int MINUTES = Integer.getInteger("soak.minutes", 0);
    private static final int ROUNDS = MINUTES == 0 ? 2 : 12;
    private static final double ROUND_SECONDS = MINUTES == 0 ? 3 : MINUTES * 60.0 / ROUNDS;
    private static final int TAPS_PER_SECOND = 1_500;
    private static final int CONNECTIONS = 60;

    /** Caches have filled by the second half of a run of this length. */
    private static final int LEVEL_AFTER_MINUTES = 60;

    private static final double GROWTH_MAX = 1.1;
    private static final int HISTOGRAM_LINES = 8;

    @TempDir
    Path dir;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void countsStayExactAndMemoryLevelsOff() throws IOException {
        Prerequisites.program("openssl", "openssl");
        BenchCommandTest.assumePackaged();
        BenchOptions options = new BenchOptions();
        options.dir = dir;
        Map<String, List<Long>> mebibytes = new TreeMap<>();
        try (Testbed testbed = new Testbed(options, SoakTest::log)) {
            IdentityProvider provider = testbed.identityProvider();
            List<String> settings = new ArrayList<>(List.of(provider.settings()));
            LenientSettings.NODE.forEach((name, value) -> settings.add(name + "=" + value));
            settings.addAll(List.of("memory-budget=128MiB", "rate-new-posts=0"));
            Nodes nodes =
                    testbed.nodes("", new Nodes.Topology(1, 2, true, settings)).get(0);
            Traffic traffic = sessions().signedIn(provider.newUsers(IdentityProvider.ES256));
            Load load = nodes.load(Protocol.signedIn(IdentityProvider.ES256), traffic, CONNECTIONS)
                    .withRate(TAPS_PER_SECOND);

            for (int round = 1; round <= ROUNDS; round++) {
                Sample sample = testbed.generator().run(load, ROUND_SECONDS);

                assertThat(sample.acknowledged()).isPositive();
                assertThat(sample.errors()).as("failed requests").isZero();
                assertThat(nodes.hasCorrectCounts(traffic)).as("exact counts").isTrue();
                StringBuilder line = new StringBuilder("after minute %.0f: %d taps, p99 %.0f ms"
                        .formatted(round * ROUND_SECONDS / 60, traffic.total(), sample.millisAt(99)));
                memory(nodes).forEach((name, size) -> {
                    mebibytes.computeIfAbsent(name, first -> new ArrayList<>()).add(size);
                    line.append(", ").append(name).append(' ').append(size);
                });
                log(line.toString());
            }
        }
        if (MINUTES >= LEVEL_AFTER_MINUTES) {
            mebibytes.forEach((name, sizes) -> assertThat(mean(sizes.subList(9, 12)))
                    .as("%s in the last quarter against the third, of %s MiB", name, sizes)
                    .isLessThanOrEqualTo(GROWTH_MAX * mean(sizes.subList(6, 9))));
        }
    }

    private static void log(String line) {
        System.out.println(line);
    }

    /** Each user likes eight posts, taps the last one again, and then removes that like. All posts are checked. */
    private static Traffic sessions() {
        return new Traffic(Traffic.CHECKED_POSTS_MAX) {
            private final IdentityHashMap<Tap, Integer> lastPost = new IdentityHashMap<>();

            @Override
            void draw(Tap tap) {
                int step = tap.sequence % 10;
                if (step < 8) {
                    lastPost.put(tap, fromSlice(CHECKED_POSTS_MAX, 8, step));
                }
                set(tap, lastPost.get(tap), step == 0 ? newUser() : tap.user, step < 8 ? 1 : 8 - step);
            }
        };
    }

    /** Returns each node's resident memory, and the heap that survives a full collection, in mebibytes. */
    private static Map<String, Long> memory(Nodes nodes) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        for (Map.Entry<String, Long> node : nodes.pids().entrySet()) {
            String pid = node.getValue().toString();
            String status = Files.readString(Path.of("/proc", pid, "status"));
            sizes.put(node.getKey() + " resident", number("VmRSS:\\s+(\\d+)", status) >> 10);
            Process jcmd = new ProcessBuilder(System.getProperty("java.home") + "/bin/jcmd", pid, "GC.class_histogram")
                    .redirectErrorStream(true)
                    .start();
            String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            // The largest classes show what has grown.
            histogram.lines().limit(HISTOGRAM_LINES).forEach(SoakTest::log);
            sizes.put(node.getKey() + " live heap", number("Total\\s+\\d+\\s+(\\d+)", histogram) >> 20);
        }
        return sizes;
    }

    private static long number(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return Long.parseLong(matcher.group(1));
    }

    private static double mean(List<Long> sizes) {
        return sizes.stream().mapToLong(Long::longValue).average().orElseThrow();
    }
}

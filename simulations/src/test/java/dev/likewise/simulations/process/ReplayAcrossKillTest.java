package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays a trace of 88,160 real taps into three nodes, each tap to a random region, while one node is killed and
 * restarted. Every region must end with the exact count of each post.
 */
@Slow
class ReplayAcrossKillTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path trace = Prerequisites.trace("polis-likes.csv");

    @TempDir
    Path home;

    @Test
    void everyCountIsExactThoughOneRegionIsKilledInTheMiddle() throws Exception {
        String post = mostTapped();
        long half = taps().filter(line -> line.contains("," + post + ",")).count() / 2;
        List<NodeProcess> nodes = List.of(
                new NodeProcess(home, "us").with(LenientSettings.forNode()),
                new NodeProcess(home, "eu").with(LenientSettings.forNode()),
                new NodeProcess(home, "ap").with(LenientSettings.forNode()));
        try {
            nodes.forEach(node -> node.start(nodes));
            nodes.forEach(NodeProcess::awaitReady);
            try (ChildProcess replay = replay(nodes)) {
                LikeClient client = new LikeClient();
                await().atMost(TIMEOUT)
                        .until(() -> client.count(nodes.get(1).url(), post)
                                .filter(count -> count >= half)
                                .isPresent());
                nodes.get(2).kill();
                nodes.get(2).start(nodes);
                assertThat(replay.awaitExit()).as(replay::output).isZero();
                assertThat(replay.output()).contains("87120");
            }
        } finally {
            nodes.forEach(NodeProcess::close);
        }
    }

    private ChildProcess replay(List<NodeProcess> nodes) {
        List<String> arguments = new ArrayList<>(List.of("replay", trace.toString()));
        nodes.forEach(node -> arguments.add("--url=" + node.url()));
        arguments.addAll(List.of("--spread=random", "--rate=max", "--verify", "--timeout=120s", "--json"));
        return ChildProcess.run(home.resolve("replay.log"), arguments);
    }

    private String mostTapped() throws IOException {
        Map<String, Integer> taps = new HashMap<>();
        taps().forEach(line -> taps.merge(line.split(",", -1)[2], 1, Integer::sum));
        return taps.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }

    private Stream<String> taps() throws IOException {
        return Files.readAllLines(trace).stream().skip(1);
    }
}

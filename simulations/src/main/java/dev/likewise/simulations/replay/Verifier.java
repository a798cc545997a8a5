package dev.likewise.simulations.replay;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.command.ExplainCommand;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeResponse;
import dev.likewise.client.PostLikes;
import dev.likewise.simulations.replay.Trace.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Waits until the regions agree, and then compares every post in every region with the trace.
 *
 * <p>Regions can agree by chance while deltas are in flight, so a count must persist for a while before it is
 * reported, even if it is right.
 */
final class Verifier {
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration CONFIRMATION = Duration.ofSeconds(1);

    private final List<NodeClient> nodes;
    private final Time time;
    private final Duration settle;
    private final Set<String> baseIsKnown = new HashSet<>();

    /** @param settle how long regions must agree on a wrong count before it is reported */
    Verifier(List<NodeClient> nodes, Time time, Duration settle) {
        this.nodes = nodes;
        this.time = time;
        this.settle = settle;
    }

    /** @param atMost how long to wait for agreement */
    Verification verify(Outcome outcome, Duration atMost) {
        long start = time.nanos();
        Map<String, Long> expected = new LinkedHashMap<>(outcome.likes());
        long unchangedSince = start;
        List<Map<String, Long>> shownBefore = List.of();
        while (true) {
            boolean timeIsUp = time.nanos() - start >= atMost.toNanos();
            List<NodeResponse<Map<String, PostLikes>>> responses =
                    fetchCounts(List.copyOf(outcome.likes().keySet()), timeIsUp);
            if (!responses.isEmpty()) {
                List<Map<String, Long>> shown =
                        responses.stream().map(Verifier::counts).toList();
                if (timeIsUp || shown.stream().distinct().count() == 1) {
                    addBaseCounts(expected, shown.get(0));
                }
                long now = time.nanos();
                if (!shown.equals(shownBefore)) {
                    unchangedSince = now;
                    shownBefore = shown;
                }
                Verification result =
                        Verification.of(expected, NodeNames.labels(responses), shown, Duration.ofNanos(now - start));
                Duration needed = result.isCorrect() ? CONFIRMATION : settle;
                if ((result.agree() && now - unchangedSince >= needed.toNanos()) || timeIsUp) {
                    return result;
                }
            }
            time.pause(PAUSE);
        }
    }

    /**
     * A count includes the post's base count, but a trace does not. Fetches it once for each post whose count is too
     * high.
     */
    private void addBaseCounts(Map<String, Long> expected, Map<String, Long> shown) {
        try {
            for (Map.Entry<String, Long> post : expected.entrySet()) {
                if (shown.getOrDefault(post.getKey(), -1L) > post.getValue() && !baseIsKnown.contains(post.getKey())) {
                    post.setValue(post.getValue() + ExplainCommand.baseCount(nodes.get(0), post.getKey()));
                    baseIsKnown.add(post.getKey());
                }
            }
        } catch (Unreachable | Rejected e) {
            // The next round retries, or reports the node.
        }
    }

    /** Returns one response per node, or an empty list if any node fails temporarily. */
    private List<NodeResponse<Map<String, PostLikes>>> fetchCounts(List<String> posts, boolean lastTime) {
        try {
            return Unreachable.callAll(nodes, node -> node.lookup(posts, List.of()));
        } catch (Unreachable | Rejected e) {
            if (lastTime || !e.isTemporary()) {
                throw e;
            }
            return List.of();
        }
    }

    private static Map<String, Long> counts(NodeResponse<Map<String, PostLikes>> response) {
        Map<String, Long> counts = new HashMap<>();
        response.value()
                .forEach((post, counted) -> counts.put(post, counted.count().orElse(-1)));
        return counts;
    }

    /**
     * The counts of the regions compared with the trace.
     *
     * @param regions their names, in the given order
     * @param posts how many posts were compared
     * @param agree whether all regions show the same counts
     */
    record Verification(List<String> regions, int posts, boolean agree, List<Difference> differences, Duration waited) {
        /** A wrong count. {@code shown} is −1 if the count is hidden or missing. */
        record Difference(String post, String region, long expected, long shown) {}

        /** @param shown the counts of each region, in the order of {@code regions} */
        static Verification of(
                Map<String, Long> expected, List<String> regions, List<Map<String, Long>> shown, Duration waited) {
            List<Difference> differences = new ArrayList<>();
            expected.forEach((post, likes) -> {
                for (int i = 0; i < regions.size(); i++) {
                    long there = shown.get(i).getOrDefault(post, -1L);
                    if (there != likes) {
                        differences.add(new Difference(post, regions.get(i), likes, there));
                    }
                }
            });
            return new Verification(
                    regions, expected.size(), shown.stream().distinct().count() <= 1, differences, waited);
        }

        @JsonProperty("correct")
        boolean isCorrect() {
            return differences.isEmpty();
        }
    }
}

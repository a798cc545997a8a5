package dev.likewise.cli.command;

import dev.likewise.cli.client.DataCopy;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeClient.PostVector;
import dev.likewise.client.NodeClient.ReplicaEntry;
import dev.likewise.client.NodeResponse;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The result of {@code likewise vector --compare}.
 *
 * @param nodes the names of the nodes that responded
 * @param posts whether they agree on each post
 */
record VectorComparison(Survey<List<PostVector>> survey, List<String> nodes, Map<String, Agreement> posts) {
    /** @param seen collects the nodes that have responded */
    static VectorComparison of(List<NodeClient> nodes, List<String> posts, Set<URI> seen) {
        Survey<List<PostVector>> survey = Survey.of(nodes, node -> vectors(node, posts));
        survey.responses().forEach(response -> seen.add(response.url()));
        NodeNames.requireDistinct(survey.responses(), NodeResponse::label);
        Map<String, Agreement> agreements = new LinkedHashMap<>();
        for (int i = 0; i < posts.size(); i++) {
            int post = i;
            if (survey.responses().stream()
                    .anyMatch(one -> one.value().get(post).hidden())) {
                throw Failure.rejected(whyHidden(posts.get(post)));
            }
            agreements.put(posts.get(post), Agreement.of(survey.responses(), all -> all.get(post)));
        }
        return new VectorComparison(survey, NodeNames.labels(survey.responses()), agreements);
    }

    static String whyHidden(String post) {
        return "the count of " + Text.printable(post) + " is hidden, so the nodes cannot be compared: act as the post's"
                + " author, or run '" + Shell.program() + " cluster wait --converged' with each node's --admin";
    }

    private static NodeResponse<List<PostVector>> vectors(NodeClient node, List<String> posts) {
        List<NodeResponse<PostVector>> all = posts.stream().map(node::vector).toList();
        return all.get(0).map(first -> all.stream().map(NodeResponse::value).toList());
    }

    boolean agree() {
        return survey.isComplete() && differing() == 0 && objections().isEmpty();
    }

    private List<String> objections() {
        return DataCopy.objections(
                nodes,
                survey.responses().stream()
                        .map(response -> response.value().get(0))
                        .map(vector -> new DataCopy(vector.clusterId(), vector.joining()))
                        .toList());
    }

    private long differing() {
        return posts.values().stream().filter(one -> !one.agree()).count();
    }

    boolean missesOnly(Set<URI> seen) {
        return survey.missing().stream().allMatch(one -> seen.contains(one.url()));
    }

    Map<String, Object> json(Duration waited) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("agree", agree());
        json.put("waited_ms", waited.toMillis());
        json.put("nodes", nodes);
        json.put("posts", posts);
        json.put("unreachable", survey.missing());
        if (!objections().isEmpty()) {
            json.put("reasons", objections());
        }
        return json;
    }

    void print(Output output) {
        Table table = new Table("POST", "FIELD", nodes);
        posts.forEach((post, agreement) -> addRows(table, post, agreement));
        output.table(table);
        survey.printMissing(output);
        output.verdict(agree(), verdict());
    }

    private String verdict() {
        if (!objections().isEmpty()) {
            return Text.printable(String.join("; ", objections()));
        }
        String count = Text.count(posts.size(), "post");
        if (survey.isComplete()) {
            return differing() == 0
                    ? "all " + nodes.size() + " nodes agree on " + count
                    : "the nodes differ on " + differing() + " of " + count;
        }
        String responded =
                nodes.size() + " of " + (nodes.size() + survey.missing().size()) + " responded";
        if (nodes.size() == 1) {
            return responded + ": nothing to compare";
        }
        return responded
                + (differing() == 0 ? " and agree on " + count : " and differ on " + differing() + " of " + count);
    }

    private static void addRows(Table table, String post, Agreement agreement) {
        table.row(post, "count", agreement.counts().values());
        agreement.differing().forEach((replica, entries) -> {
            List<String> cells = entries.values().stream()
                    .map(entry -> "+" + entry.likes() + " −" + entry.unlikes())
                    .toList();
            table.row(post, replica, cells);
        });
    }

    /**
     * A comparison of the vectors of one post. The maps by node are in the order of the nodes.
     *
     * @param counts the count that each node serves
     * @param differing the counter entries on which the nodes disagree, by replica and then by node
     */
    record Agreement(boolean agree, Map<String, Long> counts, Map<String, Map<String, ReplicaEntry>> differing) {
        static <T> Agreement of(List<NodeResponse<T>> responses, Function<T, PostVector> vectorOf) {
            List<String> nodes = NodeNames.labels(responses);
            Map<String, Long> counts = new LinkedHashMap<>();
            Map<String, Map<String, ReplicaEntry>> entries = new TreeMap<>();
            for (int i = 0; i < nodes.size(); i++) {
                String node = nodes.get(i);
                PostVector vector = vectorOf.apply(responses.get(i).value());
                counts.put(node, vector.count());
                vector.counterEntries()
                        .forEach((replica, entry) -> entries.computeIfAbsent(replica, first -> zeros(nodes))
                                .put(node, entry));
            }
            entries.values().removeIf(Agreement::areEqual);
            return new Agreement(entries.isEmpty() && areEqual(counts), counts, entries);
        }

        /** A node may omit the entry of a replica that has counted nothing. */
        private static Map<String, ReplicaEntry> zeros(List<String> nodes) {
            Map<String, ReplicaEntry> zeros = new LinkedHashMap<>();
            nodes.forEach(node -> zeros.put(node, new ReplicaEntry(0, 0)));
            return zeros;
        }

        private static boolean areEqual(Map<String, ?> byNode) {
            return Set.copyOf(byNode.values()).size() == 1;
        }
    }
}

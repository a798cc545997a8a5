package dev.likewise.cli.command;

import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.DataCopy;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeResponse;
import dev.likewise.cli.client.PostVector;
import dev.likewise.cli.client.PostVector.Agreement;
import dev.likewise.cli.client.PostVector.ReplicaEntry;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of {@code likewise vector --compare}.
 *
 * @param nodes the names of the nodes that responded
 * @param posts whether they agree on each post
 */
record VectorComparison(Survey<List<PostVector>> survey, List<String> nodes, Map<String, Agreement> posts) {
    /** @param seen collects the nodes that have responded */
    static VectorComparison of(List<NodeClient> nodes, CallerIdentity who, List<String> posts, Set<URI> seen) {
        Survey<List<PostVector>> survey = Survey.of(nodes, node -> vectors(node, who, posts));
        survey.responses().forEach(response -> seen.add(response.url()));
        NodeResponse.requireDistinct(survey.responses(), NodeResponse::label);
        Map<String, Agreement> agreements = new LinkedHashMap<>();
        for (int i = 0; i < posts.size(); i++) {
            int post = i;
            agreements.put(
                    posts.get(post),
                    Agreement.of(survey.responses().stream()
                            .map(response -> response.value().get(post))
                            .toList()));
        }
        return new VectorComparison(survey, NodeResponse.labels(survey.responses()), agreements);
    }

    private static NodeResponse<List<PostVector>> vectors(NodeClient node, CallerIdentity who, List<String> posts) {
        List<PostVector> vectors = new ArrayList<>();
        NodeResponse<PostVector> last = null;
        for (String post : posts) {
            last = node.vector(who, post);
            vectors.add(last.value());
        }
        if (last == null) {
            throw new IllegalArgumentException("posts: none (expected: at least one)");
        }
        return last.map(vector -> vectors);
    }

    boolean agree() {
        return survey.isComplete() && differing() == 0 && objections().isEmpty();
    }

    private List<String> objections() {
        return DataCopy.objections(
                nodes,
                survey.responses().stream()
                        .map(response -> response.value().get(0).copy())
                        .toList());
    }

    private long differing() {
        return posts.values().stream().filter(one -> !one.holds()).count();
    }

    boolean missesOnly(Set<URI> seen) {
        return survey.missing().stream()
                .allMatch(one -> seen.contains(one.node().url()));
    }

    Map<String, Object> json(Duration waited) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("agree", agree());
        json.put("waited_ms", waited.toMillis());
        json.put("nodes", nodes);
        Map<String, Object> byPost = new LinkedHashMap<>();
        posts.forEach((post, agreement) -> byPost.put(post, json(agreement)));
        json.put("posts", byPost);
        json.put("unreachable", survey.missingJson());
        if (!objections().isEmpty()) {
            json.put("reasons", objections());
        }
        return json;
    }

    private Map<String, Object> json(Agreement agreement) {
        Map<String, Object> entries = new LinkedHashMap<>();
        agreement
                .differing()
                .forEach(difference -> entries.put(
                        difference.replica(),
                        byNode(difference.counterEntries().stream()
                                .map(VectorComparison::json)
                                .toList())));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("agree", agreement.holds());
        json.put("counts", byNode(agreement.counts()));
        json.put("differing", entries);
        return json;
    }

    private Map<String, Object> byNode(List<?> values) {
        Map<String, Object> byNode = new LinkedHashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            byNode.put(nodes.get(i), values.get(i));
        }
        return byNode;
    }

    void print(Output output) {
        List<String> headings = new ArrayList<>(List.of("POST", "FIELD"));
        headings.addAll(nodes);
        Table table = new Table(headings);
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
        List<Object> row = new ArrayList<>(List.of(post, "count"));
        row.addAll(agreement.counts());
        table.row(row);
        for (Agreement.Difference difference : agreement.differing()) {
            List<Object> cells = new ArrayList<>(List.of(post, difference.replica()));
            cells.addAll(difference.counterEntries());
            table.row(cells);
        }
    }

    private static Map<String, Object> json(ReplicaEntry entry) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("likes", entry.likes());
        json.put("unlikes", entry.unlikes());
        return json;
    }
}

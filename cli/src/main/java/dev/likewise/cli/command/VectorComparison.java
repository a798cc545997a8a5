package dev.likewise.cli.command;

import dev.likewise.cli.client.DataCopy;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeClient.PostVector;
import dev.likewise.client.NodeClient.ReplicaEntry;
import dev.likewise.client.NodeResponse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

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
            agreements.put(
                    posts.get(post),
                    Agreement.of(survey.responses().stream()
                            .map(response -> response.value().get(post))
                            .toList()));
        }
        return new VectorComparison(survey, NodeNames.labels(survey.responses()), agreements);
    }

    private static NodeResponse<List<PostVector>> vectors(NodeClient node, List<String> posts) {
        List<PostVector> vectors = new ArrayList<>();
        NodeResponse<PostVector> last = null;
        for (String post : posts) {
            last = node.vector(post);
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
                        .map(response -> response.value().get(0))
                        .map(vector -> new DataCopy(vector.clusterId(), vector.joining()))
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
                .forEach(difference -> entries.put(difference.replica(), byNode(difference.counterEntries())));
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
            difference.counterEntries().forEach(entry -> cells.add("+" + entry.likes() + " −" + entry.unlikes()));
            table.row(cells);
        }
    }

    /**
     * A comparison of the vectors of one post on several nodes.
     *
     * @param counts the count that each node serves
     * @param differing the counter entries on which the nodes disagree
     */
    record Agreement(List<Long> counts, List<Difference> differing) {
        /**
         * A counter entry on which the nodes disagree.
         *
         * @param counterEntries one for each node, in the order of the nodes
         */
        record Difference(String replica, List<ReplicaEntry> counterEntries) {}

        /** @param vectors one for each node */
        static Agreement of(List<PostVector> vectors) {
            Set<String> replicas = new TreeSet<>();
            vectors.forEach(vector -> replicas.addAll(vector.counterEntries().keySet()));
            List<Difference> differing = new ArrayList<>();
            for (String replica : replicas) {
                // A node may omit the entry of a replica that has counted nothing.
                Difference difference = new Difference(
                        replica,
                        vectors.stream()
                                .map(vector -> vector.counterEntries().getOrDefault(replica, new ReplicaEntry(0, 0)))
                                .toList());
                if (new HashSet<>(difference.counterEntries()).size() > 1) {
                    differing.add(difference);
                }
            }
            return new Agreement(vectors.stream().map(PostVector::count).toList(), differing);
        }

        boolean holds() {
            return differing.isEmpty() && new HashSet<>(counts).size() <= 1;
        }
    }
}

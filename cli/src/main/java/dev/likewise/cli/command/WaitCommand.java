package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.DataCopy;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.Digests;
import dev.likewise.client.Admin.ShardDigest;
import dev.likewise.client.AdminClient;
import dev.likewise.client.NodeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise cluster wait}. */
@Command(
        name = "wait",
        description = "Waits until all given nodes have joined the same cluster and have equal digests for all shards."
                + " After --timeout (default: 30s) it shows the differences and exits with status 1.",
        footer = {
            "",
            "Examples:",
            "  likewise cluster wait --converged --admin http://127.0.0.1:7080 --admin http://127.0.0.1:7081",
            "  likewise cluster wait --converged --timeout 2m --admin 127.0.0.1:7080 --admin 127.0.0.1:7082"
        })
public final class WaitCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int DIGEST_CHARS_SHOWN = 12;

    @Option(names = "--converged", required = true, description = "Wait for convergence.")
    boolean converged;

    @Mixin
    AdminOptions admins;

    public WaitCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        List<AdminClient> nodes = admins.clients();
        if (nodes.size() < 2) {
            throw Failure.usage("cluster wait needs at least two nodes: specify --admin once for each");
        }
        Polling polling = new Polling(shell.time(), timeoutOr(TIMEOUT));
        Comparison comparison = polling.until(Comparison::isEqual, () -> Comparison.of(digests(nodes)));
        if (output.isJson()) {
            output.json(comparison.json(polling.waited()));
        } else {
            comparison.print(output, polling.waited());
        }
        return comparison.isEqual() ? ExitCode.OK : ExitCode.NO;
    }

    /** The digests of all shards, in the order of the nodes. */
    private static List<Digests> digests(List<AdminClient> nodes) {
        List<NodeResponse<Digests>> responses = Unreachable.callAll(nodes, AdminClient::digests);
        NodeNames.requireDistinct(responses, response -> response.value().replica());
        return responses.stream().map(NodeResponse::value).toList();
    }

    /**
     * Compares the nodes, shard by shard.
     *
     * @param nodes their replicas
     * @param shards how many shards the first node has
     * @param registers how many registers the first node has
     */
    private record Comparison(
            List<String> nodes, int shards, long registers, List<Difference> differences, List<String> objections) {
        /**
         * One value that is not the same on all nodes.
         *
         * @param what {@code registers}, {@code counter entries}, or {@code shard count}
         * @param values one for each node
         */
        private record Difference(int shard, String what, List<String> values) {}

        static Comparison of(List<Digests> digests) {
            List<List<ShardDigest>> nodes =
                    digests.stream().map(Digests::shards).toList();
            List<ShardDigest> first = nodes.get(0);
            List<Difference> differences = new ArrayList<>();
            compare(differences, 0, "shard count", nodes, shards -> "" + shards.size());
            if (differences.isEmpty()) {
                for (int i = 0; i < first.size(); i++) {
                    int shard = i;
                    compare(
                            differences,
                            shard,
                            "registers",
                            nodes,
                            shards -> shards.get(shard).registersDigest());
                    compare(
                            differences,
                            shard,
                            "counter entries",
                            nodes,
                            shards -> shards.get(shard).counterEntriesDigest());
                }
            }
            List<String> replicas = digests.stream().map(Digests::replica).toList();
            List<DataCopy> copies = digests.stream()
                    .map(node -> new DataCopy(node.clusterId(), node.joining()))
                    .toList();
            return new Comparison(
                    replicas,
                    first.size(),
                    first.stream().mapToLong(ShardDigest::registers).sum(),
                    differences,
                    DataCopy.objections(replicas, copies));
        }

        private static void compare(
                List<Difference> differences,
                int shard,
                String what,
                List<List<ShardDigest>> nodes,
                Function<List<ShardDigest>, String> value) {
            List<String> values = nodes.stream().map(value).toList();
            if (new HashSet<>(values).size() > 1) {
                differences.add(new Difference(shard, what, values));
            }
        }

        boolean isEqual() {
            return differences.isEmpty() && objections.isEmpty();
        }

        Map<String, Object> json(Duration waited) {
            List<Map<String, Object>> all = new ArrayList<>();
            for (Difference difference : differences) {
                Map<String, Object> values = new LinkedHashMap<>();
                for (int i = 0; i < nodes.size(); i++) {
                    values.put(nodes.get(i), difference.values().get(i));
                }
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("shard", difference.shard());
                one.put("what", difference.what());
                one.put("values", values);
                all.add(one);
            }
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("converged", isEqual());
            json.put("waited_ms", waited.toMillis());
            json.put("nodes", nodes);
            json.put("shards", shards);
            json.put("registers", registers);
            json.put("differences", all);
            if (!objections.isEmpty()) {
                json.put("reasons", objections);
            }
            return json;
        }

        void print(Output output, Duration waited) {
            String seconds = Text.seconds(waited);
            if (isEqual()) {
                output.verdict(
                        true,
                        nodes.size() + " nodes have converged: " + Text.count(shards, "shard") + ", "
                                + Text.count(registers, "register") + " (after " + seconds + ")");
                return;
            }
            List<String> headings = new ArrayList<>(List.of("SHARD", "FIELD"));
            headings.addAll(nodes);
            Table table = new Table(headings);
            for (Difference difference : differences) {
                List<Object> row = new ArrayList<>(List.of("" + difference.shard(), difference.what()));
                difference.values().forEach(value -> row.add(shortened(value)));
                table.row(row);
            }
            if (!differences.isEmpty()) {
                output.table(table);
            }
            objections.forEach(objection -> output.line(Text.printable(objection)));
            output.verdict(false, "not converged after " + seconds);
        }

        private static String shortened(String digest) {
            return digest.length() <= DIGEST_CHARS_SHOWN ? digest : digest.substring(0, DIGEST_CHARS_SHOWN) + "…";
        }
    }
}

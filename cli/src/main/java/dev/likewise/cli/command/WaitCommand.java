package dev.likewise.cli.command;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.DataCopy;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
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
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise cluster wait}. */
@Command(
        name = "wait",
        description =
                "Waits until all given nodes are running, have joined the same cluster and have equal digests for all shards."
                        + " After --timeout (default: 30s) it shows the differences and exits with status 1, or 3 if a node is unreachable.",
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

    @Override
    protected int run(Output output) {
        List<AdminClient> nodes = admins.clients();
        if (nodes.size() < 2) {
            throw Failure.usage("cluster wait needs at least two nodes: specify --admin once for each");
        }
        Polling polling = new Polling(shell.time(), timeoutOr(TIMEOUT));
        Supplier<List<Digests>> request =
                () -> polling.retry(() -> digests(nodes), outage -> output.note("waiting: " + outage.getMessage()));
        Comparison comparison =
                polling.until(Comparison::converged, () -> Comparison.of(request.get(), polling.waited()));
        if (output.isJson()) {
            output.json(comparison);
        } else {
            comparison.print(output);
        }
        return comparison.converged() ? ExitCode.OK : ExitCode.NO;
    }

    /** The digests of all shards, in the order of the nodes. */
    private static List<Digests> digests(List<AdminClient> nodes) {
        List<NodeResponse<Digests>> responses = Unreachable.callAll(nodes, AdminClient::digests);
        NodeNames.requireDistinct(responses, response -> response.value().replica());
        return responses.stream().map(NodeResponse::value).toList();
    }

    /**
     * The result of comparing the nodes, shard by shard.
     *
     * @param nodes their replicas
     * @param shards how many shards the first node has
     * @param registers how many registers the first node has
     * @param reasons see {@link DataCopy#objections}
     */
    private record Comparison(
            boolean converged,
            long waitedMs,
            List<String> nodes,
            int shards,
            long registers,
            List<Difference> differences,
            @JsonInclude(NON_EMPTY) List<String> reasons) {
        static Comparison of(List<Digests> digests, Duration waited) {
            List<String> nodes = digests.stream().map(Digests::replica).toList();
            List<DataCopy> copies = digests.stream()
                    .map(node -> new DataCopy(node.clusterId(), node.joining()))
                    .toList();
            List<String> reasons = DataCopy.objections(nodes, copies);
            List<Difference> differences = Difference.between(digests);
            List<ShardDigest> shards = digests.get(0).shards();
            long registers = shards.stream().mapToLong(ShardDigest::registers).sum();
            boolean converged = differences.isEmpty() && reasons.isEmpty();
            return new Comparison(converged, waited.toMillis(), nodes, shards.size(), registers, differences, reasons);
        }

        void print(Output output) {
            String seconds = Text.seconds(waitedMs / 1e3);
            if (converged) {
                output.verdict(
                        true,
                        nodes.size() + " nodes have converged: " + Text.count(shards, "shard") + ", "
                                + Text.count(registers, "register") + " (after " + seconds + ")");
                return;
            }
            if (!differences.isEmpty()) {
                Table table = new Table("SHARD", "FIELD", nodes);
                differences.forEach(one -> table.row("" + one.shard(), one.what(), one.shortened()));
                output.table(table);
            }
            reasons.forEach(reason -> output.line(Text.printable(reason)));
            output.verdict(false, "not converged after " + seconds);
        }
    }

    /**
     * One value that is not the same on all nodes.
     *
     * @param what {@code registers}, {@code counter entries}, or {@code shard count}
     * @param values by replica, in the order of the nodes
     */
    private record Difference(int shard, String what, Map<String, String> values) {
        static List<Difference> between(List<Digests> nodes) {
            Difference count = new Difference(0, "shard count", new LinkedHashMap<>());
            nodes.forEach(
                    node -> count.values.put(node.replica(), "" + node.shards().size()));
            if (count.exists()) {
                return List.of(count);
            }
            List<Difference> all = new ArrayList<>();
            for (int shard = 0; shard < nodes.get(0).shards().size(); shard++) {
                all.add(of(shard, "registers", nodes, ShardDigest::registersDigest));
                all.add(of(shard, "counter entries", nodes, ShardDigest::counterEntriesDigest));
            }
            return all.stream().filter(Difference::exists).toList();
        }

        private static Difference of(
                int shard, String what, List<Digests> nodes, Function<ShardDigest, String> digest) {
            Map<String, String> values = new LinkedHashMap<>();
            nodes.forEach(node ->
                    values.put(node.replica(), digest.apply(node.shards().get(shard))));
            return new Difference(shard, what, values);
        }

        private boolean exists() {
            return new HashSet<>(values.values()).size() > 1;
        }

        List<String> shortened() {
            return values.values().stream()
                    .map(text ->
                            text.length() <= DIGEST_CHARS_SHOWN ? text : text.substring(0, DIGEST_CHARS_SHOWN) + "…")
                    .toList();
        }
    }
}

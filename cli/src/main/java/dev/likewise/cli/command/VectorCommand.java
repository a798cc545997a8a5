package dev.likewise.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.command.VectorComparison.Agreement;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeClient.PostVector;
import dev.likewise.client.NodeClient.RegionEntries;
import dev.likewise.client.NodeResponse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise vector}. */
@Command(
        name = "vector",
        description =
                "Shows the PN-counter vector of a post: the increments (P) and decrements (N) of each region. With"
                        + " several --url it shows one row per node and whether they agree. --json lists each replica.",
        footer = {
            "",
            "Examples:",
            "  likewise vector p1",
            "  likewise vector p1 --url http://127.0.0.1:8080 --url http://127.0.0.1:8081",
            "  likewise vector p1 --watch --every 500ms",
            "  likewise vector p1 p2 --compare --wait 10s --url 127.0.0.1:8080 --url 127.0.0.1:8081"
        })
public final class VectorCommand extends ClientCommand {
    private static final List<String> LEGEND = List.of(
            "",
            "P: likes that the region has counted. SUM is all P minus all N.",
            "N: unlikes, and retractions of likes that another replica also counted.");

    @Parameters(paramLabel = "POST", arity = "1..*", description = "The post, or several with --compare.")
    List<String> posts;

    @Option(
            names = "--compare",
            description = "Show the counter entries that differ between the nodes. Exits with status 1 if there are"
                    + " any, if a node is joining, or if the nodes are in different clusters.")
    boolean compare;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "0s",
            description = "With --compare, wait up to this time for the nodes to agree.")
    Duration atMost;

    @Option(names = "--watch", description = "Show each change until Ctrl-C.")
    boolean watch;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            defaultValue = "1s",
            description = "The poll interval of --watch (default: 1s).")
    Duration every;

    @Option(names = "--for", paramLabel = "TIME", description = "Stop watching after this time.")
    Duration watchFor;

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    private final Set<URI> unreachable = new HashSet<>();
    private String post;

    @Override
    protected int run(Output output) {
        rejectUnless(watch, "without --watch", "--every", "--for");
        rejectUnless(compare, "without --compare", "--wait");
        rejectUnless(!compare, "with --compare", "--watch");
        return compare ? compare(output) : show(output);
    }

    private int compare(Output output) {
        List<String> ids = checkPosts(posts);
        List<NodeClient> nodes = urls.nodes(identity);
        if (nodes.size() < 2) {
            throw Failure.usage("--compare needs at least two nodes: specify --url once for each");
        }
        Polling polling = new Polling(shell.time(), atMost);
        Set<URI> seen = new HashSet<>();
        // A node that has responded once may come back, whereas one that never has is probably a wrong URL.
        VectorComparison comparison =
                polling.until(one -> one.agree() || !one.missesOnly(seen), () -> VectorComparison.of(nodes, ids, seen));
        if (output.isJson()) {
            output.json(comparison.json(polling.waited()));
        } else {
            comparison.print(output);
        }
        comparison.survey().failIfIncomplete();
        return comparison.agree() ? ExitCode.OK : ExitCode.NO;
    }

    private int show(Output output) {
        if (posts.size() > 1) {
            throw Failure.usage("several posts are given: specify one, or add --compare");
        }
        post = checkId("post", posts.get(0));
        List<NodeClient> nodes = urls.nodes(identity);
        Survey<PostVector> survey = query(nodes);
        survey.missing().forEach(one -> unreachable.add(one.url()));
        print(survey, output);
        Polling watching = new Polling(shell.time(), watchFor == null ? Polling.FOREVER : watchFor);
        while (watch && !watching.isOver()) {
            shell.time().pause(every);
            survey = printIfChanged(nodes, survey, output);
        }
        survey.failIfIncomplete();
        return ExitCode.OK;
    }

    private Survey<PostVector> printIfChanged(List<NodeClient> nodes, Survey<PostVector> before, Output output) {
        Survey<PostVector> later = refresh(nodes, before, output);
        if (!counterEntries(later).equals(counterEntries(before))) {
            print(later, output);
        }
        return later;
    }

    private Survey<PostVector> query(List<NodeClient> nodes) {
        return Survey.of(nodes, node -> node.vector(post));
    }

    /**
     * Queries again and reports nodes that have become unreachable. Returns the previous responses if none responds.
     */
    private Survey<PostVector> refresh(List<NodeClient> nodes, Survey<PostVector> before, Output output) {
        try {
            Survey<PostVector> survey = query(nodes);
            survey.responses().forEach(response -> unreachable.remove(response.url()));
            survey.missing().forEach(one -> noteOnce(one.url(), one.why(), output));
            return survey;
        } catch (Failure e) {
            if (!e.isTemporary()) {
                throw e;
            }
            noteOnce(nodes.get(0).url(), e, output);
            nodes.forEach(node -> unreachable.add(node.url()));
            return before;
        }
    }

    private void noteOnce(URI url, Failure why, Output output) {
        if (unreachable.add(url)) {
            output.note(why.getMessage());
        }
    }

    /** Returns the values whose change is printed. They exclude the lag, which changes constantly. */
    private static List<Object> counterEntries(Survey<PostVector> survey) {
        return survey.responses().stream()
                .<Object>map(response -> List.of(
                        response.url(),
                        response.value().counterEntries(),
                        response.value().count()))
                .toList();
    }

    private void print(Survey<PostVector> survey, Output output) {
        List<NodeResponse<PostVector>> responses = survey.responses();
        boolean hidden = responses.size() > 1
                && responses.stream().anyMatch(one -> one.value().hidden());
        boolean agree = !hidden && Agreement.of(responses, vector -> vector).agree();
        if (output.isJson()) {
            List<NodeVector> vectors = responses.stream()
                    .map(one -> new NodeVector(one.url(), one.region(), one.node(), one.body()))
                    .toList();
            output.json(new Result(post, agree && survey.isComplete(), vectors, survey.missing()));
            return;
        }
        if (watch) {
            output.beginFrame();
        }
        printMatrix(responses, output);
        survey.printMissing(output);
        if (hidden) {
            output.verdict(false, VectorComparison.whyHidden(post));
        } else if (responses.size() > 1) {
            String all = survey.isComplete() ? "all " + responses.size() + " nodes agree" : "the others agree";
            String differ = survey.isComplete() ? "the nodes differ" : "the others differ";
            output.verdict(agree && survey.isComplete(), agree ? all : differ + ": add --compare to see where");
        }
    }

    /** Prints one row for each node, with a pair of columns for each region that has counted the post. */
    private void printMatrix(List<NodeResponse<PostVector>> responses, Output output) {
        Set<String> regions = new TreeSet<>();
        responses.forEach(response -> regions.addAll(response.value().regions().keySet()));
        List<String> headings = new ArrayList<>();
        regions.forEach(region -> headings.addAll(List.of("P(" + region + ")", "N(" + region + ")")));
        Table table = new Table("SEEN BY", headings, "SUM", "COUNT");
        List<String> notes = new ArrayList<>(regions.isEmpty() ? List.of() : LEGEND);
        for (NodeResponse<PostVector> response : responses) {
            PostVector vector = response.value();
            String where = post + " at " + response.label() + ": ";
            if (vector.hidden()) {
                notes.add(where + "count hidden");
                continue;
            }
            List<Long> entries = new ArrayList<>();
            for (String region : regions) {
                RegionEntries total = vector.regions().getOrDefault(region, new RegionEntries(0, 0, Map.of()));
                entries.addAll(List.of(total.likes(), total.unlikes()));
            }
            table.row(response.label(), entries, vector.raw(), vector.count());
            if (vector.baseCount() != 0) {
                notes.add(where + Text.count(vector.count(), "like") + ", with a base count of "
                        + Text.grouped(vector.baseCount()) + " (imported without users)");
            }
        }
        if (!table.isEmpty()) {
            output.table(table);
        }
        notes.forEach(output::line);
    }

    private record NodeVector(URI url, String region, String node, JsonNode vector) {}

    private record Result(String post, boolean agree, List<NodeVector> nodes, List<Survey.Missing> unreachable) {}
}

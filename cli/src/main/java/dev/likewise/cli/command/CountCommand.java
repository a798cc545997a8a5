package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.Counts;
import dev.likewise.cli.client.Counts.PostCountView;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeResponse;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise count}. */
@Command(
        name = "count",
        description = "Shows the like counts of posts, from the nearest node. Also shows reactions and the numbers of"
                + " comments and viewers, if there are any.",
        footer = {
            "",
            "-q prints only the numbers of likes, one per line.",
            "",
            "Examples:",
            "  likewise count p1",
            "  likewise count p1 p2 p3 --user u1",
            "  likewise count p1 p2 --likers --user u1",
            "  likewise count p1 -q --url http://127.0.0.1:8082"
        })
public final class CountCommand extends ClientCommand {
    /** An {@code as_of} before this time means that the node has never been in contact with some cluster member. */
    private static final Instant LONG_AGO = Instant.parse("2000-01-01T00:00:00Z");

    @Parameters(paramLabel = "POST", arity = "1..*", description = "The posts.")
    List<String> posts;

    @Option(
            names = "--likers",
            description = "Also show up to three likers: those whom the user follows, then the newest.")
    boolean likers;

    @Option(
            names = "--follows",
            split = ",",
            paramLabel = "USER",
            description = "The users to show first, instead of those in the relation follows. Implies --likers.")
    List<String> follows = new ArrayList<>();

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    public CountCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        List<String> names = checkPosts(posts);
        follows.forEach(user -> checkId("--follows", user));
        CallerIdentity who = identity.who();
        Nearest nearest = urls.nearest();
        NodeResponse<Map<String, PostCountView>> response = nearest.call(node -> {
            NodeResponse<Counts> counts = showsLikers()
                    ? node.countsWithLikers(who, names, follows)
                    : node.freshCounts(who, names, output.isJson() || !output.isQuiet());
            stalenessWarning(node, counts.value()).ifPresent(output::warning);
            return counts.map(Counts::posts);
        });
        print(response, who.isKnown(), output);
        return ExitCode.OK;
    }

    private boolean showsLikers() {
        return likers || !follows.isEmpty();
    }

    /** Returns a warning if the counts may be far off, which the user cannot tell from the numbers. */
    private Optional<String> stalenessWarning(NodeClient node, Counts counts) {
        if (counts.asOf().isPresent() && counts.asOf().get().isBefore(LONG_AGO)) {
            List<String> neverSeen = neverSeen(node);
            return Optional.of(
                    neverSeen.isEmpty()
                            ? "this node is joining or partitioned: it has not synchronized with the other regions yet, so"
                                    + " the counts may be far too low"
                            : "this node has never been in contact with " + String.join(", ", neverSeen)
                                    + ", so likes may be missing; "
                                    + "if its disk is permanently lost, as after a node was replaced, run '"
                                    + Shell.program() + " cluster retire " + neverSeen.get(0)
                                    + " --admin URL' with the admin port of any node");
        }
        return counts.behind().isEmpty() ? Optional.empty() : warningIfAllAreBehind(counts.behind(), node);
    }

    private static List<String> neverSeen(NodeClient node) {
        try {
            return node.neverSeen();
        } catch (Failure e) {
            // The general warning is enough.
            return List.of();
        }
    }

    private static Optional<String> warningIfAllAreBehind(List<String> behind, NodeClient node) {
        try {
            NodeResponse<Map<String, List<String>>> regions = node.regions();
            boolean all = regions.value().keySet().stream()
                    .allMatch(region -> region.equals(regions.region()) || behind.contains(region));
            if (!all) {
                return Optional.empty();
            }
            // A region is behind even if only the taps of one of its nodes are missing.
            String reason = node.linkedRegions().containsAll(behind)
                    ? "this node is missing recent taps from a node in "
                    : "this node is joining or partitioned: it receives nothing from ";
            return Optional.of(reason + String.join(", ", behind) + ", so the counts may be stale");
        } catch (Failure e) {
            // Show the counts even if this check fails.
            return Optional.empty();
        }
    }

    private void print(NodeResponse<Map<String, PostCountView>> response, boolean withLiked, Output output) {
        if (output.isJson()) {
            Map<String, Object> counts = new LinkedHashMap<>();
            response.value().forEach((post, counted) -> counts.put(post, counted.json()));
            output.json(Map.of("posts", counts));
        } else if (output.isQuiet()) {
            response.value()
                    .values()
                    .forEach(counted -> output.line(counted.hidden() ? "hidden" : "" + counted.count()));
        } else {
            output.table(table(response.value(), withLiked));
        }
    }

    /** Builds the table, with columns for reactions, comments and viewers only if some post has any. */
    private Table table(Map<String, PostCountView> counts, boolean withLiked) {
        Map<String, Function<PostCountView, Object>> entries = new LinkedHashMap<>();
        entries.put("COUNT", counted -> counted.hidden() ? "hidden" : (Object) counted.count());
        entries.put("SHOWN", PostCountView::display);
        if (withLiked) {
            entries.put("LIKED", counted -> counted.liked().orElse(false) ? "yes" : "no");
        }
        if (counts.values().stream().anyMatch(counted -> counted.comments() > 0)) {
            entries.put("COMMENTS", PostCountView::comments);
        }
        if (counts.values().stream().anyMatch(counted -> counted.viewers() > 0)) {
            entries.put("~VIEWERS", counted -> counted.hidden() ? "hidden" : (Object) counted.viewers());
        }
        if (counts.values().stream().anyMatch(PostCountView::hasReactions)) {
            entries.put("REACTIONS", counted -> reactions(counted.reactions()));
        }
        if (showsLikers()) {
            entries.put("LIKED BY", PostCountView::likedBy);
        }
        Table table = new Table(
                Stream.concat(Stream.of("POST"), entries.keySet().stream()).toList());
        counts.forEach((post, counted) -> {
            List<Object> row = new ArrayList<>(List.of(post));
            entries.values().forEach(entry -> row.add(entry.apply(counted)));
            table.row(row);
        });
        return table;
    }

    /** {@code 👍 12, ❤️ 1}. */
    static String reactions(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(reaction -> reaction.getKey() + " " + Text.grouped(reaction.getValue()))
                .collect(Collectors.joining(", "));
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeClient.Region;
import dev.likewise.client.NodeResponse;
import dev.likewise.client.PostLikes;
import dev.likewise.client.UserClient.Detail;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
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
            "-q prints only the numbers of likes, one per line. If a gateway cannot reach a cell, a count may be"
                    + " 'unavailable', and the command exits with status 3.",
            "",
            "Examples:",
            "  likewise count p1",
            "  likewise count p1 p2 p3 --user u1",
            "  likewise count p1 p2 --likers --user u1",
            "  likewise count p1 -q --url http://127.0.0.1:8082"
        })
public final class CountCommand extends ClientCommand {
    /** The first reaction, unless the setting {@code reactions} names another one. */
    private static final String PLAIN_LIKE = "👍";

    private static final String UNAVAILABLE = "unavailable";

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

    private record Counts(Map<String, Object> posts, Optional<Instant> asOf, List<String> behind) {}

    @Override
    protected int run(Output output) {
        List<String> names = checkPosts(posts);
        follows.forEach(user -> checkId("--follows", user));
        NodeResponse<Map<String, PostLikes>> lookup = urls.nearest(identity).call(node -> {
            NodeResponse<Map<String, PostLikes>> found = lookup(node, names, details(output));
            stalenessWarning(node, found.value().get(names.get(0))).ifPresent(output::warning);
            return found;
        });
        Optional<String> ignored = identity.ignoredIn(lookup);
        ignored.ifPresent(output::warning);
        print(lookup.value(), identity.isKnown() && ignored.isEmpty(), output);
        if (lookup.value().values().stream().anyMatch(post -> post.unavailable().contains("count"))) {
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    lookup.url() + " cannot reach a cell, so some counts are unavailable; try again later");
        }
        return ExitCode.OK;
    }

    /** Omits comments and viewers if the node has disabled them, because the user has not asked for them. */
    private NodeResponse<Map<String, PostLikes>> lookup(NodeClient node, List<String> names, List<Detail> details) {
        while (true) {
            try {
                return node.lookup(names, follows, details.toArray(Detail[]::new));
            } catch (Rejected e) {
                if (!details.removeIf(
                        detail -> detail != Detail.SAMPLE && detail.name().equalsIgnoreCase(e.feature()))) {
                    throw e;
                }
            }
        }
    }

    private List<Detail> details(Output output) {
        List<Detail> details = new ArrayList<>();
        if (output.isJson() || !output.isQuiet()) {
            details.addAll(List.of(Detail.REACTIONS, Detail.COMMENTS, Detail.VIEWERS));
        }
        if (showsLikers()) {
            details.add(Detail.SAMPLE);
        }
        return details;
    }

    private boolean showsLikers() {
        return likers || !follows.isEmpty();
    }

    /** Returns a warning if the counts may be far off, which the user cannot tell from the numbers. */
    private Optional<String> stalenessWarning(NodeClient node, PostLikes counts) {
        if (counts.asOf().isEmpty()) {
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
            return node.regions().value().stream()
                    .flatMap(region -> region.neverSeen().stream())
                    .toList();
        } catch (Failure e) {
            // The general warning is enough.
            return List.of();
        }
    }

    private static Optional<String> warningIfAllAreBehind(List<String> behind, NodeClient node) {
        try {
            NodeResponse<List<Region>> regions = node.regions();
            boolean all = regions.value().stream()
                    .map(Region::region)
                    .allMatch(region -> region.equals(regions.region()) || behind.contains(region));
            if (!all) {
                return Optional.empty();
            }
            List<String> linked = regions.value().stream()
                    .filter(region -> region.state().equals(Optional.of("up")))
                    .map(Region::region)
                    .toList();
            // A region is behind even if only the taps of one of its nodes are missing.
            String reason = linked.containsAll(behind)
                    ? "this node is missing recent taps from a node in "
                    : "this node is joining or partitioned: it receives nothing from ";
            return Optional.of(reason + String.join(", ", behind) + ", so the counts may be stale");
        } catch (Failure e) {
            // Show the counts even if this check fails.
            return Optional.empty();
        }
    }

    private void print(Map<String, PostLikes> counts, boolean hasUser, Output output) {
        if (output.isJson()) {
            Map<String, Object> json = new LinkedHashMap<>();
            counts.forEach((post, counted) -> json.put(post, json(counted, hasUser)));
            PostLikes oldest = Collections.min(
                    counts.values(), Comparator.comparing(one -> one.asOf().orElse(Instant.MIN)));
            output.json(new Counts(json, oldest.asOf(), oldest.behind()));
        } else if (output.isQuiet()) {
            counts.values()
                    .forEach(counted ->
                            output.line(shown(counted, "count", counted.count()).toString()));
        } else {
            output.table(table(counts, hasUser));
        }
    }

    /** Omits reactions, comments and viewers if there are none. */
    private static Map<String, Object> json(PostLikes post, boolean hasUser) {
        Map<String, Object> json = new LinkedHashMap<>();
        if (post.hidden()) {
            json.put("hidden", true);
        } else if (post.count().isPresent()) {
            json.put("count", post.count());
            json.put("display", post.display());
            json.put("approx", post.approx());
        }
        if (!post.unavailable().isEmpty()) {
            json.put("unavailable", post.unavailable());
        }
        if (hasUser && !post.unavailable().contains("liked")) {
            json.put("liked", post.liked());
        }
        if (!post.sample().isEmpty()) {
            json.put("sample", post.sample());
        }
        if (hasReactions(post)) {
            json.put("reactions", post.reactions());
        }
        if (!post.ownReactions().isEmpty()
                && (hasReactions(post) || !post.ownReactions().equals(List.of(PLAIN_LIKE)))) {
            json.put("mine", post.ownReactions());
        }
        if (post.commentCount().orElse(0) > 0) {
            json.put("comment_count", post.commentCount());
        }
        if (post.viewers().orElse(0) > 0) {
            json.put("viewers_approx", post.viewers());
        }
        return json;
    }

    /** Builds the table, with columns for reactions, comments and viewers only if some post has any. */
    private Table table(Map<String, PostLikes> counts, boolean hasUser) {
        Map<String, Function<PostLikes, Object>> entries = new LinkedHashMap<>();
        entries.put("COUNT", counted -> shown(counted, "count", counted.count()));
        entries.put("SHOWN", counted -> counted.display().orElse(""));
        if (hasUser) {
            entries.put(
                    "LIKED",
                    counted -> counted.unavailable().contains("liked") ? UNAVAILABLE : counted.liked() ? "yes" : "no");
        }
        if (counts.values().stream().anyMatch(counted -> counted.commentCount().orElse(0) > 0)) {
            entries.put("COMMENTS", counted -> shown(counted, "comments", counted.commentCount()));
        }
        if (counts.values().stream().anyMatch(counted -> counted.viewers().orElse(0) > 0)) {
            entries.put("~VIEWERS", counted -> shown(counted, "viewers", counted.viewers()));
        }
        if (counts.values().stream().anyMatch(CountCommand::hasReactions)) {
            entries.put("REACTIONS", counted -> reactions(counted.reactions()));
        }
        if (showsLikers()) {
            entries.put("LIKED BY", CountCommand::likedBy);
        }
        Table table = new Table("POST", entries.keySet());
        counts.forEach((post, counted) -> table.row(
                post,
                entries.values().stream().map(entry -> entry.apply(counted)).toList()));
        return table;
    }

    private static Object shown(PostLikes post, String name, OptionalLong number) {
        return number.isPresent() ? number.getAsLong() : post.unavailable().contains(name) ? UNAVAILABLE : "hidden";
    }

    /** Returns whether there is any reaction other than a plain like. */
    private static boolean hasReactions(PostLikes post) {
        return !post.reactions().isEmpty()
                && !post.reactions().equals(Map.of(PLAIN_LIKE, post.count().orElse(0)));
    }

    /** Returns a phrase such as {@code ann ❤️ (followed), bob and 4,200 others}, or "" without a sample. */
    private static String likedBy(PostLikes post) {
        String names = post.sample().stream()
                .map(liker -> liker.user()
                        + (liker.reaction().equals(PLAIN_LIKE) ? "" : " " + liker.reaction())
                        + (liker.followed() ? " (followed)" : ""))
                .collect(Collectors.joining(", "));
        if (!names.isEmpty() && post.unavailable().contains("count")) {
            return names + " and possibly others";
        }
        long others = post.count().orElse(0) - post.sample().size();
        return names.isEmpty() || others <= 0 ? names : names + " and " + Text.count(others, "other");
    }

    /** {@code 👍 12, ❤️ 1}. */
    static String reactions(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(reaction -> reaction.getKey() + " " + Text.grouped(reaction.getValue()))
                .collect(Collectors.joining(", "));
    }
}

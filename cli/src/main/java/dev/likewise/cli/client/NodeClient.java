package dev.likewise.cli.client;

import dev.likewise.cli.client.Counts.Counted;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.Change;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The public port of one node. Safe for all threads. Every call blocks, throws {@link Unreachable} or {@link Refused},
 * and can be repeated without harm.
 */
public final class NodeClient implements AutoCloseable {
    /** The most posts of one lookup. */
    private static final int LOOKUP_POSTS_MAX = 200;

    /** The same for a lookup with comments. */
    private static final int LOOKUP_COMMENTED_POSTS_MAX = 50;

    private final Caller caller;

    public NodeClient(URI url, Duration timeout, Consumer<String> trace) {
        this(url, false, Trust.USUAL, timeout, trace);
    }

    /** @param assumed whether the URL is the default; errors then say how to start a node */
    public NodeClient(URI url, boolean assumed, Trust trust, Duration timeout, Consumer<String> trace) {
        this.caller = new Caller(url, "--url", assumed, trust, timeout, trace);
    }

    public URI url() {
        return caller.url();
    }

    /** Asks the node who it is: {@code node us/us-1 at http://us-1:8080}. The public port does not name the cluster. */
    public String describe() {
        return "node " + regions().label() + " at " + url();
    }

    /** Returns if the node answers. */
    public void ping() {
        caller.send(Who.ANONYMOUS.call("GET", "v1", "ping"));
    }

    /**
     * A like or an unlike.
     *
     * @param strict whether the node refuses, with 409, to unlike a post that is not liked
     */
    public Answer<TapAnswer> tap(Who who, String post, boolean like, boolean strict) {
        HttpCall call = who.call(like ? "POST" : "DELETE", "v1", "posts", post, "likes");
        if (strict) {
            call.withHeader("Prefer", "handling=strict");
        }
        return caller.send(call, TapAnswer::of);
    }

    /** A like with a reaction. It replaces the user's reaction. */
    public Answer<TapAnswer> react(Who who, String post, String reaction) {
        HttpCall call = who.call("POST", "v1", "posts", post, "likes");
        return caller.send(call.withJson(JsonText.of(Map.of("reaction", reaction))), TapAnswer::of);
    }

    /**
     * Sets one reaction on a post that allows several, and returns the counts of all.
     *
     * @param present false takes the reaction back
     */
    public Answer<Map<String, Long>> oneOfSeveralReactions(Who who, String post, String reaction, boolean present) {
        return caller.send(
                who.call(present ? "PUT" : "DELETE", "v1", "posts", post, "reactions", reaction), Counts::reactionsIn);
    }

    /** The calls for the comments of a post. */
    public CommentClient comments(Who who, String post) {
        return new CommentClient(caller, who, post);
    }

    /** The comments that wait for a moderator. */
    public Answer<CommentPage> queue(Who who, CommentPage.Place place) {
        return caller.send(place.in(who.call("GET", "v1", "moderation", "queue")), CommentPage::of);
    }

    /** A comment of any status, with its reports. Needs the scope {@code moderate}. */
    public Answer<CommentPage.Shown> review(Who who, String id) {
        return caller.send(who.call("GET", "v1", "moderation", "comments", id), CommentPage.Shown.class);
    }

    /**
     * Counts of posts in the given order, with {@code liked} if the user is known. Sends as many calls as necessary.
     */
    public Answer<Map<String, Counted>> counts(Who who, List<String> posts) {
        return freshCounts(who, posts, false).map(Counts::posts);
    }

    /**
     * The same with the age of the last counts. Posts are in the body, because an id in a query cannot have a comma.
     *
     * @param full whether to count reactions, comments and viewers too
     */
    public Answer<Counts> freshCounts(Who who, List<String> posts, boolean full) {
        int most = full ? LOOKUP_COMMENTED_POSTS_MAX : LOOKUP_POSTS_MAX;
        Map<String, Counted> all = new LinkedHashMap<>();
        Answer<Counts> last = null;
        for (int start = 0; start < posts.size(); start += most) {
            List<String> some = posts.subList(start, Math.min(posts.size(), start + most));
            HttpCall call = who.call("POST", "v1", "likes:lookup").withJson(JsonText.of(Map.of("posts", some)));
            last = caller.send(full ? call.withQuery("with", "reactions,comments,viewers") : call, Counts::of);
            all.putAll(last.value().posts());
        }
        if (last == null) {
            throw new IllegalArgumentException("posts: none (expected: at least one)");
        }
        return last.map(counts -> new Counts(all, counts.asOf(), counts.behind()));
    }

    /** The posts with the most likes in the last minute, as {@code GET /v1/trending} says. */
    public Answer<List<JsonObject>> trending(Who who, int limit) {
        return caller.send(
                who.call("GET", "v1", "trending").withQuery("limit", Integer.toString(limit)),
                json -> json.list("posts"));
    }

    /** Sends the user's views of posts, and returns how many the node has taken. */
    public Answer<Long> view(Who who, List<String> posts) {
        String lines = posts.stream()
                .map(post -> JsonText.of(Map.of("post", post)) + "\n")
                .collect(Collectors.joining());
        HttpCall call = who.call("POST", "v1", "views").withLines(lines.getBytes(StandardCharsets.UTF_8));
        return caller.send(call, json -> json.number("accepted"));
    }

    /** Which posts a known user likes. */
    public Answer<Map<String, Boolean>> liked(Who who, List<String> posts) {
        return counts(who, posts).map(counts -> {
            Map<String, Boolean> liked = new LinkedHashMap<>();
            counts.forEach((post, counted) -> liked.put(post, counted.liked().orElseThrow()));
            return liked;
        });
    }

    /** The users who like a post, by id. */
    public Page likers(Who who, String post, Optional<String> cursor, int limit) {
        return page(who.call("GET", "v1", "posts", post, "likers"), cursor, limit, "likers", "user");
    }

    /** The posts that the user likes, newest first. */
    public Page likes(Who who, Optional<String> cursor, int limit) {
        return page(who.call("GET", "v1", "me", "likes"), cursor, limit, "likes", "post");
    }

    private Page page(HttpCall call, Optional<String> cursor, int limit, String list, String name) {
        call.withQuery("limit", Integer.toString(limit));
        cursor.ifPresent(at -> call.withQuery("cursor", at));
        return caller.send(call, json -> Page.of(json, list, name)).value();
    }

    /**
     * One page of a list.
     *
     * @param next cursor of the next page; empty on the last page
     */
    public record Page(List<Entry> entries, Optional<String> next) {
        /**
         * One like in a list.
         *
         * @param name the id of the user or the post
         * @param at when it was liked, in RFC 3339
         */
        public record Entry(String name, String at) {}

        private static Page of(JsonObject json, String list, String name) {
            return new Page(
                    json.list(list).stream()
                            .map(entry -> new Entry(entry.text(name), entry.text("at")))
                            .toList(),
                    json.optionalText("next_cursor"));
        }
    }

    public Answer<PostVector> vector(Who who, String post) {
        return caller.send(who.call("GET", "v1", "posts", post, "vector"), PostVector::of);
    }

    /** The register of a user's like. */
    public Answer<Edge> edge(Who who, String post, String user) {
        return caller.send(who.call("GET", "v1", "posts", post, "edges", user), Edge::of);
    }

    /**
     * The changes of the whole cluster after a cursor.
     *
     * @param everything whether to read all relations, not only likes
     */
    public ChangesPage changes(Who who, String after, boolean everything) {
        return caller.sendForText(
                ofCluster(who, "changes", everything ? "everything" : "likes", Optional.of(after)), ChangesPage::of);
    }

    /**
     * One page of all registers. The cursor of the last page is for {@link #changes}.
     *
     * @param after the cursor of the page before; empty for the first page
     */
    public ChangesPage export(Who who, Optional<String> after, boolean everything) {
        return caller.sendForText(
                ofCluster(who, "export", everything ? "everything" : "likes", after), ChangesPage::of);
    }

    /**
     * The first page of an export that has all changes up to a cursor. A node that lacks some answers 503.
     *
     * @param notBefore a cursor for {@link #changes}
     */
    public ChangesPage exportNotBefore(Who who, String notBefore, boolean everything) {
        HttpCall call = ofCluster(who, "export", everything ? "everything" : "likes", Optional.empty());
        return caller.sendForText(call.withQuery("not_before", notBefore), ChangesPage::of);
    }

    /**
     * A page of the changes or of an export, as the node wrote it.
     *
     * @param route {@code changes} or {@code export}
     * @param of {@code likes}, {@code counts} or {@code everything}
     */
    public FeedPage lines(Who who, String route, String of, Optional<String> after) {
        return caller.sendForText(ofCluster(who, route, of, after), FeedPage::of);
    }

    private static HttpCall ofCluster(Who who, String route, String of, Optional<String> after) {
        HttpCall call = who.call("GET", "v1", route).withQuery("of", of);
        after.ifPresent(at -> call.withQuery("after", at));
        return call;
    }

    private static String cursor(HttpAnswer answer) {
        return answer.header("Likewise-Cursor")
                .orElseThrow(() -> new JsonException("no Likewise-Cursor in a page of the feed"));
    }

    private static long unreadableRows(HttpAnswer answer) {
        return answer.header("Likewise-Unreadable-Rows").map(Long::parseLong).orElse(0L);
    }

    private static boolean hasMore(HttpAnswer answer) {
        return answer.header("Likewise-More").orElse("").equals("true");
    }

    /**
     * @param more whether the next page is there now
     * @param isBehind whether the node lacks changes that are before the cursor
     * @param missingCells the cells whose changes a gateway could not read; empty if there are none
     * @param replicas only in an export: a hash of each replica that the cluster ever had
     * @param unreadableRows only in an export: how many rows the node has left out of this page
     */
    public record ChangesPage(
            List<Change> changes,
            String cursor,
            boolean more,
            boolean isBehind,
            String missingCells,
            List<String> replicas,
            long unreadableRows) {
        private static ChangesPage of(HttpAnswer answer) {
            return new ChangesPage(
                    Change.decode(answer.body()),
                    NodeClient.cursor(answer),
                    hasMore(answer),
                    answer.header("Likewise-Behind-Cursor").isPresent(),
                    answer.header("Likewise-Missing-Cells").orElse(""),
                    answer.header("Likewise-Replicas")
                            .map(all -> List.of(all.split(",")))
                            .orElse(List.of()),
                    NodeClient.unreadableRows(answer));
        }
    }

    /**
     * A page of the changes or of an export.
     *
     * @param lines one JSON object each, as the node wrote it
     * @param next the cursor for the next page
     * @param more whether the next page is available now
     * @param unreadableRows only in an export: how many rows the node has left out of this page
     */
    public record FeedPage(List<String> lines, String next, boolean more, long unreadableRows) {
        static FeedPage of(HttpAnswer answer) {
            return new FeedPage(
                    new String(answer.body(), StandardCharsets.UTF_8).lines().toList(),
                    cursor(answer),
                    hasMore(answer),
                    NodeClient.unreadableRows(answer));
        }
    }

    /** The regions that the node knows, with the URLs of their nodes. */
    public Answer<Map<String, List<String>>> regions() {
        return caller.send(Who.ANONYMOUS.call("GET", "v1", "regions"), json -> {
            Map<String, List<String>> regions = new LinkedHashMap<>();
            json.list("regions").forEach(region -> regions.put(region.text("region"), region.texts("http")));
            return regions;
        });
    }

    /** The node's own region, and the regions to which it has a link. */
    public List<String> linkedRegions() {
        return caller.send(
                        Who.ANONYMOUS.call("GET", "v1", "regions"),
                        json -> json.list("regions").stream()
                                .filter(region -> region.optionalText("state").equals(Optional.of("up")))
                                .map(region -> region.text("region"))
                                .toList())
                .value();
    }

    /** The members that the node waits for and has never heard from. */
    public List<String> unheard() {
        return caller.send(
                        Who.ANONYMOUS.call("GET", "v1", "regions"),
                        json -> json.list("regions").stream()
                                .flatMap(region -> region.texts("unheard").stream())
                                .toList())
                .value();
    }

    /** The base count of a post; 0 also if the node does not show it to this caller. */
    public long baseCount(Who who, String post) {
        try {
            return vector(who, post).value().baseCount();
        } catch (Refused e) {
            if (e.isTemporary()) {
                throw e;
            }
            return 0;
        }
    }

    @Override
    public void close() {
        caller.close();
    }

    /**
     * The result of a like or unlike.
     *
     * @param liked whether the user likes the post now
     * @param changed whether this tap changed it
     * @param superseded whether a newer tap stands instead
     * @param version of the tap
     * @param durability {@code region} if two nodes have the tap on disk, {@code node} if one has
     */
    public record TapAnswer(
            boolean liked, boolean changed, boolean superseded, Counted counted, String version, String durability) {
        static TapAnswer of(JsonObject json) {
            return new TapAnswer(
                    json.flag("liked"),
                    json.flag("changed"),
                    json.optionalFlag("superseded"),
                    Counted.of(json),
                    json.text("version"),
                    json.text("durability"));
        }
    }

    /**
     * The register of one like on one node.
     *
     * @param present whether the user likes the post
     * @param stamp of the last tap; empty if there never was one
     * @param at time of the last tap, in RFC 3339; empty without a stamp
     * @param credits what each replica has counted for this like; without zeros
     */
    public record Edge(boolean present, Optional<Stamp> stamp, String at, SortedMap<String, Long> credits) {
        /** The larger stamp wins; no stamp is the smallest. */
        public static final Comparator<Edge> BY_STAMP = Comparator.comparing(
                edge -> edge.stamp().orElse(null), Comparator.nullsFirst(Comparator.naturalOrder()));

        static Edge of(JsonObject json) {
            SortedMap<String, Long> credits = new TreeMap<>();
            JsonObject given = json.object("credits");
            given.members().keySet().forEach(replica -> credits.put(replica, given.number(replica)));
            return new Edge(
                    json.flag("present"),
                    json.optionalText("version").map(Edge::stamp),
                    json.optionalText("at").orElse(""),
                    credits);
        }

        private static Stamp stamp(String version) {
            try {
                return Stamp.parse(version);
            } catch (IllegalArgumentException e) {
                throw new JsonException(e.getMessage());
            }
        }

        /** Whether both registers are equal: a merge keeps or replaces a register as a whole. */
        public boolean isSameAs(Edge other) {
            return present == other.present && stamp.equals(other.stamp) && credits.equals(other.credits);
        }
    }
}

package dev.likewise.node.contract;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.testing.MemoryNode;
import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterPosition.OriginPosition;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Success cases and route-specific failures of the reads and settings on the public port. */
final class ReadCases {
    private static final String SESSION = "Likewise-Session";
    private static final String WITH_ALL = "with=reactions,comments,relations,viewers";
    /** The cursors that continue the lists of {@link NodeFixtures#likedByThree} after u1 and after p2. */
    private static final String LIKERS_CURSOR = cursorOfLongList("likes of p1");

    private static final String LIKES_CURSOR = "ATBRIMDyABAAcDK7c3GUHqopXA";

    private ReadCases() {}

    static Stream<ApiCase> all() {
        return Stream.of(counts(), pages(), streams(), sockets(), changes(), lists(), registers(), settings(), others())
                .flatMap(List::stream);
    }

    private static ApiCase forUser(ApiCase read) {
        return read.with("X-User-Id", "u1").with(SESSION, NodeFixtures.EMPTY_SESSION);
    }

    private static List<ApiCase> counts() {
        String template = "/v1/posts/{post}/likes";
        ApiCase count = ApiCase.of("a count", "GET", template, "/v1/posts/p1/likes");
        ApiCase mine = forUser(count.named("a count for a user").to("/v1/posts/p1/likes?user=u1"));
        ApiCase feed = mine.named("a count with all extras").to("/v1/posts/p1/likes?user=u1&" + WITH_ALL);
        return List.of(
                feed.after(NodeFixtures::discussed),
                feed.named("a hidden count with all extras")
                        .after(NodeFixtures::discussed)
                        .after(NodeFixtures::hidden),
                count.named("a count without extras").to("/v1/posts/p1/likes?with="),
                mine.after(NodeFixtures::likedByThree),
                mine.named("a count with a sample")
                        .to("/v1/posts/p1/likes?user=u1&with=sample&follows=u2")
                        .after(NodeFixtures::likedByThree),
                count.after(NodeFixtures::likedByThree),
                count.named("a high count").after(NodeFixtures::likedByMany),
                count.named("a hidden count").after(NodeFixtures::hidden),
                mine.named("a count for a user who hides counts").after(NodeFixtures::hiddenByViewer),
                mine.named("a count at a node that is behind the session").with(SESSION, NodeFixtures.AHEAD),
                count.named("a count that is not modified")
                        .with("If-None-Match", "*")
                        .gives(304),
                count.named("a count that hits an internal error")
                        .after(NodeFixtures::bug)
                        .rejected(500, "internal-error"));
    }

    private static List<ApiCase> pages() {
        ApiCase counts = ApiCase.of("counts", "GET", "/v1/likes", "/v1/likes?posts=p1,p%2C2");
        ApiCase mine = forUser(counts.named("counts for a user").to("/v1/likes?posts=p1,p2&user=u1"));
        ApiCase lookup = ApiCase.of("a lookup", "POST", "/v1/likes:lookup", "/v1/likes:lookup")
                .sendingJson("{\"posts\":[\"p1\",\"p2\"]}");
        ApiCase liked = ApiCase.of("a user's liked posts", "GET", "/v1/me/liked", "/v1/me/liked?posts=p1,p2&user=u1");
        return List.of(
                mine.named("counts with reactions and shares")
                        .to("/v1/likes?posts=p1,p2&user=u1&with=reactions,relations")
                        .after(NodeFixtures::liked),
                mine.named("a feed").to("/v1/likes?posts=p1,p2&" + WITH_ALL).after(NodeFixtures::discussed),
                counts.named("a feed of too many posts")
                        .to("/v1/likes?with=comments&posts="
                                + IntStream.rangeClosed(1, 51)
                                        .mapToObj(n -> "p" + n)
                                        .collect(Collectors.joining(",")))
                        .rejectedFor("posts"),
                mine.after(NodeFixtures::liked),
                mine.named("counts with samples")
                        .to("/v1/likes?posts=p1,p2&user=u1&with=sample&follows=u2")
                        .after(NodeFixtures::likedByThree),
                forUser(lookup.named("a lookup with reactions").to("/v1/likes:lookup?user=u1&with=reactions")),
                lookup.named("a lookup with samples")
                        .to("/v1/likes:lookup?with=sample")
                        .sendingJson("{\"posts\":[\"p1\"],\"follows\":[\"u2\"]}")
                        .after(NodeFixtures::likedByThree),
                counts,
                counts.named("hidden counts").after(NodeFixtures::hidden),
                mine.named("counts for a user who hides them").after(NodeFixtures::hiddenByViewer),
                mine.named("counts at a node that is behind the session").with(SESSION, NodeFixtures.AHEAD),
                forUser(lookup.named("a lookup for a user").to("/v1/likes:lookup?user=u1"))
                        .after(NodeFixtures::liked),
                lookup,
                ApiCase.of("warming", "POST", "/v1/posts:warm", "/v1/posts:warm")
                        .sendingJson("{\"posts\":[\"p1\",\"p2\"],\"seconds\":60}"),
                lookup.named("a lookup of a hidden count").after(NodeFixtures::hidden),
                forUser(liked.named("liked posts of a user who hides counts")).after(NodeFixtures::hiddenByViewer),
                forUser(liked).after(NodeFixtures::liked));
    }

    private static List<ApiCase> streams() {
        ApiCase one = ApiCase.of("a stream", "GET", "/v1/posts/{post}/likes/stream", "/v1/posts/p1/likes/stream");
        ApiCase many = ApiCase.of("streams", "GET", "/v1/likes/stream", "/v1/likes/stream?posts=p1,p%2C2");
        return List.of(
                one.named("a stream for a user")
                        .to("/v1/posts/p1/likes/stream?user=u1&with=comments,reactions")
                        .with("X-User-Id", "u1")
                        .with("Last-Event-ID", "7"),
                one.after(NodeFixtures::likedByMany),
                many.named("streams for a user")
                        .to("/v1/likes/stream?posts=p1,p2&user=u1&with=comments,reactions")
                        .with("X-User-Id", "u1")
                        .with("Last-Event-ID", "7"),
                many,
                one.named("a stream above the limit")
                        .on(TestNodes::withoutWatchers)
                        .rejected(503, "overloaded"));
    }

    private static List<ApiCase> sockets() {
        ApiCase open = ApiCase.of("a socket", "GET", "/v1/live", "/v1/live?user=u1&with=comments,reactions")
                .with("X-User-Id", "u1")
                .with("Upgrade", "websocket")
                .with("Connection", "Upgrade")
                .with("Sec-WebSocket-Version", "13")
                .with("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==")
                .with("Sec-WebSocket-Protocol", "likewise.v1")
                .gives(101);
        ApiCase plain = ApiCase.of("a request without an upgrade", "GET", "/v1/live", "/v1/live");
        return List.of(
                open,
                open.named("a socket from a foreign origin")
                        .with("Origin", "https://evil.example")
                        .rejected(403, "foreign-request"),
                plain.rejected(426, "upgrade-required"),
                plain.named("HEAD without an upgrade").by("HEAD").gives(426));
    }

    private static List<ApiCase> changes() {
        ApiCase changes = ApiCase.of(
                "changes",
                "GET",
                "/v1/changes",
                "/v1/changes?of=likes&after=0&limit=3&cell=main&users=00000000-ffffffff&slice=0/1");
        ApiCase followed = changes.named("followed changes").to("/v1/changes").with("Accept", "text/event-stream");
        ApiCase export = ApiCase.of(
                "an export",
                "GET",
                "/v1/export",
                "/v1/export?of=likes&limit=3&cell=main&users=00000000-ffffffff&slice=0/1&unsynced=false&not_before="
                        + feedCursor("changes", ClusterId.NONE, ClusterPosition.START.toBytes()) + "&after="
                        + exportCursor(0, 0, ""));
        ApiCase ranges = ApiCase.of("ranges", "GET", "/v1/changes/ranges", "/v1/changes/ranges?of=likes");
        String all = "?of=likes&users=00000000-ffffffff&slice=0/1";
        ApiCase postedChanges = ApiCase.of("changes by POST", "POST", "/v1/changes", "/v1/changes" + all)
                .sendingJson("{\"after\":\"0\"}");
        ApiCase postedExport = ApiCase.of("an export by POST", "POST", "/v1/export", "/v1/export" + all)
                .sendingJson("{\"after\":\"" + exportCursor(0, 0, "") + "\",\"not_before\":\""
                        + feedCursor("changes", ClusterId.NONE, ClusterPosition.START.toBytes()) + "\"}");
        String foreign = feedCursor("changes", new ClusterId(1), ClusterPosition.START.toBytes());
        return List.of(
                changes.with("Last-Event-ID", "0").after(NodeFixtures::hidden).after(NodeFixtures::likedByThree),
                followed.after(NodeFixtures::likedByThree),
                followed.named("followed counts").to("/v1/changes?of=counts").after(NodeFixtures::likedByThree),
                followed.named("followed changes, again").with("Last-Event-ID", "end"),
                followed.named("a follower above the limit")
                        .on(TestNodes::withoutFollowers)
                        .rejected(503, "overloaded"),
                changes.named("changed counts").to("/v1/changes?of=counts").after(NodeFixtures::likedByThree),
                changes.named("all changes").to("/v1/changes?of=everything").after(NodeFixtures::everyKindOfRegister),
                changes.named("changes at a node that is behind").to("/v1/changes?after=" + aheadCursor()),
                changes.named("changes that have been trimmed")
                        .after(NodeFixtures::likedByThree)
                        .after(NodeFixtures::trimmed)
                        .rejected(410, "events-gone"),
                changes.named("changes after a cursor of another route")
                        .to("/v1/changes?after=" + LIKES_CURSOR)
                        .rejectedFor("after"),
                changes.named("changes of half the users")
                        .to("/v1/changes")
                        .after(NodeFixtures::twoCells)
                        .rejected(421, "misdirected"),
                export.after(NodeFixtures::likedByThree),
                export.named("an export of another cell")
                        .to("/v1/export?cell=other")
                        .rejected(421, "misdirected"),
                export.named("an export at a node that is behind")
                        .to("/v1/export?not_before=" + aheadCursor())
                        .rejected(503, "not-readable"),
                export.named("a forged export of saves")
                        .to("/v1/export?after=" + exportCursor(0, Relation.NAMED_OF_POSTS, "saves:p\nu"))
                        .rejectedFor("after"),
                export.named("an export that another node began")
                        .to("/v1/export?after=" + exportCursor(1, 0, ""))
                        .rejected(410, "events-gone"),
                postedChanges.after(NodeFixtures::likedByThree),
                postedChanges
                        .named("changes by POST with the cursor in the query")
                        .to("/v1/changes?after=0")
                        .undocumented()
                        .rejectedFor("after"),
                postedChanges
                        .named("trimmed changes by POST")
                        .after(NodeFixtures::likedByThree)
                        .after(NodeFixtures::trimmed)
                        .rejected(410, "events-gone"),
                postedExport.after(NodeFixtures::likedByThree),
                postedExport
                        .named("an export by POST that another node began")
                        .sendingJson("{\"after\":\"" + exportCursor(1, 0, "") + "\"}")
                        .rejected(410, "events-gone"),
                postedExport
                        .named("an export by POST at a node that is behind")
                        .sendingJson("{\"not_before\":\"" + aheadCursor() + "\"}")
                        .rejected(503, "not-readable"),
                changes.named("changes of another cluster")
                        .to("/v1/changes?after=" + foreign)
                        .rejected(409, "wrong-cluster"),
                export.named("an export of another cluster")
                        .to("/v1/export?not_before=" + foreign)
                        .rejected(409, "wrong-cluster"),
                postedChanges
                        .named("changes of another cluster by POST")
                        .sendingJson("{\"after\":\"" + foreign + "\"}")
                        .rejected(409, "wrong-cluster"),
                postedExport
                        .named("an export of another cluster by POST")
                        .sendingJson("{\"not_before\":\"" + foreign + "\"}")
                        .rejected(409, "wrong-cluster"),
                ranges,
                ranges.named("ranges at one cell").after(NodeFixtures::twoCells).rejected(421, "misdirected"),
                ranges.named("ranges of unknown content")
                        .to("/v1/changes/ranges?of=x")
                        .rejectedFor("of"),
                changes.named("changes of other users")
                        .to("/v1/changes?users=00000000-7fffffff")
                        .rejected(421, "misdirected"),
                changes.named("changes of no users")
                        .to("/v1/changes?users=00000001-00000000")
                        .rejectedFor("users"),
                changes.named("a slice beyond the last")
                        .to("/v1/changes?slice=4/4")
                        .rejectedFor("slice"),
                changes.named("a slice of counts")
                        .to("/v1/changes?of=counts&slice=0/4")
                        .rejectedFor("of"),
                changes.named("a cursor of another slice")
                        .to("/v1/changes?slice=0/2&after=" + aheadCursor())
                        .rejectedFor("after"));
    }

    private static String feedCursor(String feed, ClusterId cluster, byte[] position) {
        return new Cursor("feed")
                .encode(
                        feed,
                        ByteBuffer.allocate(Long.BYTES + position.length)
                                .putLong(cluster.value())
                                .put(position)
                                .array());
    }

    /** Returns a cursor into the first shard of an export whose first node had closed logs with this digest. */
    private static String exportCursor(long digest, int relation, String ids) {
        byte[] position = new ClusterPosition(new TreeMap<>(), new TreeSet<>(), digest).toBytes();
        ByteBuffer place = ByteBuffer.allocate(position.length + 3 + ids.length());
        place.put(position).putChar((char) 0).put((byte) relation).put(Ids.utf8(ids));
        return feedCursor("export of LIKES", ClusterId.NONE, place.array());
    }

    /** Returns a cursor that follows deltas of a replica that is unknown to the node. */
    private static String aheadCursor() {
        TreeMap<Long, List<OriginPosition>> open = new TreeMap<>();
        open.put(
                SubjectHash.of(MemoryNode.SELF.toString()),
                Collections.nCopies(MemoryNode.SHARDS, new OriginPosition(0, (char) 0)));
        open.put(1L, Collections.nCopies(MemoryNode.SHARDS, new OriginPosition(1, (char) 0)));
        return feedCursor("changes", ClusterId.NONE, new ClusterPosition(open, new TreeSet<>(), 0).toBytes());
    }

    /** Returns the cursor after the user u1, in a list that is sorted by id. */
    static String cursorOfLongList(String subject) {
        return new Cursor("test").encode("users in " + subject, Ids.utf8("\1" + "\0".repeat(Long.BYTES) + "u1"));
    }

    private static List<ApiCase> lists() {
        ApiCase likers = ApiCase.of(
                        "likers",
                        "GET",
                        "/v1/posts/{post}/likers",
                        "/v1/posts/p1/likers?user=u1&limit=1&cursor=" + LIKERS_CURSOR)
                .after(NodeFixtures::likedByThree);
        ApiCase likes = ApiCase.of(
                        "my likes", "GET", "/v1/me/likes", "/v1/me/likes?user=u1&limit=1&cursor=" + LIKES_CURSOR)
                .after(NodeFixtures::likedByThree);
        return List.of(
                likers.with("X-User-Id", "u1"),
                likers.named("the first likers").to("/v1/posts/p1/likers?user=u1"),
                likers.named("the likers with one reaction").to("/v1/posts/p1/likers?user=u1&reaction=%F0%9F%91%8D"),
                likers.named("hidden likers").after(NodeFixtures::hidden).to("/v1/posts/p1/likers?user=u1"),
                likers.named("likers without a user").to("/v1/posts/p1/likers").rejectedFor("user"),
                forUser(likes),
                likes.named("my first like").to("/v1/me/likes?user=u1&limit=1"),
                likes.named("my likes without a user").to("/v1/me/likes").rejectedFor("user"));
    }

    private static List<ApiCase> registers() {
        ApiCase register =
                ApiCase.of("a user's like", "GET", "/v1/posts/{post}/likers/{user}", "/v1/posts/p1/likers/u1");
        ApiCase vector = ApiCase.of("a vector", "GET", "/v1/posts/{post}/vector", "/v1/posts/p1/vector");
        return List.of(
                register.after(NodeFixtures::liked),
                register.named("a user's like that never existed"),
                vector.named("a vector for a user")
                        .with("X-User-Id", "u1")
                        .to("/v1/posts/p1/vector?user=u1")
                        .after(NodeFixtures::likedByThree),
                vector.named("a vector of a post that nobody liked"),
                vector.named("a vector during the initial sync").after(NodeFixtures::joining),
                vector.named("a hidden vector").after(NodeFixtures::hidden),
                vector.named("a vector for a user who hides counts")
                        .with("X-User-Id", "u1")
                        .after(NodeFixtures::hiddenByViewer));
    }

    private static List<ApiCase> settings() {
        ApiCase post = ApiCase.of("settings of a post", "GET", "/v1/posts/{post}/settings", "/v1/posts/p1/settings");
        ApiCase mine = ApiCase.of("my settings", "GET", "/v1/me/settings", "/v1/me/settings?user=u1");
        ApiCase putPost = post.by("PUT").sendingJson("{\"author\":\"ann\",\"hide_count\":true}");
        ApiCase putMine = mine.by("PUT").sendingJson("{\"hide_counts\":true}");
        return List.of(
                post.after(NodeFixtures::hidden),
                post.named("default settings"),
                putPost,
                putPost.named("settings without an author").sendingJson("{\"author\":null,\"hide_count\":false}"),
                putPost.named("settings whose write fails")
                        .after(NodeFixtures::failing)
                        .rejected(503, "outcome-unknown"),
                mine.with("X-User-Id", "u1"),
                mine.named("my settings without a user").to("/v1/me/settings").rejectedFor("user"),
                putMine.with("X-User-Id", "u1"),
                putMine.named("settings while the clock is wrong")
                        .after(NodeFixtures::clockWrong)
                        .rejected(503, "clock-rejected"));
    }

    private static List<ApiCase> others() {
        ApiCase description = ApiCase.of("the OpenAPI document", "GET", "/openapi.yaml", "/openapi.yaml");
        ApiCase module = ApiCase.of("the client module", "GET", "/likewise.js", "/likewise.js");
        ApiCase part = ApiCase.of("a submodule of the client", "GET", "/likewise/{module}", "/likewise/comments.js");
        ApiCase schema = ApiCase.of("the WebSocket message schema", "GET", "/live.schema.json", "/live.schema.json");
        return List.of(
                ApiCase.of("regions", "GET", "/v1/regions", "/v1/regions"),
                ApiCase.of("a ping", "GET", "/v1/ping", "/v1/ping").gives(204),
                description,
                description
                        .named("an OpenAPI document that is not modified")
                        .with("If-None-Match", "*")
                        .gives(304),
                part,
                part.named("a submodule that is not modified")
                        .with("If-None-Match", "*")
                        .gives(304),
                module,
                module.named("a client module that is not modified")
                        .with("If-None-Match", "*")
                        .gives(304),
                schema,
                schema.named("a schema that is not modified")
                        .with("If-None-Match", "*")
                        .gives(304));
    }
}

package dev.likewise.node.http;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterPosition.Mark;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads of the public port and settings, as they go well and as only they can go wrong. */
final class ReadCases {
    private static final String SESSION = "Likewise-Session";
    private static final String WITH_ALL = "with=reactions,comments,shares,viewers";
    /** Where the lists of {@link Givens#likedByThree} go on behind u1 and behind p2. */
    private static final String LIKERS_CURSOR = "AXUxLMuL3dn6PNo";

    private static final String LIKES_CURSOR = "ATBRIMDyABAAcDK7c3GUHqopXA";

    private ReadCases() {}

    static Stream<ApiCase> all() {
        return Stream.of(counts(), pages(), streams(), sockets(), changes(), lists(), registers(), settings(), others())
                .flatMap(List::stream);
    }

    private static ApiCase forUser(ApiCase read) {
        return read.with("X-User-Id", "u1").with(SESSION, Givens.EMPTY_SESSION);
    }

    private static List<ApiCase> counts() {
        String template = "/v1/posts/{post}/likes";
        ApiCase count = ApiCase.of("a count", "GET", template, "/v1/posts/p1/likes");
        ApiCase mine = forUser(count.named("a count for a user").to("/v1/posts/p1/likes?user=u1"));
        ApiCase feed = mine.named("a count with all else").to("/v1/posts/p1/likes?user=u1&" + WITH_ALL);
        return List.of(
                feed.after(Givens::discussed),
                feed.named("a count with several reactions").after(Givens::severalReactions),
                feed.named("a hidden count with all else")
                        .after(Givens::discussed)
                        .after(Givens::hidden),
                count.named("a count with nothing else").to("/v1/posts/p1/likes?with="),
                mine.after(Givens::likedByThree),
                count.after(Givens::likedByThree),
                count.named("a high count").after(Givens::likedByMany),
                count.named("a hidden count").after(Givens::hidden),
                mine.named("an unwanted count").after(Givens::unwanted),
                mine.named("a count that only the session knows").with(SESSION, Givens.AHEAD),
                count.named("a count that is known").with("If-None-Match", "*").gives(304),
                count.named("a count and a bug").after(Givens::bug).refused(500, "internal-error"));
    }

    private static List<ApiCase> pages() {
        ApiCase counts = ApiCase.of("counts", "GET", "/v1/likes", "/v1/likes?posts=p1,p%2C2");
        ApiCase mine = forUser(counts.named("counts for a user").to("/v1/likes?posts=p1,p2&user=u1"));
        ApiCase lookup = ApiCase.of("a lookup", "POST", "/v1/likes:lookup", "/v1/likes:lookup")
                .sendingJson("{\"posts\":[\"p1\",\"p2\"]}");
        ApiCase liked = ApiCase.of("what is liked", "GET", "/v1/me/liked", "/v1/me/liked?posts=p1,p2&user=u1");
        return List.of(
                mine.named("counts with reactions and shares")
                        .to("/v1/likes?posts=p1,p2&user=u1&with=reactions,shares")
                        .after(Givens::severalReactions),
                mine.named("a feed").to("/v1/likes?posts=p1,p2&" + WITH_ALL).after(Givens::discussed),
                counts.named("a feed of too many posts")
                        .to("/v1/likes?with=comments&posts="
                                + IntStream.rangeClosed(1, 51)
                                        .mapToObj(n -> "p" + n)
                                        .collect(Collectors.joining(",")))
                        .refusedFor("posts"),
                mine.after(Givens::liked),
                counts,
                counts.named("hidden counts").after(Givens::hidden),
                mine.named("unwanted counts").after(Givens::unwanted),
                mine.named("counts that only the session knows").with(SESSION, Givens.AHEAD),
                forUser(lookup.named("a lookup with reactions").to("/v1/likes:lookup?user=u1&with=reactions")),
                forUser(lookup.named("a lookup for a user").to("/v1/likes:lookup?user=u1"))
                        .after(Givens::liked),
                lookup,
                ApiCase.of("warming", "POST", "/v1/posts:warm", "/v1/posts:warm")
                        .sendingJson("{\"posts\":[\"p1\",\"p2\"],\"seconds\":60}"),
                lookup.named("a hidden lookup").after(Givens::hidden),
                forUser(liked).after(Givens::liked));
    }

    private static List<ApiCase> streams() {
        ApiCase one = ApiCase.of("a stream", "GET", "/v1/posts/{post}/likes/stream", "/v1/posts/p1/likes/stream");
        ApiCase many = ApiCase.of("streams", "GET", "/v1/likes/stream", "/v1/likes/stream?posts=p1,p%2C2");
        return List.of(
                one.named("a stream for a user")
                        .to("/v1/posts/p1/likes/stream?user=u1&with=comments,reactions")
                        .with("X-User-Id", "u1")
                        .with("Last-Event-ID", "7"),
                one.after(Givens::likedByMany),
                many.named("streams for a user")
                        .to("/v1/likes/stream?posts=p1,p2&user=u1&with=comments,reactions")
                        .with("X-User-Id", "u1")
                        .with("Last-Event-ID", "7"),
                many,
                one.named("a stream too many").on(TestNodes::withoutWatchers).refused(503, "overloaded"));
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
        ApiCase plain = ApiCase.of("no socket", "GET", "/v1/live", "/v1/live");
        return List.of(
                open,
                open.named("a foreign page's socket")
                        .with("Origin", "https://evil.example")
                        .refused(403, "foreign-request"),
                plain.refused(426, "upgrade-required"),
                plain.named("no socket's head").by("HEAD").gives(426));
    }

    private static List<ApiCase> changes() {
        ApiCase changes = ApiCase.of("changes", "GET", "/v1/changes", "/v1/changes?of=likes&after=0&limit=3&cell=main");
        ApiCase followed = changes.named("followed changes").to("/v1/changes").with("Accept", "text/event-stream");
        ApiCase export = ApiCase.of(
                "an export",
                "GET",
                "/v1/export",
                "/v1/export?of=likes&limit=3&cell=main&unsynced=false&not_before="
                        + new Cursor("test").encode("changes", ClusterPosition.START.toBytes()) + "&after="
                        + exportCursor(0, 0, ""));
        return List.of(
                changes.with("Last-Event-ID", "0").after(Givens::hidden).after(Givens::likedByThree),
                followed.after(Givens::likedByThree),
                followed.named("followed counts").to("/v1/changes?of=counts").after(Givens::likedByThree),
                followed.named("followed changes, again").with("Last-Event-ID", "end"),
                followed.named("a follower too many")
                        .on(TestNodes::withoutFollowers)
                        .refused(503, "overloaded"),
                changes.named("changed counts").to("/v1/changes?of=counts").after(Givens::likedByThree),
                changes.named("all changes").to("/v1/changes?of=everything").after(Givens::everyKindOfRegister),
                changes.named("changes at a node that is behind").to("/v1/changes?after=" + aheadCursor()),
                changes.named("changes that are gone")
                        .after(Givens::likedByThree)
                        .after(Givens::trimmed)
                        .refused(410, "events-gone"),
                changes.named("changes after a cursor of another route")
                        .to("/v1/changes?after=" + LIKES_CURSOR)
                        .refusedFor("after"),
                changes.named("changes of half the users")
                        .to("/v1/changes")
                        .after(Givens::twoCells)
                        .refused(421, "misdirected"),
                export.after(Givens::likedByThree),
                export.named("an export of another cell")
                        .to("/v1/export?cell=other")
                        .refused(421, "misdirected"),
                export.named("an export at a node that is behind")
                        .to("/v1/export?not_before=" + aheadCursor())
                        .refused(503, "not-readable"),
                export.named("a forged export of saves")
                        .to("/v1/export?after=" + exportCursor(0, Relation.SAVE, "p\nu"))
                        .refusedFor("after"),
                export.named("an export that another node began")
                        .to("/v1/export?after=" + exportCursor(1, 0, ""))
                        .refused(410, "events-gone"));
    }

    /** A place in the first shard, of an export whose first node had closed logs with this digest. */
    private static String exportCursor(long digest, int relation, String ids) {
        byte[] position = new ClusterPosition(new TreeMap<>(), new TreeSet<>(), digest).toBytes();
        ByteBuffer place = ByteBuffer.allocate(position.length + 3 + ids.length());
        place.put(position).putChar((char) 0).put((byte) relation).put(Ids.utf8(ids));
        return new Cursor("test").encode("export of LIKES", place.array());
    }

    /** After records of a replica that the node has not heard of. */
    private static String aheadCursor() {
        TreeMap<Long, List<Mark>> open = new TreeMap<>();
        open.put(SubjectHash.of(FakeNode.SELF.toString()), Collections.nCopies(FakeNode.SHARDS, new Mark(0, (char) 0)));
        open.put(1L, Collections.nCopies(FakeNode.SHARDS, new Mark(1, (char) 0)));
        return new Cursor("test").encode("changes", new ClusterPosition(open, new TreeSet<>(), 0).toBytes());
    }

    private static List<ApiCase> lists() {
        ApiCase likers = ApiCase.of(
                        "likers",
                        "GET",
                        "/v1/posts/{post}/likers",
                        "/v1/posts/p1/likers?user=u1&limit=1&cursor=" + LIKERS_CURSOR)
                .after(Givens::likedByThree);
        ApiCase likes = ApiCase.of(
                        "my likes", "GET", "/v1/me/likes", "/v1/me/likes?user=u1&limit=1&cursor=" + LIKES_CURSOR)
                .after(Givens::likedByThree);
        return List.of(
                likers.with("X-User-Id", "u1"),
                likers.named("the first likers").to("/v1/posts/p1/likers?user=u1"),
                likers.named("hidden likers").after(Givens::hidden).to("/v1/posts/p1/likers?user=u1"),
                likers.named("likers for nobody").to("/v1/posts/p1/likers").refusedFor("user"),
                forUser(likes),
                likes.named("my first like").to("/v1/me/likes?user=u1&limit=1"),
                likes.named("nobody's likes").to("/v1/me/likes").refusedFor("user"));
    }

    private static List<ApiCase> registers() {
        ApiCase mine = ApiCase.of("my like", "GET", "/v1/me/likes/{post}", "/v1/me/likes/p1?user=u1");
        ApiCase register = ApiCase.of("an edge", "GET", "/v1/posts/{post}/edges/{user}", "/v1/posts/p1/edges/u1");
        ApiCase vector = ApiCase.of("a vector", "GET", "/v1/posts/{post}/vector", "/v1/posts/p1/vector");
        return List.of(
                forUser(mine).after(Givens::liked),
                mine.named("my like without a count").after(Givens::liked).after(Givens::hidden),
                mine.named("my like that only the session knows").with(SESSION, Givens.AHEAD),
                mine.named("no like of mine").refused(404, "not-found"),
                register.after(Givens::liked),
                register.named("an edge that never was"),
                vector.named("a vector for a user")
                        .with("X-User-Id", "u1")
                        .to("/v1/posts/p1/vector?user=u1")
                        .after(Givens::likedByThree),
                vector.named("a vector of a post that nobody liked"),
                vector.named("a hidden vector").after(Givens::hidden),
                vector.named("an unwanted vector").with("X-User-Id", "u1").after(Givens::unwanted));
    }

    private static List<ApiCase> settings() {
        ApiCase post = ApiCase.of("settings of a post", "GET", "/v1/posts/{post}/settings", "/v1/posts/p1/settings");
        ApiCase mine = ApiCase.of("my settings", "GET", "/v1/me/settings", "/v1/me/settings?user=u1");
        ApiCase putPost = post.by("PUT").sendingJson("{\"author\":\"ann\",\"hide_count\":true}");
        ApiCase putMine = mine.by("PUT").sendingJson("{\"hide_counts\":true}");
        return List.of(
                post.after(Givens::hidden),
                post.named("settings that nobody has made"),
                putPost,
                putPost.named("settings without an author").sendingJson("{\"author\":null,\"hide_count\":false}"),
                putPost.named("settings that got lost").after(Givens::failing).refused(503, "outcome-unknown"),
                mine.with("X-User-Id", "u1"),
                mine.named("nobody's settings").to("/v1/me/settings").refusedFor("user"),
                putMine.with("X-User-Id", "u1"),
                putMine.named("settings at a wrong clock")
                        .after(Givens::clockWrong)
                        .refused(503, "clock-refused"));
    }

    private static List<ApiCase> others() {
        ApiCase description = ApiCase.of("the description", "GET", "/openapi.yaml", "/openapi.yaml");
        ApiCase module = ApiCase.of("the client module", "GET", "/likewise.js", "/likewise.js");
        ApiCase part = ApiCase.of("a part of the client", "GET", "/likewise/{module}", "/likewise/comments.js");
        ApiCase schema = ApiCase.of("the schema of sockets", "GET", "/live.schema.json", "/live.schema.json");
        return List.of(
                ApiCase.of("regions", "GET", "/v1/regions", "/v1/regions"),
                ApiCase.of("a ping", "GET", "/v1/ping", "/v1/ping").gives(204),
                description,
                description
                        .named("a description that is known")
                        .with("If-None-Match", "*")
                        .gives(304),
                part,
                part.named("a part that is known").with("If-None-Match", "*").gives(304),
                module,
                module.named("a client module that is known")
                        .with("If-None-Match", "*")
                        .gives(304),
                schema,
                schema.named("a schema that is known")
                        .with("If-None-Match", "*")
                        .gives(304));
    }
}

package dev.likewise.node.contract;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Success cases and route-specific failures of comments and their moderation, on both ports. All comments are under the
 * post p1, and the caller is u1.
 */
public final class CommentCases {
    private static final String COMMENTS = "/v1/posts/{post}/comments";
    private static final String COMMENT = COMMENTS + "/{id}";
    private static final String UNDER_P1 = "/v1/posts/p1/comments";
    private static final String SETTINGS = "/v1/posts/p1/comment-settings";
    private static final String SESSION = "Likewise-Session";
    private static final String KEY = "Idempotency-Key";
    private static final String TEXT = "{\"text\":\"Nice!\"}";

    // The time in an id must be near the node's clock, so these cannot be constants.
    private final String earlier = id(1, 4);
    private final String top = id(0, 1);
    private final String reply = id(0, 2);
    private final String fresh = id(0, 3);

    private CommentCases() {}

    public static Stream<ApiCase> all() {
        CommentCases cases = new CommentCases();
        return Stream.of(
                        cases.additions(),
                        cases.pages(),
                        cases.reads(),
                        cases.edits(),
                        cases.likes(),
                        cases.pins(),
                        cases.reports(),
                        cases.verdicts(cases.call("a verdict", "PUT", "/status")),
                        cases.approvals(),
                        cases.verdicts(ApiCase.of(
                                "a verdict",
                                "PUT",
                                "/v1/moderation/comments/{id}/status",
                                "/v1/moderation/comments/" + cases.top + "/status?post=p1")),
                        cases.queue("/v1/moderation/queue"),
                        cases.review("/v1/moderation/comments/"),
                        cases.recent("/v1/moderation/comments"),
                        cases.appeals(),
                        cases.bans("/v1/moderation/bans"),
                        cases.banned(),
                        cases.changes(),
                        settings(),
                        list("/v1/me/blocked"),
                        list("/v1/me/restricted"),
                        words())
                .flatMap(List::stream);
    }

    /** Returns the id of a comment that was written some minutes ago. */
    public static String id(int minutesAgo, int number) {
        long millis = System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(minutesAgo);
        return new UUID(millis << 16 | 0x7000, Long.MIN_VALUE | number).toString();
    }

    private static Consumer<RunningNode> written(String user, String id) {
        return running -> running.send("POST", UNDER_P1, user, "{\"text\":\"First!\",\"id\":\"" + id + "\"}");
    }

    private static Consumer<RunningNode> responded(String user, String parent, String id) {
        return running -> running.send(
                "POST", UNDER_P1, user, "{\"text\":\"No.\",\"parent\":\"" + parent + "\",\"id\":\"" + id + "\"}");
    }

    /** Returns a setup step in which a user sends a request about a comment. */
    private static Consumer<RunningNode> done(String user, String method, String path, String json) {
        return running -> running.send(method, UNDER_P1 + "/" + path, user, json);
    }

    private static Consumer<RunningNode> set(String settings) {
        return running -> running.send("PUT", SETTINGS, "ann", settings);
    }

    private Consumer<RunningNode> deleted() {
        return done("u1", "DELETE", top, "");
    }

    private static ApiCase byU1(ApiCase call) {
        return call.with("X-User-Id", "u1").with(SESSION, NodeFixtures.EMPTY_SESSION);
    }

    /** Returns a request about the top comment, which does not exist yet. */
    private ApiCase call(String name, String method, String below) {
        return byU1(ApiCase.of(name, method, COMMENT + below, UNDER_P1 + "/" + top + below + "?user=u1"));
    }

    private List<ApiCase> additions() {
        ApiCase add = byU1(ApiCase.of("a comment", "POST", COMMENTS, UNDER_P1 + "?user=u1"))
                .sendingJson(TEXT)
                .gives(201);
        ApiCase withId = add.sendingJson("{\"text\":\"First!\",\"id\":\"" + top + "\"}");
        ApiCase keyed = add.with(KEY, "k");
        return List.of(
                keyed.named("a reply with all optional fields")
                        .after(written("u2", top))
                        .sendingJson("{\"text\":\"Yes.\",\"parent\":\"" + top + "\",\"id\":\"" + fresh
                                + "\",\"follower\":true}"),
                add,
                add.named("a reply to a reply")
                        .after(written("u2", top))
                        .after(responded("u3", top, reply))
                        .sendingJson("{\"text\":\"Yes.\",\"parent\":\"" + reply + "\"}"),
                add.named("a comment that the filter holds").on(() -> TestNodes.withSilentFilter("hold")),
                withId.named("a retried comment").after(written("u1", top)).gives(200),
                keyed.named("a comment retried with its idempotency key")
                        .after(running -> running.call(
                                "POST",
                                running.uri(UNDER_P1 + "?user=u1"),
                                TEXT,
                                "Content-Type",
                                "application/json",
                                KEY,
                                "k"))
                        .gives(200),
                keyed.named("a comment with the idempotency key of a like")
                        .after(NodeFixtures::keyUsed)
                        .rejected(422, "idempotency-key-reused"),
                withId.named("a comment with another user's id")
                        .after(written("u2", top))
                        .rejected(409, "conflict", "id"),
                add.named("a comment from the future")
                        .sendingJson("{\"text\":\"Hi\",\"id\":\"" + id(-600, 1) + "\"}")
                        .rejectedFor("id"),
                add.named("a comment with a random UUID")
                        .sendingJson("{\"text\":\"Hi\",\"id\":\"f81d4fae-7dec-41d0-a765-00a0c91e6bf6\"}")
                        .rejectedFor("id"),
                add.named("a reply to an unknown comment")
                        .sendingJson("{\"text\":\"Hi\",\"parent\":\"" + top + "\"}")
                        .rejected(404, "not-found", "parent"),
                add.named("a blank comment").sendingJson("{\"text\":\" \\n\"}").rejectedFor("text"),
                add.named("a comment with a control character")
                        .sendingJson("{\"text\":\"\\u001b[2J\"}")
                        .rejectedFor("text"),
                add.named("a comment with an unpaired surrogate")
                        .sendingJson("{\"text\":\"a\\ud800\"}")
                        .rejectedFor("text"),
                add.named("a comment above the size limit")
                        .sendingJson("{\"text\":\"" + "ä".repeat(5_001) + "\"}")
                        .rejectedFor("text"),
                add.named("a comment on a closed post")
                        .after(set("{\"comments\":\"off\"}"))
                        .rejected(403, "comments-closed"),
                add.named("a comment that the filter rejects")
                        .on(() -> TestNodes.withRejectingFilter(true))
                        .rejected(403, "rejected-by-filter"),
                add.named("a comment while the filter does not respond")
                        .on(() -> TestNodes.withSilentFilter("reject"))
                        .rejected(503, "dependency-unavailable"),
                add.named("a comment whose write fails")
                        .after(NodeFixtures::failing)
                        .rejected(503, "outcome-unknown"),
                ApiCase.of("a comment without a user", "POST", COMMENTS, UNDER_P1)
                        .sendingJson(TEXT)
                        .rejectedFor("user"));
    }

    private List<ApiCase> pages() {
        ApiCase page = ApiCase.of("comments", "GET", COMMENTS, UNDER_P1);
        ApiCase mine = byU1(page).after(written("u2", top));
        ApiCase replies = call("replies", "GET", "/replies");
        return List.of(
                mine.to(UNDER_P1 + "?user=u1&sort=top&follows=u2,u3&limit=1&cursor="),
                mine.named("the first of two comments")
                        .after(written("u3", fresh))
                        .to(UNDER_P1 + "?sort=new&limit=1"),
                mine.named("comments for a user who follows nobody").to(UNDER_P1 + "?follows="),
                page.named("no comments"),
                page.named("the marker of a deleted comment")
                        .after(written("u1", top))
                        .after(responded("u2", top, reply))
                        .after(deleted()),
                replies.to(replies.call().target() + "&limit=1&cursor=")
                        .after(written("u2", top))
                        .after(responded("u3", top, reply)),
                replies.named("replies to an unknown comment").rejected(404, "not-found"));
    }

    private List<ApiCase> reads() {
        ApiCase read = call("a comment", "GET", "");
        Session.Tap wrote = new Session.Tap(SubjectHash.of("~wrote:" + top), HybridTimestamp.ofMicros(1), true);
        return List.of(
                read.after(written("u2", top)),
                read.named("a comment for a user who hides counts")
                        .after(written("u2", top))
                        .after(NodeFixtures::hiddenByViewer),
                read.named("a pinned comment").after(written("u2", top)).after(done("ann", "PUT", top + "/pin", "")),
                read.named("another user's comment that awaits approval")
                        .after(set("{\"approve_first\":true}"))
                        .after(written("u2", top))
                        .rejected(404, "not-found"),
                read.named("a comment at a node that is behind the session")
                        .with(SESSION, SessionToken.encode("u1", Session.EMPTY.after(wrote)))
                        .rejected(503, "not-readable"));
    }

    private List<ApiCase> edits() {
        ApiCase edit = call("an edit", "PATCH", "").sendingJson(TEXT);
        ApiCase delete = call("a deletion", "DELETE", "").gives(204);
        String old = id(60, 1);
        return List.of(
                edit.after(written("u1", top)),
                edit.named("an edit of another user's comment")
                        .after(written("u2", top))
                        .rejected(403, "not-allowed"),
                edit.named("an edit after the edit window")
                        .to(UNDER_P1 + "/" + old)
                        .after(written("u1", old))
                        .rejected(403, "not-allowed"),
                edit.named("an edit of a deleted comment")
                        .after(written("u1", top))
                        .after(deleted())
                        .rejected(404, "not-found"),
                delete.after(written("u1", top)),
                delete.named("a repeated deletion").after(written("u1", top)).after(deleted()),
                delete.named("a deletion of another user's comment")
                        .after(written("u2", top))
                        .rejected(403, "not-allowed"),
                delete.named("a deletion of an unknown comment").rejected(404, "not-found"));
    }

    private List<ApiCase> likes() {
        ApiCase like = TapCases.withAllHeaders(call("a like", "PUT", "/like"));
        ApiCase unlike =
                TapCases.withAllHeaders(call("an unlike", "DELETE", "/like")).with("Prefer", "handling=strict");
        Session.Tap reacted =
                new Session.Tap(Session.hashOf(Subject.likesOfComment("p1", top)), Comment.timeIn(top), true, 1);
        Consumer<RunningNode> liked = done("u1", "PUT", top + "/like", "");
        return List.of(
                like.after(written("u2", top)).gives(201),
                like.named("a second like").after(written("u2", top)).after(liked),
                call("a late like", "PUT", "/like")
                        .after(written("u2", top))
                        .after(liked)
                        .with("Likewise-Tap-Age", "9"),
                call("a like that keeps the reaction in the session", "PUT", "/like")
                        .with("X-User-Id", "u1")
                        .after(written("u2", top))
                        .with(SESSION, SessionToken.encode("u1", Session.EMPTY.after(reacted))),
                like.named("a like by a user who hides counts")
                        .after(written("u2", top))
                        .after(running -> running.send("PUT", "/v1/me/settings", "u1", "{\"hide_counts\":true}"))
                        .gives(201),
                like.named("a like that is replayed after an unlike")
                        .after(written("u2", top))
                        .after(running -> running.call(
                                "PUT", running.uri(UNDER_P1 + "/" + top + "/like"), "", "X-User-Id", "u1", KEY, "k"))
                        .after(done("u1", "DELETE", top + "/like", ""))
                        .gives(201),
                like.named("a like of an unknown comment").rejected(404, "not-found"),
                like.named("a like with the idempotency key of another like")
                        .after(written("u2", top))
                        .after(NodeFixtures::keyUsed)
                        .rejected(422, "idempotency-key-reused"),
                like.named("a like whose idempotency key is in flight")
                        .after(written("u2", top))
                        .after(NodeFixtures::keyInFlight)
                        .rejected(409, "tap-in-flight"),
                unlike.after(written("u2", top)).after(liked),
                unlike.named("a strict unlike without a like").rejected(409, "not-liked"),
                unlike.named("an unlike with the idempotency key of a like")
                        .after(NodeFixtures::keyUsed)
                        .rejected(422, "idempotency-key-reused"));
    }

    private List<ApiCase> pins() {
        ApiCase pin = call("a pin", "PUT", "/pin").gives(204);
        return List.of(
                pin.after(written("u2", top)),
                pin.named("a pin of an unknown comment").rejected(404, "not-found"),
                pin.named("a pin of a reply")
                        .after(written("u2", earlier))
                        .after(responded("u3", earlier, top))
                        .rejected(409, "conflict"),
                pin.named("an unpin").by("DELETE"));
    }

    private List<ApiCase> reports() {
        ApiCase report = call("a report without a reason", "POST", "/reports").gives(204);
        return List.of(
                report.named("a report").after(written("u2", top)).sendingJson("{\"reason\":\"spam\"}"),
                report.after(written("u2", top)),
                report.named("a report of an unknown comment").rejected(404, "not-found"));
    }

    private List<ApiCase> verdicts(ApiCase call) {
        ApiCase verdict = call.sendingJson(
                "{\"status\":\"restricted\",\"version\":\"" + Comment.versionOf("First!") + "\",\"locked\":true}");
        return List.of(
                verdict.after(written("u2", top)),
                verdict.named("a release")
                        .after(written("u2", top))
                        .sendingJson("{\"status\":\"visible\",\"version\":\"" + Comment.versionOf("First!")
                                + "\",\"if_pending\":true}"),
                verdict.named("a verdict on an edited comment")
                        .after(written("u2", top))
                        .after(done("u2", "PATCH", top, TEXT))
                        .rejected(409, "conflict", "version"),
                verdict.named("a verdict on an unknown comment").rejected(404, "not-found"),
                verdict.named("a verdict on a deleted comment")
                        .after(written("u1", top))
                        .after(deleted())
                        .rejected(409, "conflict"));
    }

    private List<ApiCase> approvals() {
        String version = "\"version\":\"" + Comment.versionOf("First!") + "\"";
        return List.of(call("an approval of a locked comment without tokens", "PUT", "/status")
                .after(running ->
                        running.send("PUT", "/v1/posts/p1/settings", "u1", "{\"author\":\"u1\",\"hide_count\":false}"))
                .after(written("u2", top))
                .after(done("mod", "PUT", top + "/status", "{\"status\":\"restricted\"," + version + "}"))
                .sendingJson("{\"status\":\"visible\"," + version + "}")
                .rejected(403, "not-allowed"));
    }

    private List<ApiCase> queue(String path) {
        return List.of(
                ApiCase.of("an empty queue", "GET", path, path + "?limit=1&cursor="),
                ApiCase.of("a queue", "GET", path, path)
                        .after(written("u2", top))
                        .after(done("u1", "POST", top + "/reports", "{\"reason\":\"spam\"}")));
    }

    private List<ApiCase> review(String path) {
        ApiCase review =
                ApiCase.of("a comment that was edited after a report", "GET", path + "{id}", path + top + "?post=p1");
        return List.of(
                review.after(written("u2", top))
                        .after(done("u1", "POST", top + "/reports", "{\"reason\":\"spam\"}"))
                        .after(done("u2", "PATCH", top, TEXT)),
                review.named("a review of an unknown comment").rejected(404, "not-found"));
    }

    private Consumer<RunningNode> hidden() {
        return done(
                "mod",
                "PUT",
                top + "/status",
                "{\"status\":\"filtered\",\"version\":\"" + Comment.versionOf("First!") + "\"}");
    }

    private static Consumer<RunningNode> ban(String user) {
        return running -> running.send("PUT", "/v1/moderation/bans/" + user, "mod", "{}");
    }

    private List<ApiCase> recent(String path) {
        return List.of(
                ApiCase.of("no recent comments", "GET", path, path + "?author=u1&limit=1&cursor="),
                ApiCase.of("no copies", "GET", path, path + "?text_key=abc"),
                ApiCase.of("a reply with a hidden word", "GET", path, path)
                        .after(CommentCases::ownedByAnn)
                        .after(running -> running.send("PUT", "/v1/me/hidden-words", "ann", "{\"words\":[\"rude\"]}"))
                        .after(written("u2", top))
                        .after(running ->
                                running.send("POST", UNDER_P1, "u3", "{\"text\":\"rude\",\"parent\":\"" + top + "\"}")),
                ApiCase.of("an appealed comment of a banned user", "GET", path, path)
                        .after(written("u2", top))
                        .after(hidden())
                        .after(done("u2", "POST", top + "/appeal", "{\"reason\":\"a joke\"}"))
                        .after(ban("u2")));
    }

    private static void ownedByAnn(RunningNode running) {
        running.send("PUT", "/v1/posts/p1/settings", "ann", "{\"author\":\"ann\",\"hide_count\":false}");
    }

    private List<ApiCase> appeals() {
        ApiCase appeal = call("an appeal", "POST", "/appeal");
        ApiCase possible = appeal.after(written("u1", top)).after(hidden());
        return List.of(
                possible.sendingJson("{\"reason\":\"a joke\"}"),
                possible.named("an appeal without a reason"),
                possible.named("a second appeal")
                        .after(done("u1", "POST", top + "/appeal", ""))
                        .rejected(409, "conflict"),
                appeal.named("an appeal of an unknown comment").rejected(404, "not-found"),
                appeal.named("an appeal of another user's comment")
                        .after(written("u2", top))
                        .rejected(403, "not-allowed"));
    }

    private List<ApiCase> bans(String path) {
        ApiCase ban = ApiCase.of("a ban without an end", "PUT", path + "/{account}", path + "/u2");
        return List.of(
                ban.named("a ban").sendingJson("{\"until\":\"2100-01-01T00:00:00.000Z\"}"),
                ban.sendingJson("{}"),
                ban.named("a ban that has already ended")
                        .sendingJson("{\"until\":\"2020-01-01T00:00:00.000Z\"}")
                        .rejectedFor("until"),
                ban.named("lifting a ban").by("DELETE").gives(204),
                ban.named("a lift whose write fails")
                        .by("DELETE")
                        .after(NodeFixtures::failing)
                        .rejected(503, "outcome-unknown"),
                ApiCase.of("the first of two bans", "GET", path, path + "?limit=1&cursor=")
                        .after(ban("u2"))
                        .after(ban("u3")),
                ApiCase.of("the settings of a banned user", "GET", "/v1/me/settings", "/v1/me/settings?user=u2")
                        .after(running ->
                                running.send("PUT", path + "/u2", "mod", "{\"until\":\"2100-01-01T00:00:00.000Z\"}")),
                ApiCase.of("a page under a post with an author", "GET", COMMENTS, UNDER_P1)
                        .after(CommentCases::ownedByAnn));
    }

    private List<ApiCase> changes() {
        Body answer = new Comment(Comment.CommentStatus.VISIBLE, "u1", "Yes.", reply, 0).body(1);
        return List.of(ApiCase.of("changes of a thread", "GET", "/v1/changes", "/v1/changes?of=everything")
                .after(written("u2", top))
                .after(responded("u3", top, reply))
                .after(running -> {
                    running.node.put(new RegisterKey(Subject.replies("p1", top), fresh), 1, 1, answer);
                    running.node.put(new RegisterKey(Subject.likesOfComment("p1", top), "u1"), 1, 0, Body.NONE);
                }));
    }

    private List<ApiCase> banned() {
        return Stream.of(
                        byU1(ApiCase.of("a comment by a banned user", "POST", COMMENTS, UNDER_P1))
                                .sendingJson(TEXT),
                        call("a like by a banned user", "PUT", "/like"),
                        call("a report by a banned user", "POST", "/reports"))
                .map(call -> call.after(written("u2", top)).after(ban("u1")).rejected(403, "banned"))
                .toList();
    }

    private static List<ApiCase> settings() {
        ApiCase read = ApiCase.of("comment settings", "GET", "/v1/posts/{post}/comment-settings", SETTINGS);
        return List.of(
                read,
                read.by("PUT")
                        .to(SETTINGS + "?user=u1")
                        .with("X-User-Id", "u1")
                        .sendingJson("{\"comments\":\"followers\",\"approve_first\":true,\"deleted\":\"hide\"}"));
    }

    private static List<ApiCase> list(String path) {
        ApiCase put = ApiCase.of("adding a user to the list", "PUT", path + "/{other}", path + "/u2?user=u1")
                .with("X-User-Id", "u1")
                .gives(204);
        ApiCase page = ApiCase.of("an empty list", "GET", path, path + "?user=u1&limit=1&cursor=")
                .with("X-User-Id", "u1");
        return List.of(
                put,
                put.named("adding oneself to the list").to(path + "/u1").rejectedFor("other"),
                put.named("removing a user from the list").by("DELETE"),
                page,
                page.named("the first of two users")
                        .after(running -> running.send("PUT", path + "/u2", "u1", ""))
                        .after(running -> running.send("PUT", path + "/u3", "u1", "")));
    }

    private static List<ApiCase> words() {
        ApiCase read = ApiCase.of("hidden words", "GET", "/v1/me/hidden-words", "/v1/me/hidden-words?user=u1")
                .with("X-User-Id", "u1");
        ApiCase put = read.by("PUT").sendingJson("{\"words\":[\"spam\",\"buy now\"]}");
        return List.of(
                read,
                put,
                put.named("no hidden words").sendingJson("{\"words\":[]}"),
                put.named("a word without letters")
                        .sendingJson("{\"words\":[\"?!\"]}")
                        .rejectedFor("words"));
    }
}

package dev.likewise.node.http.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Receipts;
import dev.likewise.node.api.Session;
import dev.likewise.node.http.comments.Discussion.Row;
import dev.likewise.node.http.likes.Admission.Draft;
import dev.likewise.node.http.likes.KeyedLock;
import dev.likewise.node.http.likes.PostPolicy;
import dev.likewise.node.http.likes.RegisterWriter.Write;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.TapRoute;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.HttpCounters.CommentEvent;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * What the author of a comment does: add, edit, and like. Each route checks the request on the event loop, reads on a
 * read thread, and then writes.
 *
 * <p>A comment and the rows that point to it are in different shards, so they cannot be written together. The pointers
 * go first. A crash then leaves at most a pointer to nothing, and never a comment that an erasure or a moderator cannot
 * find.
 */
final class WriteRoutes {
    private static final String TEXT = "text";
    private static final String PARENT = "parent";
    private static final String FOLLOWER = "follower";

    private final Services services;
    private final Receipts receipts;
    private final AuthorRules rules;
    private final long editMillis;
    private final KeyedLock<Claim> claims = new KeyedLock<>();

    /** A user's idempotency key. */
    private record Claim(String user, ReceiptKey key) {}

    /** What a request for a new comment says. */
    private record Addition(
            Request request, Discussion discussion, String text, Optional<String> parent, Predicate<String> follows) {
        /** The same id for each retry, and another one for each other user, post or parent. */
        String idFor(long millis, String sent) {
            return CommentIds.derive(millis, discussion.viewer(), discussion.post(), parent.orElse(""), sent);
        }
    }

    /** @param editMillis how long after its time a comment can be edited */
    WriteRoutes(Services services, Receipts receipts, long editMillis) {
        this.services = services;
        this.receipts = receipts;
        this.rules = new AuthorRules(services.reader());
        this.editMillis = editMillis;
    }

    /** {@code POST /v1/posts/{post}/comments}. */
    void add(Request request, Responder responder) {
        String user = services.credentials().requireAccount(request);
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of(TEXT, PARENT, "id", FOLLOWER));
        Addition addition = new Addition(
                request,
                CommentsApi.discussion(services, request, user),
                text(body),
                id(body, PARENT),
                follows(request, body));
        // Only the application may have any id that it wants. A user could take the id of another user's comment.
        boolean trusted = request.caller().has(PostPolicy.WRITE_SCOPE);
        Optional<String> id =
                id(body, "id").map(sent -> trusted ? sent : addition.idFor(CommentIds.millis(sent), sent));
        Optional<ReceiptKey> key = TapRoute.key(request);
        if (id.isPresent()) {
            services.pool().run(responder, () -> addOnce(addition, id.get(), Optional.empty(), responder));
        } else if (key.isPresent()) {
            claims.acquire(
                    new Claim(user, key.get()),
                    responder,
                    releasing -> services.pool().run(releasing, () -> addByKey(addition, key.get(), releasing)));
        } else {
            String made = CommentIds.make(services.clock().instant());
            services.pool().run(responder, () -> add(addition, made, Optional.empty(), responder));
        }
    }

    private static Optional<String> id(JsonFields body, String field) {
        return body.has(field) ? body.idOrNull(field).map(text -> CommentIds.check(field, text)) : Optional.empty();
    }

    /** @throws ProblemException 400 if the text is blank, too long, or no plain text */
    private static String text(JsonFields body) {
        return CommentsApi.commentText(TEXT, body.text(TEXT));
    }

    /** The application knows the followers. Its token says so, or its own request does. */
    private Predicate<String> follows(Request request, JsonFields body) {
        boolean vouched = body.flag(FOLLOWER, false);
        if (vouched) {
            services.credentials().requireScope(request, PostPolicy.WRITE_SCOPE);
        }
        return author -> vouched || request.caller().scopes().contains("follows:" + author);
    }

    /**
     * Makes the id from the idempotency key and the time of the first try. The receipt keeps that time where a tap's
     * receipt has the count.
     */
    private void addByKey(Addition addition, ReceiptKey key, Responder responder) {
        String user = addition.discussion().viewer();
        long fingerprint = SubjectHash.of(String.join(
                "\0", "comment", addition.discussion().post(), addition.parent().orElse(""), addition.text()));
        Receipt receipt = receipts.find(user, key)
                .orElseGet(() -> new Receipt(
                        user,
                        key,
                        fingerprint,
                        new TapOutcome(
                                TapOutcome.Kind.CHANGED,
                                true,
                                Stamp.NEVER,
                                services.clock().millis())));
        if (receipt.fingerprint() != fingerprint) {
            throw TapService.keyReused(TapRoute.KEY_HEADER);
        }
        String id = addition.idFor(receipt.outcome().count(), key.high() + " " + key.low());
        addOnce(addition, id, Optional.of(receipt), responder);
    }

    /** Adds a comment whose id may exist already. */
    private void addOnce(Addition addition, String id, Optional<Receipt> receipt, Responder responder) {
        Discussion discussion = addition.discussion();
        if (!Discussion.keysOf(services.reader(), id).isEmpty()) {
            Row first = discussion.find(id).orElseThrow(WriteRoutes::idTaken);
            // The first try may not be durable yet. This write changes nothing, and ends when it is.
            write(addition, List.of(Write.change(first.key(), (old, stamp) -> Optional.empty())), responder);
            return;
        }
        long age = services.clock().millis() - CommentIds.millis(id);
        if (age < -CommentIds.AHEAD_MAX_MILLIS
                || age > Math.max(CommentIds.AHEAD_MAX_MILLIS, services.view().tapAgeLimitMillis())) {
            throw idOutOfTime();
        }
        add(addition, id, receipt, responder);
    }

    private void add(Addition addition, String id, Optional<Receipt> receipt, Responder responder) {
        Discussion discussion = addition.discussion();
        String user = discussion.viewer();
        Optional<Row> parent = addition.parent()
                .map(answered -> discussion
                        .findArrived(answered)
                        .filter(discussion::sees)
                        .orElseThrow(WriteRoutes::noParent));
        RegisterKey key = new RegisterKey(
                parent.map(row -> Subject.replies(row.top())).orElseGet(() -> Subject.comments(discussion.post())), id);
        String mention =
                parent.filter(Row::isReply).map(row -> row.comment().author()).orElse("");
        HybridTimestamp made = Comment.timeIn(id);
        Draft draft = draft(discussion, key, addition.text(), addition.follows());
        services.admission().admitText(addition.request(), draft, responder, status -> {
            List<Write> writes = new ArrayList<>();
            writes.add(new Write(new RegisterKey(Subject.writtenBy(user), id), true, Optional.empty(), receipt));
            writes.addAll(queueing(id, status));
            writes.add(Write.change(key, new Comment(status, user, addition.text(), mention, 0).add(made)));
            write(addition, writes, responder);
        });
    }

    private Draft draft(Discussion discussion, RegisterKey key, String text, Predicate<String> follows) {
        return new Draft(
                discussion.post(),
                discussion.author(),
                discussion.policy(),
                key,
                text,
                follows,
                () -> rules.statusOf(discussion, text));
    }

    /** @param writes the last one is that of the comment */
    private void write(Addition addition, List<Write> writes, Responder responder) {
        RegisterKey key = writes.get(writes.size() - 1).key();
        Discussion discussion = addition.discussion();
        services.writer().writeNow(addition.request(), responder, writes, result -> {
            // Nothing is there if the id's time is below the purge horizon.
            Row row = Row.of(key, result.register()).orElseThrow(WriteRoutes::idOutOfTime);
            if (row.status() != Status.DELETED && !discussion.isViewers(row)) {
                throw idTaken();
            }
            boolean created = result.kind() == TapResult.Kind.CHANGED;
            if (created) {
                services.counters().comments().count(CommentEvent.ADDED);
            }
            Session session = CommentsApi.sessionAfter(discussion, row, result);
            services.respondFromDisk(
                    responder,
                    () -> CommentsApi.answer(
                            created ? HttpResponseStatus.CREATED : HttpResponseStatus.OK, discussion, row, session));
        });
    }

    private static List<Write> queueing(String id, Status status) {
        return ModerationRoutes.needsVerdict(status) ? List.of(Write.set(RegisterKey.queued(id), true)) : List.of();
    }

    private static ProblemException noParent() {
        return ProblemException.field(ProblemType.NOT_FOUND, PARENT, "parent: no such comment under this post");
    }

    private static ProblemException idTaken() {
        return ProblemException.field(ProblemType.CONFLICT, "id", "id: another comment has it (expected: a new UUID)");
    }

    private static ProblemException idOutOfTime() {
        return ProblemException.field(
                "id",
                "id: its time is too far from the node's clock (expected: a new UUID, from a clock that is right; or no id)");
    }

    /** {@code PATCH /v1/posts/{post}/comments/{id}}. */
    void edit(Request request, Responder responder) {
        String user = services.credentials().requireAccount(request);
        Discussion discussion = CommentsApi.discussion(services, request, user);
        String id = CommentsApi.id(request);
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of(TEXT));
        String text = text(body);
        services.pool().run(responder, () -> {
            Row row = discussion.require(id, found -> discussion.isViewers(found) || discussion.seesLiving(found));
            requireEditable(discussion, row);
            // An edit needs no proof of following, because the comment has passed that check.
            Draft draft = draft(discussion, row.key(), text, author -> true);
            services.admission().admitText(request, draft, responder, status -> {
                List<Write> writes = new ArrayList<>(queueing(id, status));
                writes.add(Write.change(row.key(), whileVisible(Comment.edit(user, text, status))));
                services.writer().writeNow(request, responder, writes, result -> {
                    Row edited = CommentsApi.changed(row, result);
                    services.counters().comments().count(CommentEvent.EDITED);
                    services.respondFromDisk(
                            responder,
                            () -> CommentsApi.answer(HttpResponseStatus.OK, discussion, edited, discussion.session()));
                });
            });
        });
    }

    /** A moderator may hide the comment between the check and the write. */
    private static Change whileVisible(Change edit) {
        return (old, stamp) -> old.kind() == Status.VISIBLE.kind() ? edit.apply(old, stamp) : Optional.empty();
    }

    private void requireEditable(Discussion discussion, Row row) {
        if (!discussion.isViewers(row)) {
            throw new ProblemException(ProblemType.NOT_ALLOWED, "only its author can edit a comment");
        }
        if (row.status() != Status.VISIBLE) {
            // Otherwise an author could invalidate every verdict by editing while the comment is under review.
            throw new ProblemException(
                    ProblemType.NOT_ALLOWED, "only a visible comment can be edited; delete it and write a new one");
        }
        if (editMillis == 0 || services.clock().millis() - CommentIds.millis(row.id()) > editMillis) {
            throw new ProblemException(
                    ProblemType.NOT_ALLOWED,
                    "the time to edit this comment is over (it was " + TimeUnit.MILLISECONDS.toSeconds(editMillis)
                            + " s); delete it and write a new one");
        }
    }

    /** {@code PUT} and {@code DELETE /v1/posts/{post}/comments/{id}/like}. An unlike needs no comment. */
    void like(Request request, Responder responder) {
        Discussion discussion =
                CommentsApi.discussion(services, request, services.credentials().requireUser(request));
        String id = CommentsApi.id(request);
        boolean like = request.method().equals(HttpMethod.PUT);
        Runnable tap = new TapRoute(services, like)
                .prepare(request, responder, Subject.likesOfComment(id).id());
        if (!like) {
            tap.run();
            return;
        }
        services.pool().run(responder, () -> {
            discussion.require(id, discussion::seesLiving);
            tap.run();
        });
    }
}

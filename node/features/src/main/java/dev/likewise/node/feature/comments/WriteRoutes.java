package dev.likewise.node.feature.comments;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.feature.comments.CommentAdmission.Draft;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.KeyedLock;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.service.IdempotencyKeys;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.TapRoute;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardReader.PresentElement;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The routes that add, edit and like comments. Each validates the request on the event loop, reads on a read thread,
 * and then writes.
 */
public final class WriteRoutes {
    /** With an author's id appended, the scope of that author's followers. */
    private static final String FOLLOWER_SCOPE = "follows:";

    /**
     * A user's id keeps its time if that is at most this old. It covers the retries of a client that fails over, which
     * then get the same id even across a network partition (ADR 0034).
     */
    private static final long ID_AGE_MAX_MILLIS = 60_000;

    /** Likewise, if it is at most this far in the future. */
    private static final long ID_AHEAD_MAX_MILLIS = 5_000;

    /** How many of the newest comments {@link #earlierAttempt} searches in each list. */
    private static final int ATTEMPTS_SEARCHED = 100;

    private static final String TEXT = "text";
    private static final String PARENT = "parent";

    private final SharedServices shared;
    private final Services services;
    private final CommentAdmission admission;
    private final EnumCounters<CommentEvent> events;
    private final IdempotencyRecords idempotencyRecords;
    private final AuthorRules rules;
    private final long editMillis;
    private final ReplicaId self;
    private final KeyedLock<Claim> claims = new KeyedLock<>();

    /**
     * Identifies the retries of one new comment, which run one at a time so that only the first is charged.
     *
     * @param key the id in the request, or its idempotency key
     */
    public record Claim(String user, String key) {
        public static Claim of(String user, IdempotencyKey key) {
            return new Claim(user, textOf(key));
        }
    }

    public record CommentBody(
            String text,
            @JsonSetter(nulls = Nulls.AS_EMPTY) Optional<String> parent,
            @JsonSetter(nulls = Nulls.AS_EMPTY) Optional<String> id,
            boolean follower) {
        public CommentBody {
            parent = parent.map(sent -> CommentIds.check(PARENT, sent));
            id = id.map(sent -> CommentIds.check("id", sent));
        }
    }

    private record EditBody(String text) {}

    /** A parsed request to add a comment. */
    private record NewComment(
            Request request,
            Exchange exchange,
            Discussion discussion,
            String text,
            Optional<String> parent,
            Predicate<String> follows) {
        /** Derives an id that is the same for every retry, but differs for any other user, post or parent. */
        String idFor(long millis, String sent) {
            return CommentIds.derive(millis, discussion.viewer(), discussion.post(), parent.orElse(""), sent);
        }

        /** Gives an id a later time if it would sort before its parent. The result is the same on every node. */
        String afterParent(String id) {
            return parent.filter(other -> id.compareTo(other) < 0)
                    .map(other -> CommentIds.withTime(id, CommentIds.millis(other) + 1))
                    .orElse(id);
        }
    }

    /**
     * @param editMillis how long after its creation a comment can be edited
     */
    WriteRoutes(
            SharedServices shared,
            CommentAdmission admission,
            EnumCounters<CommentEvent> events,
            AuthorRules rules,
            ReplicaId self,
            IdempotencyRecords idempotencyRecords,
            long editMillis) {
        this.shared = shared;
        this.services = shared.services();
        this.admission = admission;
        this.events = events;
        this.idempotencyRecords = idempotencyRecords;
        this.rules = rules;
        this.editMillis = editMillis;
        this.self = self;
    }

    /** {@code POST /v1/posts/{post}/comments}. */
    void add(Request request, Exchange exchange) {
        String user = services.credentials().requireAccount(request);
        CommentBody body = JsonBody.read(request.body(), CommentBody.class);
        NewComment newComment = new NewComment(
                request,
                exchange,
                exchange.discussion(user),
                CommentText.commentText(TEXT, body.text()),
                body.parent(),
                follows(request, exchange.reader(), body.follower()));
        // Only the application may choose an id freely, because a user could take the id of another user's comment.
        boolean trusted = request.caller().has(Caller.POSTS_SCOPE);
        Optional<String> id = body.id();
        Optional<IdempotencyKey> key = TapRoute.idempotencyKey(request);
        if (id.isPresent() && trusted) {
            services.pool().run(exchange, () -> addIfAbsent(newComment, id.get(), Optional.empty(), exchange));
        } else if (id.isPresent()) {
            claims.acquire(
                    new Claim(user, id.get()),
                    exchange,
                    releasing -> services.pool().run(releasing, () -> addByUsersId(newComment, id.get(), releasing)));
        } else if (key.isPresent()) {
            claims.acquire(
                    Claim.of(user, key.get()),
                    exchange,
                    releasing -> services.pool().run(releasing, () -> addByKey(newComment, key.get(), releasing)));
        } else {
            String made = exchange.admittedId()
                    .orElseGet(() -> CommentIds.generate(services.clock().instant()));
            services.pool()
                    .run(exchange, () -> add(newComment, newComment.afterParent(made), Optional.empty(), exchange));
        }
    }

    /**
     * Returns a test of whether the user follows an author. Besides the relation, the application can assert that
     * as a scope in the user's token, or as a flag in its own request. The test may block.
     */
    private Predicate<String> follows(Request request, RegisterReader reader, boolean asserted) {
        if (asserted) {
            services.credentials().requireScope(request, Caller.POSTS_SCOPE);
        }
        return author -> asserted
                || request.caller().scopes().contains(FOLLOWER_SCOPE + author)
                || (!author.isEmpty()
                        && shared.relations()
                                .isFollower(reader, request.caller().user(), author));
    }

    /**
     * Derives the id from the one that a user has sent. The time in an id orders and dates the comment, so the node
     * replaces one that is far from its own, whether it comes from a wrong clock, an offline client or an attacker.
     */
    private void addByUsersId(NewComment newComment, String sent, Responder responder) {
        String derived = newComment.idFor(CommentIds.millis(sent), sent);
        String earlier = earlierAttempt(newComment, derived).orElseGet(() -> newComment.afterParent(derived));
        if (!respondIfPresent(newComment, earlier, responder)) {
            long now = millisOf(newComment);
            long age = now - CommentIds.millis(sent);
            String id = age >= -ID_AHEAD_MAX_MILLIS && age <= ID_AGE_MAX_MILLIS
                    ? derived
                    : CommentIds.withTime(derived, now);
            add(newComment, newComment.afterParent(id), Optional.empty(), responder);
        }
    }

    /** Returns the time for a new id, which stays the same when a gateway repeats the request after admitting it. */
    private long millisOf(NewComment newComment) {
        return newComment.exchange().admittedId().map(CommentIds::millis).orElseGet(services.clock()::millis);
    }

    /**
     * Finds an earlier attempt whose time was replaced. It searches both the user's comments and those next to the new
     * one, because the former lack deleted comments, and on a busy post the latter reach back only briefly.
     */
    private Optional<String> earlierAttempt(NewComment newComment, String derived) {
        Discussion discussion = newComment.discussion();
        Subject siblings = new CommentWrites(discussion)
                .keyOf(derived, newComment.parent().flatMap(discussion::find))
                .subject();
        return Stream.concat(
                        shared
                                .reader()
                                .rowsOf(discussion.viewer(), Relation.WROTE, Optional.empty(), ATTEMPTS_SEARCHED)
                                .stream()
                                .map(row -> row.subject().id()),
                        shared.reader().elementsBefore(siblings, "", ATTEMPTS_SEARCHED).stream()
                                .map(PresentElement::element))
                .filter(other -> CommentIds.isSameRequest(derived, other))
                .findFirst();
    }

    /** Derives the id from the idempotency key and the time of the first attempt, which is the record's version. */
    private void addByKey(NewComment newComment, IdempotencyKey key, Responder responder) {
        String user = newComment.discussion().viewer();
        long fingerprint = SubjectHash.of(String.join(
                "\0",
                "comment",
                newComment.discussion().post(),
                newComment.parent().orElse(""),
                newComment.text()));
        IdempotencyRecord idempotencyRecord = idempotencyRecords
                .find(user, key)
                .orElseGet(() -> IdempotencyRecord.ofVersion(user, key, fingerprint, stampOf(newComment)));
        if (idempotencyRecord.fingerprint() != fingerprint) {
            throw IdempotencyKeys.keyReused(TapRoute.KEY_HEADER);
        }
        String id = newComment.idFor(idempotencyRecord.version().time().millis(), textOf(key));
        addIfAbsent(newComment, id, Optional.of(idempotencyRecord), responder);
    }

    private Stamp stampOf(NewComment newComment) {
        return new Stamp(HybridTimestamp.ofMicros(TimeUnit.MILLISECONDS.toMicros(millisOf(newComment))), self);
    }

    /** Comment ids are derived from this text, so it must not change. */
    private static String textOf(IdempotencyKey key) {
        return key.high() + " " + key.low();
    }

    /** Adds a comment unless its id already exists. */
    private void addIfAbsent(
            NewComment newComment, String id, Optional<IdempotencyRecord> idempotencyRecord, Responder responder) {
        if (respondIfPresent(newComment, newComment.afterParent(id), responder)) {
            return;
        }
        long age = services.clock().millis() - CommentIds.millis(id);
        if (age < -CommentIds.CLOCK_SKEW_MAX_MILLIS
                || age
                        > Math.max(
                                CommentIds.CLOCK_SKEW_MAX_MILLIS,
                                services.view().tapAgeLimitMillis())) {
            throw idTimeOutOfRange();
        }
        add(newComment, newComment.afterParent(id), idempotencyRecord, responder);
    }

    /** Responds to a retry with the comment that has this id. Returns false if there is none. */
    private boolean respondIfPresent(NewComment newComment, String id, Responder responder) {
        Optional<CommentRow> first = newComment.discussion().find(id);
        first.ifPresent(row -> {
            newComment.discussion().prepareResponse(row);
            // The first attempt may not be durable yet. This no-op write completes once it is.
            write(newComment, RegisterUpdate.change(row.key(), (old, stamp) -> Optional.empty()), responder);
        });
        return first.isPresent();
    }

    private void add(
            NewComment newComment, String id, Optional<IdempotencyRecord> idempotencyRecord, Responder responder) {
        Discussion discussion = newComment.discussion();
        Optional<CommentRow> parent = newComment
                .parent()
                .map(parentId -> discussion
                        .findConsistent(parentId)
                        .filter(discussion::canSee)
                        .orElseThrow(WriteRoutes::noParent));
        CommentWrites writes = new CommentWrites(discussion);
        String text = newComment.text();
        Draft draft =
                draft(discussion, writes.keyOf(id, parent), CommentWrites.replyTo(parent), text, newComment.follows());
        // The checks of the parent have already read the blocks that the response needs.
        discussion.prepareResponse();
        admission.admitText(
                newComment.request(),
                newComment.exchange(),
                draft,
                responder,
                comment -> write(newComment, writes.add(id, parent, comment).with(idempotencyRecord), responder));
    }

    private Draft draft(
            Discussion discussion, RegisterKey key, String replyTo, String text, Predicate<String> follows) {
        return new Draft(
                discussion.post(),
                discussion.author(),
                discussion.policy(),
                key,
                replyTo,
                text,
                follows,
                () -> rules.statusOf(discussion, key, replyTo, text));
    }

    private void write(NewComment newComment, RegisterUpdate write, Responder responder) {
        Discussion discussion = newComment.discussion();
        newComment.exchange().writer().writeNow(newComment.request(), responder, List.of(write), result -> {
            // The register is absent if the id's time is below the purge horizon.
            CommentRow row = CommentRow.of(write.key(), result.register()).orElseThrow(WriteRoutes::idTimeOutOfRange);
            if (row.status() != CommentStatus.DELETED && !discussion.isWrittenByViewer(row)) {
                throw idTaken();
            }
            boolean created = result.kind() == WriteResult.Kind.CHANGED;
            if (created) {
                events.count(CommentEvent.ADDED);
            }
            Session session = CommentRequests.sessionAfter(discussion, row, result);
            services.respondFromDisk(
                    responder,
                    () -> CommentRequests.response(
                            created ? HttpResponseStatus.CREATED : HttpResponseStatus.OK, discussion, row, session));
        });
    }

    private static ServiceException noParent() {
        return ServiceException.field(ErrorCode.NOT_FOUND, PARENT, "parent: no such comment under this post");
    }

    private static ServiceException idTaken() {
        return ServiceException.field(
                ErrorCode.CONFLICT, "id", "id: already used by another comment (expected: a new UUID)");
    }

    private static ServiceException idTimeOutOfRange() {
        return ServiceException.field(
                "id",
                "id: its time is too far from the node's clock (expected: a new UUID from an accurate clock, or no id)");
    }

    /** {@code PATCH /v1/posts/{post}/comments/{id}}. */
    void edit(Request request, Exchange exchange) {
        String user = services.credentials().requireAccount(request);
        Discussion discussion = exchange.discussion(user);
        String id = CommentRequests.id(request);
        EditBody body = JsonBody.read(request.body(), EditBody.class);
        String text = CommentText.commentText(TEXT, body.text());
        services.pool().run(exchange, () -> {
            CommentRow row = discussion.require(
                    id, found -> discussion.isWrittenByViewer(found) || discussion.canSeeUndeleted(found));
            requireEditable(discussion, row);
            // An edit skips the follower check, which the comment has already passed.
            Draft draft = draft(discussion, row.key(), row.comment().replyTo(), text, author -> true);
            discussion.prepareResponse(row);
            admission.admitText(request, exchange, draft, exchange, comment -> {
                List<RegisterUpdate> writes = List.of(new CommentWrites(discussion).edit(row, comment));
                exchange.writer().writeNow(request, exchange, writes, result -> {
                    if (result.kind() == WriteResult.Kind.SUPERSEDED) {
                        // A verdict may have hidden the comment since the check above.
                        CommentRow.of(row.key(), result.register())
                                .filter(stored -> stored.status() != CommentStatus.DELETED)
                                .ifPresent(stored -> requireEditable(discussion, stored));
                    }
                    CommentRow edited = CommentRequests.requireChanged(row, result);
                    events.count(CommentEvent.EDITED);
                    services.respondFromDisk(
                            exchange,
                            () -> CommentRequests.response(
                                    HttpResponseStatus.OK, discussion, edited, discussion.session()));
                });
            });
        });
    }

    private void requireEditable(Discussion discussion, CommentRow row) {
        if (!discussion.isWrittenByViewer(row)) {
            throw new ServiceException(ErrorCode.NOT_ALLOWED, "only its author can edit a comment");
        }
        if (row.status().apparent() != CommentStatus.VISIBLE) {
            // Otherwise an author could invalidate every verdict by editing while the comment is under review.
            throw new ServiceException(
                    ErrorCode.NOT_ALLOWED, "only a visible comment can be edited; delete it and write a new one");
        }
        if (editMillis == 0 || services.clock().millis() - CommentIds.millis(row.id()) > editMillis) {
            throw new ServiceException(
                    ErrorCode.NOT_ALLOWED,
                    "the edit window for this comment has expired (after " + TimeUnit.MILLISECONDS.toSeconds(editMillis)
                            + " s); delete it and write a new one");
        }
    }

    /**
     * {@code PUT} and {@code DELETE /v1/posts/{post}/comments/{id}/like}. An unlike does not require the comment to
     * exist.
     */
    void like(Request request, Exchange exchange) {
        Discussion discussion = exchange.discussion(services.credentials().requireUser(request));
        String id = CommentRequests.id(request);
        boolean like = request.method().equals(HttpMethod.PUT);
        Runnable tap = new TapRoute(shared, like)
                .prepare(request, exchange, Subject.likesOfComment(discussion.post(), id), discussion::hidesCounts);
        services.pool().run(exchange, () -> {
            if (like) {
                discussion.require(id, discussion::canSeeUndeleted);
                admission.requireNotBanned(exchange, discussion.viewer());
            }
            discussion.prepareResponse();
            exchange.resolve();
            tap.run();
        });
    }
}

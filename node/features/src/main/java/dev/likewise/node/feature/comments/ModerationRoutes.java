package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.feature.comments.Discussion.AppealState;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The routes that change a comment's status or request a change: deletions, verdicts, approvals, reports and appeals. */
final class ModerationRoutes {
    /** The scope that identifies a moderator. */
    static final String SCOPE = "moderate";

    private final Services services;
    private final CommentAdmission admission;
    private final EnumCounters<CommentEvent> events;
    private final AuthorRules rules;

    /**
     * The body of a request that sets a status.
     *
     * @param version the {@link Comment#version} that the caller has read; empty only for {@link #DELETION}
     * @param locked see {@link Comment#locked}; true only if the status {@link CommentStatus#canBeLocked}
     * @param isRelease see {@link Comment#release}
     */
    private record Verdict(CommentStatus status, Optional<String> version, boolean locked, boolean isRelease) {
        /** The verdict for {@code DELETE}, which applies to any version. */
        private static final Verdict DELETION = new Verdict(CommentStatus.DELETED, Optional.empty(), false, false);

        private static final String VERSION = "version";
        private static final Pattern VERSION_PATTERN = Pattern.compile("[0-9a-f]{32}");

        /**
         * Parses a request body.
         *
         * @throws ServiceException 400 if it is not a valid verdict
         */
        static Verdict parse(Request request) {
            record VerdictBody(CommentStatus status, String version, Optional<Boolean> locked, boolean ifPending) {}
            VerdictBody body = JsonBody.read(request.body(), VerdictBody.class);
            if (!VERSION_PATTERN.matcher(body.version()).matches()) {
                throw ServiceException.field(
                        VERSION, "version: malformed (expected: the version of the comment as you read it)");
            }
            request.audit(Map.of("status", body.status()));
            if (body.ifPending() && body.locked().orElse(false)) {
                throw ServiceException.field("locked", "locked: true together with if_pending (expected: one of them)");
            }
            boolean locked =
                    body.locked().orElse(!body.ifPending()) && body.status().canBeLocked();
            return new Verdict(body.status(), Optional.of(body.version()), locked, body.ifPending());
        }

        RegisterMutator change() {
            return version.map(
                            read -> isRelease ? Comment.release(status, read) : Comment.moderate(status, locked, read))
                    .orElseGet(Comment::delete);
        }

        /**
         * @throws ServiceException 409 if the comment is deleted, has a different version, or can no longer be released
         */
        void requireApplicableTo(Comment comment) {
            if (comment.status() == CommentStatus.DELETED) {
                if (status != CommentStatus.DELETED) {
                    throw new ServiceException(
                            ErrorCode.CONFLICT,
                            "the comment is deleted and cannot be restored; the status deleted closes its reports");
                }
            } else if (version.isPresent() && !version.get().equals(comment.version())) {
                throw ServiceException.field(
                        ErrorCode.CONFLICT,
                        VERSION,
                        "version: the comment has a different text or new reported texts now; read it again before you decide");
            } else if (isRelease
                    && comment.status() != CommentStatus.PENDING
                    && (comment.status() != status || comment.locked())) {
                throw ServiceException.field(
                        ErrorCode.CONFLICT, "if_pending", "if_pending: a moderator has already decided on the comment");
            }
        }
    }

    ModerationRoutes(
            SharedServices shared, CommentAdmission admission, EnumCounters<CommentEvent> events, AuthorRules rules) {
        this.rules = rules;
        this.services = shared.services();
        this.admission = admission;
        this.events = events;
    }

    /** {@code DELETE /v1/posts/{post}/comments/{id}}: by its author, by the post's author, or by a moderator. */
    void delete(Request request, Exchange exchange) {
        String user = services.credentials().requireAccount(request);
        Discussion discussion = exchange.discussion(user);
        String id = CommentRequests.id(request);
        boolean moderator = request.caller().scopes().contains(SCOPE);
        services.pool().run(exchange, () -> {
            Predicate<CommentRow> allowed = row -> row.status() == CommentStatus.DELETED
                    || moderator
                    || discussion.isWrittenByViewer(row)
                    || discussion.isViewerPostAuthor();
            CommentRow row = discussion.require(id, allowed.or(discussion::canSee));
            if (!allowed.test(row)) {
                throw new ServiceException(
                        ErrorCode.NOT_ALLOWED,
                        "only its author, the post's author or a moderator can delete a comment");
            }
            applyVerdict(
                    request,
                    exchange,
                    discussion,
                    row,
                    Verdict.DELETION,
                    moderator ? List.of(row.comment().version()) : List.of(),
                    result -> {
                        Session session = CommentRequests.sessionAfter(
                                discussion, new CommentRow(row.key(), Comment.DELETED), result);
                        exchange.respond(
                                Responses.noContent().with(Responses.SESSION, SessionToken.encode(user, session)));
                    });
        });
    }

    /** {@code PUT /v1/posts/{post}/comments/{id}/status}: by a moderator, or an approval by the post's author. */
    void setStatus(Request request, Exchange exchange) {
        Discussion discussion = exchange.discussion(request.caller().user());
        String id = CommentRequests.id(request);
        Verdict verdict = Verdict.parse(request);
        services.pool().run(exchange, () -> {
            if (isApproval(request, discussion, id, verdict)) {
                approve(request, exchange, discussion, id, verdict);
            } else {
                services.credentials().requireScope(request, SCOPE);
                setStatus(request, exchange, discussion, id, verdict);
            }
        });
    }

    /**
     * Whether the caller acts as the post's author rather than as a moderator. Without tokens every caller has every
     * scope, but the author's request to publish a restricted comment is still only an approval.
     */
    private static boolean isApproval(Request request, Discussion discussion, String id, Verdict verdict) {
        if (verdict.status() != CommentStatus.VISIBLE
                || !discussion.isViewerPostAuthor()
                || request.caller().scopes().contains(SCOPE)) {
            return false;
        }
        return !request.caller().has(SCOPE)
                || discussion.require(id, any -> true).status() == CommentStatus.RESTRICTED;
    }

    private void approve(Request request, Exchange exchange, Discussion discussion, String id, Verdict verdict) {
        CommentRow before = discussion.require(id, discussion::canSeeUndeleted);
        discussion.prepareResponse(before);
        admission.requireNotBanned(exchange, discussion.viewer());
        RegisterUpdate approval = RegisterUpdate.change(
                before.key(), Comment.approve(verdict.version().orElseThrow()));
        exchange.writer().write(request, exchange, List.of(approval), result -> {
            CommentRow row = after(before, result);
            verdict.requireApplicableTo(row.comment());
            if (row.comment().locked() || row.comment().awaitsVerdict()) {
                throw new ServiceException(
                        ErrorCode.NOT_ALLOWED, "the comment is hidden by moderation; only a moderator can publish it");
            }
            if (row.status().apparent() != CommentStatus.VISIBLE) {
                CommentRequests.requireChanged(before, result);
            }
            respond(exchange, discussion, row);
        });
    }

    private void setStatus(Request request, Exchange exchange, Discussion discussion, String id, Verdict verdict) {
        CommentRow row = discussion.require(id, any -> true);
        discussion.prepareResponse(row);
        List<String> reported = new CommentWrites(discussion).reportedVersions(row);
        String read = verdict.version().orElseThrow();
        boolean hasReadAll = read.equals(CommentWrites.reviewVersion(row, reported));
        Verdict onText = hasReadAll
                ? new Verdict(
                        verdict.status(), Optional.of(row.comment().version()), verdict.locked(), verdict.isRelease())
                : verdict;
        applyVerdict(
                request,
                exchange,
                discussion,
                row,
                withinRules(onText, discussion, row),
                verdict.isRelease() ? List.of() : hasReadAll ? reported : List.of(read),
                result -> respond(exchange, discussion, after(row, result)));
    }

    /**
     * Approving a held comment only ends the hold. Otherwise a user could get past blocks and the rules of the post's
     * author by having a harmless text held on purpose.
     */
    private Verdict withinRules(Verdict verdict, Discussion discussion, CommentRow row) {
        if (verdict.status() != CommentStatus.VISIBLE || row.status() != CommentStatus.PENDING) {
            return verdict;
        }
        Comment held = row.comment();
        Discussion ofAuthor = new Discussion(discussion.reader(), discussion.post(), held.author(), Session.EMPTY);
        CommentStatus status = rules.statusOf(ofAuthor, row.key(), held.replyTo(), held.text());
        return new Verdict(status, verdict.version(), false, verdict.isRelease());
    }

    private static CommentRow after(CommentRow before, WriteResult result) {
        return CommentRow.of(before.key(), result.register()).orElseThrow(Discussion::notFound);
    }

    private void respond(Exchange exchange, Discussion discussion, CommentRow row) {
        services.respondFromDisk(
                exchange, () -> CommentRequests.response(HttpResponseStatus.OK, discussion, row, discussion.session()));
    }

    /**
     * Writes a verdict and then updates the rows that refer to the comment. The shard's writer compares the version, so
     * no edit can intervene between the comparison and the write. Blocks on disk I/O.
     *
     * @param reviewed see {@link CommentWrites#afterVerdict}; none for authors and filter services
     */
    private void applyVerdict(
            Request request,
            Exchange exchange,
            Discussion discussion,
            CommentRow row,
            Verdict verdict,
            List<String> reviewed,
            Consumer<WriteResult> onDurable) {
        CommentStatus status = verdict.status();
        List<RegisterUpdate> cleanup = new CommentWrites(discussion).afterVerdict(row, status, reviewed);
        // The cleanup omits what an earlier attempt has written, possibly without its second copy.
        RegisterUpdate write =
                RegisterUpdate.change(row.key(), verdict.change()).afterAllWrites();
        exchange.writer().write(request, exchange, List.of(write), result -> {
            Comment stored = after(row, result).comment();
            verdict.requireApplicableTo(stored);
            if (stored.status() != status || stored.locked() != verdict.locked()) {
                CommentRequests.requireChanged(row, result);
            }
            if (result.kind() != WriteResult.Kind.SUPERSEDED) {
                events.count(status == CommentStatus.DELETED ? CommentEvent.DELETED : CommentEvent.MODERATED);
            }
            if (cleanup.isEmpty()) {
                onDurable.accept(result);
            } else {
                exchange.writer().writeNow(request, exchange, cleanup, cleaned -> onDurable.accept(result));
            }
        });
    }

    /** {@code POST /v1/posts/{post}/comments/{id}/reports}. */
    void report(Request request, Exchange exchange) {
        String user = services.credentials().requireAccount(request);
        Discussion discussion = exchange.discussion(user);
        String id = CommentRequests.id(request);
        String reason = reason(request);
        services.pool().run(exchange, () -> {
            CommentRow row = discussion.require(id, discussion::canReport);
            if (discussion.isWrittenByViewer(row)) {
                throw new ServiceException(
                        ErrorCode.NOT_ALLOWED, "you cannot report your own comment; delete it instead");
            }
            CommentWrites planner = new CommentWrites(discussion);
            boolean first = !planner.hasReported(row);
            List<RegisterUpdate> writes = planner.report(row, reason);
            admission.admit(exchange, user);
            exchange.writer().write(request, exchange, writes, result -> {
                if (first) {
                    events.count(CommentEvent.REPORTED);
                }
                exchange.respond(Responses.noContent());
            });
        });
    }

    /** {@code POST /v1/posts/{post}/comments/{id}/appeal}. */
    void appeal(Request request, Exchange exchange) {
        String user = services.credentials().requireAccount(request);
        Discussion discussion = exchange.discussion(user);
        String id = CommentRequests.id(request);
        String reason = reason(request);
        services.pool().run(exchange, () -> {
            CommentRow row = discussion.require(id, discussion::canSeeUndeleted);
            if (!discussion.isWrittenByViewer(row)) {
                throw new ServiceException(ErrorCode.NOT_ALLOWED, "only its author can appeal a comment");
            }
            AppealState state = discussion
                    .appealState(row)
                    .orElseThrow(() -> new ServiceException(
                            ErrorCode.CONFLICT, "only a comment that a moderator has hidden can be appealed"));
            if (state != AppealState.AVAILABLE) {
                throw new ServiceException(ErrorCode.CONFLICT, "a comment can be appealed only once");
            }
            discussion.prepareResponse(row);
            admission.admit(exchange, user);
            exchange.writer().write(request, exchange, new CommentWrites(discussion).report(row, reason), result -> {
                events.count(CommentEvent.APPEALED);
                respond(exchange, discussion, row);
            });
        });
    }

    private static String reason(Request request) {
        if (request.body().length == 0) {
            return "";
        }
        record ReportBody(Optional<String> reason) {}
        ReportBody body = JsonBody.read(request.body(), ReportBody.class);
        return CommentText.plainText("reason", body.reason().orElse(""), CommentText.REASON_BYTES_MAX);
    }
}

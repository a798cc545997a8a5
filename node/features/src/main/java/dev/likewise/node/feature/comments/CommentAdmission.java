package dev.likewise.node.feature.comments;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.Comment.HoldReason;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.feature.comments.PostPolicy.WhoComments;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.service.Ban;
import dev.likewise.node.service.Bans;
import dev.likewise.node.service.FilterHook;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.replication.proto.CommentCharge;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides whether a user may comment, based on bans, rate limits, the post's policy, duplicates and the filter hook.
 */
final class CommentAdmission {
    private static final int KILOBYTE = 1_000;

    private final Bans bans;
    private final CommentLimits limits;
    private final FilterHook filter;
    private final ObjIntConsumer<String> userWordsLimit;
    private final ObjIntConsumer<Request> addressWordsLimit;
    private final EnumCounters<CommentEvent> events;

    CommentAdmission(SharedServices shared, EnumCounters<CommentEvent> events) {
        CommentSettings settings = shared.services().settings().comments();
        this.bans = shared.bans();
        this.limits = new CommentLimits(shared.services());
        this.filter = shared.admission().filter();
        RateLimits rates = shared.services().rates();
        int longest = Comment.TEXT_BYTES_MAX / KILOBYTE;
        this.userWordsLimit =
                rates.perMinute("kilobytes of hidden words of this user", longest * settings.userPerMinute());
        this.addressWordsLimit = rates.byAddress(
                "rate-comments",
                rates.perMinute("kilobytes of hidden words of this address", longest * settings.addressPerMinute()));
        this.events = events;
    }

    /**
     * Rejects a banned user. Blocks on disk I/O.
     *
     * @throws ServiceException 403 if the user is banned
     */
    void requireNotBanned(Exchange exchange, String user) {
        Optional<Ban> ban = bans.read(exchange.reader(), user);
        if (ban.isPresent()) {
            exchange.resolve();
            events.count(CommentEvent.CLOSED);
            throw ban.get().rejection();
        }
    }

    /**
     * Admits a report or an appeal, and charges it to the rate limits. Blocks on disk I/O.
     *
     * @throws ServiceException if the user is banned, or the user or the address has exceeded its limit
     */
    void admit(Exchange exchange, String user) {
        requireNotBanned(exchange, user);
        exchange.charge(limits, CommentCharge.getDefaultInstance());
    }

    /**
     * Charges a list of hidden words, which is replicated in full whenever it changes. A user may write as many bytes
     * of them as of comments, so a short list can be saved after each word.
     *
     * @throws ServiceException if the user or the address has exceeded its limit
     */
    void chargeHiddenWords(Request request, String user, int bytes) {
        int kilobytes = Math.max(1, (bytes + KILOBYTE - 1) / KILOBYTE);
        userWordsLimit.accept(user, kilobytes);
        addressWordsLimit.accept(request, kilobytes);
    }

    /**
     * A new or edited comment that awaits admission.
     *
     * @param postAuthor empty if the post has no author
     * @param key the register of the comment
     * @param replyTo see {@link Comment#replyTo}
     * @param follows tests whether the user follows an author
     * @param status computes the status under the rules of the post's author; may block
     */
    record Draft(
            String post,
            Optional<String> postAuthor,
            PostPolicy policy,
            RegisterKey key,
            String replyTo,
            String text,
            Predicate<String> follows,
            Supplier<CommentStatus> status) {}

    /** What the filter hook receives for a comment. Only a reply has a parent. */
    private record FilterRequest(
            String type,
            String post,
            String comment,
            @JsonInclude(NON_EMPTY) String parent,
            String user,
            String text,
            String version,
            String status) {}

    /**
     * Admits a comment by the caller. Blocks on disk I/O, but does not wait for the filter.
     *
     * @param admitted receives the comment, with its status
     */
    void admitText(Request request, Exchange exchange, Draft draft, Requester requester, Consumer<Comment> admitted) {
        String user = request.caller().user();
        requireNotBanned(exchange, user);
        requireOpen(exchange, draft, user);
        CommentStatus byRules = draft.status().get();
        boolean isDuplicate = charge(exchange, draft, user);
        Comment passed = CommentText.comment(byRules, user, draft.text(), draft.replyTo());
        Comment comment = isDuplicate ? passed.held(HoldReason.REPEATED_TEXT) : passed;
        Subject subject = draft.key().subject();
        FilterRequest payload = new FilterRequest(
                "comment",
                draft.post(),
                draft.key().element(),
                subject.relation() == Relation.REPLY ? subject.localId() : "",
                user,
                draft.text(),
                Comment.versionOf(draft.text()),
                comment.status().label());
        filter.checkComment(
                request,
                payload,
                requester,
                hold -> admitted.accept(isDuplicate || hold == HoldReason.NONE ? comment : comment.held(hold)));
    }

    /** Returns whether the text is a duplicate. Authors may thank every commenter under their own posts with the same words. */
    private boolean charge(Exchange exchange, Draft draft, String user) {
        boolean isDuplicate = exchange.charge(
                limits,
                CommentCharge.newBuilder()
                        .setPost(draft.post())
                        .setComment(draft.key().element())
                        .setText(draft.postAuthor().equals(Optional.of(user)) ? "" : draft.text())
                        .build());
        if (isDuplicate) {
            events.count(CommentEvent.DUPLICATE);
        }
        return isDuplicate;
    }

    private void requireOpen(Exchange exchange, Draft draft, String user) {
        WhoComments commenters = draft.policy().comments();
        Optional<String> author = draft.postAuthor();
        if (commenters == WhoComments.OFF) {
            throw closed(exchange, "comments are closed on this post");
        }
        if (commenters == WhoComments.FOLLOWERS
                && !author.equals(Optional.of(user))
                && !draft.follows().test(author.orElse(""))) {
            throw closed(exchange, "only followers of the author can comment on this post");
        }
    }

    private ServiceException closed(Exchange exchange, String reason) {
        exchange.resolve();
        events.count(CommentEvent.CLOSED);
        return new ServiceException(ErrorCode.COMMENTS_CLOSED, reason);
    }
}

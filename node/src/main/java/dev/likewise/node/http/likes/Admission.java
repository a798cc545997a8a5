package dev.likewise.node.http.likes;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.http.HttpSettings;
import dev.likewise.node.http.likes.Filter.Verdict;
import dev.likewise.node.http.likes.RegisterWriter.Write;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.CommentEvent;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides whether an end user may write, on every route and protocol: rate limits for comments and views, the post's
 * policy and its author's blocks, {@linkplain NewPosts new posts}, and the {@linkplain Filter filter hook}.
 *
 * <p>{@link TapService#take} and {@link RegisterWriter} call this class themselves, and the checks follow from the
 * register that is written. A route therefore cannot omit them. {@code ArchitectureTest} lists the few classes that may
 * reach the writers in another way. The process that parses a write admits it, and whoever receives the parsed write, a
 * sibling or a cell, does not check it again.
 *
 * <p>Back ends are exempt, because they are the authority on posts and users, and because the filter's service releases
 * held likes through them. A back end is a caller of the admin port, or one that uses {@link #BATCH_SCOPE} or {@link
 * #VIEWS_SCOPE} on the route that the scope is for.
 *
 * <p>Safe for all threads. Each method runs its continuation on the calling thread, a read thread or the asker's
 * executor, so the continuation must not block. A refusal is thrown as a {@link ProblemException} or passed to the asker.
 */
public final class Admission {
    /** Allows batches and the Redis protocol, whose taps skip admission. */
    public static final String BATCH_SCOPE = "likes:batch";

    /** Allows views of any viewer, which skip admission. */
    public static final String VIEWS_SCOPE = "views:write";

    private final LikeReader reader;
    private final RateLimits rates;
    private final ObjIntConsumer<String> viewsOfUsers;
    private final NewPosts newPosts;
    private final Filter filter;
    private final Reactions reactions;
    private final HttpCounters counters;
    private final SortedMap<String, String> rules;

    /**
     * The text of a new or edited comment.
     *
     * @param postAuthor empty if the post has none
     * @param key the register of the comment
     * @param follows tests whether the user follows an author
     * @param status computes the status that the rules of the post's author give the text; may block
     */
    public record Draft(
            String post,
            Optional<String> postAuthor,
            PostPolicy policy,
            RegisterKey key,
            String text,
            Predicate<String> follows,
            Supplier<Status> status) {}

    Admission(
            HttpSettings settings,
            RateLimits rates,
            LikeReader reader,
            ReadPool pool,
            Filter filter,
            Reactions reactions,
            HttpCounters counters) {
        this.reader = reader;
        this.rates = rates;
        this.viewsOfUsers = rates.forViews(settings.audience().userPerMinute());
        this.newPosts = new NewPosts(settings.rates().newPosts(), rates, reader, pool, counters.newPosts());
        this.filter = filter;
        this.reactions = reactions;
        this.counters = counters;
        this.rules = rulesOf(settings);
    }

    /**
     * The values, by setting, on which a gateway and its nodes must agree, because each of them admits some kinds of
     * write. Only the presence of {@code filter-url} counts, since each region may have its own filter.
     */
    public static SortedMap<String, String> rulesOf(HttpSettings settings) {
        CommentSettings comments = settings.comments();
        return new TreeMap<>(Map.of(
                "filter-url", comments.filterUrl().isPresent() ? "set" : "unset",
                "filter-taps", comments.filterTaps(),
                "new-post-pattern", settings.rates().newPosts().idPattern().orElse("unset"),
                "reactions", comments.reactions()));
    }

    /** This process's {@linkplain #rulesOf rules}. */
    public Map<String, String> rules() {
        return Collections.unmodifiableMap(rules);
    }

    /** Whether a like can wait for the filter hook, so that a later unlike could overtake it. */
    boolean delaysLikes() {
        return filter.judgesTaps();
    }

    /** Admits a like or an unlike of a post or a comment. Never blocks. */
    void admitTap(Request request, TapRequest tap, Awaiting asker, Runnable admitted) {
        if (tap.reaction() == TapRequest.NO_REACTION) {
            admitMark(request, "tap", tap.key(), tap.like(), reactionInSession(tap), asker, admitted);
        } else {
            reader.run(asker, from -> {
                requireOneReaction(PostPolicy.of(from, tap.post()));
                admitMark(request, "tap", tap.key(), tap.like(), tap.reaction(), asker, admitted);
            });
        }
    }

    /** A like that names no reaction keeps the one in the session. Clients can forge that, so the filter must see it. */
    private static int reactionInSession(TapRequest tap) {
        return tap.lastTap() == null || tap.lastTap().reaction() == 0
                ? TapRequest.NO_REACTION
                : tap.lastTap().reaction();
    }

    /** Admits all writes of a request before the first one is made. Never blocks. */
    void admitWrites(Request request, List<Write> writes, Awaiting asker, Runnable admitted) {
        if (writes.isEmpty()) {
            admitted.run();
        } else {
            admitWrite(
                    request,
                    writes.get(0),
                    asker,
                    () -> admitWrites(request, writes.subList(1, writes.size()), asker, admitted));
        }
    }

    private void admitWrite(Request request, Write write, Awaiting asker, Runnable admitted) {
        RegisterKey key = write.key();
        Subject subject = key.subject();
        int relation = subject.relation();
        switch (Relation.isReaction(relation) ? Relation.REACTION : relation) {
            case Relation.REACTION ->
                reader.run(asker, from -> {
                    requireSeveralReactions(PostPolicy.of(from, subject.id()));
                    admitMark(request, "tap", key, write.present(), relation - Relation.REACTION, asker, admitted);
                });
            case Relation.SHARE ->
                admitMark(request, "share", key, write.present(), TapRequest.NO_REACTION, asker, admitted);
            case Relation.SAVE ->
                admitMark(request, "save", key, write.present(), TapRequest.NO_REACTION, asker, admitted);
            case Relation.COMMENT -> newPosts.admit(request, List.of(subject.id()), asker, admitted);
            case Relation.REPORT -> {
                if (key.member().equals(request.caller().user())) {
                    rates.countComment(request, key.member());
                }
                admitted.run();
            }
            // These belong to a comment, and admitText has checked each text.
            case Relation.REPLY, Relation.WROTE, Relation.REPORTED_TEXT, Relation.QUEUE -> admitted.run();
            // Only the application and the author whom it has named can write these.
            case Relation.AUTHOR, Relation.HIDES_COUNT, Relation.COMMENT_SETTINGS, Relation.PINNED -> admitted.run();
            // A user's own settings name no post and add nothing to a count.
            case Relation.HIDES_COUNTS, Relation.HIDDEN_WORDS, Relation.BLOCKS, Relation.RESTRICTS -> admitted.run();
            default -> throw new IllegalStateException("invariant broken: no admission rule for relation " + relation);
        }
    }

    /**
     * Admits a register that joins a user to a post. A removal never asks the filter, but it leaves a tombstone, so it
     * counts against the limits on new posts.
     *
     * @param type for the filter hook
     */
    private void admitMark(
            Request request,
            String type,
            RegisterKey key,
            boolean adds,
            int reaction,
            Awaiting asker,
            Runnable admitted) {
        String post = key.subject().id();
        Runnable filtered = adds && filter.judgesTaps()
                ? () -> filter.judgeTap(question(type, key, reaction), asker, admitted)
                : admitted;
        if (adds && key.subject().isLikesOfComment()) {
            // Only an existing comment can be liked, so this creates no post.
            filtered.run();
        } else {
            newPosts.admit(request, List.of(post), asker, filtered);
        }
    }

    private Json.Fields question(String type, RegisterKey key, int reaction) {
        return json -> {
            json.writeStringField("type", type);
            json.writeStringField("post", key.subject().id());
            json.writeStringField("user", key.member());
            if (reaction != TapRequest.NO_REACTION) {
                json.writeStringField(Reactions.FIELD, reactions.name(reaction));
            }
        };
    }

    /** A post with several reactions a user would not show the reaction of a like. */
    private static void requireOneReaction(PostPolicy policy) {
        if (policy.severalReactions()) {
            throw ProblemException.field(
                    ProblemType.CONFLICT,
                    Reactions.FIELD,
                    "reaction: this post has several reactions a user (expected: PUT /v1/posts/{post}/reactions/{reaction})");
        }
    }

    private static void requireSeveralReactions(PostPolicy policy) {
        if (!policy.severalReactions()) {
            throw new ProblemException(
                    ProblemType.CONFLICT,
                    "this post has one reaction a user (expected: a like with {\"reaction\":…}, or several_reactions"
                            + " in the post's comment-settings)");
        }
    }

    /**
     * Admits all views of a request, or none. Never blocks.
     *
     * @param posts one entry for each view. Unless the caller has {@link #VIEWS_SCOPE}, the viewer is the caller.
     */
    public void admitViews(Request request, List<String> posts, Awaiting asker, Runnable admitted) {
        if (posts.isEmpty() || request.caller().has(VIEWS_SCOPE)) {
            admitted.run();
            return;
        }
        String user = request.caller().user();
        viewsOfUsers.accept(user, posts.size());
        List<String> distinct = posts.stream().distinct().toList();
        Json.Fields question = json -> {
            json.writeStringField("type", "views");
            Json.strings(json, "posts", distinct);
            json.writeStringField("user", user);
        };
        newPosts.admit(
                request,
                distinct,
                asker,
                filter.judgesTaps() ? () -> filter.judgeTap(question, asker, admitted) : admitted);
    }

    /**
     * Admits the text of a comment by the caller. Blocks for the disk, but not for the filter.
     *
     * @param admitted gets the status of the text
     */
    public void admitText(Request request, Draft draft, Awaiting asker, Consumer<Status> admitted) {
        String user = request.caller().user();
        rates.countComment(request, user);
        requireOpen(draft, user);
        Status status = draft.status().get();
        Subject subject = draft.key().subject();
        Json.Fields question = json -> {
            json.writeStringField("type", "comment");
            json.writeStringField("post", draft.post());
            json.writeStringField("comment", draft.key().member());
            if (subject.relation() == Relation.REPLY) {
                json.writeStringField("parent", subject.id());
            }
            json.writeStringField("user", user);
            json.writeStringField("text", draft.text());
            json.writeStringField("version", Comment.versionOf(draft.text()));
            json.writeStringField("status", status.label());
        };
        filter.judgeComment(
                question, asker, verdict -> admitted.accept(verdict == Verdict.HOLD ? Status.PENDING : status));
    }

    private void requireOpen(Draft draft, String user) {
        String open = draft.policy().comments();
        Optional<String> author = draft.postAuthor();
        // A blocked user gets the same response as everyone else, and so does not learn of the block.
        if (open.equals("off") || (author.isPresent() && blocks(author.get(), user))) {
            throw closed("this post takes no comments");
        }
        if (open.equals("followers")
                && !author.equals(Optional.of(user))
                && !draft.follows().test(author.orElse(""))) {
            throw closed("only followers of the author can comment on this post");
        }
    }

    private boolean blocks(String author, String user) {
        return reader.register(new RegisterKey(new Subject(Relation.BLOCKS, author), user))
                .present();
    }

    private ProblemException closed(String why) {
        counters.comments().count(CommentEvent.CLOSED);
        return new ProblemException(ProblemType.COMMENTS_CLOSED, why);
    }
}

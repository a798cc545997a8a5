package dev.likewise.node.service;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.MetricWriter;
import java.io.IOException;
import java.util.List;

/**
 * Decides whether an end user may write, based on the limits on {@linkplain NewPosts new posts} and
 * the {@linkplain FilterHook filter hook}.
 *
 * <p>{@link TapService} and {@link RegisterWriter} call this class, and the checks follow from the
 * {@linkplain Relation#access relation} that is written, so a route cannot omit them. {@code ArchitectureTest} lists
 * the few classes that may reach the engine in another way. The process that parses a write admits it, and a sibling or
 * cell that receives the parsed write does not check it again.
 *
 * <p>Back ends, which use the admin port or a scope such as {@link #BATCH_SCOPE}, are exempt. They are the authority on
 * posts and users, and the filter service releases held likes through them. The rules of {@link Followers} bind them too.
 *
 * <p>Thread-safe. A continuation runs on the calling thread, a read thread or the requester's executor, so it must not
 * block. A rejection is thrown as a {@link ServiceException} or passed to the requester.
 */
public final class Admission {
    /** The scope that allows batches and the Redis protocol, whose taps skip admission. */
    public static final String BATCH_SCOPE = "likes:batch";

    private final NewPosts newPosts;
    private final FilterHook filter;
    private final Reactions reactions;
    private final Visibility visibility;
    private final EnumCounters<NewPostOutcome> newPostCounters = new EnumCounters<>(NewPostOutcome.class);
    private final EnumCounters<FilterOutcome> filterCounters = new EnumCounters<>(FilterOutcome.class);

    /** @throws IOException if the token file of the filter hook cannot be used */
    Admission(Services services, RegisterReader reader, Reactions reactions, Visibility visibility) throws IOException {
        ApiSettings settings = services.settings();
        this.reactions = reactions;
        this.visibility = visibility;
        this.newPosts =
                new NewPosts(settings.rates().newPosts(), services.rates(), reader, newPostCounters, services.nanos());
        this.filter = new FilterHook(
                settings.comments(),
                settings.comments().filterTimeoutMillis(),
                services.budgets().of(Resource.FILTER_CALLS),
                filterCounters,
                services.supervisor(),
                services.rates()::clientOf);
    }

    /** Returns the filter hook, for features that submit their own content to it. */
    public FilterHook filter() {
        return filter;
    }

    public EnumCounters<NewPostOutcome> newPostCounters() {
        return newPostCounters;
    }

    void writeMetrics(MetricWriter out) {
        out.counter("likewise_new_posts_total", "Unknown posts that end users tried to write to, by outcome.")
                .each("outcome", newPostCounters);
        out.counter(
                        "likewise_filter_calls_total",
                        "Calls of the filter hook, by verdict; timeout if none arrived in time.")
                .each("verdict", filterCounters);
    }

    /**
     * Admits an action on several posts that writes no register immediately. Either all posts are admitted, or none.
     * Never blocks.
     *
     * @param posts without duplicates
     * @param payload describes the action to the filter hook
     */
    public void admitPosts(
            Request request, List<String> posts, Record payload, Requester requester, Runnable admitted) {
        newPosts.admit(
                request,
                posts,
                requester,
                filter.checksTaps() ? () -> filter.checkTap(request, payload, requester, admitted) : admitted);
    }

    /** Returns whether likes wait for the filter hook, in which case a later unlike could overtake one. */
    boolean delaysLikes() {
        return filter.checksTaps();
    }

    /** @throws ServiceException 400 if the register relates a user to themselves, which not even a back end may add */
    public static void requireAnotherUser(RegisterKey key) {
        if (Followers.isReflexive(key)) {
            String field = key.subject().relation().isNamed() ? "target" : "other";
            throw ServiceException.field(field, field + ": the user's own id (expected: another user)");
        }
    }

    /** Admits a tap on a post, a comment or the target of a named relation. Never blocks. */
    public void admitTap(Request request, TapRequest tap, Requester requester, Runnable admitted) {
        if (tap.like()) {
            requireAnotherUser(tap.key());
        }
        int reaction = tap.reaction() == TapRequest.NO_REACTION ? reactionInSession(tap) : tap.reaction();
        admitUserWrite(request, tap.key(), tap.like(), reaction, requester, admitted);
    }

    /**
     * Returns the reaction that a plain like inherits from the session. Clients can forge a session, so the filter must
     * see that reaction too.
     */
    private static int reactionInSession(TapRequest tap) {
        return tap.lastTap() == null || tap.lastTap().reaction() == 0
                ? TapRequest.NO_REACTION
                : tap.lastTap().reaction();
    }

    /**
     * Admits an account's copy of a visitor's stored register, other than a like. Only the filter hook decides, because
     * the post was checked when the visitor wrote the register. Never blocks.
     */
    public void admitAdopted(Request request, RegisterKey key, Requester requester, Runnable admitted) {
        Relation relation = key.subject().relation();
        if (relation.access() == Relation.Access.END_USER && filter.checksTaps()) {
            filter.checkTap(request, describeTap(key, TapRequest.NO_REACTION), requester, admitted);
        } else {
            admitted.run();
        }
    }

    /** Admits all writes of a request before the first one is made. Never blocks. */
    void admitWrites(Request request, List<RegisterUpdate> writes, Requester requester, Runnable admitted) {
        if (writes.isEmpty()) {
            admitted.run();
        } else {
            admitWrite(
                    request,
                    writes.get(0),
                    requester,
                    () -> admitWrites(request, writes.subList(1, writes.size()), requester, admitted));
        }
    }

    private void admitWrite(Request request, RegisterUpdate write, Requester requester, Runnable admitted) {
        RegisterKey key = write.key();
        Relation relation = key.subject().relation();
        if (relation.access() == Relation.Access.INTERNAL) {
            throw new IllegalStateException("invariant broken: no route may write " + relation.label());
        }

        // Users may remove others from their own followers, and no limit must keep them from it.
        boolean removesFollower = !write.present()
                && relation.subject() == Relation.IdType.USER
                && key.subject().id().equals(request.caller().user());
        if (relation.access() == Relation.Access.AUTHORIZED || removesFollower) {
            admitted.run();
        } else if (relation.element() == Relation.IdType.USER) {
            admitUserWrite(request, key, write.present(), TapRequest.NO_REACTION, requester, admitted);
        } else if (relation.subject() == Relation.IdType.POST) {
            newPosts.admit(request, List.of(key.subject().id()), requester, admitted);
        } else {
            admitted.run();
        }
    }

    /**
     * Admits a write to a register whose element is a user. A removal skips the filter, but it leaves a tombstone and
     * therefore counts against the limits on new posts.
     */
    private void admitUserWrite(
            Request request,
            RegisterKey key,
            boolean isAddition,
            int reaction,
            Requester requester,
            Runnable admitted) {
        Runnable filtered = isAddition && filter.checksTaps()
                ? () -> filter.checkTap(request, describeTap(key, reaction), requester, admitted)
                : admitted;
        if (key.subject().relation().subject() == Relation.IdType.POST) {
            newPosts.admit(request, List.of(key.subject().id()), requester, filtered);
        } else if (isAddition && key.comment().isPresent()) {
            // The route has checked that the comment exists.
            filtered.run();
        } else {
            newPosts.admitSubject(
                    request,
                    key.subject(),
                    visibility.hasPublicCount(key.subject().relation()),
                    requester,
                    filtered);
        }
    }

    /** What the filter hook receives for a write. It has a post, which may have a comment, or a relation with its target. */
    private record FilterRequest(
            String type,
            @JsonInclude(NON_EMPTY) String post,
            @JsonInclude(NON_EMPTY) String comment,
            @JsonInclude(NON_EMPTY) String relation,
            @JsonInclude(NON_EMPTY) String target,
            String user,
            @JsonInclude(NON_EMPTY) String reaction) {}

    private FilterRequest describeTap(RegisterKey key, int reaction) {
        String id = key.subject().id();
        Relation relation = key.subject().relation();
        if (relation.isNamed()) {
            return new FilterRequest("relation", "", "", relation.name(), id, key.element(), "");
        }
        boolean isPost = relation.subject() == Relation.IdType.POST;
        return new FilterRequest(
                relation.isLike() ? "tap" : relation.recordType().orElse(relation.label()),
                key.subject().ownerId(),
                isPost ? "" : key.subject().localId(),
                "",
                "",
                key.element(),
                reaction == TapRequest.NO_REACTION ? "" : reactions.name(reaction));
    }
}

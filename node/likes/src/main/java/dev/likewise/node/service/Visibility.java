package dev.likewise.node.service;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.config.RelationDeclaration;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Request;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The one policy that decides who may see the likes and named relations of other users, on every protocol (ADR 0062).
 * Users always see their own.
 *
 * <p>It has two parts. {@link #allows} follows from the settings and the caller alone. The methods that take a
 * {@link RegisterReader} add what users have hidden or blocked, and may block as that reader does. Thread-safe.
 */
public final class Visibility {
    /** The scope that allows reading every count and list of the named relations. */
    public static final String RELATIONS_SCOPE = "relations:read";

    private static final String LIKERS_SCOPE = "likers:read";
    private static final String TRENDING_SCOPE = "trending:read";

    /** What a response reveals about a relation. */
    public enum View {
        /** How many users a subject has. It is the only view that says nothing about any particular user. */
        USER_COUNT,
        /** A few users of a subject, whom the caller does not choose. */
        USER_SAMPLE,
        /** How many subjects a user has. Polling it beside a {@link #USER_COUNT} tells who has changed that count. */
        SUBJECT_COUNT,
        /** The users of a subject, or the subjects of a user. */
        LIST,
        /** Whether a given user has a given subject. Enough such questions add up to a {@link #LIST}. */
        MEMBERSHIP,
        /** The subjects that gain users fastest. */
        RANKING
    }

    private final Relations relations;
    private final Credentials credentials;
    private final LikersVisibility lists;
    private final boolean publicRanking;

    Visibility(Services services, Relations relations) {
        this.relations = relations;
        this.credentials = services.credentials();
        this.lists = services.settings().auth().likersVisibility();
        this.publicRanking = services.settings().viewers().trendingVisibility().equals("everyone");
    }

    /** Returns whether a caller may have a view of what other users have written. */
    public boolean allows(Caller caller, Relation relation, View view) {
        return missingScope(caller, relation, view).isEmpty() && !lacksAccount(caller, relation, view);
    }

    /** @throws ServiceException 401 or 403 unless the policy {@link #allows} the view */
    public void require(Request request, Relation relation, View view) {
        missingScope(request.caller(), relation, view).ifPresent(scope -> credentials.requireScope(request, scope));
        if (lacksAccount(request.caller(), relation, view)) {
            credentials.requireAccount(request);
        }
    }

    /** Returns the scope that a caller lacks for a view. For a caller with an account, nothing else can be missing. */
    public Optional<String> missingScope(Caller caller, Relation relation, View view) {
        boolean isPublic = switch (view) {
            case USER_COUNT -> hasPublicCount(relation);
            case USER_SAMPLE, SUBJECT_COUNT, LIST, MEMBERSHIP -> hasPublicList(relation);
            case RANKING -> publicRanking;
        };
        if (readsAll(caller, relation)) {
            return Optional.empty();
        }
        Optional<String> scope = !isPublic
                ? Optional.of(view == View.RANKING ? TRENDING_SCOPE : RELATIONS_SCOPE)
                : Optional.of(LIKERS_SCOPE)
                        .filter(any ->
                                lists == LikersVisibility.SCOPE && view != View.USER_COUNT && view != View.RANKING);
        return scope.filter(name -> !caller.has(name));
    }

    private boolean lacksAccount(Caller caller, Relation relation, View view) {
        return (view == View.LIST || (view == View.MEMBERSHIP && !caller.has(LIKERS_SCOPE)))
                && lists == LikersVisibility.USERS
                && (caller.user() == null || Ids.isVisitor(caller.user()))
                && !readsAll(caller, relation);
    }

    private static boolean readsAll(Caller caller, Relation relation) {
        return relation.isNamed() && caller.has(RELATIONS_SCOPE);
    }

    /** Returns whether a caller may ask for the {@link View#MEMBERSHIP} of any user in likes whose count is hidden. */
    public static boolean allowsProbingHidden(Caller caller) {
        return caller.has(LIKERS_SCOPE);
    }

    /** @throws ServiceException 401 or 403 unless the caller may ask whether one user likes a post */
    public void requireLike(Request request, RegisterReader reader, RegisterKey like) {
        String viewer = request.caller().user();
        if (!like.element().equals(viewer)) {
            require(request, Relation.LIKE, View.MEMBERSHIP);
            if (isHiddenByAuthor(reader, like.subject(), viewer)) {
                credentials.requireScope(request, LIKERS_SCOPE);
            }
        }
    }

    /** Returns whether everyone may see a count. Responses that are meant for end users, or shared, have no others. */
    public boolean hasPublicCount(Relation relation) {
        return relation.isLike()
                || relations
                        .declaration(relation)
                        .filter(RelationDeclaration::publicCount)
                        .isPresent();
    }

    private boolean hasPublicList(Relation relation) {
        return relation.isLike()
                || relations
                        .declaration(relation)
                        .filter(RelationDeclaration::publicList)
                        .isPresent();
    }

    /**
     * Returns a relation whose counts may be pushed. Subscribers share their messages, so no scope unlocks a private
     * count.
     *
     * @throws ServiceException 404 if no relation has this name, or 400 if its count is private
     */
    public Relation requireLive(String name) {
        Relation relation = relations.require(name);
        if (!hasPublicCount(relation)) {
            throw ServiceException.field(
                    Relations.FIELD,
                    "relation: the counts of " + name
                            + " are private, so they are not pushed (expected: a relation with count=public)");
        }
        return relation;
    }

    /** Returns the subjects of a post in the named relations with a public count, which its author can hide. */
    public List<Subject> publicSubjectsOf(String post) {
        return relations.about(IdType.POST).stream()
                .filter(this::hasPublicCount)
                .map(relation -> new Subject(relation, post))
                .toList();
    }

    /**
     * Returns whether the blocks of a subject's owner apply to a relation. They do not apply to a private one, such as
     * mutes or flags, so that nobody can take it from another user by blocking first, or find out who has it.
     */
    boolean obeysBlocks(Relation relation) {
        return relation.subject() == IdType.POST
                ? hasPublicCount(relation)
                : hasPublicList(relation) || relations.follows().equals(Optional.of(relation));
    }

    /** Returns the blocks that apply to the users of a subject. A post belongs to its author, and a user to themselves. */
    Blocks blocksIn(RegisterReader reader, Subject subject, String viewer) {
        Optional<String> owner = Optional.of(subject.id())
                .filter(id -> obeysBlocks(subject.relation()))
                .flatMap(id -> subject.relation().subject() == IdType.POST ? reader.author(id) : Optional.of(id));
        return new Blocks(reader, owner, viewer);
    }

    /**
     * Returns those of up to 1,001 subjects of one user and relation that a caller may see. The lists of all users would
     * otherwise add up to the hidden list of a post. One's own list is complete, so that every entry can be removed.
     */
    static List<ElementRow> visibleSubjects(RegisterReader reader, Caller caller, List<ElementRow> rows) {
        if (rows.isEmpty() || rows.get(0).key().element().equals(caller.user())) {
            return rows;
        }
        Relation relation = rows.get(0).subject().relation();
        if (relation.subject() == IdType.USER) {
            return new Blocks(reader, Optional.empty(), caller.user())
                    .visible(rows, row -> row.subject().id());
        }
        if (readsAll(caller, relation)) {
            return rows;
        }
        reader.prefetch(rows.stream().map(row -> row.subject().id()).toList(), Relation.HIDES_COUNT);
        return rows.stream()
                .filter(row -> !isHiddenByAuthor(reader, row.subject(), caller.user()))
                .toList();
    }

    /**
     * Returns whether a subject's count, and with it the list of its users, is hidden from a viewer. An author hides all
     * counts of a post together. Call this after reading the count, which guarantees that any count that is shown was
     * read before the post was hidden.
     *
     * @param viewer {@code null} for an anonymous read
     */
    public static boolean isHidden(RegisterReader reader, Subject subject, String viewer) {
        return subject.relation().subject() == IdType.POST
                ? areHidden(reader, List.of(subject.id()), viewer)[0]
                : hidesAllCounts(reader, viewer);
    }

    /** Like {@link #isHidden}, for several posts. */
    public static boolean[] areHidden(RegisterReader reader, List<String> posts, String viewer) {
        List<RegisterKey> keys = new ArrayList<>(posts.size() + 1);
        for (int i = 0; i < posts.size(); i++) {
            keys.add(RegisterKey.hideCount(posts.get(i)));
        }
        if (viewer != null) {
            keys.add(RegisterKey.hideAllCounts(viewer));
        }
        List<StoredRegister> flags = reader.reads().registers(keys);
        boolean hidesAll = viewer != null && flags.get(posts.size()).register().present();
        boolean[] hidden = new boolean[posts.size()];
        for (int i = 0; i < hidden.length; i++) {
            // Authors see their own hidden counts. Finding the author needs a scan, but few counts are hidden.
            hidden[i] = hidesAll || (flags.get(i).register().present() && !isAuthor(reader, posts.get(i), viewer));
        }
        return hidden;
    }

    /** Like {@link #isHidden}, but ignores the viewer's own choice to hide all counts. */
    public static boolean isHiddenByAuthor(RegisterReader reader, Subject subject, String viewer) {
        return subject.relation().subject() == IdType.POST
                && reader.register(RegisterKey.hideCount(subject.id())).present()
                && !isAuthor(reader, subject.id(), viewer);
    }

    /** Returns whether a viewer has chosen to hide all counts; false for an anonymous viewer ({@code null}). */
    public static boolean hidesAllCounts(RegisterReader reader, String viewer) {
        return viewer != null
                && reader.register(RegisterKey.hideAllCounts(viewer)).present();
    }

    private static boolean isAuthor(RegisterReader reader, String post, String viewer) {
        return viewer != null && reader.author(post).equals(Optional.of(viewer));
    }
}

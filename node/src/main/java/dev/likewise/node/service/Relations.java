package dev.likewise.node.service;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.RelationDeclaration;
import dev.likewise.node.config.RelationSettings;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Resolves the names of relations in requests, and decides who may read them, for all protocols. Immutable. */
public final class Relations {
    /** The scope that allows reading private counts and lists. */
    public static final String READ_SCOPE = "relations:read";

    /** The parameter that holds a name. */
    public static final String FIELD = "relation";

    private final SortedMap<String, RelationDeclaration> byName;

    Relations(RelationSettings settings) {
        this.byName = Collections.unmodifiableSortedMap(settings.byName());
    }

    /** Returns all declarations, ordered by name. */
    public Collection<RelationDeclaration> declarations() {
        return byName.values();
    }

    /** Returns the relation with this name, or empty if it is not declared. */
    public Optional<Relation> find(String name) {
        return Optional.ofNullable(byName.get(name)).map(RelationDeclaration::relation);
    }

    /** Returns the relation that says who follows whom, if the operator has declared it. */
    public Optional<Relation> follows() {
        return find(RelationDeclaration.FOLLOWS).filter(relation -> relation.subject() == IdType.USER);
    }

    /** Returns whether one user follows another according to {@link #follows}. May block as the reader does. */
    public boolean isFollower(RegisterReader reader, String user, String followed) {
        return follows()
                .filter(relation -> reader.register(new RegisterKey(new Subject(relation, followed), user))
                        .present())
                .isPresent();
    }

    /** @throws ServiceException 400 if this cannot be a name, or 404 if no relation has it */
    public Relation require(String name) {
        return find(name)
                .orElseThrow(() -> ServiceException.field(
                        Relation.NAME.matcher(name).matches() ? ErrorCode.NOT_FOUND : ErrorCode.BAD_REQUEST,
                        FIELD,
                        "relation: not declared (expected: " + String.join(", ", byName.keySet())
                                + "; operators add others with --relation NAME)"));
    }

    /**
     * Returns a relation whose counts may be pushed. Subscribers share their messages, so no scope unlocks a private
     * count.
     *
     * @throws ServiceException 404 if no relation has this name, or 400 if its count is private
     */
    public Relation requireLive(String name) {
        Relation relation = require(name);
        if (!hasPublicCount(relation)) {
            throw ServiceException.field(
                    FIELD,
                    "relation: the counts of " + name
                            + " are private, so they are not pushed (expected: a relation with count=public)");
        }
        return relation;
    }

    /** Whether a named relation is declared, with the same type of target. */
    public boolean isDeclared(Relation relation) {
        RelationDeclaration declaration = byName.get(relation.name());
        return declaration != null && declaration.relation() == relation;
    }

    /** Whether these are likes, or a relation that is declared with a public count. */
    public boolean hasPublicCount(Relation relation) {
        return relation.isLike()
                || (isDeclared(relation) && byName.get(relation.name()).publicCount());
    }

    /** Whether these are likes, or a relation that is declared with a public list. */
    public boolean hasPublicList(Relation relation) {
        return relation.isLike()
                || (isDeclared(relation) && byName.get(relation.name()).publicList());
    }

    /** Returns the subjects of a post in the named relations with a public count, which its author can hide. */
    public List<Subject> publicSubjectsOf(String post) {
        return declarations().stream()
                .filter(each -> each.publicCount() && each.relation().subject() == IdType.POST)
                .map(each -> new Subject(each.relation(), post))
                .toList();
    }
}

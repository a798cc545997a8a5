package dev.likewise.node.service;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.config.FeatureSettings;
import dev.likewise.node.config.RelationDeclaration;
import dev.likewise.node.config.RelationSettings;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Resolves the names of relations in requests, for all protocols. Immutable. */
public final class Relations {
    /** The parameter that holds a name. */
    public static final String FIELD = "relation";

    private final SortedMap<String, RelationDeclaration> byName;
    private final FeatureSettings features;

    Relations(RelationSettings settings, FeatureSettings features) {
        this.byName = Collections.unmodifiableSortedMap(settings.byName());
        this.features = features;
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

    /**
     * Returns the relation that a client has named.
     *
     * @throws ServiceException 403 if relations are disabled, 400 if this cannot be a name, or 404 if no relation has it
     */
    public Relation require(String name) {
        if (!features.has(FeatureName.RELATIONS)) {
            throw ServiceException.featureDisabled(FeatureName.RELATIONS);
        }
        return find(name)
                .orElseThrow(() -> ServiceException.field(
                        Relation.NAME.matcher(name).matches() ? ErrorCode.NOT_FOUND : ErrorCode.BAD_REQUEST,
                        FIELD,
                        "relation: not declared (expected: " + String.join(", ", byName.keySet())
                                + "; operators add others with --relation NAME)"));
    }

    /** Returns the declaration of a named relation, unless it has none with the same type of target. */
    public Optional<RelationDeclaration> declaration(Relation relation) {
        return Optional.ofNullable(byName.get(relation.name())).filter(found -> found.relation() == relation);
    }

    /** Returns the relations whose targets are of this type, ordered by name. */
    public List<Relation> about(IdType target) {
        return declarations().stream()
                .map(RelationDeclaration::relation)
                .filter(relation -> relation.subject() == target)
                .toList();
    }
}

package dev.likewise.node.config;

import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * A named relation as the operator declares it, such as {@code downvotes:count=public}. Users can always read their own
 * part of a relation. Everything else that is not public requires a scope.
 *
 * @param publicCount whether anyone may read how many users a target has, and how many targets a user has
 * @param publicList whether these users and targets may be listed; requires a public count
 */
public record RelationDeclaration(Relation relation, boolean publicCount, boolean publicList) {
    /** The name of the relation that says whom a user follows. */
    public static final String FOLLOWS = "follows";

    /** These names have another meaning in Redis keys and channels. */
    private static final Set<String> RESERVED = Set.of("likes", "visitor");

    /**
     * Parses {@code NAME[:OPTION=VALUE]...}. Without options, a relation is about posts and private, so that an
     * omission reveals nothing. Only follows and the count of shares are public by default.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    static RelationDeclaration parse(String text) {
        String[] words = text.split(":", -1);
        String name = words[0];
        Map<String, String> options = new HashMap<>();
        for (int i = 1; i < words.length; i++) {
            String[] option = words[i].split("=", 2);
            require(words[i].matches("target=(post|user)|(count|list)=(public|private)")
                    && options.put(option[0], option[1]) == null);
        }
        boolean follows = name.equals(FOLLOWS);
        boolean ofUsers =
                options.getOrDefault("target", follows ? "user" : "post").equals("user");
        boolean count = isPublic(
                options.get("count"), follows || name.equals("shares") || isPublic(options.get("list"), false));
        boolean list = isPublic(options.get("list"), follows && count);
        require(!RESERVED.contains(name) && (count || !list));
        return new RelationDeclaration(Relation.named(name, ofUsers ? IdType.USER : IdType.POST), count, list);
    }

    private static boolean isPublic(String value, boolean byDefault) {
        return value == null ? byDefault : value.equals("public");
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("not a declaration");
        }
    }

    public String name() {
        return relation.name();
    }

    /** Returns whether this publishes a count or a list that another declaration keeps private. */
    boolean isMorePublicThan(RelationDeclaration other) {
        return relation == other.relation && ((publicCount && !other.publicCount) || (publicList && !other.publicList));
    }

    /** Returns {@code post} or {@code user}. */
    public String target() {
        return relation.subject() == IdType.USER ? "user" : "post";
    }

    /** Returns the declaration with all options, as {@link #parse} reads it. */
    @Override
    public String toString() {
        return name() + ":target=" + target() + ":count=" + (publicCount ? "public" : "private") + ":list="
                + (publicList ? "public" : "private");
    }
}

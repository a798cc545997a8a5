package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.HANDSHAKE;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The named relations of a node or a gateway (ADR 0051). */
public record RelationSettings(
        @Setting(
                name = "relation",
                agree = HANDSHAKE,
                expected =
                        "NAME[:target=post|user][:count=public|private][:list=public|private], where NAME has 1 to 32 of the letters a-z and is neither likes nor visitor, and a public list needs a public count",
                help =
                        "Declares a relation in addition to shares and saves, or redeclares one of these. By default, a relation is about posts and private, except that follows is about users and public, and shares has a public count. Nodes that declare the same name differently do not link.")
        List<RelationDeclaration> declared) {

    /** Bounds the cost of a feed page, which can include every relation. */
    private static final int DECLARED_MAX = 16;

    private static final List<RelationDeclaration> DEFAULTS =
            Stream.of("shares", "saves").map(RelationDeclaration::parse).toList();

    void validate(SettingValues values) {
        values.require(declared.size() <= DECLARED_MAX, "relation", "at most " + DECLARED_MAX + " declarations");
        values.require(
                declared.stream().map(RelationDeclaration::name).distinct().count() == declared.size(),
                "relation",
                "each name once");
    }

    /** Returns a new map of the default and the declared relations. */
    public SortedMap<String, RelationDeclaration> byName() {
        SortedMap<String, RelationDeclaration> all = new TreeMap<>();
        Stream.concat(DEFAULTS.stream(), declared.stream()).forEach(each -> all.put(each.name(), each));
        return all;
    }
}

package dev.likewise.node.service;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.config.Reaction;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.text.UnicodeText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Maps reactions between their names and kinds, and computes their counts. A reaction's kind is its index in the
 * {@code reactions} setting. A kind without a name is counted as the first reaction, so the counts always add up to the
 * total. Immutable.
 */
public final class Reactions {
    /** The JSON member that carries a tap's reaction. */
    public static final String FIELD = "reaction";

    /** No name is longer than this many UTF-16 code units, in any normalization form. */
    private static final int NAME_CHARS_MAX = 256;

    /** By kind. A merged reaction repeats the name of an earlier one. */
    private final List<String> names;

    /** By canonical name, including former names, which a page that is still open may send. */
    private final Map<String, Integer> kinds = new HashMap<>();

    /** For each stored kind, the kind as which it is counted and shown. */
    private final int[] shownAs = new int[LwwRegister.KINDS];

    /** @param reactions the value of the setting, of which the first is the plain like */
    public Reactions(List<Reaction> reactions) {
        names = reactions.stream().map(Reaction::name).toList();
        for (int kind = 0; kind < names.size(); kind++) {
            String name = UnicodeText.canonical(names.get(kind));
            kinds.putIfAbsent(name, kind);
            shownAs[kind] = kinds.get(name);
        }
        for (int kind = 0; kind < names.size(); kind++) {
            kinds.putIfAbsent(UnicodeText.canonical(reactions.get(kind).former()), shownAs[kind]);
        }
    }

    /** Returns the distinct names that clients can choose from. */
    public List<String> names() {
        return IntStream.range(0, names.size()).mapToObj(this::name).distinct().toList();
    }

    /** Returns the name of a kind. */
    public String name(int kind) {
        return names.get(shownAs[kind]);
    }

    /**
     * Returns the kind of the reaction with this name.
     *
     * @throws ServiceException 400 if there is no such reaction
     */
    public int kind(String name) {
        int kind = name.length() > NAME_CHARS_MAX ? -1 : kinds.getOrDefault(UnicodeText.canonical(name), -1);
        if (kind < 0) {
            throw ServiceException.field(
                    FIELD, FIELD + ": unknown reaction (expected: " + String.join(", ", names()) + ")");
        }
        return kind;
    }

    /**
     * Returns the kind of a tap's reaction, or {@link TapRequest#NO_REACTION} if it has none.
     *
     * @throws ServiceException 400 if the name is unknown, or if an unlike has a reaction
     */
    public int parseKind(Optional<String> reaction, boolean like) {
        if (reaction.isEmpty()) {
            return TapRequest.NO_REACTION;
        }
        if (!like) {
            throw ServiceException.field(FIELD, FIELD + ": not allowed in an unlike, which removes any reaction");
        }
        return kind(reaction.get());
    }

    /**
     * The reactions to a post, as one user sees them.
     *
     * @param counts the non-negative counts, indexed by kind
     * @param mine the kind of the user's reaction, or nothing if the user does not like the post
     */
    public record Tally(List<Long> counts, List<Integer> mine) {}

    /**
     * Computes the reactions from the counter entries of a post's likes, as one user sees them.
     *
     * @param counted the user's like as included in the counter entries
     * @param shown the user's like, including a tap that so far exists only in the session
     */
    public Tally tally(PnVector likes, SessionOverlay counted, SessionOverlay shown) {
        long[] counts = new long[names.size()];
        likes.forEach((id, entry) -> counts[shownAs[id.kind()]] += entry.net());
        counts[shownAs[counted.reaction()]] -= counted.liked() ? 1 : 0;
        counts[shownAs[shown.reaction()]] += shown.liked() ? 1 : 0;
        return new Tally(
                IntStream.range(0, counts.length)
                        .mapToObj(kind -> Math.max(0, counts[kind]))
                        .toList(),
                shown.liked() ? List.of(shownAs[shown.reaction()]) : List.of());
    }

    /**
     * Reads the reactions to a post.
     *
     * @param user {@code null} for an anonymous read
     */
    public Tally read(RegisterReader reader, String post, String user, Session session) {
        LwwRegister like = user == null ? LwwRegister.NEVER : reader.register(RegisterKey.like(post, user));
        return tally(
                reader.counterEntries(Subject.post(post)),
                SessionOverlay.of(like, null),
                SessionOverlay.of(like, session.tapOn(post)));
    }

    /** Appends {@code ,"reactions":{…}}, omitting reactions whose count is 0. */
    public JsonBytes appendCounts(JsonBytes json, Tally tally) {
        json.plain(",\"reactions\":{");
        String comma = "";
        for (int kind = 0; kind < Math.min(names.size(), tally.counts().size()); kind++) {
            if (tally.counts().get(kind) > 0) {
                json.plain(comma)
                        .string(names.get(kind))
                        .raw(':')
                        .number(tally.counts().get(kind));
                comma = ",";
            }
        }
        return json.raw('}');
    }

    /** Appends {@code ,"mine":[…]}. */
    public JsonBytes appendMine(JsonBytes json, Tally tally) {
        return Responses.strings(
                json.plain(",\"mine\":"), tally.mine().stream().map(this::name).toList());
    }
}

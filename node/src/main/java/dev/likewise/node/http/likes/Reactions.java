package dev.likewise.node.http.likes;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.text.UnicodeText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The names of reactions, and their counts in answers. A reaction's kind is its position in the setting {@code
 * reactions}. A kind without a name counts as the first reaction, so the counts always add up. Immutable.
 */
public final class Reactions {
    /** The member that names a reaction in a tap. */
    public static final String FIELD = "reaction";

    /** No name is longer than this many UTF-16 code units, in any normalization form. */
    private static final int NAME_CHARS_MAX = 256;

    private final List<String> names;
    private final List<String> canonicalNames;

    /** @param names 1 to 32 different names; the first is the plain like */
    public Reactions(List<String> names) {
        this.names = List.copyOf(names);
        this.canonicalNames = names.stream().map(UnicodeText::canonical).toList();
    }

    public List<String> names() {
        return names;
    }

    /** The name of a kind. */
    public String name(int kind) {
        return names.get(named(kind));
    }

    private int named(int kind) {
        return kind < names.size() ? kind : 0;
    }

    /** @throws ProblemException 400 if no reaction has this name */
    public int kind(String name) {
        int kind = name.length() > NAME_CHARS_MAX ? -1 : canonicalNames.indexOf(UnicodeText.canonical(name));
        if (kind < 0) {
            throw ProblemException.field(FIELD, FIELD + ": not known (expected: " + String.join(", ", names) + ")");
        }
        return kind;
    }

    /**
     * The reaction that a tap names; {@link TapRequest#NO_REACTION} if it names none.
     *
     * @throws ProblemException 400 if the name is not known, or the tap is an unlike
     */
    public int kindIn(JsonFields tap, boolean like) {
        if (!tap.has(FIELD)) {
            return TapRequest.NO_REACTION;
        }
        if (!like) {
            throw ProblemException.field(FIELD, FIELD + ": given with an unlike, which takes back any reaction");
        }
        return kind(tap.text(FIELD));
    }

    /** The key of one of several reactions of a user. */
    static RegisterKey oneOfSeveral(String post, int kind, String user) {
        return new RegisterKey(new Subject(Relation.REACTION + kind, post), user);
    }

    /**
     * The reactions to a post, as one user sees them.
     *
     * @param counts by kind, each at least 0
     * @param mine the kinds of the user's reactions
     */
    public record Tally(List<Long> counts, List<Integer> mine) {}

    /**
     * The reactions in the columns of a post's likes, as one user sees them.
     *
     * @param counted the user's like, as the columns count it
     * @param shown the user's like, with the tap that only the session knows yet
     */
    Tally tally(PnVector likes, SessionOverlay counted, SessionOverlay shown) {
        long[] counts = new long[names.size()];
        likes.forEach((id, column) -> counts[named(id.kind())] += column.net());
        counts[named(counted.reaction())] -= counted.liked() ? 1 : 0;
        counts[named(shown.reaction())] += shown.liked() ? 1 : 0;
        return new Tally(
                IntStream.range(0, counts.length)
                        .mapToObj(kind -> Math.max(0, counts[kind]))
                        .toList(),
                shown.liked() ? List.of(named(shown.reaction())) : List.of());
    }

    /**
     * The reactions to a post, by its policy.
     *
     * @param user {@code null} for an anonymous read
     */
    public Tally read(LikeReader reader, String post, PostPolicy policy, String user, Session session) {
        if (!policy.severalReactions()) {
            Register like = user == null ? Register.NEVER : reader.register(RegisterKey.like(post, user));
            return tally(
                    reader.columns(Subject.post(post)),
                    SessionOverlay.of(like, null),
                    SessionOverlay.of(like, session.tapOn(post)));
        }
        List<Long> counts = new ArrayList<>();
        List<Integer> mine = new ArrayList<>();
        for (int kind = 0; kind < names.size(); kind++) {
            if (user != null && reader.register(oneOfSeveral(post, kind, user)).present()) {
                mine.add(kind);
            }
            counts.add(
                    reader.columns(new Subject(Relation.REACTION + kind, post)).count());
        }
        return new Tally(counts, mine);
    }

    /** {@code ,"reactions":{…}}, without the reactions that nobody has. */
    public JsonBytes counts(JsonBytes json, Tally tally) {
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

    /** {@code ,"mine":[…]}. */
    JsonBytes mine(JsonBytes json, Tally tally) {
        return Answers.strings(
                json.plain(",\"mine\":"), tally.mine().stream().map(this::name).toList());
    }
}

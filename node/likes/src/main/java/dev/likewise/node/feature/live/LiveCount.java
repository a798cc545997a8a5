package dev.likewise.node.feature.live;

import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.service.Reactions;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * A snapshot of the likes of a post, or of a count in a named relation, which has no extras. Each wire format is
 * encoded once and shared by all clients, as a plain array that needs no reference counting. Thread-safe.
 */
final class LiveCount {
    private static final byte[] ID = JsonBytes.ascii("id: ");
    private static final byte[] EVENT = JsonBytes.ascii("\nevent: count\ndata: {");
    private static final byte[] EVENT_END = JsonBytes.ascii("}\n\n");
    private static final byte[] MESSAGE = JsonBytes.ascii("{\"type\":\"count\",");
    private static final int TYPICAL_BYTES = 128;

    private static final byte[] COMMENT_COUNT = JsonBytes.ascii(",\"comment_count\":");

    static final String COMMENTS = "comments";
    static final String REACTIONS = "reactions";

    /** The extras that a client may subscribe to in addition to the number of likes. */
    static final List<String> EXTRAS = List.of(COMMENTS, REACTIONS);

    private static final Reactions.Tally NO_REACTIONS = new Reactions.Tally(List.of(), List.of());

    private final Reactions names;
    private final Subject subject;
    private final long count;
    private final boolean hidden;
    private final Set<String> with;
    private final long comments;
    private final Reactions.Tally reactions;

    /** Copies of this count with fewer extras, cached so that clients with the same extras share the encoded bytes. */
    private final Map<Set<String>, LiveCount> projections;

    /** Encoded on first use. A race is harmless, because both threads produce the same bytes. */
    private volatile byte[] event;

    private volatile byte[] message;

    /**
     * @param hidden whether the post's author has hidden the count
     */
    private LiveCount(
            Reactions names,
            Subject subject,
            long count,
            boolean hidden,
            Set<String> with,
            long comments,
            Reactions.Tally reactions) {
        this.names = names;
        this.subject = subject;
        this.count = count;
        this.hidden = hidden;
        this.with = with;
        this.comments = with.contains(COMMENTS) ? comments : 0;
        this.reactions = with.contains(REACTIONS) ? reactions : NO_REACTIONS;
        this.projections = with.isEmpty() ? Map.of() : new ConcurrentHashMap<>();
    }

    /** Reads the current count with the given extras. */
    static LiveCount read(SharedServices shared, RegisterReader reader, Subject subject, Set<String> with) {
        long count = reader.counterEntries(subject).count();
        String post = subject.id();
        long comments = with.contains(COMMENTS)
                ? reader.counterEntries(new Subject(Relation.DISCUSSION, post)).count()
                : 0;
        Reactions names = shared.reactions();
        Reactions.Tally reactions =
                with.contains(REACTIONS) ? names.read(reader, post, null, Session.EMPTY) : NO_REACTIONS;
        return new LiveCount(
                names, subject, count, Visibility.isHidden(reader, subject, null), with, comments, reactions);
    }

    /** Like {@link #read}, for several subjects, whose values a gateway fetches together. Omits the unavailable ones. */
    static List<LiveCount> readAll(
            SharedServices shared, RegisterReader reader, List<Subject> subjects, Set<String> with) {
        reader.prefetch(subjects);
        if (with.contains(COMMENTS)) {
            reader.prefetch(subjects.stream().map(Subject::id).toList(), Relation.DISCUSSION);
        }
        return subjects.stream()
                .flatMap(subject -> reader.ifAvailable(() -> read(shared, reader, subject, with)).stream())
                .toList();
    }

    /** Like {@link #read}, but returns {@code null} if that would need the disk. Never blocks. */
    static LiveCount inMemory(SharedServices shared, Subject subject, Set<String> with) {
        return shared.reader().inMemory(memory -> read(shared, memory, subject, with));
    }

    /** Returns this count with only the given extras, or {@code null} if it was read without one of them. */
    LiveCount withOnly(Set<String> wanted) {
        if (with.equals(wanted)) {
            return this;
        }
        return with.containsAll(wanted)
                ? projections.computeIfAbsent(
                        wanted, first -> new LiveCount(names, subject, count, hidden, wanted, comments, reactions))
                : null;
    }

    Subject subject() {
        return subject;
    }

    boolean hidden() {
        return hidden;
    }

    /**
     * Returns the server-sent event, which must not be modified. Its id is the count, because a sequence number would
     * reveal how often hidden counts change.
     */
    byte[] event() {
        if (event == null) {
            JsonBytes text = new JsonBytes(TYPICAL_BYTES + subject.id().length());
            Responses.subject(text.raw(ID).number(count).raw(EVENT), subject).raw(',');
            event = appendNumbers(text).raw(EVENT_END).toBytes();
        }
        return event;
    }

    /** Returns the WebSocket message, which must not be modified. */
    byte[] message() {
        if (message == null) {
            message = json().raw('}').toBytes();
        }
        return message;
    }

    /** Returns the WebSocket message for a user whose own like has changed. */
    byte[] message(boolean liked) {
        return Responses.liked(json(), liked).raw('}').toBytes();
    }

    private JsonBytes json() {
        JsonBytes text = new JsonBytes(TYPICAL_BYTES + subject.id().length());
        return appendNumbers(Responses.subject(text.raw(MESSAGE), subject).raw(','));
    }

    private JsonBytes appendNumbers(JsonBytes text) {
        Responses.count(text, count);
        if (with.contains(COMMENTS)) {
            text.raw(COMMENT_COUNT).number(comments);
        }
        return with.contains(REACTIONS) ? names.appendCounts(text, reactions) : text;
    }

    /** Returns whether both have the same numbers, hidden flag and extras. */
    boolean isEquivalentTo(LiveCount other) {
        return hasSameNumbers(other) && hidden == other.hidden && with.equals(other.with);
    }

    /** Returns whether both have the same numbers. */
    boolean hasSameNumbers(LiveCount other) {
        return other != null && count == other.count && comments == other.comments && reactions.equals(other.reactions);
    }

    /** Returns whether all numbers have the same display form as in another count with the same extras. */
    boolean hasSameDisplay(LiveCount other) {
        return other != null
                && sameDisplay(count, other.count)
                && sameDisplay(comments, other.comments)
                && IntStream.range(0, reactions.counts().size())
                        .allMatch(kind -> sameDisplay(
                                reactions.counts().get(kind),
                                other.reactions.counts().get(kind)));
    }

    private static boolean sameDisplay(long a, long b) {
        return a == b || Responses.display(a).equals(Responses.display(b));
    }

    /** Returns whether {@link #read} uses this relation for the given extras. */
    static boolean dependsOn(Relation relation, Set<String> with) {
        return relation == Relation.LIKE
                || relation.isNamed()
                || relation == Relation.HIDES_COUNT
                || (with.contains(COMMENTS) && relation == Relation.DISCUSSION);
    }
}

package dev.likewise.node.http.live;

import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.PostPolicy;
import dev.likewise.node.http.likes.Reactions;
import dev.likewise.node.http.likes.Reactions.Tally;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.JsonBytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * A post's count at one moment. Each form is encoded once and shared by all clients, as a plain array that needs no
 * reference counting. Safe for all threads.
 */
final class LiveCount {
    private static final byte[] ID = JsonBytes.ascii("id: ");
    private static final byte[] EVENT = JsonBytes.ascii("\nevent: count\ndata: {\"post\":");
    private static final byte[] EVENT_END = JsonBytes.ascii("}\n\n");
    private static final byte[] MESSAGE = JsonBytes.ascii("{\"type\":\"count\",\"post\":");
    private static final int USUAL_BYTES = 128;

    private static final byte[] COMMENT_COUNT = JsonBytes.ascii(",\"comment_count\":");

    static final String COMMENTS = "comments";
    static final String REACTIONS = "reactions";

    /** What a client may watch beside the number of likes. */
    static final List<String> EXTRAS = List.of(COMMENTS, REACTIONS);

    private static final Tally NO_REACTIONS = new Tally(List.of(), List.of());

    private final Reactions names;
    private final String post;
    private final long count;
    private final boolean hidden;
    private final Set<String> with;
    private final long comments;
    private final Tally reactions;

    /** This count with fewer extras. They are kept, so that clients with the same wishes share the bytes. */
    private final Map<Set<String>, LiveCount> narrower;

    /** Encoded on first use. A race is harmless: both threads make the same bytes. */
    private volatile byte[] event;

    private volatile byte[] message;

    /** @param hidden whether the author hides it */
    private LiveCount(
            Reactions names,
            String post,
            long count,
            boolean hidden,
            Set<String> with,
            long comments,
            Tally reactions) {
        this.names = names;
        this.post = post;
        this.count = count;
        this.hidden = hidden;
        this.with = with;
        this.comments = with.contains(COMMENTS) ? comments : 0;
        this.reactions = with.contains(REACTIONS) ? reactions : NO_REACTIONS;
        this.narrower = with.isEmpty() ? Map.of() : new ConcurrentHashMap<>();
    }

    /** Reads the current count of a post, and these extras. */
    static LiveCount read(Services services, LikeReader reader, String post, Set<String> with) {
        long count = reader.columns(Subject.post(post)).count();
        long comments =
                with.contains(COMMENTS) ? reader.columns(Subject.comments(post)).count(Status.VISIBLE.kind()) : 0;
        Reactions names = services.reactions();
        Tally reactions = with.contains(REACTIONS)
                ? names.read(reader, post, PostPolicy.of(reader, post), null, Session.EMPTY)
                : NO_REACTIONS;
        return new LiveCount(names, post, count, reader.isHidden(post, null), with, comments, reactions);
    }

    /** As {@link #read}; {@code null} if that needs the disk. Never blocks. */
    static LiveCount inMemory(Services services, String post, Set<String> with) {
        return services.reader().inMemory(memory -> read(services, memory, post, with));
    }

    /** This count with only these extras; {@code null} if it was read without one of them. */
    LiveCount only(Set<String> wanted) {
        if (with.equals(wanted)) {
            return this;
        }
        return with.containsAll(wanted)
                ? narrower.computeIfAbsent(
                        wanted, first -> new LiveCount(names, post, count, hidden, wanted, comments, reactions))
                : null;
    }

    String post() {
        return post;
    }

    Set<String> with() {
        return with;
    }

    boolean hidden() {
        return hidden;
    }

    /**
     * The server-sent event; do not modify it. Its id is the count, because a sequence number would reveal how often
     * hidden counts change.
     */
    byte[] event() {
        if (event == null) {
            JsonBytes text = new JsonBytes(USUAL_BYTES + post.length());
            text.raw(ID).number(count).raw(EVENT).string(post).raw(',');
            event = numbers(text).raw(EVENT_END).toBytes();
        }
        return event;
    }

    /** The WebSocket message; do not modify it. */
    byte[] message() {
        if (message == null) {
            message = json().raw('}').toBytes();
        }
        return message;
    }

    /** The message for one user whose like has changed. */
    byte[] message(boolean liked) {
        return Answers.liked(json(), liked).raw('}').toBytes();
    }

    private JsonBytes json() {
        JsonBytes text = new JsonBytes(USUAL_BYTES + post.length());
        return numbers(text.raw(MESSAGE).string(post).raw(','));
    }

    private JsonBytes numbers(JsonBytes text) {
        Answers.count(text, count);
        if (with.contains(COMMENTS)) {
            text.raw(COMMENT_COUNT).number(comments);
        }
        return with.contains(REACTIONS) ? names.counts(text, reactions) : text;
    }

    /** Whether both have the same numbers and the same hidden flag. */
    boolean saysTheSame(LiveCount other) {
        return counts(other) && hidden == other.hidden && with.equals(other.with);
    }

    /** Whether both have the same numbers. */
    boolean counts(LiveCount other) {
        return other != null && count == other.count && comments == other.comments && reactions.equals(other.reactions);
    }

    /** Whether all numbers have the same display forms as in another count with the same extras. */
    boolean displays(LiveCount other) {
        return other != null
                && lookAlike(count, other.count)
                && lookAlike(comments, other.comments)
                && IntStream.range(0, reactions.counts().size())
                        .allMatch(kind -> lookAlike(
                                reactions.counts().get(kind),
                                other.reactions.counts().get(kind)));
    }

    private static boolean lookAlike(long a, long b) {
        return a == b || Answers.display(a).equals(Answers.display(b));
    }
}

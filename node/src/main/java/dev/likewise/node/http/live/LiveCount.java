package dev.likewise.node.http.live;

import dev.likewise.crdt.Subject;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.server.JsonBytes;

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

    private final String post;
    private final long count;
    private final boolean hidden;
    /** Encoded on first use. A race is harmless: both threads make the same bytes. */
    private volatile byte[] event;

    private volatile byte[] message;

    /** @param hidden whether the author hides it */
    private LiveCount(String post, long count, boolean hidden) {
        this.post = post;
        this.count = count;
        this.hidden = hidden;
    }

    /** Reads the current count of a post. */
    static LiveCount read(LikeReader reader, String post) {
        long count = reader.columns(Subject.post(post)).count();
        return new LiveCount(post, count, reader.isHidden(post, null));
    }

    /** As {@link #read}; {@code null} if that needs the disk. Never blocks. */
    static LiveCount inMemory(LikeReader reader, String post) {
        return reader.inMemory(memory -> read(memory, post));
    }

    String post() {
        return post;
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
            event = Answers.count(text, count).raw(EVENT_END).toBytes();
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
        return Answers.count(text.raw(MESSAGE).string(post).raw(','), count);
    }

    /** Whether both have the same number and the same hidden flag. */
    boolean saysTheSame(LiveCount other) {
        return other != null && count == other.count && hidden == other.hidden;
    }

    /** Whether both have the same number. */
    boolean counts(LiveCount other) {
        return other != null && count == other.count;
    }

    /** Whether both have the same display form. */
    boolean displays(LiveCount other) {
        return counts(other) || (other != null && Answers.display(count).equals(Answers.display(other.count)));
    }
}

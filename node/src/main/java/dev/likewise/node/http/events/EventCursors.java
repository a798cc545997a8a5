package dev.likewise.node.http.events;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.replication.feed.FeedPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Encodes and decodes the cursors of the feed. The text is a {@link Cursor} over the log position, plus eight bytes for
 * each reported retirement. Its MAC covers cluster and replica, so a cursor of another feed is detected, and the member
 * table reveals its owner. Safe for all threads.
 */
final class EventCursors {
    private static final String AFTER = FeedQuery.AFTER;

    private final EventLog log;
    private final NodeView view;
    private final Cursor cursors;

    EventCursors(EventLog log, NodeView view) {
        this.log = log;
        this.view = view;
        this.cursors = new Cursor(view.cluster());
    }

    String text(EventCursor cursor) {
        byte[] position = cursor.log().toBytes();
        ByteBuffer bytes =
                ByteBuffer.allocate(position.length + Long.BYTES * cursor.told().size());
        bytes.put(position);
        cursor.told().forEach(bytes::putLong);
        return cursors.encode(list(view.self()), bytes.array());
    }

    private static String list(ReplicaId replica) {
        return "events of " + replica;
    }

    /** Before the oldest event that is kept; blocks. */
    EventCursor oldest() {
        return EventCursor.at(log.oldest());
    }

    /**
     * Decodes the position where a client wants to begin. Blocks.
     *
     * @param text {@code null} or empty for the oldest event that is kept
     * @throws ProblemException 400 if the text is no cursor of this feed, 410 if its feed has ended
     */
    EventCursor read(String text) {
        if (text == null || text.isEmpty()) {
            return oldest();
        }
        if (text.equals(FeedQuery.START)) {
            return EventCursor.at(FeedPosition.start(view.placement().shards()));
        }
        if (text.equals(FeedQuery.END)) {
            return EventCursor.at(log.end()).telling(log.retired());
        }
        EventCursor cursor =
                cursors.open(list(view.self()), text).map(this::decoded).orElseThrow(() -> ofAnother(text));
        if (cursor.log().isBeyond(log.end())) {
            throw ProblemException.field(
                    AFTER,
                    "after: beyond the end of this node's events: its disk has lost some that were read, or the cursor was"
                            + " forged (expected: a cursor of this feed; begin anew, and read the counts again)");
        }
        return cursor;
    }

    private EventCursor decoded(byte[] position) {
        ByteBuffer bytes = ByteBuffer.wrap(position);
        try {
            FeedPosition place = FeedPosition.readFrom(bytes, view.placement().shards());
            SortedSet<Long> told = new TreeSet<>();
            while (bytes.remaining() >= Long.BYTES) {
                told.add(bytes.getLong());
            }
            return new EventCursor(place, told);
        } catch (IllegalArgumentException e) {
            throw unknown();
        }
    }

    /** The problem for a cursor that this replica did not make. */
    private ProblemException ofAnother(String text) {
        Optional<ReplicaId> owner = view.members().asMap().keySet().stream()
                .filter(replica -> cursors.open(list(replica), text).isPresent())
                .findFirst();
        if (owner.isEmpty()) {
            return unknown();
        }
        ReplicaId self = view.self();
        boolean before =
                owner.get().region().equals(self.region()) && owner.get().node().equals(self.node());
        if (before) {
            return gone(
                    "after: a cursor of " + owner.get() + ", whose feed has ended, as this node started over as "
                            + self,
                    oldest());
        }
        return ProblemException.field(
                AFTER,
                "after: a cursor of " + owner.get() + ", and this is " + self
                        + " (expected: a cursor of this node's own feed; " + advice(owner.get()) + ")");
    }

    /** Where the feed of another replica is. */
    private String advice(ReplicaId owner) {
        MemberTable members = view.members();
        if (members.retired().contains(owner)) {
            return "that replica is retired and its feed has ended, so read the counts that you keep again";
        }
        // An address that two nodes advertise belongs to a load balancer.
        List<String> urls = new ArrayList<>(members.get(owner).http());
        members.active().stream()
                .filter(other -> !other.equals(owner))
                .forEach(other -> urls.removeAll(members.get(other).http()));
        return "ask " + owner.node() + " at " + (urls.isEmpty() ? "its own address" : urls.get(0))
                + ", not through a load balancer";
    }

    /**
     * The 410 for events that are no longer kept.
     *
     * @param next the position before the oldest kept event that the client has not seen
     */
    ProblemException gone(String why, EventCursor next) {
        return EventsRoute.gone(
                why + "; go on after the oldest that is kept, and read the counts that you keep again", text(next));
    }

    private static ProblemException unknown() {
        return ProblemException.field(
                AFTER, "after: not a cursor of this feed (expected: the cursor of an event, 0, end, or none)");
    }

    /**
     * What a consumer has seen.
     *
     * @param log the position in the log
     * @param told hashes of the retired replicas that were reported. A retirement has no position: it is in the member
     *     table, not in a log.
     */
    record EventCursor(FeedPosition log, SortedSet<Long> told) {
        EventCursor {
            told = Collections.unmodifiableSortedSet(told);
        }

        /** A cursor without reported retirements. */
        static EventCursor at(FeedPosition log) {
            return new EventCursor(log, Collections.emptySortedSet());
        }

        /** This cursor at another position. */
        EventCursor with(FeedPosition other) {
            return new EventCursor(other, told);
        }

        /** This cursor after these retirements were reported. */
        EventCursor telling(Collection<ReplicaId> retired) {
            SortedSet<Long> more = new TreeSet<>(told);
            retired.forEach(replica -> more.add(hash(replica)));
            return new EventCursor(log, more);
        }

        boolean isTold(ReplicaId retired) {
            return told.contains(hash(retired));
        }

        private static long hash(ReplicaId replica) {
            return SubjectHash.of(replica.toString());
        }
    }
}

package dev.likewise.node.http.events;

import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.http.events.EventCursors.EventCursor;
import dev.likewise.node.http.events.EventPage.Line;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.Reactions;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.replication.feed.FeedEvent;
import dev.likewise.replication.feed.FeedEvent.Topic;
import dev.likewise.replication.feed.FeedPage;
import dev.likewise.replication.feed.FeedReader.TrimmedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads pages of the feed, for some topics, and writes their events as JSON. Safe for all threads. */
final class EventFeed {
    private static final String REPLICA_RETIRED = "replica_retired";

    private static final int USUAL_BYTES = 512;
    private static final byte[] CURSOR = JsonBytes.ascii("{\"cursor\":\"");
    private static final byte[] EVENT_ID = JsonBytes.ascii("\",\"event_id\":\"");
    private static final byte[] TYPE = JsonBytes.ascii("\",\"type\":\"");
    private static final byte[] POST = JsonBytes.ascii("\",\"post\":");
    private static final byte[] USER = JsonBytes.ascii(",\"user\":");
    private static final byte[] PARENT = JsonBytes.ascii(",\"parent\":");
    private static final byte[] COMMENT = JsonBytes.ascii(",\"comment\":");
    private static final byte[] STATUS = JsonBytes.ascii(",\"status\":");
    private static final byte[] REACTION = JsonBytes.ascii(",\"reaction\":");
    private static final byte[] SEVERAL = JsonBytes.ascii(",\"several\":true");
    private static final byte[] DELTA = JsonBytes.ascii(",\"delta\":");
    private static final byte[] AUTHOR = JsonBytes.ascii(",\"post_author\":");
    private static final byte[] AT = JsonBytes.ascii(",\"at\":\"");
    private static final byte[] VERSION = JsonBytes.ascii("\",\"version\":\"");
    private static final byte[] REGION = JsonBytes.ascii("\",\"region\":\"");
    private static final byte[] REPLICA = JsonBytes.ascii("\",\"replica\":\"");
    private static final byte[] NOTHING_MOVED =
            JsonBytes.ascii("\",\"post\":null,\"delta\":0,\"at\":null,\"version\":null,\"region\":\"");
    private static final byte[] END = JsonBytes.ascii("\"}");

    private final EventLog log;
    private final NodeView view;
    private final EventCursors cursors;
    private final LikeReader reader;
    private final Reactions reactions;
    private final Set<Topic> topics;

    EventFeed(EventLog log, Services services, EventCursors cursors, Set<Topic> topics) {
        this.log = log;
        this.view = services.view();
        this.cursors = cursors;
        this.reader = services.reader();
        this.reactions = services.reactions();
        this.topics = topics;
    }

    /** See {@link EventPage.Source#first}. */
    EventPage first(String after, int limit) {
        EventCursor cursor = cursors.read(after);
        try {
            return page(cursor, limit);
        } catch (ProblemException e) {
            if (after == null || after.isEmpty()) {
                // The oldest event was trimmed a moment ago.
                return page(cursors.oldest(), limit);
            }
            throw e;
        }
    }

    /** Whether a retirement is unreported. A replica never reports its own: it starts over. */
    private boolean isUntold(EventCursor cursor) {
        return view.members().retired().stream()
                .anyMatch(retired -> !retired.equals(view.self()) && !cursor.isTold(retired));
    }

    /**
     * The events after a cursor. Blocks.
     *
     * @param limit the most events, at least 1
     * @throws ProblemException 410 if the first of them are no longer kept
     */
    private EventPage page(EventCursor after, int limit) {
        FeedPage page = read(after, limit);
        List<Line> lines = new ArrayList<>(page.entries().size());
        Map<Subject, Optional<String>> posts = new HashMap<>();
        Map<String, Optional<String>> authors = new HashMap<>();
        for (FeedPage.Entry entry : page.entries()) {
            Optional<String> post = posts.computeIfAbsent(entry.event().key().subject(), this::postOf);
            String cursor = cursors.text(after.with(entry.after()));
            lines.add(
                    line(cursor, entry.event(), post, post.flatMap(id -> authors.computeIfAbsent(id, reader::author))));
        }
        EventCursor next = after.with(page.next());
        // A consumer reads its counts again after a retirement. So retirements follow all events in those counts.
        return page.more() || !isUntold(next)
                ? new Page(this, lines, next, page.more())
                : withRetired(lines, next, limit);
    }

    /** Empty for a reply whose parent has not arrived, or is forgotten. */
    private Optional<String> postOf(Subject subject) {
        return subject.relation() == Relation.REPLY
                ? reader.keyOfTopComment(subject.id()).map(key -> key.subject().id())
                : Optional.of(subject.id());
    }

    private FeedPage read(EventCursor after, int limit) {
        try {
            return log.page(after.log(), limit, topics);
        } catch (TrimmedException e) {
            throw cursors.gone(
                    "after: " + e.getMessage(), after.with(after.log().orLater(log.oldest())));
        }
    }

    private EventPage withRetired(List<Line> lines, EventCursor next, int limit) {
        EventCursor at = next;
        for (ReplicaId retired : log.retired()) {
            if (!at.isTold(retired)) {
                if (lines.size() == limit) {
                    return new Page(this, lines, at, true);
                }
                at = at.telling(List.of(retired));
                String cursor = cursors.text(at);
                lines.add(retiredLine(cursor, retired));
            }
        }
        return new Page(this, lines, at, false);
    }

    /** The event for a change of this replica's credit. */
    private Line line(String cursor, FeedEvent event, Optional<String> post, Optional<String> author) {
        String type = event.type().name().toLowerCase(Locale.ROOT);
        JsonBytes json = begin(cursor, event.place().id(view.self()), type);
        json.raw(POST);
        post.ifPresentOrElse(json::string, () -> json.plain("null"));
        if (event.type() == FeedEvent.Type.COMMENT_CHANGED) {
            comment(json, event);
        } else {
            json.raw(USER).string(event.key().member());
        }
        if (event.type() == FeedEvent.Type.REACTION_CHANGED) {
            json.raw(REACTION).string(reactions.name(event.kind()));
            if (Relation.isReaction(event.key().subject().relation())) {
                json.raw(SEVERAL);
            }
        }
        json.raw(DELTA).plain(Integer.toString(event.delta()));
        author.ifPresent(name -> json.raw(AUTHOR).string(name));
        json.raw(AT).plain(Answers.rfc3339(event.stamp().time()));
        json.raw(VERSION).plain(event.stamp().toString());
        return new Line(cursor, type, end(json.raw(REGION), view.self()));
    }

    private static void comment(JsonBytes json, FeedEvent event) {
        Subject subject = event.key().subject();
        if (subject.relation() == Relation.REPLY) {
            json.raw(PARENT).string(subject.id());
        }
        json.raw(COMMENT).string(event.key().member());
        json.raw(STATUS).string(Status.ofKind(event.kind()).label());
    }

    /** The event for a retirement. That replica's column changes without events from now on. */
    private Line retiredLine(String cursor, ReplicaId retired) {
        JsonBytes json = begin(cursor, view.self() + ":" + retired, REPLICA_RETIRED);
        return new Line(cursor, REPLICA_RETIRED, end(json.raw(NOTHING_MOVED), retired));
    }

    private static JsonBytes begin(String cursor, String id, String type) {
        JsonBytes json = new JsonBytes(USUAL_BYTES);
        json.raw(CURSOR).plain(cursor);
        json.raw(EVENT_ID).plain(id);
        return json.raw(TYPE).plain(type);
    }

    private static JsonBytes end(JsonBytes json, ReplicaId replica) {
        json.plain(replica.region());
        return json.raw(REPLICA).plain(replica.toString()).raw(END);
    }

    private record Page(EventFeed feed, List<Line> lines, EventCursor end, boolean more) implements EventPage {
        @Override
        public String cursor() {
            return feed.cursors.text(end);
        }

        @Override
        public List<String> missed() {
            ReplicaId self = feed.view.self();
            return feed.view.members().active().stream()
                    .filter(member -> member.region().equals(self.region()))
                    .map(ReplicaId::node)
                    .filter(node -> !node.equals(self.node()))
                    .distinct()
                    .toList();
        }

        @Override
        public boolean mayGoOn() {
            return more || end.log().isBefore(feed.log.end()) || feed.isUntold(end);
        }

        @Override
        public EventPage next(int limit) {
            return feed.page(end, limit);
        }
    }
}

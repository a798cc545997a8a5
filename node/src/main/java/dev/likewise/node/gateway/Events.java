package dev.likewise.node.gateway;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.http.ForGateways;
import dev.likewise.node.http.events.EventPage;
import dev.likewise.node.http.events.EventPage.Line;
import dev.likewise.node.http.events.EventsRoute;
import dev.likewise.node.http.events.FeedQuery;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import dev.likewise.replication.feed.FeedEvent.Topic;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ReadAnswer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code GET /v1/events} at a gateway: the own events of every node of every cell, in all regions. So one consumer gets
 * all deltas, through any gateway. Its cursor has one cursor for each node, under the hash of the node's name. Safe for
 * all threads.
 *
 * <p>Only a node itself has its events. A node that does not answer keeps its cursor, and its events come later.
 */
final class Events implements EventPage.Source {
    private static final FeedCursor NONE = new FeedCursor(new TreeMap<>());

    /** The part of a node that is to begin with its oldest event. A cursor has no empty parts. */
    private static final String OLDEST = "~0";

    private final Cells cells;

    Events(Cells cells) {
        this.cells = cells;
    }

    @Override
    public EventPage first(Set<Topic> topics, String after, int limit) {
        String with = topics.stream()
                .filter(topic -> topic != Topic.LIKES)
                .map(topic -> topic.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(","));
        String target = EventsRoute.PATH + (with.isEmpty() ? "?" : "?with=" + with + "&");
        String text = Objects.requireNonNullElse(after, "");
        if (text.isEmpty()) {
            NavigableMap<Long, String> oldest = new TreeMap<>();
            Stream.concat(cells.nodes().keySet().stream(), cells.nodesAway().stream())
                    .forEach(node -> oldest.put(SubjectHash.of(node), OLDEST));
            return read(target, new FeedCursor(oldest), FeedQuery.START, limit);
        }
        if (text.equals(FeedQuery.START) || text.equals(FeedQuery.END)) {
            return read(target, NONE, text, limit);
        }
        FeedCursor cursor = FeedCursor.parse(EventsRoute.PATH, text)
                .orElseThrow(() -> ProblemException.field(
                        FeedQuery.AFTER,
                        "after: not a cursor of a gateway's feed (expected: the cursor of an event, 0, end, or none)"));
        return read(target, cursor, FeedQuery.START, limit);
    }

    /** @param otherwise where a node begins that is not in the cursor */
    private Page read(String target, FeedCursor from, String otherwise, int limit) {
        SortedMap<String, CellLink> nodes = cells.nodes();
        int share = (limit + nodes.size() - 1) / Math.max(1, nodes.size());
        Map<String, CompletableFuture<ReadAnswer>> asked = new TreeMap<>();
        nodes.forEach((name, link) -> {
            String after =
                    from.parts().getOrDefault(SubjectHash.of(name), otherwise).replace(OLDEST, "");
            ForwardedRead.Builder call = ForGateways.call(target + "limit=" + share + "&after=" + after, List.of());
            asked.put(name, cells.request(link, call.setTrusted(true).build()));
        });
        SortedSet<String> missed = new TreeSet<>(cells.nodesAway());
        Map<Long, ReadAnswer> answers = new LinkedHashMap<>();
        asked.forEach((name, answer) -> {
            try {
                answers.put(SubjectHash.of(name), Answers.await(answer));
            } catch (ProblemException e) {
                if (!Answers.isUnavailable(e)) {
                    throw ofNode(e, name, from);
                }
                missed.add(name);
            }
        });
        // A node that comes back begins at its start, which is long before the end that the consumer has asked for.
        if (answers.isEmpty() || (!missed.isEmpty() && otherwise.equals(FeedQuery.END))) {
            throw new ProblemException(ProblemType.NOT_READABLE, "these do not answer: " + String.join(", ", missed))
                    .retryAfter(1);
        }
        return merge(target, from, answers, limit, List.copyOf(missed));
    }

    private static ProblemException ofNode(ProblemException problem, String node, FeedCursor from) {
        return Answers.header(problem.toForward().getHeadersList(), FeedQuery.CURSOR)
                .map(oldest -> EventsRoute.gone(
                        problem.getMessage() + " (node " + node + ")",
                        from.with(SubjectHash.of(node), oldest).text(EventsRoute.PATH)))
                .orElse(problem);
    }

    private Page merge(String target, FeedCursor from, Map<Long, ReadAnswer> answers, int limit, List<String> missed) {
        FeedCursor cursor = from;
        List<Line> lines = new ArrayList<>();
        boolean more = false;
        for (Map.Entry<Long, ReadAnswer> answer : answers.entrySet()) {
            List<String> events =
                    answer.getValue().getBody().toStringUtf8().lines().toList();
            int room = limit - lines.size();
            for (String event : events.subList(0, Math.min(room, events.size()))) {
                JsonObject json = JsonObject.read(Ids.utf8(event));
                cursor = cursor.with(answer.getKey(), json.text("cursor"));
                lines.add(line(json, cursor.text(EventsRoute.PATH)));
            }
            List<String> headers = answer.getValue().getHeadersList();
            if (events.size() <= room) {
                cursor = cursor.with(
                        answer.getKey(),
                        Answers.header(headers, FeedQuery.CURSOR).orElseThrow());
            }
            more |= events.size() > room
                    || Answers.header(headers, FeedQuery.MORE).orElseThrow().equals("true");
        }
        return new Page(this, target, lines, cursor, more, missed);
    }

    private static Line line(JsonObject event, String cursor) {
        Map<String, Object> members = new LinkedHashMap<>(event.members());
        members.put("cursor", cursor);
        byte[] json = Ids.utf8(JsonText.of(members));
        return new Line(cursor, event.text("type"), new JsonBytes(json.length + 1).raw(json));
    }

    private record Page(
            Events events, String target, List<Line> lines, FeedCursor end, boolean more, List<String> missed)
            implements EventPage {
        @Override
        public String cursor() {
            return end.text(EventsRoute.PATH);
        }

        /** Only the nodes know. So a stream asks them at each of its polls. */
        @Override
        public boolean mayGoOn() {
            return true;
        }

        @Override
        public EventPage next(int limit) {
            return events.read(target, end, FeedQuery.START, limit);
        }
    }
}

package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.FollowCall;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.SubjectPart;
import dev.likewise.replication.wire.CellFrames;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the cells push to this gateway. The gateway subscribes once to a post at one node of each cell, however many
 * clients watch the post. If that node is lost or the map changes, it subscribes to everything again. Safe for all
 * threads; never blocks.
 */
final class Following {
    /** The most topics in one call. */
    private static final int TOPICS_MAX = 1_000;

    /** The most unanswered calls on one link. Further changes wait and are merged, so that reads and writes find room. */
    private static final int CALLS_MAX = 16;

    /** How many want a topic. When nobody does, the next one gets a new object, because changes were missed between. */
    private static final class Wanted {
        private volatile int by;
    }

    /** The subscriptions on one link. */
    private static final class Source {
        private final CellLink link;
        private final UserRange range;
        private volatile boolean ended;

        // Guarded by the enclosing object.
        private final SubscriptionChanges unsent = new SubscriptionChanges();
        private int calls;

        Source(CellLink link, UserRange range) {
            this.link = link;
            this.range = range;
        }

        boolean pushes() {
            return !ended && link.isUp();
        }
    }

    private final Cells cells;
    private final Parts parts;
    private final int everyMillis;
    private final Map<Interest, Wanted> wanted = new ConcurrentHashMap<>();

    /** By cell. */
    private final Map<String, Source> sources = new ConcurrentHashMap<>();

    private volatile CountWatch watch = CountWatch.NONE;

    /** @param everyMillis how often a cell pushes a part that keeps changing */
    Following(Cells cells, Parts parts, long everyMillis) {
        this.cells = cells;
        this.parts = parts;
        this.everyMillis = Math.toIntExact(everyMillis);
    }

    void watch(CountWatch told) {
        watch = told;
    }

    /** The number of posts that this gateway has subscribed to. */
    long posts() {
        return wanted.keySet().stream()
                .filter(one -> one.topic() == Watched.POST)
                .count();
    }

    /** See {@link dev.likewise.node.api.Reads#follow}. */
    synchronized void follow(Watched topic, String id, boolean begins) {
        Interest interest = new Interest(topic, id);
        Wanted one = wanted.computeIfAbsent(interest, first -> new Wanted());
        int by = one.by + (begins ? 1 : -1);
        one.by = by;
        if (by == 0) {
            wanted.remove(interest);
        }
        if (by == (begins ? 1 : 0)) {
            for (Source source : sources.values()) {
                // A source that does not push will be replaced.
                if (source.pushes() && interest.concerns(source.range)) {
                    if (begins) {
                        source.unsent.subscribe(interest);
                    } else {
                        source.unsent.unsubscribe(interest);
                    }
                    sendChanges(source);
                }
            }
        }
    }

    /** Moves the subscriptions of each cell to its best node. Call it several times a second. */
    synchronized void keep() {
        List<Cell> all = cells.map().cells();
        for (String name : List.copyOf(sources.keySet())) {
            if (all.stream().noneMatch(cell -> cell.name().equals(name))) {
                end(sources.remove(name));
            }
        }
        for (Cell cell : all) {
            Source old = sources.get(cell.name());
            CellLink best = cells.nearest(cell);
            if (best != null
                    && !(old != null && old.pushes() && old.link.equals(best) && old.range.equals(cell.range()))) {
                if (old != null) {
                    end(old);
                }
                Source source = new Source(best, cell.range());
                sources.put(cell.name(), source);
                subscribeToAll(source);
            }
        }
    }

    private void subscribeToAll(Source source) {
        wanted.keySet().stream()
                .filter(interest -> interest.concerns(source.range))
                .forEach(source.unsent::subscribe);
        send(source, FollowCall.newBuilder().setReset(true).addAllTopics(source.unsent.take(TOPICS_MAX)));
        sendChanges(source);
    }

    private void end(Source source) {
        source.ended = true;
        send(source, FollowCall.newBuilder().setReset(true));
    }

    private void sendChanges(Source source) {
        while (source.pushes() && source.calls < CALLS_MAX && !source.unsent.isEmpty()) {
            send(source, FollowCall.newBuilder().addAllTopics(source.unsent.take(TOPICS_MAX)));
        }
    }

    private void send(Source source, FollowCall.Builder call) {
        source.calls++;
        source.link
                .call(Call.newBuilder()
                        .setFrom(source.range.from())
                        .setTo(source.range.to())
                        .setFollow(call.setEveryMillis(everyMillis)))
                .whenComplete((reply, failure) -> completed(source, failure == null));
    }

    /** After any failure, {@link #keep} subscribes to everything again. */
    private synchronized void completed(Source source, boolean succeeded) {
        source.calls--;
        if (!succeeded && source.link.isUp()) {
            source.ended = true;
        }
        sendChanges(source);
    }

    /** Keeps the parts of a push, and then tells the watch. Runs on the link's event loop. */
    void pushed(CellLink link, Push push) {
        UserRange range = new UserRange(push.getFrom(), push.getTo());
        Source source = sources.get(link.cell());
        if (source == null || !source.link.equals(link) || !source.range.equals(range)) {
            return;
        }
        for (SubjectPart part : push.getPartsList()) {
            Subject subject = CellFrames.subject(part.getSubject());
            Watched topic = subject.relation() == Relation.HIDES_COUNTS ? Watched.USER : Watched.POST;
            Wanted one = wanted.get(new Interest(topic, subject.id()));
            parts.keep(range, link, part, () -> one != null && one.by > 0 && !source.ended);
        }
        for (int i = 0; i < push.getKeysCount(); i++) {
            watch.changed(CellFrames.key(push.getKeys(i)), push.getPresent(i));
        }
        push.getPartsList().forEach(part -> watch.changed(CellFrames.subject(part.getSubject())));
    }
}

package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.FollowCall;
import dev.likewise.replication.proto.Followed;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.SubjectPart;
import dev.likewise.replication.wire.CellFrames;
import java.util.Collection;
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

    private record Interest(Watched topic, String id) {
        boolean concerns(UserRange range) {
            return topic != Watched.USER || range.has(UserRange.positionOf(id));
        }

        Followed toWire(boolean wanted) {
            return Followed.newBuilder()
                    .setTopic(topic.name())
                    .setId(id)
                    .setWanted(wanted)
                    .build();
        }
    }

    /** How many want a topic. When nobody does, the next one gets a new object, because changes were missed between. */
    private static final class Wanted {
        private volatile int by;
    }

    /** The subscriptions on one link. */
    private static final class Source {
        private final CellLink link;
        private final UserRange range;
        private volatile boolean ended;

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
                if (interest.concerns(source.range)) {
                    send(source, FollowCall.newBuilder().addTopics(interest.toWire(begins)));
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
                subscribe(source, wanted.keySet());
            }
        }
    }

    private void subscribe(Source source, Collection<Interest> interests) {
        FollowCall.Builder call = FollowCall.newBuilder().setReset(true);
        for (Interest interest : interests) {
            if (interest.concerns(source.range)
                    && call.addTopics(interest.toWire(true)).getTopicsCount() == TOPICS_MAX) {
                send(source, call);
                call = FollowCall.newBuilder();
            }
        }
        send(source, call);
    }

    private void end(Source source) {
        source.ended = true;
        send(source, FollowCall.newBuilder().setReset(true));
    }

    /** After any failure, {@link #keep} subscribes to everything again. */
    private void send(Source source, FollowCall.Builder call) {
        source.link
                .call(Call.newBuilder()
                        .setFrom(source.range.from())
                        .setTo(source.range.to())
                        .setFollow(call.setEveryMillis(everyMillis)))
                .exceptionally(failure -> {
                    if (source.link.isUp()) {
                        source.ended = true;
                    }
                    return null;
                });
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

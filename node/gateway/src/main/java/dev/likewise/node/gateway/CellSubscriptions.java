package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.cells.link.PartFrames;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.SubscribeCall;
import dev.likewise.replication.wire.CellFrames;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Manages the subscriptions through which the cells push changes to this gateway. The gateway subscribes to a post
 * once, at one node of each cell, however many clients are watching it. If that node is lost or the map changes, it
 * renews all subscriptions. Thread-safe, and never blocks.
 */
final class CellSubscriptions {
    /** The maximum number of topics in one call. */
    private static final int TOPICS_MAX = 1_000;

    /**
     * The maximum number of subscription calls in flight on one link. Further changes are queued and coalesced, which
     * leaves room for reads and writes.
     */
    private static final int CALLS_MAX = 16;

    /**
     * Counts the subscribers of a topic. A topic that drops to zero gets a new instance when it is subscribed to again,
     * because changes were missed in between.
     */
    private static final class Subscribers {
        private volatile int count;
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

        boolean isActive() {
            return !ended && link.isUp();
        }
    }

    private final Cells cells;
    private final PartialCounts parts;
    private final int intervalMillis;
    private final Map<Interest, Subscribers> subscribers = new ConcurrentHashMap<>();

    /** Keyed by cell name. */
    private final Map<String, Source> sources = new ConcurrentHashMap<>();

    private volatile CountWatch watch = CountWatch.NONE;

    /**
     * @param everyMillis the interval at which a cell pushes a part that keeps changing
     */
    CellSubscriptions(Cells cells, PartialCounts parts, long everyMillis) {
        this.cells = cells;
        this.parts = parts;
        this.intervalMillis = Math.toIntExact(everyMillis);
    }

    void watch(CountWatch listener) {
        watch = listener;
    }

    /** Returns the number of posts that this gateway has subscribed to. */
    long posts() {
        return subscribers.keySet().stream()
                .filter(interest -> interest.topic() == Watched.POST)
                .count();
    }

    /** Returns whether each reachable cell has confirmed all subscriptions. */
    synchronized boolean areConfirmed() {
        return cells.map().cells().stream()
                .filter(cell -> cells.nearest(cell) != null)
                .allMatch(cell -> {
                    Source source = sources.get(cell.name());
                    return source != null
                            && source.isActive()
                            && source.range.equals(cell.range())
                            && source.calls == 0;
                });
    }

    /** See {@link dev.likewise.node.api.Reads#follow}. */
    synchronized void follow(Watched topic, String id, boolean subscribe) {
        Interest interest = new Interest(topic, id);
        if (subscribe && topic == Watched.USER) {
            // A late subscription still receives the current counts, but not the likes that it has missed.
            cells.map().cells().stream()
                    .filter(cell -> interest.concerns(cell.range()))
                    .forEach(cell -> subscribeAtBestNode(cell, false));
        }
        Subscribers topicSubscribers = subscribers.computeIfAbsent(interest, first -> new Subscribers());
        int count = topicSubscribers.count + (subscribe ? 1 : -1);
        topicSubscribers.count = count;
        if (count == 0) {
            subscribers.remove(interest);
        }
        if (count == (subscribe ? 1 : 0)) {
            for (Source source : sources.values()) {
                // An inactive source will be replaced, and its replacement subscribes to everything.
                if (source.isActive() && interest.concerns(source.range)) {
                    if (subscribe) {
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
    synchronized void tick() {
        List<Cell> all = cells.map().cells();
        for (String name : List.copyOf(sources.keySet())) {
            if (all.stream().noneMatch(cell -> cell.name().equals(name))) {
                end(sources.remove(name));
            }
        }
        all.forEach(cell -> subscribeAtBestNode(cell, true));
    }

    /** @param retry whether to renew subscriptions that have failed at that node, which only ticks do to limit the rate */
    private void subscribeAtBestNode(Cell cell, boolean retry) {
        Source old = sources.get(cell.name());
        CellLink best = cells.nearest(cell);
        boolean moves = old == null || !old.link.equals(best) || !old.range.equals(cell.range());
        if (best != null && (moves || (retry && !old.isActive()))) {
            if (old != null) {
                end(old);
            }
            Source source = new Source(best, cell.range());
            sources.put(cell.name(), source);
            subscribeToAll(source);
        }
    }

    private void subscribeToAll(Source source) {
        subscribers.keySet().stream()
                .filter(interest -> interest.concerns(source.range))
                .forEach(source.unsent::subscribe);
        send(source, SubscribeCall.newBuilder().setReset(true).addAllTopics(source.unsent.take(TOPICS_MAX)));
        sendChanges(source);
    }

    private void end(Source source) {
        source.ended = true;
        send(source, SubscribeCall.newBuilder().setReset(true));
    }

    private void sendChanges(Source source) {
        while (source.isActive() && source.calls < CALLS_MAX && !source.unsent.isEmpty()) {
            send(source, SubscribeCall.newBuilder().addAllTopics(source.unsent.take(TOPICS_MAX)));
        }
    }

    private void send(Source source, SubscribeCall.Builder call) {
        source.calls++;
        source.link
                .call(Call.newBuilder()
                        .setFrom(source.range.from())
                        .setTo(source.range.to())
                        .setSubscribe(call.setIntervalMillis(intervalMillis)))
                .whenComplete((reply, failure) -> completed(source, failure == null));
    }

    /** After any failure, {@link #tick} renews all subscriptions. */
    private synchronized void completed(Source source, boolean succeeded) {
        source.calls--;
        if (!succeeded && source.link.isUp()) {
            source.ended = true;
        }
        sendChanges(source);
    }

    /** Caches the parts of a push, and then notifies the listener. Runs on the link's event loop. */
    void pushed(CellLink link, Push push) {
        UserRange range = new UserRange(push.getFrom(), push.getTo());
        Source source = sources.get(link.cell());
        if (source == null || !source.link.equals(link) || !source.range.equals(range)) {
            return;
        }
        List<Subject> subjects = PartFrames.subjects(push.getSubjects());
        List<Part> pushed = Part.decode(push.getParts(), subjects, link, link.asOfMicros());
        for (int i = 0; i < subjects.size(); i++) {
            Subject subject = subjects.get(i);
            Watched topic = Watched.of(subject.relation()).orElse(Watched.POST);
            Subscribers topicSubscribers = subscribers.get(new Interest(topic, Watched.idOf(subject)));
            BooleanSupplier isPushed = () -> topicSubscribers != null && topicSubscribers.count > 0 && !source.ended;
            parts.put(range, subject, pushed.get(i).pushedWhile(isPushed));
        }
        for (int i = 0; i < push.getKeysCount(); i++) {
            watch.changed(CellFrames.key(push.getKeys(i)), push.getPresent(i));
        }
        subjects.forEach(watch::changed);
    }
}

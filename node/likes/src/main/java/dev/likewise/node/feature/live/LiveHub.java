package dev.likewise.node.feature.live;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.ApiSettings.LiveSettings;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.ClientGroup;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which clients watch which posts, and pushes changed counts once per tick. A tap only marks its post as dirty,
 * and only if the post is watched. Thread-safe.
 *
 * <p>A tick is divided into time slots, and each client belongs to the cohort of one slot, which turns ten thousand
 * sockets on one post into a steady load. In each slot, the ticker thread reads the changed counts that the cohort
 * watches and hands them to the cohort's event loop.
 *
 * <p>Two kinds of update do not wait for a slot (ADR 0014): the first change of an idle post, and a user's own like on
 * its way to that user's sockets.
 */
public final class LiveHub implements CountWatch, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveHub.class);
    /** The minimum time between the slots of two cohorts. */
    private static final long SLOT_MILLIS = 20;

    private static final long SLOTS_MAX = 64;

    /** A post with more watchers is always pushed in slots, because one burst to all of them would delay taps. */
    private static final int IMMEDIATE_PUSH_WATCHERS_MAX = 1_000;

    private final SharedServices shared;
    private final Services services;
    private final LiveSettings settings;
    private final LiveCounters counters;
    private final Map<Subject, Topic> topics = new ConcurrentHashMap<>();
    /** The cohorts of each event loop, one per slot. */
    private final Map<ScheduledExecutorService, List<Cohort>> cohorts = new ConcurrentHashMap<>();

    private final int slots;
    /** The current slots for pushes and heartbeats. Ticker thread only. */
    private int pushSlot;

    private int heartbeatSlot;
    private final Queue<Topic> dirty = new ConcurrentLinkedQueue<>();
    /** The sockets of identified users, by user. */
    private final Map<String, Set<LiveSocket>> sockets = new ConcurrentHashMap<>();

    private final Queue<OwnLike> ownLikes = new ConcurrentLinkedQueue<>();

    /** Topics that have changed after being idle. */
    private final Queue<Topic> woken = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean immediatePushScheduled = new AtomicBoolean();
    private final long tickNanos;
    private final Worker ticker;
    private final Runnable startPushes;
    private final Runnable startHeartbeats;

    /** A change of a user's like, for one of that user's sockets. */
    private record OwnLike(LiveSocket socket, Topic topic, boolean liked) {}

    /** Creates a hub, which ticks only while it has clients. */
    public LiveHub(SharedServices shared, LiveSettings settings) {
        this.shared = shared;
        this.services = shared.services();
        this.ticker = services.supervisor().worker("live");
        this.settings = settings;
        this.counters = new LiveCounters();
        this.tickNanos = TimeUnit.MILLISECONDS.toNanos(settings.tickMillis());
        this.slots = (int) Math.min(SLOTS_MAX, settings.tickMillis() / SLOT_MILLIS);
        // Use a fixed delay rather than a fixed rate, so that a late slot does not make the next one early.
        this.startPushes = repeatWhileOccupied(this::push, settings.tickMillis());
        this.startHeartbeats = repeatWhileOccupied(this::heartbeat, settings.heartbeatMillis());
    }

    private Runnable repeatWhileOccupied(Runnable slot, long millis) {
        return ticker.repeatOnDemand(Duration.ofMillis(millis).dividedBy(slots), () -> {
            slot.run();
            return cohorts.values().stream().flatMap(List::stream).anyMatch(cohort -> cohort.occupied);
        });
    }

    @Override
    public void changed(Subject subject) {
        Relation relation = subject.relation();
        changed(
                topics.get(relation == Relation.LIKE || relation.isNamed() ? subject : Subject.post(subject.id())),
                relation);
        if (relation == Relation.HIDES_COUNT) {
            shared.visibility().publicSubjectsOf(subject.id()).forEach(hidden -> changed(topics.get(hidden), relation));
        }
    }

    /** @param topic {@code null} if nobody watches it */
    private void changed(Topic topic, Relation relation) {
        if (topic == null || !topic.dependsOn(relation)) {
            return;
        }
        // Mark a woken topic too, so that the next tick retries if the immediate read fails.
        if (!markDirty(topic)) {
            counters.conflations().increment();
        }
        if (topic.recordChange(System.nanoTime(), tickNanos) && topic.watchers.get() <= IMMEDIATE_PUSH_WATCHERS_MAX) {
            woken.add(topic);
            scheduleImmediatePush();
        }
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        Set<LiveSocket> own = sockets.get(key.element());
        Topic topic = own == null ? null : topics.get(key.subject());
        if (topic != null && key.subject().relation() == Relation.LIKE) {
            own.forEach(socket -> ownLikes.add(new OwnLike(socket, topic, present)));
            scheduleImmediatePush();
        }
    }

    private void scheduleImmediatePush() {
        if (!immediatePushScheduled.get() && immediatePushScheduled.compareAndSet(false, true)) {
            ticker.execute(this::pushImmediately);
        }
    }

    @Override
    public void changedAll() {
        topics.values().forEach(this::markDirty);
    }

    /** Marks a topic as dirty. Returns false if it already was. */
    private boolean markDirty(Topic topic) {
        boolean first = !topic.dirty.get() && topic.dirty.compareAndSet(false, true);
        if (first) {
            dirty.add(topic);
        }
        return first;
    }

    /**
     * Returns the extras that a client has chosen from {@link LiveCount#EXTRAS}.
     *
     * @throws ServiceException 403 if one belongs to a disabled feature
     */
    Set<String> requireEnabled(Set<String> with) {
        if (with.contains(LiveCount.COMMENTS)) {
            shared.services().requireEnabled(FeatureName.COMMENTS);
        }
        return with;
    }

    SharedServices shared() {
        return shared;
    }

    Services services() {
        return services;
    }

    public LiveSettings settings() {
        return settings;
    }

    LiveCounters counters() {
        return counters;
    }

    Budget subscriptions() {
        return services.budgets().of(Resource.SUBSCRIPTIONS);
    }

    /**
     * Adds a client to the smallest cohort of its event loop, which starts its heartbeats. Must be called on that loop.
     */
    Cohort enter(ScheduledExecutorService loop, LiveClient client) {
        List<Cohort> loopCohorts = cohorts.computeIfAbsent(
                loop,
                first -> Stream.generate(() -> new Cohort(loop)).limit(slots).toList());
        Cohort smallest = Collections.min(loopCohorts, Comparator.comparingInt(cohort -> cohort.clients.size()));
        smallest.clients.enter(client);
        smallest.occupied = true;
        startPushes.run();
        startHeartbeats.run();
        return smallest;
    }

    /** Registers a socket to be notified of its user's taps, wherever they are made. */
    void enter(String user, LiveSocket socket) {
        sockets.compute(user, (id, existing) -> {
            if (existing == null) {
                shared.reader().follow(Watched.USER, id, true);
            }
            Set<LiveSocket> own = existing == null ? ConcurrentHashMap.newKeySet() : existing;
            own.add(socket);
            return own;
        });
    }

    /** Reverses {@link #enter(String, LiveSocket)}. Does nothing if the socket was never registered. */
    void leave(String user, LiveSocket socket) {
        sockets.computeIfPresent(user, (id, own) -> {
            if (!own.remove(socket) || !own.isEmpty()) {
                return own;
            }
            shared.reader().follow(Watched.USER, id, false);
            return null;
        });
    }

    /**
     * Subscribes a client to a post, starting with its cohort's next slot. Must be called on the client's event loop.
     */
    Topic watch(Subject subject, Set<String> with, Cohort cohort, LiveClient client) {
        Topic topic = topics.compute(subject, (id, existing) -> {
            if (existing == null) {
                shared.reader().follow(id, true);
            }
            Topic current = existing == null ? new Topic(id) : existing;
            current.watchers.incrementAndGet();
            current.addExtras(with);
            return current;
        });
        topic.clients.computeIfAbsent(cohort, first -> new HashSet<>()).add(client);
        markDirty(topic);
        return topic;
    }

    /** Reverses {@link #watch}. Must be called on the client's event loop. */
    void leave(Topic topic, Cohort cohort, LiveClient client) {
        topic.clients.computeIfPresent(cohort, (at, all) -> all.remove(client) && all.isEmpty() ? null : all);
        topics.computeIfPresent(topic.subject(), (id, existing) -> {
            if (existing.watchers.decrementAndGet() > 0) {
                return existing;
            }
            shared.reader().follow(id, false);
            return null;
        });
    }

    private void push() {
        for (Topic topic = dirty.poll(); topic != null; topic = dirty.poll()) {
            // Any later change marks the topic again.
            topic.dirty.set(false);
            for (Cohort cohort : topic.clients.keySet()) {
                cohort.changed.add(topic);
            }
        }
        pushOwnLikes();
        pushSlot = (pushSlot + 1) % slots;
        Map<Topic, Boolean> refreshed = new HashMap<>();
        cohorts.values()
                .forEach(loopCohorts ->
                        loopCohorts.get(pushSlot).deliver(topic -> refreshed.computeIfAbsent(topic, this::refresh)));
    }

    private void pushImmediately() {
        immediatePushScheduled.set(false);
        List<Topic> due = new ArrayList<>();
        for (Topic topic = woken.poll(); topic != null; topic = woken.poll()) {
            due.add(topic);
        }
        pushOwnLikes();
        for (Topic topic : due) {
            if (refresh(topic)) {
                topic.clients.keySet().forEach(cohort -> cohort.deliverNow(topic));
            }
        }
    }

    /**
     * Pushes users' own taps to their sockets. A tap queues its like before it marks the post, so calling this between
     * collecting the changed topics and pushing them delivers the like and its count in one message.
     */
    private void pushOwnLikes() {
        for (OwnLike own = ownLikes.poll(); own != null; own = ownLikes.poll()) {
            own.socket().ownLikeChanged(own.topic(), own.liked(), refresh(own.topic()));
        }
    }

    private void heartbeat() {
        heartbeatSlot = (heartbeatSlot + 1) % slots;
        cohorts.values()
                .forEach(
                        loopCohorts -> loopCohorts.get(heartbeatSlot).heartbeats.forAll());
    }

    /** Reads a topic's count. Returns false if the read failed. */
    private boolean refresh(Topic topic) {
        try {
            topic.update(LiveCount.read(shared, shared.reader(), topic.subject(), topic.with));
            return true;
        } catch (StoreException | ServiceException e) {
            LOG.debug("Could not read a live count; retrying on the next tick", e);
            return false;
        }
    }

    /** Stops the ticker and waits for the current slot to finish. */
    @Override
    public void close() {
        ticker.close();
    }

    /** A post, or a target of a named relation, with at least one subscriber. */
    static final class Topic {
        private final Subject subject;
        /** Each set is accessed only by its cohort's event loop. */
        private final Map<Cohort, Set<LiveClient>> clients = new ConcurrentHashMap<>();

        private final AtomicBoolean dirty = new AtomicBoolean();
        private volatile LiveCount latest;
        /** Modified only under the lock of the hub's topic map. */
        private final AtomicInteger watchers = new AtomicInteger();

        /** The union of the extras that subscribers have requested. Modified only under the same lock. */
        private volatile Set<String> with = Set.of();

        /** The {@link System#nanoTime} from which the post is idle. Modified only by the group commit. */
        private volatile long idleAt = System.nanoTime();

        Topic(Subject subject) {
            this.subject = subject;
        }

        Subject subject() {
            return subject;
        }

        private void addExtras(Set<String> more) {
            if (!with.containsAll(more)) {
                with = Stream.concat(with.stream(), more.stream()).collect(Collectors.toUnmodifiableSet());
            }
        }

        /** Returns whether a change in this relation can alter what a subscriber sees. */
        private boolean dependsOn(Relation relation) {
            return LiveCount.dependsOn(relation, with);
        }

        /**
         * Records a change and returns whether the post was idle. A post becomes idle one tick after its last push, and
         * any change but the first may be pushed up to one tick late. Immediate pushes therefore never raise the rate
         * above one push per tick.
         */
        boolean recordChange(long nowNanos, long tickNanos) {
            boolean idle = nowNanos - idleAt >= 0;
            idleAt = nowNanos + (idle ? tickNanos : 2 * tickNanos);
            return idle;
        }

        /** Returns the count that the ticker read last, or {@code null} before the first read. Thread-safe. */
        LiveCount latest() {
            return latest;
        }

        /** Ticker thread only. */
        void update(LiveCount count) {
            // Keep the old instance if it is equivalent, because it may already be encoded.
            if (!count.isEquivalentTo(latest)) {
                latest = count;
            }
        }
    }

    /**
     * The clients of one event loop that share a slot, and their unsent topics. A topic is queued at most once, however
     * many ticks pass, so a slow loop skips intermediate counts instead of building a backlog.
     */
    static final class Cohort {
        /** Ticker thread only. */
        private final Set<Topic> changed = new HashSet<>();

        private final Set<Topic> unsent = ConcurrentHashMap.newKeySet();
        private final AtomicBoolean scheduled = new AtomicBoolean();
        private final ClientGroup<LiveClient> clients;
        private final ClientGroup<LiveClient>.Round pushes;
        private final ClientGroup<LiveClient>.Round heartbeats;

        /** Whether it has any clients, for the ticker thread. */
        private volatile boolean occupied;

        Cohort(ScheduledExecutorService loop) {
            clients = new ClientGroup<>(loop);
            pushes = clients.round(LiveClient::push);
            heartbeats = clients.round(LiveClient::heartbeat);
        }

        /**
         * Schedules a push of the changed topics on the event loop. Ticker thread only.
         *
         * @param refresh reads a topic's count; if it fails, the topic is retried on the next call
         */
        void deliver(Predicate<Topic> refresh) {
            for (Iterator<Topic> next = changed.iterator(); next.hasNext(); ) {
                Topic topic = next.next();
                if (refresh.test(topic)) {
                    next.remove();
                    unsent.add(topic);
                }
            }
            schedule();
        }

        /** Schedules a push of a freshly read topic, without waiting for this cohort's slot. */
        void deliverNow(Topic topic) {
            unsent.add(topic);
            schedule();
        }

        private void schedule() {
            if (!unsent.isEmpty() && scheduled.compareAndSet(false, true)) {
                clients.execute(this::push);
            }
        }

        private void push() {
            scheduled.set(false);
            Set<LiveClient> affected = new LinkedHashSet<>();
            for (Iterator<Topic> next = unsent.iterator(); next.hasNext(); ) {
                Topic topic = next.next();
                // Remove first, so that a change during the push adds the topic again.
                next.remove();
                for (LiveClient client : topic.clients.getOrDefault(this, Set.of())) {
                    client.changed(topic);
                    affected.add(client);
                }
            }
            pushes.forEach(affected);
        }

        /** Must be called on the event loop. */
        void leave(LiveClient client) {
            clients.leave(client);
            occupied = clients.size() > 0;
        }
    }
}

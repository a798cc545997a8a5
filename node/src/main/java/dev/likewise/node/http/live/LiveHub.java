package dev.likewise.node.http.live;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Settings.LiveSettings;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.HttpCounters.LiveCounters;
import dev.likewise.node.http.server.LoopMembers;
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
 * Knows which clients watch which posts, and pushes changed counts once a tick. A tap only marks its post, and only if
 * the post is watched. Safe for all threads.
 *
 * <p>A tick has several time slots, and each client belongs to the cohort of one slot. So ten thousand sockets on one
 * post are a steady load. In each slot, the ticker thread reads the changed counts that the cohort watches, and hands
 * them to the cohort's event loop.
 *
 * <p>Two things do not wait for a slot (ADR 0030): the first change of a quiet post, and a user's own like on its way
 * to that user's sockets.
 */
public final class LiveHub implements CountWatch, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveHub.class);
    /** The least time between the slots of two cohorts. */
    private static final long SLOT_MILLIS = 20;

    private static final long SLOTS_MAX = 64;

    /** A post with more watchers always goes by the slots, because one burst to all of them would delay taps. */
    private static final int AT_ONCE_WATCHERS_MAX = 1_000;

    private final Services services;
    private final LiveSettings settings;
    private final LiveCounters counters;
    private final Map<String, LiveTopic> topics = new ConcurrentHashMap<>();
    /** For each event loop, one cohort for each slot. */
    private final Map<ScheduledExecutorService, List<Cohort>> cohorts = new ConcurrentHashMap<>();

    private final int slots;
    /** The current slots for pushes and heartbeats. Ticker thread only. */
    private int pushSlot;

    private int beatSlot;
    private final Queue<LiveTopic> marked = new ConcurrentLinkedQueue<>();
    /** The sockets of identified users, by user. */
    private final Map<String, Set<LiveSocket>> sockets = new ConcurrentHashMap<>();

    private final Queue<OwnLike> ownLikes = new ConcurrentLinkedQueue<>();

    /** Topics that were quiet and have changed. */
    private final Queue<LiveTopic> woken = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean atOnceScheduled = new AtomicBoolean();
    private final long tickNanos;
    private final Worker ticker;

    /** A change of a user's like, for one of that user's sockets. */
    private record OwnLike(LiveSocket socket, LiveTopic topic, boolean liked) {}

    /** Call {@link #start} next. */
    public LiveHub(Services services, LiveSettings settings) {
        this.services = services;
        this.ticker = services.supervisor().worker("live");
        this.settings = settings;
        this.counters = services.counters().live();
        this.tickNanos = TimeUnit.MILLISECONDS.toNanos(settings.tickMillis());
        this.slots = (int) Math.min(SLOTS_MAX, settings.tickMillis() / SLOT_MILLIS);
    }

    /** Starts the pushes and heartbeats. */
    public void start() {
        // A fixed delay, not a fixed rate: a late slot must not make the next one early.
        repeat(this::push, settings.tickMillis());
        repeat(this::beat, settings.beatMillis());
    }

    private void repeat(Worker.Job job, long millis) {
        ticker.repeat(Duration.ofMillis(millis).dividedBy(slots), job);
    }

    @Override
    public void changed(Subject subject) {
        LiveTopic topic = topics.get(subject.id());
        if (topic == null || !topic.shows(subject.relation())) {
            return;
        }
        // The mark also serves a woken topic: if the read at once fails, the tick reads again.
        if (!mark(topic)) {
            counters.conflated();
        }
        if (topic.wake(System.nanoTime(), tickNanos) && topic.watchers.get() <= AT_ONCE_WATCHERS_MAX) {
            woken.add(topic);
            scheduleAtOnce();
        }
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        Set<LiveSocket> own = sockets.get(key.member());
        LiveTopic topic = own == null ? null : topics.get(key.subject().id());
        if (topic != null && key.subject().relation() == Relation.LIKE) {
            own.forEach(socket -> ownLikes.add(new OwnLike(socket, topic, present)));
            scheduleAtOnce();
        }
    }

    private void scheduleAtOnce() {
        if (!atOnceScheduled.get() && atOnceScheduled.compareAndSet(false, true)) {
            ticker.execute(this::pushAtOnce);
        }
    }

    @Override
    public void changedAll() {
        topics.values().forEach(this::mark);
    }

    /** Marks a topic as changed; false if it was marked already. */
    private boolean mark(LiveTopic topic) {
        boolean first = !topic.marked.get() && topic.marked.compareAndSet(false, true);
        if (first) {
            marked.add(topic);
        }
        return first;
    }

    public Services services() {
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

    /** Adds a client to the smallest cohort of its event loop, which starts its heartbeats. Call on that loop. */
    Cohort enter(ScheduledExecutorService loop, Viewing listener) {
        List<Cohort> here = cohorts.computeIfAbsent(
                loop,
                first -> Stream.generate(() -> new Cohort(loop)).limit(slots).toList());
        Cohort smallest = Collections.min(here, Comparator.comparingInt(cohort -> cohort.listeners.size()));
        smallest.listeners.enter(listener);
        return smallest;
    }

    /** From now on, tells a socket about its user's likes from any source. */
    void enter(String user, LiveSocket socket) {
        sockets.compute(user, (id, known) -> {
            if (known == null) {
                services.reader().follow(Watched.USER, id, true);
            }
            Set<LiveSocket> own = known == null ? ConcurrentHashMap.newKeySet() : known;
            own.add(socket);
            return own;
        });
    }

    /** Undoes {@link #enter(String, LiveSocket)}; harmless if the socket never entered. */
    void leave(String user, LiveSocket socket) {
        sockets.computeIfPresent(user, (id, own) -> {
            if (!own.remove(socket) || !own.isEmpty()) {
                return own;
            }
            services.reader().follow(Watched.USER, id, false);
            return null;
        });
    }

    /** Pushes a post to a client, from the next slot of its cohort on. Call on the client's event loop. */
    LiveTopic watch(String post, Set<String> with, Cohort cohort, Viewing listener) {
        LiveTopic topic = topics.compute(post, (id, known) -> {
            if (known == null) {
                services.reader().follow(Watched.POST, id, true);
            }
            LiveTopic there = known == null ? new LiveTopic(id) : known;
            there.watchers.incrementAndGet();
            there.readAlso(with);
            return there;
        });
        topic.listeners.computeIfAbsent(cohort, first -> new HashSet<>()).add(listener);
        mark(topic);
        return topic;
    }

    /** Undoes {@link #watch}. Call on the client's event loop. */
    void leave(LiveTopic topic, Cohort cohort, Viewing listener) {
        topic.listeners.computeIfPresent(cohort, (at, all) -> all.remove(listener) && all.isEmpty() ? null : all);
        topics.computeIfPresent(topic.post(), (id, known) -> {
            if (known.watchers.decrementAndGet() > 0) {
                return known;
            }
            services.reader().follow(Watched.POST, id, false);
            return null;
        });
    }

    private void push() {
        for (LiveTopic topic = marked.poll(); topic != null; topic = marked.poll()) {
            // A change from now on marks the topic again.
            topic.marked.set(false);
            for (Cohort cohort : topic.listeners.keySet()) {
                cohort.changed.add(topic);
            }
        }
        pushOwnLikes();
        pushSlot = (pushSlot + 1) % slots;
        Map<LiveTopic, Boolean> refreshed = new HashMap<>();
        cohorts.values()
                .forEach(here -> here.get(pushSlot).deliver(topic -> refreshed.computeIfAbsent(topic, this::refresh)));
    }

    private void pushAtOnce() {
        atOnceScheduled.set(false);
        List<LiveTopic> due = new ArrayList<>();
        for (LiveTopic topic = woken.poll(); topic != null; topic = woken.poll()) {
            due.add(topic);
        }
        pushOwnLikes();
        for (LiveTopic topic : due) {
            if (refresh(topic)) {
                topic.listeners.keySet().forEach(cohort -> cohort.deliverNow(topic));
            }
        }
    }

    /**
     * A tap queues its like before it marks the post. So call this after taking the changed topics, and before pushing
     * them: the user then gets the like and its count in one message.
     */
    private void pushOwnLikes() {
        for (OwnLike own = ownLikes.poll(); own != null; own = ownLikes.poll()) {
            own.socket().changed(own.topic(), own.liked(), refresh(own.topic()));
        }
    }

    private void beat() {
        beatSlot = (beatSlot + 1) % slots;
        cohorts.values().forEach(here -> here.get(beatSlot).beats.forAll());
    }

    /** Reads a topic's count; false if the store failed. */
    private boolean refresh(LiveTopic topic) {
        try {
            topic.update(LiveCount.read(services, services.reader(), topic.post(), topic.with));
            return true;
        } catch (StoreException e) {
            LOG.debug("{} could not be read; the next tick tries again", topic.post(), e);
            return false;
        }
    }

    /** Stops the ticker, and waits for a running slot. */
    @Override
    public void close() {
        ticker.close();
    }

    /** A post that is watched. */
    static final class LiveTopic {
        private final String post;
        /** Only a cohort's event loop touches that cohort's set. */
        private final Map<Cohort, Set<Viewing>> listeners = new ConcurrentHashMap<>();

        private final AtomicBoolean marked = new AtomicBoolean();
        private volatile LiveCount latest;
        /** Changed only under the lock of the hub's map of topics. */
        private final AtomicInteger watchers = new AtomicInteger();

        /** All extras that a watcher has asked for. Changed only under the same lock. */
        private volatile Set<String> with = Set.of();

        /** From this {@link System#nanoTime} on, the post is quiet. Only the sync stage changes it. */
        private volatile long quietAt = System.nanoTime();

        LiveTopic(String post) {
            this.post = post;
        }

        String post() {
            return post;
        }

        private void readAlso(Set<String> more) {
            if (!with.containsAll(more)) {
                with = Stream.concat(with.stream(), more.stream()).collect(Collectors.toUnmodifiableSet());
            }
        }

        /** Whether a change in this relation of the post can change what a watcher sees. */
        private boolean shows(int relation) {
            return switch (relation) {
                case Relation.LIKE, Relation.HIDES_COUNT -> true;
                case Relation.COMMENT -> with.contains(LiveCount.COMMENTS);
                case Relation.COMMENT_SETTINGS -> with.contains(LiveCount.REACTIONS);
                default -> Relation.isReaction(relation) && with.contains(LiveCount.REACTIONS);
            };
        }

        /**
         * Notes a change; true if the post was quiet. A post is quiet one tick after its last push, and the push of a change
         * that is not the first may come one tick late. So pushes at once never add up to more than one push a tick.
         */
        boolean wake(long nowNanos, long tickNanos) {
            boolean quiet = nowNanos - quietAt >= 0;
            quietAt = nowNanos + (quiet ? tickNanos : 2 * tickNanos);
            return quiet;
        }

        /** The count that the ticker read last; {@code null} before the first read. Any thread. */
        LiveCount latest() {
            return latest;
        }

        /** Ticker thread only. */
        void update(LiveCount count) {
            // Keep an equal count, because it may be encoded already.
            if (!count.saysTheSame(latest)) {
                latest = count;
            }
        }
    }

    /**
     * The clients of one event loop that share a slot, and their unsent topics. A topic waits only once, however many
     * ticks pass. So a slow loop skips counts and builds no backlog.
     */
    static final class Cohort {
        private final ScheduledExecutorService loop;
        /** Ticker thread only. */
        private final Set<LiveTopic> changed = new HashSet<>();

        private final Set<LiveTopic> unsent = ConcurrentHashMap.newKeySet();
        private final AtomicBoolean scheduled = new AtomicBoolean();
        private final LoopMembers<Viewing> listeners;
        private final LoopMembers<Viewing>.Round pushes;
        private final LoopMembers<Viewing>.Round beats;

        Cohort(ScheduledExecutorService loop) {
            this.loop = loop;
            listeners = new LoopMembers<>(loop);
            pushes = listeners.round(Viewing::push);
            beats = listeners.round(Viewing::beat);
        }

        /**
         * Makes the event loop push the changed topics. Ticker thread only.
         *
         * @param refresh reads a topic's count; if it fails, the topic waits for the next call
         */
        void deliver(Predicate<LiveTopic> refresh) {
            for (Iterator<LiveTopic> next = changed.iterator(); next.hasNext(); ) {
                LiveTopic topic = next.next();
                if (refresh.test(topic)) {
                    next.remove();
                    unsent.add(topic);
                }
            }
            schedule();
        }

        /** Makes the event loop push a topic that was just read, outside of this cohort's slot. */
        void deliverNow(LiveTopic topic) {
            unsent.add(topic);
            schedule();
        }

        private void schedule() {
            if (!unsent.isEmpty() && scheduled.compareAndSet(false, true)) {
                loop.execute(this::push);
            }
        }

        private void push() {
            scheduled.set(false);
            Set<Viewing> concerned = new LinkedHashSet<>();
            for (Iterator<LiveTopic> next = unsent.iterator(); next.hasNext(); ) {
                LiveTopic topic = next.next();
                // Remove first, so that a change during the push adds the topic again.
                next.remove();
                for (Viewing listener : topic.listeners.getOrDefault(this, Set.of())) {
                    listener.changed(topic);
                    concerned.add(listener);
                }
            }
            pushes.forEach(concerned);
        }

        /** Call on the event loop. */
        void leave(Viewing listener) {
            listeners.leave(listener);
        }
    }
}

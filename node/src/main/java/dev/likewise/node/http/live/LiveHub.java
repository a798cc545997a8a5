package dev.likewise.node.http.live;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.config.Settings.LiveSettings;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.HttpCounters.LiveCounters;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.LoopMembers;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.security.SafeLog;
import dev.likewise.replication.store.StoreException;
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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who watches which posts, and the tick that tells them. A tap marks its post, if anybody watches it, and nothing more. Listeners
 * are spread over cohorts, whose turns are spread over the tick, so that ten thousand sockets on one post are a steady load and no
 * stampede: at each turn a thread of the hub's own reads the count of each marked post that somebody in that cohort watches, and
 * gives it to their event loop. Safe for all threads.
 */
public final class LiveHub implements CountWatch, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveHub.class);
    /** The least time between the slots of two cohorts. */
    private static final long SLOT_MILLIS = 20;

    private static final long SLOTS_MAX = 64;

    private static final int RETRY_SECONDS = 5;

    private final Services services;
    private final LiveSettings settings;
    private final LiveCounters counters;
    private final Map<String, LiveTopic> topics = new ConcurrentHashMap<>();
    /** Of each event loop as many as there are slots in a tick. */
    private final Map<ScheduledExecutorService, List<Cohort>> cohorts = new ConcurrentHashMap<>();

    private final int slots;
    /** Whose task it is to be told, and to beat. Only the ticker. */
    private int pushSlot;

    private int beatSlot;
    private final Queue<LiveTopic> marked = new ConcurrentLinkedQueue<>();
    /** By user, of those who are known. */
    private final Map<String, Set<LiveSocket>> sockets = new ConcurrentHashMap<>();

    private final Queue<OwnLike> ownLikes = new ConcurrentLinkedQueue<>();
    private final AtomicInteger watched = new AtomicInteger();
    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "likewise-live"));

    /** What has become of a user's like, for one of the user's sockets. */
    private record OwnLike(LiveSocket socket, String post, boolean liked) {}

    /** A hub that does not tick yet. */
    public LiveHub(Services services, LiveSettings settings) {
        this.services = services;
        this.settings = settings;
        this.counters = services.counters().live();
        this.slots = (int) Math.min(SLOTS_MAX, settings.tickMillis() / SLOT_MILLIS);
    }

    /** Begins to tick. */
    public void start() {
        // With a delay and not at a rate: a task that is late must not make the next one early.
        repeat(this::push, settings.tickMillis());
        repeat(this::beat, settings.beatMillis());
    }

    private void repeat(Runnable task, long millis) {
        long micros = TimeUnit.MILLISECONDS.toMicros(millis) / slots;
        ticker.scheduleWithFixedDelay(task, micros, micros, TimeUnit.MICROSECONDS);
    }

    @Override
    public void changed(Subject subject) {
        // What was watched may have been hidden, and the other way round.
        if (subject.relation() == Relation.LIKE || subject.relation() == Relation.HIDES_COUNT) {
            LiveTopic topic = topics.get(subject.id());
            if (topic != null && !mark(topic)) {
                counters.conflated();
            }
        }
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        Set<LiveSocket> own = sockets.get(key.member());
        if (own != null && key.subject().relation() == Relation.LIKE) {
            own.forEach(socket -> ownLikes.add(new OwnLike(socket, key.subject().id(), present)));
        }
    }

    @Override
    public void changedAll() {
        topics.values().forEach(this::mark);
    }

    /** Whether it was not marked before. */
    private boolean mark(LiveTopic topic) {
        boolean first = !topic.marked.get() && topic.marked.compareAndSet(false, true);
        if (first) {
            marked.add(topic);
        }
        return first;
    }

    Services services() {
        return services;
    }

    LiveSettings settings() {
        return settings;
    }

    LiveCounters counters() {
        return counters;
    }

    /**
     * Asked before a watcher is taken.
     *
     * @param posts how many it wants to watch
     * @throws ProblemException 503 if too many are watched
     */
    void requireRoom(int posts) {
        if (watched.get() + posts > settings.watchedMax()) {
            throw new ProblemException(ProblemType.OVERLOADED, "too many posts are watched")
                    .retryAfter(RETRY_SECONDS)
                    .shed(ShedReason.WATCHERS);
        }
    }

    /** Has a listener beat until it leaves the cohort that it is given. On its loop. */
    Cohort enter(ScheduledExecutorService loop, Viewing listener) {
        List<Cohort> here = cohorts.computeIfAbsent(
                loop,
                first -> Stream.generate(() -> new Cohort(loop)).limit(slots).toList());
        Cohort smallest = Collections.min(here, Comparator.comparingInt(cohort -> cohort.listeners.size()));
        smallest.listeners.enter(listener);
        return smallest;
    }

    /** Has a socket told of its user's likes from now on, whichever way they come. */
    void enter(String user, LiveSocket socket) {
        sockets.compute(user, (id, known) -> {
            Set<LiveSocket> own = known == null ? ConcurrentHashMap.newKeySet() : known;
            own.add(socket);
            return own;
        });
    }

    /** Ends what {@link #enter(String, LiveSocket)} began, if it did. */
    void leave(String user, LiveSocket socket) {
        sockets.computeIfPresent(user, (id, own) -> own.remove(socket) && own.isEmpty() ? null : own);
    }

    /** Has a listener told of a post, from the next task of its cohort until {@link #leave}. On its loop. */
    LiveTopic watch(String post, Cohort cohort, Viewing listener) {
        watched.incrementAndGet();
        LiveTopic topic = topics.compute(post, (id, known) -> {
            LiveTopic there = known == null ? new LiveTopic(id) : known;
            there.watchers++;
            return there;
        });
        topic.listeners.computeIfAbsent(cohort, first -> new HashSet<>()).add(listener);
        mark(topic);
        return topic;
    }

    /** Ends what {@link #watch} began. On the loop. */
    void leave(LiveTopic topic, Cohort cohort, Viewing listener) {
        topic.listeners.computeIfPresent(cohort, (at, all) -> all.remove(listener) && all.isEmpty() ? null : all);
        topics.computeIfPresent(topic.post(), (id, known) -> --known.watchers == 0 ? null : known);
        watched.decrementAndGet();
    }

    /** How many posts all who watch watch together. */
    public int watched() {
        return watched.get();
    }

    private void push() {
        try {
            for (LiveTopic topic = marked.poll(); topic != null; topic = marked.poll()) {
                // A change from now on marks the topic again.
                topic.marked.set(false);
                for (Cohort cohort : topic.listeners.keySet()) {
                    cohort.changed.add(topic);
                }
            }
            // After the marks, which are set later, and before the counts, with which they are told.
            for (OwnLike own = ownLikes.poll(); own != null; own = ownLikes.poll()) {
                own.socket().changed(own.post(), own.liked());
            }
            pushSlot = (pushSlot + 1) % slots;
            Map<LiveTopic, Boolean> refreshed = new HashMap<>();
            cohorts.values()
                    .forEach(here ->
                            here.get(pushSlot).deliver(topic -> refreshed.computeIfAbsent(topic, this::refresh)));
        } catch (RuntimeException e) {
            SafeLog.error(LOG, "A tick failed; the next tick pushes the changes", e);
        }
    }

    private void beat() {
        beatSlot = (beatSlot + 1) % slots;
        cohorts.values().forEach(here -> here.get(beatSlot).beats.forAll());
    }

    /** Whether it could be read. */
    private boolean refresh(LiveTopic topic) {
        try {
            topic.update(LiveCount.read(services.reader(), topic.post()));
            return true;
        } catch (StoreException e) {
            LOG.debug("{} could not be read; the next tick tries again", topic.post(), e);
            return false;
        }
    }

    /** Ends the ticking; a tick under way is waited for. */
    @Override
    public void close() {
        ticker.shutdownNow();
        try {
            if (!ticker.awaitTermination(RETRY_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("The last tick did not end in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A post that is watched. */
    static final class LiveTopic {
        private final String post;
        /** Whose event loop alone looks into a set. */
        private final Map<Cohort, Set<Viewing>> listeners = new ConcurrentHashMap<>();

        private final AtomicBoolean marked = new AtomicBoolean();
        private volatile LiveCount latest;
        /** How many watch it; guarded by the hub's map of topics. */
        private int watchers;

        LiveTopic(String post) {
            this.post = post;
        }

        String post() {
            return post;
        }

        /** The count of the last tick that looked; {@code null} before the first. Any thread. */
        LiveCount latest() {
            return latest;
        }

        /** Takes in a count. Only the tick. */
        void update(LiveCount count) {
            // The one that is there may be encoded already.
            if (!count.saysTheSame(latest)) {
                latest = count;
            }
        }
    }

    /**
     * Listeners on one event loop who are told at the same moment of the tick, and what they have still to be told. A topic is in it
     * once, however many ticks pass until the loop comes to it, so a loop that is slow tells less and not later.
     */
    static final class Cohort {
        private final ScheduledExecutorService loop;
        /** Only the tick. */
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
         * Has the loop push what has changed.
         *
         * @param refresh brings a topic up to date; what cannot be is told with the next call. Only the tick
         */
        void deliver(Predicate<LiveTopic> refresh) {
            for (Iterator<LiveTopic> next = changed.iterator(); next.hasNext(); ) {
                LiveTopic topic = next.next();
                if (refresh.test(topic)) {
                    next.remove();
                    unsent.add(topic);
                }
            }
            if (!unsent.isEmpty() && scheduled.compareAndSet(false, true)) {
                loop.execute(this::push);
            }
        }

        private void push() {
            scheduled.set(false);
            Set<Viewing> concerned = new LinkedHashSet<>();
            for (Iterator<LiveTopic> next = unsent.iterator(); next.hasNext(); ) {
                LiveTopic topic = next.next();
                // Before it is told: what changes meanwhile comes again.
                next.remove();
                for (Viewing listener : topic.listeners.getOrDefault(this, Set.of())) {
                    listener.changed(topic);
                    concerned.add(listener);
                }
            }
            pushes.forEach(concerned);
        }

        /** On the loop. */
        void leave(Viewing listener) {
            listeners.leave(listener);
        }
    }
}

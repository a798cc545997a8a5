package dev.likewise.node.redis;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Relations;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Publishes changed counts on the channels {@code likes:POST} and {@code RELATION:TARGET} once per tick; a tap only
 * marks its subject as changed. Unlike the live counts over HTTP, a pattern subscription covers posts that no client
 * has named. Thread-safe.
 */
final class Publisher implements CountWatch, AutoCloseable {
    private static final String PREFIX = "likes:";

    /** If more posts change in one tick, pattern subscribers are disconnected, because they would miss counts. */
    static final int CHANGED_POSTS_MAX = 100_000;

    /** The maximum number of patterns over all clients. Every pattern is matched against every changed post. */
    static final int PATTERNS_MAX = 256;

    /** A published message, which is shared by all subscribers. */
    record Count(String channel, String text) {}

    /** Holds one permit for each pattern that clients may still subscribe to. */
    final Semaphore patternPermits = new Semaphore(PATTERNS_MAX);

    private final RegisterReader reader;
    private final Relations relations;
    private final Visibility visibility;
    private final Map<Subject, Set<Subscriber>> bySubject = new ConcurrentHashMap<>();
    private final Set<Subscriber> byPattern = ConcurrentHashMap.newKeySet();
    private final Set<Subject> changed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean overflowed = new AtomicBoolean();
    private final Worker ticker;
    private final Duration tick;

    Publisher(SharedServices shared) {
        this.reader = shared.reader();
        this.relations = shared.relations();
        this.visibility = shared.visibility();
        this.ticker = shared.services().supervisor().worker("redis-publish");
        this.tick = Duration.ofMillis(shared.services().settings().live().tickMillis());
    }

    void start() {
        ticker.repeat(tick, this::publish);
    }

    /** @throws RedisError if nothing can ever be published on this channel */
    Subject subjectOf(String channel) {
        if (channel.startsWith(PREFIX)) {
            return Subject.post(Command.postId(channel.substring(PREFIX.length())));
        }
        String[] parts = channel.split(":", 2);
        Relation relation = relations
                .find(parts[0])
                .filter(found -> parts.length == 2 && visibility.hasPublicCount(found))
                .orElseThrow(() -> new RedisError("ERR no such channel (expected: " + PREFIX
                        + "POST, or RELATION:TARGET for a declared relation with a public count)"));
        return Command.target(relation, parts[1]);
    }

    /** Subscribes to or unsubscribes from the counts of one channel. */
    void setSubscribed(String channel, Subscriber subscriber, boolean subscribe) {
        bySubject.compute(subjectOf(channel), (subject, known) -> {
            Set<Subscriber> all = known == null ? ConcurrentHashMap.newKeySet() : known;
            if (addOrRemove(all, subscriber, subscribe)) {
                reader.follow(subject, subscribe);
            }
            return all.isEmpty() ? null : all;
        });
    }

    /** Subscribes to or unsubscribes from the counts of all posts. */
    void setSubscribedToAll(Subscriber subscriber, boolean subscribe) {
        if (addOrRemove(byPattern, subscriber, subscribe)) {
            reader.follow(Watched.ALL_POSTS, "", subscribe);
        }
    }

    /** Adds or removes the subscriber, and returns whether the set changed. */
    private static boolean addOrRemove(Set<Subscriber> all, Subscriber subscriber, boolean subscribe) {
        return subscribe ? all.add(subscriber) : all.remove(subscriber);
    }

    @Override
    public void changed(Subject subject) {
        Relation relation = subject.relation();
        if (relation == Relation.LIKE || (relation.isNamed() && visibility.hasPublicCount(relation))) {
            markChanged(subject);
        } else if (relation == Relation.HIDES_COUNT) {
            markChanged(Subject.post(subject.id()));
            visibility.publicSubjectsOf(subject.id()).forEach(this::markChanged);
        }
    }

    private void markChanged(Subject subject) {
        boolean matched = !byPattern.isEmpty();
        if (bySubject.containsKey(subject) || (matched && changed.size() < CHANGED_POSTS_MAX)) {
            changed.add(subject);
        } else if (matched) {
            overflowed.set(true);
        }
    }

    @Override
    public void changed(RegisterKey key, boolean present) {}

    @Override
    public void changedAll() {
        changed.addAll(bySubject.keySet());
    }

    private void publish() {
        if (overflowed.getAndSet(false)) {
            RedisError error = RedisError.tooLarge("patterns follow at most " + CHANGED_POSTS_MAX
                    + " changed posts in one live-tick, so counts were missed: subscribe again");
            byPattern.forEach(subscriber -> subscriber.disconnect(error));
        }
        List<Count> all = new ArrayList<>();
        Map<Subscriber, List<Count>> messages = new HashMap<>();
        List<Subject> subjects = List.copyOf(changed);
        reader.prefetch(subjects);
        for (Subject subject : subjects) {
            String text = read(subject);
            if (text != null) {
                Count count = new Count(
                        (subject.isLikesOfPost() ? PREFIX : "") + Command.wordOf(subject.qualifiedId()), text);
                all.add(count);
                for (Subscriber subscriber : bySubject.getOrDefault(subject, Set.of())) {
                    messages.computeIfAbsent(subscriber, first -> new ArrayList<>())
                            .add(count);
                }
            }
        }
        if (!all.isEmpty()) {
            byPattern.forEach(subscriber -> messages.put(subscriber, all));
            messages.forEach(Subscriber::deliver);
        }
    }

    /** Returns the count, or {@code null} if it is hidden or the read fails. The next tick retries a failed read. */
    private String read(Subject subject) {
        // Remove first, so that a change during the read marks the post again.
        changed.remove(subject);
        try {
            return Queries.countText(subject, reader);
        } catch (StoreException | ServiceException e) {
            changed.add(subject);
            return null;
        }
    }

    /** Waits for a running tick, because the tick reads the store. */
    @Override
    public void close() {
        ticker.close();
    }
}

package dev.likewise.node.redis;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.config.Settings.LiveSettings;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.work.Supervisor;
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
 * Publishes changed counts on the channels {@code likes:POST}, once a tick. A tap only marks its post. Unlike the live
 * counts of HTTP, a pattern asks for posts that no client has named. Safe for all threads.
 */
final class Publisher implements CountWatch, AutoCloseable {
    private static final String PREFIX = "likes:";

    /** If more posts change in one tick, the clients with patterns are disconnected, because they would miss counts. */
    static final int CHANGED_POSTS_MAX = 100_000;

    /** The patterns of all clients together. Each is tried on each changed post. Further ones get an error. */
    static final int PATTERNS_MAX = 256;

    /** One message. All subscribers share it. */
    record Count(String channel, String text) {}

    /** One permit for each pattern that a client may still subscribe to. */
    final Semaphore patternRoom = new Semaphore(PATTERNS_MAX);

    private final LikeReader reader;
    private final Map<String, Set<Subscriber>> byPost = new ConcurrentHashMap<>();
    private final Set<Subscriber> byPattern = ConcurrentHashMap.newKeySet();
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean overflowed = new AtomicBoolean();
    private final Worker ticker;

    Publisher(LikeReader reader, LiveSettings settings, Supervisor supervisor) {
        this.reader = reader;
        this.ticker = supervisor.worker("redis-publish");
        ticker.repeat(Duration.ofMillis(settings.tickMillis()), this::publish);
    }

    /** @throws RedisError if nothing can ever be published on this channel */
    static String postOf(String channel) {
        if (!channel.startsWith(PREFIX)) {
            throw new RedisError("ERR no such channel (expected: " + PREFIX + " and a post)");
        }
        return Command.postId(channel.substring(PREFIX.length()));
    }

    /** Starts or stops to give the counts of one channel to a subscriber. */
    void watch(String channel, Subscriber subscriber, boolean wanted) {
        byPost.compute(postOf(channel), (post, known) -> {
            Set<Subscriber> all = known == null ? ConcurrentHashMap.newKeySet() : known;
            if (include(all, subscriber, wanted)) {
                reader.follow(Watched.POST, post, wanted);
            }
            return all.isEmpty() ? null : all;
        });
    }

    /** Starts or stops to give all counts to a subscriber. */
    void watchAll(Subscriber subscriber, boolean wanted) {
        if (include(byPattern, subscriber, wanted)) {
            reader.follow(Watched.ALL_POSTS, "", wanted);
        }
    }

    /** Returns whether the set has changed. */
    private static boolean include(Set<Subscriber> all, Subscriber subscriber, boolean wanted) {
        return wanted ? all.add(subscriber) : all.remove(subscriber);
    }

    @Override
    public void changed(Subject subject) {
        if (subject.relation() != Relation.LIKE && subject.relation() != Relation.HIDES_COUNT) {
            return;
        }
        boolean matched = !byPattern.isEmpty() && !subject.isLikesOfComment();
        if (byPost.containsKey(subject.id()) || (matched && changed.size() < CHANGED_POSTS_MAX)) {
            changed.add(subject.id());
        } else if (matched) {
            overflowed.set(true);
        }
    }

    @Override
    public void changed(RegisterKey key, boolean present) {}

    @Override
    public void changedAll() {
        changed.addAll(byPost.keySet());
    }

    private void publish() {
        if (overflowed.getAndSet(false)) {
            RedisError error = RedisError.tooLarge("patterns follow at most " + CHANGED_POSTS_MAX
                    + " changed posts in one live-tick, so counts were missed: subscribe again");
            byPattern.forEach(subscriber -> subscriber.disconnect(error));
        }
        List<Count> all = new ArrayList<>();
        Map<Subscriber, List<Count>> messages = new HashMap<>();
        List<String> posts = List.copyOf(changed);
        reader.expect(posts, Relation.LIKE, Relation.HIDES_COUNT);
        for (String post : posts) {
            String text = read(post);
            if (text != null) {
                Count count = new Count(PREFIX + Command.wordOf(post), text);
                all.add(count);
                for (Subscriber subscriber : byPost.getOrDefault(post, Set.of())) {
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

    /** {@code null} if the count is hidden, or if the store fails. The next tick tries again then. */
    private String read(String post) {
        // Remove first, so that a change during the read marks the post again.
        changed.remove(post);
        try {
            return Queries.countText(Subject.post(post), reader);
        } catch (StoreException e) {
            changed.add(post);
            return null;
        }
    }

    /** Waits for a running tick, because the tick reads the store. */
    @Override
    public void close() {
        ticker.close();
    }
}

package dev.likewise.node.redis;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.redis.Command.Verb;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The channels and patterns of one connection, and its unsent counts. Runs on the event loop by default. */
final class Subscriber {
    /** A client that is more counts behind is disconnected. */
    private static final int BACKLOG_MAX = 2 * Publisher.CHANGED_POSTS_MAX;
    /** The approximate memory of an unsent count. */
    private static final int COUNT_BYTES = 256;
    /** After this time the event loop serves its other connections. Patterns can make one count expensive. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Publisher publisher;
    private final HttpCounters counters;
    private final RedisConnection connection;
    private final Replies replies;
    private final Budget.Lease channelLease;
    // A hash table would keep its peak capacity for the life of the connection.
    private final Set<String> channels = new TreeSet<>();
    private final Set<String> patterns = new TreeSet<>();
    private final Queue<Iterator<Publisher.Count>> ticks = new ArrayDeque<>();
    private int backlog;

    Subscriber(
            Publisher publisher,
            HttpCounters counters,
            RedisConnection connection,
            Replies replies,
            Budget.Lease channelLease) {
        this.publisher = publisher;
        this.counters = counters;
        this.connection = connection;
        this.replies = replies;
        this.channelLease = channelLease;
    }

    int subscriptions() {
        return channels.size() + patterns.size();
    }

    /** The approximate memory of the unsent counts. */
    long bytesInMemory() {
        return (long) COUNT_BYTES * backlog;
    }

    /** Runs one of the four commands. Each name gets its own reply. */
    void run(Command command) {
        Verb verb = command.verb();
        boolean pattern = verb == Verb.PSUBSCRIBE || verb == Verb.PUNSUBSCRIBE;
        boolean wanted = verb == Verb.SUBSCRIBE || verb == Verb.PSUBSCRIBE;
        List<String> names = command.size() > 1 ? command.wordsFrom(1) : List.copyOf(names(pattern));
        if (wanted) {
            reserve(names, pattern);
        }
        for (String name : names) {
            change(name, pattern, wanted);
            replies.push(verb.label(), name, subscriptions());
        }
        if (names.isEmpty()) {
            replies.push(verb.label(), null, subscriptions());
        }
    }

    private Set<String> names(boolean pattern) {
        return pattern ? patterns : channels;
    }

    /** Checks all names and takes room for the new ones, so that a command has its whole effect or none. */
    private void reserve(List<String> names, boolean pattern) {
        names.forEach(pattern ? Glob::new : Publisher::postOf);
        Set<String> added = new HashSet<>(names);
        added.removeAll(names(pattern));
        if (!pattern) {
            channelLease.grow(added.size()).ifPresent(rejection -> {
                throw RedisError.of(rejection);
            });
        } else if (!publisher.patternRoom.tryAcquire(added.size())) {
            throw new RedisError("TRYAGAIN all clients together may subscribe to at most " + Publisher.PATTERNS_MAX
                    + " patterns; subscribe to channels or use another node");
        }
    }

    private void change(String name, boolean pattern, boolean wanted) {
        boolean changed = wanted ? names(pattern).add(name) : names(pattern).remove(name);
        if (!changed) {
            return;
        }
        counters.redis().subscriptions().add(wanted ? 1 : -1);
        if (!wanted && pattern) {
            publisher.patternRoom.release();
        } else if (!wanted) {
            channelLease.force(-1);
        }
        if (pattern) {
            publisher.watchAll(this, !patterns.isEmpty());
        } else {
            publisher.watch(name, this, wanted);
        }
    }

    /** Ends all subscriptions without a reply. */
    void clear() {
        List.copyOf(channels).forEach(name -> change(name, false, false));
        List.copyOf(patterns).forEach(name -> change(name, true, false));
        ticks.clear();
        backlog = 0;
    }

    /** Takes the counts of one tick, at least one. Any thread. */
    void deliver(List<Publisher.Count> counts) {
        connection.executor().execute(() -> {
            if (backlog > BACKLOG_MAX) {
                connection.disconnect(RedisError.tooLarge(
                        "a subscriber may be at most " + BACKLOG_MAX + " counts behind: subscribe again"));
            } else if (subscriptions() > 0) {
                ticks.add(counts.iterator());
                backlog += counts.size();
                connection.advance();
            }
        });
    }

    /** Any thread. */
    void disconnect(RedisError error) {
        connection.executor().execute(() -> connection.disconnect(error));
    }

    /** Adds waiting counts to the replies, while the client takes them. */
    void push() {
        if (backlog == 0) {
            return;
        }
        long begun = System.nanoTime();
        while (backlog > 0 && replies.hasRoom()) {
            if (System.nanoTime() - begun > SLICE_NANOS) {
                connection.advanceLater();
                return;
            }
            push(ticks.element().next());
            backlog--;
            if (!ticks.element().hasNext()) {
                ticks.remove();
            }
        }
    }

    private void push(Publisher.Count count) {
        if (channels.contains(count.channel())) {
            replies.push("message", count.channel(), count.text());
            counters.live().pushed();
        }
        for (String pattern : patterns) {
            if (new Glob(pattern).matches(count.channel())) {
                replies.push("pmessage", pattern, count.channel(), count.text());
                counters.live().pushed();
            }
        }
    }
}

package dev.likewise.node.redis;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.redis.Command.Verb;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The subscriptions of one connection, and its unsent counts. Runs on the event loop unless stated otherwise. */
final class Subscriber {
    /** A client that falls behind by more than this many counts is disconnected. */
    private static final int BACKLOG_MAX = 2 * Publisher.CHANGED_POSTS_MAX;
    /** The approximate memory of an unsent count. */
    private static final int COUNT_BYTES = 256;
    /** After this time the subscriber yields the event loop, because patterns can make a single count expensive. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Publisher publisher;
    private final RedisCounters counters;
    private final LongAdder pushes;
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
            RedisCounters counters,
            LongAdder pushes,
            RedisConnection connection,
            Replies replies,
            Budget.Lease channelLease) {
        this.publisher = publisher;
        this.counters = counters;
        this.pushes = pushes;
        this.connection = connection;
        this.replies = replies;
        this.channelLease = channelLease;
    }

    int subscriptions() {
        return channels.size() + patterns.size();
    }

    /** Returns the approximate memory of the unsent counts. */
    long bytesInMemory() {
        return (long) COUNT_BYTES * backlog;
    }

    /** Executes one of the four subscription commands. Each channel or pattern gets its own reply. */
    void run(Command command) {
        Verb verb = command.verb();
        boolean pattern = verb == Verb.PSUBSCRIBE || verb == Verb.PUNSUBSCRIBE;
        boolean subscribe = verb == Verb.SUBSCRIBE || verb == Verb.PSUBSCRIBE;
        List<String> names = command.size() > 1 ? command.wordsFrom(1) : List.copyOf(names(pattern));
        if (subscribe) {
            reserve(names, pattern);
        }
        for (String name : names) {
            change(name, pattern, subscribe);
            replies.push(verb.label(), name, subscriptions());
        }
        if (names.isEmpty()) {
            replies.push(verb.label(), null, subscriptions());
        }
    }

    private Set<String> names(boolean pattern) {
        return pattern ? patterns : channels;
    }

    /** Validates all names and reserves capacity for the new ones, so that a command succeeds or fails as a whole. */
    private void reserve(List<String> names, boolean pattern) {
        names.forEach(pattern ? Glob::new : publisher::subjectOf);
        Set<String> added = new HashSet<>(names);
        added.removeAll(names(pattern));
        if (!pattern) {
            channelLease.grow(added.size()).ifPresent(rejection -> {
                throw RedisError.of(rejection);
            });
        } else if (!publisher.patternPermits.tryAcquire(added.size())) {
            throw new RedisError("TRYAGAIN all clients together may subscribe to at most " + Publisher.PATTERNS_MAX
                    + " patterns; subscribe to channels or use another node");
        }
    }

    private void change(String name, boolean pattern, boolean subscribe) {
        boolean changed = subscribe ? names(pattern).add(name) : names(pattern).remove(name);
        if (!changed) {
            return;
        }
        counters.subscriptions().add(subscribe ? 1 : -1);
        if (!subscribe && pattern) {
            publisher.patternPermits.release();
        } else if (!subscribe) {
            channelLease.force(-1);
        }
        if (pattern) {
            publisher.setSubscribedToAll(this, !patterns.isEmpty());
        } else {
            publisher.setSubscribed(name, this, subscribe);
        }
    }

    /** Ends all subscriptions without a reply. */
    void clear() {
        List.copyOf(channels).forEach(name -> change(name, false, false));
        List.copyOf(patterns).forEach(name -> change(name, true, false));
        ticks.clear();
        backlog = 0;
    }

    /** Queues the counts of one tick, of which there must be at least one. May be called from any thread. */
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

    /** May be called from any thread. */
    void disconnect(RedisError error) {
        connection.executor().execute(() -> connection.disconnect(error));
    }

    /** Adds queued counts to the replies for as long as the client keeps up. */
    void push() {
        if (backlog == 0) {
            return;
        }
        long startNanos = System.nanoTime();
        while (backlog > 0 && replies.hasRoom()) {
            if (System.nanoTime() - startNanos > SLICE_NANOS) {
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
            pushes.increment();
        }
        for (String pattern : patterns) {
            if (new Glob(pattern).matches(count.channel())) {
                replies.push("pmessage", pattern, count.channel(), count.text());
                pushes.increment();
            }
        }
    }
}

package dev.likewise.node.redis;

import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.redis.Command.Verb;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The channels and patterns of one connection, and its unsent counts. Runs on the event loop by default. */
final class Subscriber {
    /** A client that is more counts behind is disconnected. */
    private static final int BACKLOG_MAX = 2 * Publisher.CHANGED_POSTS_MAX;
    /** After this time the event loop serves its other connections. Patterns can make one count expensive. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Publisher publisher;
    private final HttpCounters counters;
    private final RedisConnection connection;
    private final Replies replies;
    private final Set<String> channels = new LinkedHashSet<>();
    private final Set<String> patterns = new LinkedHashSet<>();
    private final Queue<Iterator<Publisher.Count>> ticks = new ArrayDeque<>();
    private int backlog;

    Subscriber(Publisher publisher, HttpCounters counters, RedisConnection connection, Replies replies) {
        this.publisher = publisher;
        this.counters = counters;
        this.connection = connection;
        this.replies = replies;
    }

    int subscriptions() {
        return channels.size() + patterns.size();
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

    private Semaphore room(boolean pattern) {
        return pattern ? publisher.patternRoom : publisher.channelRoom;
    }

    /** Checks all names and takes room for the new ones, so that a command has its whole effect or none. */
    private void reserve(List<String> names, boolean pattern) {
        names.forEach(pattern ? Glob::new : Publisher::postOf);
        Set<String> added = new HashSet<>(names);
        added.removeAll(names(pattern));
        if (!room(pattern).tryAcquire(added.size())) {
            counters.sheds().count(ShedReason.BUDGET);
            throw new RedisError("TRYAGAIN this node has too many subscriptions");
        }
    }

    private void change(String name, boolean pattern, boolean wanted) {
        boolean changed = wanted ? names(pattern).add(name) : names(pattern).remove(name);
        if (!changed) {
            return;
        }
        counters.redis().subscriptions().add(wanted ? 1 : -1);
        if (!wanted) {
            room(pattern).release();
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
                connection.drop();
            } else {
                ticks.add(counts.iterator());
                backlog += counts.size();
                connection.advance();
            }
        });
    }

    /** Any thread. */
    void disconnect() {
        connection.executor().execute(connection::drop);
    }

    /** Adds waiting counts to the replies, while the client takes them. */
    void push() {
        if (backlog == 0) {
            return;
        }
        long begun = System.nanoTime();
        while (backlog > 0 && replies.hasRoom()) {
            if (System.nanoTime() - begun > SLICE_NANOS) {
                // A scheduled task runs after the loop's next read; an executed one would run before it.
                connection.executor().schedule(connection::advanceSoon, 0, TimeUnit.NANOSECONDS);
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

package dev.likewise.node.http.server;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group of clients on one event loop that are served together, such as ten thousand sockets watching one post. They
 * are served in slices, and the loop performs I/O between slices, so that requests do not wait for the last client.
 * Event loop only, unless a method states otherwise.
 */
public final class ClientGroup<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ClientGroup.class);
    /** A slice takes about half a millisecond if each member gets one packet. */
    private static final int SLICE = 32;

    private final ScheduledExecutorService loop;
    private final Set<T> members = new HashSet<>();

    /** Creates an empty group. Thread-safe. */
    public ClientGroup(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /** Adds a member. */
    public void enter(T member) {
        members.add(member);
    }

    /** Removes a member. Rounds skip it from now on. */
    public void leave(T member) {
        members.remove(member);
    }

    /** The number of members. */
    public int size() {
        return members.size();
    }

    /**
     * Runs a task on the event loop, or drops it if that loop has shut down and thereby closed its clients. In
     * development mode the loop may belong to another node, which can stop first. Thread-safe.
     */
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            if (!loop.isShutdown()) {
                throw e;
            }
        }
    }

    /** Wraps an action in a {@link Round}. Thread-safe. */
    public Round round(Consumer<T> what) {
        return new Round(what);
    }

    /** An action that is run repeatedly for members. */
    public final class Round {
        private final Consumer<T> what;
        private final Set<T> waiting = new LinkedHashSet<>();
        private boolean sliced;

        private Round(Consumer<T> what) {
            this.what = what;
        }

        /** Runs the action for all members. Thread-safe. */
        public void forAll() {
            execute(() -> forEach(members));
        }

        /** Runs the action for some members. A member that is already queued is served only once. */
        public void forEach(Collection<T> some) {
            waiting.addAll(some);
            if (!sliced) {
                slice();
            }
        }

        private void slice() {
            for (int i = 0; i < SLICE && !waiting.isEmpty(); i++) {
                T next = waiting.iterator().next();
                waiting.remove(next);
                if (members.contains(next)) {
                    doFor(next);
                }
            }
            // A scheduled task runs after the loop's next read; an executed one would run before it.
            sliced = !waiting.isEmpty();
            if (sliced) {
                loop.schedule(this::slice, 0, TimeUnit.NANOSECONDS);
            }
        }

        private void doFor(T member) {
            try {
                what.accept(member);
            } catch (RuntimeException e) {
                LOG.error("A push to one client failed", e);
            }
        }
    }
}

package dev.likewise.node.http.live;

import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.live.LiveHub.Cohort;
import dev.likewise.node.http.live.LiveHub.LiveTopic;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Sink;
import dev.likewise.replication.store.StoreException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The posts that one client watches. The client gets the latest count of a post if it differs from the last one sent,
 * and never a count that is hidden from it. A slow client skips the counts in between. Runs on the event loop.
 */
final class Viewing {
    private final LiveHub hub;
    private final LikeReader reader;
    private final ScheduledExecutorService loop;
    private final Cohort cohort;
    private final Request request;
    private final Lease subscriptions;
    private final Sink out;
    private final Form form;
    private final Map<String, Watched> watched = new HashMap<>();
    private final Set<Watched> waiting = new LinkedHashSet<>();

    /** The encoding of counts: server-sent events or WebSocket frames. */
    interface Form {
        /** @param liked whether the viewer likes the post, {@code null} if that has not changed */
        byte[] shown(LiveCount count, Boolean liked);

        /** The message for a hidden count; empty to send nothing. */
        byte[] hidden(String post, Boolean liked);

        /** Sends a heartbeat. */
        void beat();
    }

    /** One post and what was shown of it. */
    private static final class Watched {
        private final LiveTopic topic;
        private final Set<String> with;
        private boolean byDisplay;
        private LiveCount latest;
        private LiveCount shown;
        private boolean shownHidden;
        /** The new state of the viewer's like; {@code null} after it was sent. */
        private Boolean liked;

        /** A read thread is checking whether the count is hidden. */
        private boolean asking;
        /** A newer count arrived during that check. */
        private boolean askAgain;

        Watched(LiveTopic topic, Set<String> with) {
            this.topic = topic;
            this.with = with;
        }

        /** The part of a count that this client wants; {@code null} if there is no count, or it lacks an extra. */
        LiveCount partOf(LiveCount count) {
            return count == null ? null : count.only(with);
        }

        /** Whether this count looks like the last one sent. */
        boolean looksAsShown(LiveCount count) {
            return byDisplay ? count.displays(shown) : count.counts(shown);
        }
    }

    /** @param request opened the stream or the socket, and holds the current caller */
    Viewing(LiveHub hub, Request request, Sink out, Form form) {
        this.hub = hub;
        this.reader = hub.services().reader();
        this.loop = out.loop();
        this.request = request;
        this.subscriptions = hub.subscriptions().lease(request.chargedTo());
        this.out = out;
        this.form = form;
        this.cohort = hub.enter(loop, this);
    }

    /** How many posts are watched. */
    int size() {
        return watched.size();
    }

    boolean watches(String post) {
        return watched.containsKey(post);
    }

    /** Charges further posts to the budget. Call it before {@link #watch}, with the number of new posts. */
    Optional<Rejection> reserve(int posts) {
        return subscriptions.transferTo(request.chargedTo()).or(() -> subscriptions.grow(posts));
    }

    /**
     * Starts to show a post. A post that is watched already is sent again.
     *
     * @param byDisplay whether to send a count only if its display form changes
     * @param known the count to send at once; {@code null} to wait for the next tick
     */
    void watch(String post, boolean byDisplay, Set<String> with, LiveCount known) {
        Watched one = watched.get(post);
        if (one == null || !one.with.equals(with)) {
            remove(post);
            one = new Watched(hub.watch(post, with, cohort, this), with);
            watched.put(post, one);
        }
        one.byDisplay = byDisplay;
        one.shown = null;
        one.shownHidden = false;
        // A count that a tick delivered is newer than the initial read.
        LiveCount ticked = one.partOf(one.topic.latest());
        one.latest = one.latest != null ? one.latest : known != null ? known : ticked;
        if (one.latest != null) {
            show(one);
        }
    }

    /** Shows the result of a post's initial read, unless a tick was faster. */
    void found(LiveCount known) {
        Watched one = watched.get(known.post());
        if (one != null && one.latest == null && one.partOf(known) != null) {
            one.latest = one.partOf(known);
            show(one);
        }
    }

    /**
     * Sends the viewer's like or unlike, with the count that it has changed.
     *
     * @param counted whether the topic has that count; if not, the like goes out with the next count
     */
    void own(LiveTopic topic, boolean liked, boolean counted) {
        Watched one = watched.get(topic.post());
        if (one == null) {
            return;
        }
        one.liked = liked;
        if (counted) {
            changed(topic);
            push();
        }
    }

    /** Stops watching a post. */
    void unwatch(String post) {
        remove(post);
        subscriptions.resize(watched.size());
    }

    private void remove(String post) {
        Watched one = watched.remove(post);
        if (one != null) {
            waiting.remove(one);
            hub.leave(one.topic, cohort, this);
        }
    }

    /** Stops watching all posts, and leaves the cohort. */
    void end() {
        watched.values().forEach(one -> hub.leave(one.topic, cohort, this));
        watched.clear();
        subscriptions.release();
        waiting.clear();
        cohort.leave(this);
    }

    /** Notes that a post may have changed. Nothing is sent until {@link #push}. */
    void changed(LiveTopic topic) {
        Watched one = watched.get(topic.post());
        // A count without this client's extras was read before the client came. The next tick reads again.
        LiveCount latest = one == null ? null : one.partOf(topic.latest());
        if (latest != null) {
            one.latest = latest;
            if (!waiting.add(one)) {
                hub.counters().conflated();
            }
        }
    }

    /** Sends the waiting counts while the client can take them. */
    void push() {
        for (Watched one : List.copyOf(waiting)) {
            if (!out.isWritable()) {
                break;
            }
            waiting.remove(one);
            show(one);
        }
        out.flush();
    }

    /**
     * Sends a heartbeat, and repeats one count, because scripts in browsers see neither pings nor comments. A client
     * that gets no counts then knows that a proxy drops them.
     */
    void beat() {
        push();
        if (out.isWritable()) {
            watched.values().stream()
                    .filter(one -> one.shownHidden || (one.shown != null && stillHolds(one)))
                    .findFirst()
                    .ifPresent(this::write);
            out.flush();
        }
        form.beat();
    }

    /** Whether the count last sent is current. A stale one would make the count jump back just after a tap. */
    private boolean stillHolds(Watched one) {
        LiveCount now = LiveCount.inMemory(hub.services(), one.topic.post(), one.with);
        return now == null || one.looksAsShown(now);
    }

    /** Sends the shown state, and any change of the viewer's like. */
    private void write(Watched one) {
        out.write(one.shownHidden ? form.hidden(one.topic.post(), one.liked) : form.shown(one.shown, one.liked));
        one.liked = null;
    }

    private void show(Watched one) {
        if (!out.isWritable()) {
            waiting.add(one);
            return;
        }
        String user = request.caller().user();
        if (user == null) {
            put(one, one.latest.hidden());
            return;
        }
        Boolean hidden = reader.inMemory(memory -> memory.isHidden(one.topic.post(), user));
        if (hidden == null) {
            ask(one);
        } else {
            put(one, hidden);
        }
    }

    /** Checks on a read thread whether the count is hidden from this viewer. If the pool is full, the post waits. */
    private void ask(Watched one) {
        if (one.asking) {
            one.askAgain = true;
            return;
        }
        String post = one.topic.post();
        String user = request.caller().user();
        one.asking = hub.services().pool().offer(request.chargedTo(), () -> {
            boolean isHidden = isHidden(post, user);
            loop.execute(() -> answered(one, isHidden));
        });
        if (!one.asking) {
            waiting.add(one);
        }
    }

    /** If the store fails, the count stays hidden. */
    private boolean isHidden(String post, String user) {
        try {
            return reader.isHidden(post, user);
        } catch (StoreException e) {
            return true;
        }
    }

    private void answered(Watched one, boolean isHidden) {
        one.asking = false;
        if (watched.get(one.topic.post()) != one) {
            return;
        }
        if (one.askAgain) {
            one.askAgain = false;
            show(one);
        } else {
            put(one, isHidden);
        }
        out.flush();
    }

    private void put(Watched one, boolean isHidden) {
        boolean same = isHidden ? one.shownHidden : one.looksAsShown(one.latest);
        one.shownHidden = isHidden;
        if (same && one.liked == null) {
            return;
        }
        if (!isHidden) {
            hub.counters().pushed();
        }
        one.shown = isHidden ? null : one.latest;
        write(one);
    }
}

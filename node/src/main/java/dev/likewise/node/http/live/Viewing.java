package dev.likewise.node.http.live;

import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.live.LiveHub.Cohort;
import dev.likewise.node.http.live.LiveHub.LiveTopic;
import dev.likewise.node.http.server.Sink;
import dev.likewise.replication.store.StoreException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * What one client is shown of the posts that it watches: of each the latest count, if that differs from what it was shown last,
 * and nothing that is hidden from it. A client that does not keep up is shown the latest when it does, and nothing of what was
 * between. On the event loop.
 */
final class Viewing {
    private final LiveHub hub;
    private final LikeReader reader;
    private final ScheduledExecutorService loop;
    private final Cohort cohort;
    private final Supplier<String> viewer;
    private final Sink out;
    private final Form form;
    private final Map<String, Watched> watched = new HashMap<>();
    private final Set<Watched> waiting = new LinkedHashSet<>();

    /** How counts are told. */
    interface Form {
        /** @param liked whether the viewer likes the post, {@code null} if that has not changed */
        byte[] shown(LiveCount count, Boolean liked);

        /** That a count is hidden from this client; empty for nothing. */
        byte[] hidden(String post, Boolean liked);

        /** Time to show that the connection lives. */
        void beat();
    }

    /** One post and what was shown of it. */
    private static final class Watched {
        private final LiveTopic topic;
        private boolean byDisplay;
        private LiveCount latest;
        private LiveCount shown;
        private boolean shownHidden;
        /** What has become of the viewer's own like; {@code null} if that was told. */
        private Boolean liked;

        /** It is being read whether it is hidden. */
        private boolean asking;
        /** There is something newer than when that was asked. */
        private boolean askAgain;

        Watched(LiveTopic topic) {
            this.topic = topic;
        }

        /** Whether the viewer need not be shown this count. */
        boolean looksAsShown(LiveCount count) {
            return byDisplay ? count.displays(shown) : count.counts(shown);
        }
    }

    /** @param viewer user is shown the counts; {@code null} for nobody in particular */
    Viewing(LiveHub hub, Supplier<String> viewer, Sink out, Form form) {
        this.hub = hub;
        this.reader = hub.services().reader();
        this.loop = out.loop();
        this.viewer = viewer;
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

    /**
     * Shows a post from now on; one that is watched already is shown again.
     *
     * @param byDisplay whether it is shown only when it looks different, see {@link LiveCount#displays}
     * @param known what is shown at once; {@code null} to show what the next tick finds
     */
    void watch(String post, boolean byDisplay, LiveCount known) {
        Watched one = watched.get(post);
        if (one == null) {
            one = new Watched(hub.watch(post, cohort, this));
            watched.put(post, one);
        }
        one.byDisplay = byDisplay;
        one.shown = null;
        one.shownHidden = false;
        // What a tick has found is newer than what was read to begin with.
        LiveCount ticked = one.topic.latest();
        one.latest = one.latest != null ? one.latest : known != null ? known : ticked;
        if (one.latest != null) {
            show(one);
        }
    }

    /**
     * What was read of a post that is watched already; of no use if a tick was faster.
     *
     * @param known the count
     */
    void found(LiveCount known) {
        Watched one = watched.get(known.post());
        if (one != null && one.latest == null) {
            one.latest = known;
            show(one);
        }
    }

    /** The viewer has liked a post or taken that back. As that changes the count, it is told with the next one. */
    void own(String post, boolean liked) {
        Watched one = watched.get(post);
        if (one != null) {
            one.liked = liked;
        }
    }

    /** Shows a post no more. */
    void unwatch(String post) {
        Watched one = watched.remove(post);
        if (one != null) {
            waiting.remove(one);
            hub.leave(one.topic, cohort, this);
        }
    }

    /** Shows nothing any more. */
    void end() {
        watched.values().forEach(one -> hub.leave(one.topic, cohort, this));
        watched.clear();
        waiting.clear();
        cohort.leave(this);
    }

    /** Notes that a post may have changed. Nothing is sent until {@link #push}. */
    void changed(LiveTopic topic) {
        Watched one = watched.get(topic.post());
        if (one != null) {
            one.latest = topic.latest();
            if (!waiting.add(one)) {
                hub.counters().conflated();
            }
        }
    }

    /** Shows what waits, as far as the client takes it. */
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
     * Scripts in browsers see neither pings nor comments, so one count is said again. Whoever hears nothing of what they watch
     * knows that something on the way swallows it.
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

    /** Else the next tick says another: user has just tapped must not see the count go back for that long. */
    private boolean stillHolds(Watched one) {
        LiveCount now = LiveCount.inMemory(reader, one.topic.post());
        return now == null || one.looksAsShown(now);
    }

    /** What was shown last, and what has become of the viewer's like. */
    private void write(Watched one) {
        out.write(one.shownHidden ? form.hidden(one.topic.post(), one.liked) : form.shown(one.shown, one.liked));
        one.liked = null;
    }

    private void show(Watched one) {
        if (!out.isWritable()) {
            waiting.add(one);
            return;
        }
        String user = viewer.get();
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

    /** Only an author sees a count that is hidden, and user that is takes a read. Where there is no room for it, it is asked later. */
    private void ask(Watched one) {
        if (one.asking) {
            one.askAgain = true;
            return;
        }
        String post = one.topic.post();
        String user = viewer.get();
        one.asking = hub.services().pool().offer(() -> {
            boolean isHidden = isHidden(post, user);
            loop.execute(() -> answered(one, isHidden));
        });
        if (!one.asking) {
            waiting.add(one);
        }
    }

    /** What cannot be read is not shown. */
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

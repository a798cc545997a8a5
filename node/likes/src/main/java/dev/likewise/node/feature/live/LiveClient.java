package dev.likewise.node.feature.live;

import dev.likewise.crdt.Subject;
import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.feature.live.LiveHub.Cohort;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Sink;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Visibility;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The subscriptions of one client. The client receives a post's latest count whenever it differs from the last one
 * sent, and never a count that is hidden from it. A slow client skips intermediate counts. Confined to the event loop.
 */
final class LiveClient {
    private final LiveHub hub;
    private final RegisterReader reader;
    private final ScheduledExecutorService loop;
    private Cohort cohort;
    private final Request request;
    private final Lease lease;
    private final Sink out;
    private final Protocol protocol;
    private final Map<Subject, Subscription> watched = new HashMap<>();
    private final Set<Subscription> pending = new LinkedHashSet<>();

    /** The wire protocol of a client: server-sent events or WebSocket. */
    interface Protocol {
        /**
         * Returns the message for a visible count.
         *
         * @param liked whether the viewer likes the post, or {@code null} if that has not changed
         */
        byte[] encodeCount(LiveCount count, Boolean liked);

        /** Returns the message for a hidden count, which is empty if nothing should be sent. */
        byte[] encodeHidden(Subject subject, Boolean liked);

        /** Sends a heartbeat, or ends the connection if its token is no longer valid. */
        void heartbeat();

        /** Ends the stream or socket, because its subscriptions have been given to another client. */
        void evicted();
    }

    /** The subscription to one post, and what was last sent for it. */
    private static final class Subscription {
        private final LiveHub.Topic topic;
        private final Set<String> with;
        private boolean byDisplay;
        private LiveCount latest;
        private LiveCount lastSent;
        private boolean sentHidden;
        /** The new state of the viewer's like, or {@code null} once it has been sent. */
        private Boolean liked;

        /** Whether a read thread is checking if the count is hidden. */
        private boolean checkingHidden;
        /** Whether a newer count arrived during that check. */
        private boolean recheckHidden;

        Subscription(LiveHub.Topic topic, Set<String> with) {
            this.topic = topic;
            this.with = with;
        }

        /** Restricts a count to this subscription's extras. Returns {@code null} if the count is null or lacks one. */
        LiveCount project(LiveCount count) {
            return count == null ? null : count.withOnly(with);
        }

        /** Returns whether the client could not distinguish this count from the last one sent. */
        boolean matchesLastSent(LiveCount count) {
            return byDisplay ? count.hasSameDisplay(lastSent) : count.hasSameNumbers(lastSent);
        }
    }

    private LiveClient(LiveHub hub, Request request, Sink out, Protocol protocol) {
        this.hub = hub;
        this.reader = hub.shared().reader();
        this.loop = out.loop();
        this.request = request;
        this.lease = hub.subscriptions().lease(request.chargedTo(), () -> loop.execute(protocol::evicted));
        this.out = out;
        this.protocol = protocol;
    }

    /**
     * Registers a client with the hub, which then sends it updates and heartbeats.
     *
     * @param request the request that opened the stream or socket, which holds the current caller
     */
    static LiveClient open(LiveHub hub, Request request, Sink out, Protocol protocol) {
        LiveClient client = new LiveClient(hub, request, out, protocol);
        client.cohort = hub.enter(client.loop, client);
        return client;
    }

    /** Returns the number of watched posts. */
    int size() {
        return watched.size();
    }

    boolean watches(Subject subject) {
        return watched.containsKey(subject);
    }

    /** Charges additional posts to the budget. Call this before {@link #watch}, with the number of new posts. */
    Optional<Rejection> reserve(int subjects) {
        return lease.transferTo(request.chargedTo()).or(() -> lease.grow(subjects));
    }

    /**
     * Subscribes to a post. If it is already watched, its count is sent again.
     *
     * @param byDisplay whether to send a count only when its display form changes
     * @param initial the count to send immediately, or {@code null} to wait for the next tick
     */
    void watch(Subject subject, boolean byDisplay, Set<String> with, LiveCount initial) {
        Subscription subscription = watched.get(subject);
        if (subscription == null || !subscription.with.equals(with)) {
            remove(subject);
            subscription = new Subscription(hub.watch(subject, with, cohort, this), with);
            watched.put(subject, subscription);
        }
        subscription.byDisplay = byDisplay;
        subscription.lastSent = null;
        subscription.sentHidden = false;
        // A count that a tick delivered is newer than the initial read.
        LiveCount ticked = subscription.project(subscription.topic.latest());
        subscription.latest = subscription.latest != null ? subscription.latest : initial != null ? initial : ticked;
        if (subscription.latest != null) {
            send(subscription);
        }
    }

    /** Sends the result of a post's initial read, unless a tick has already delivered a count. */
    void onInitialCount(LiveCount known) {
        Subscription subscription = watched.get(known.subject());
        if (subscription != null && subscription.latest == null && subscription.project(known) != null) {
            subscription.latest = subscription.project(known);
            send(subscription);
        }
    }

    /**
     * Sends the viewer's own like or unlike together with the resulting count.
     *
     * @param countIsCurrent whether the topic already has that count; if not, the like is sent with the next count
     */
    void ownLikeChanged(LiveHub.Topic topic, boolean liked, boolean countIsCurrent) {
        Subscription subscription = watched.get(topic.subject());
        if (subscription == null) {
            return;
        }
        subscription.liked = liked;
        if (countIsCurrent) {
            changed(topic);
            push();
        }
    }

    /** Unsubscribes from a post. */
    void unwatch(Subject subject) {
        remove(subject);
        lease.resize(watched.size());
    }

    private void remove(Subject subject) {
        Subscription subscription = watched.remove(subject);
        if (subscription != null) {
            pending.remove(subscription);
            hub.leave(subscription.topic, cohort, this);
        }
    }

    /** Unsubscribes from all posts and leaves the cohort. */
    void end() {
        watched.values().forEach(subscription -> hub.leave(subscription.topic, cohort, this));
        watched.clear();
        lease.release();
        pending.clear();
        cohort.leave(this);
    }

    /** Records that a post may have changed. Nothing is sent until {@link #push}. */
    void changed(LiveHub.Topic topic) {
        Subscription subscription = watched.get(topic.subject());
        // A count without this client's extras was read before it subscribed. The next tick reads it again.
        LiveCount latest = subscription == null ? null : subscription.project(topic.latest());
        if (latest != null) {
            subscription.latest = latest;
            if (!pending.add(subscription)) {
                hub.counters().conflations().increment();
            }
        }
    }

    /** Sends the pending counts for as long as the connection is writable. */
    void push() {
        for (Subscription subscription : List.copyOf(pending)) {
            if (!out.isWritable()) {
                break;
            }
            pending.remove(subscription);
            send(subscription);
        }
        out.flush();
    }

    /**
     * Sends a heartbeat. It also repeats one count, because browser scripts see neither pings nor SSE comments. A
     * client that receives no counts can then conclude that a proxy is dropping them.
     */
    void heartbeat() {
        push();
        if (out.isWritable()) {
            watched.values().stream()
                    .filter(subscription -> subscription.sentHidden
                            || (subscription.lastSent != null && isLastSentCurrent(subscription)))
                    .findFirst()
                    .ifPresent(this::write);
            out.flush();
        }
        protocol.heartbeat();
    }

    /**
     * Returns whether the last count sent is still current. Repeating a stale one would make it jump back after a tap.
     */
    private boolean isLastSentCurrent(Subscription subscription) {
        LiveCount now = LiveCount.inMemory(hub.shared(), subscription.topic.subject(), subscription.with);
        return now == null || subscription.matchesLastSent(now);
    }

    /** Writes the last sent state, with any change of the viewer's like. */
    private void write(Subscription subscription) {
        if (hub.services().settings().auth().privateReads()
                && request.caller().whyInvalid(hub.services().clock().millis()).isPresent()) {
            // Deferred, because ending the connection removes the subscriptions that the caller is iterating over.
            loop.execute(protocol::heartbeat);
            return;
        }
        out.write(
                subscription.sentHidden
                        ? protocol.encodeHidden(subscription.topic.subject(), subscription.liked)
                        : protocol.encodeCount(subscription.lastSent, subscription.liked));
        subscription.liked = null;
    }

    private void send(Subscription subscription) {
        if (!out.isWritable()) {
            pending.add(subscription);
            return;
        }
        String user = request.caller().user();
        if (user == null) {
            sendIfChanged(subscription, subscription.latest.hidden());
            return;
        }
        Boolean hidden = reader.inMemory(memory -> Visibility.isHidden(memory, subscription.topic.subject(), user));
        if (hidden == null) {
            checkHidden(subscription);
        } else {
            sendIfChanged(subscription, hidden);
        }
    }

    /**
     * Checks in the background whether the count is hidden from this viewer. If too many reads are waiting, the post
     * stays pending.
     */
    private void checkHidden(Subscription subscription) {
        if (subscription.checkingHidden) {
            subscription.recheckHidden = true;
            return;
        }
        Subject subject = subscription.topic.subject();
        String user = request.caller().user();
        Optional<CompletableFuture<Boolean>> check =
                reader.offer(request.chargedTo(), loop, from -> Visibility.isHidden(from, subject, user));
        subscription.checkingHidden = check.isPresent();

        check.ifPresentOrElse(
                read -> read.whenCompleteAsync((isHidden, failure) -> onHiddenChecked(subscription, isHidden), loop),
                () -> pending.add(subscription));
    }

    /** @param isHidden {@code null} if the read has failed, which hides the count until the next push checks again */
    private void onHiddenChecked(Subscription subscription, Boolean isHidden) {
        subscription.checkingHidden = false;
        if (watched.get(subscription.topic.subject()) != subscription) {
            return;
        }
        if (subscription.recheckHidden) {
            subscription.recheckHidden = false;
            send(subscription);
        } else if (isHidden == null) {
            sendIfChanged(subscription, true);
            pending.add(subscription);
        } else {
            sendIfChanged(subscription, isHidden);
        }
        out.flush();
    }

    private void sendIfChanged(Subscription subscription, boolean isHidden) {
        boolean same = isHidden ? subscription.sentHidden : subscription.matchesLastSent(subscription.latest);
        subscription.sentHidden = isHidden;
        if (same && subscription.liked == null) {
            return;
        }
        if (!isHidden) {
            hub.counters().pushes().increment();
        }
        subscription.lastSent = isHidden ? null : subscription.latest;
        write(subscription);
    }
}

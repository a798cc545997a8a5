package dev.likewise.replication.link;

import dev.likewise.crdt.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Decides when to dial an address: immediately at first, and then with exponential backoff. Each delay is randomly
 * shortened by up to half, so that nodes that lost their links together do not all redial at the same time.
 *
 * <p>Source: Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog, 2015 ("equal jitter").
 */
final class PeerDialer {
    private static final int DOUBLINGS_MAX = 16;

    /** One address and the result of its last attempt. */
    static final class Target {
        final String address;
        private ReplicaId peer;
        private boolean self;
        private long dialing = -1;
        private long nextTicks = Long.MIN_VALUE;
        private int failures;
        private boolean rejected;
        private String reason = LinkStatus.NOT_DIALED;

        private Target(String address) {
            this.address = address;
        }

        /** The replica that last responded at this address; {@code null} if none has. */
        ReplicaId peer() {
            return peer;
        }

        boolean isSelf() {
            return self;
        }

        /** Whether {@link #peer()} is one of these. */
        boolean isOneOf(Collection<ReplicaId> peers) {
            return peer != null && peers.contains(peer);
        }

        /** Whether the last attempt ended with a rejection by either side. */
        boolean isRejected() {
            return rejected;
        }

        /** Whether an attempt has had a result. */
        boolean isTried() {
            return peer != null || !reason.equals(LinkStatus.NOT_DIALED);
        }

        /** Why there is no link. */
        String reason() {
            return reason;
        }
    }

    private final long minMillis;
    private final long maxMillis;
    private final RandomGenerator jitter;
    private final List<String> configured;
    private final NavigableMap<String, Target> targets = new TreeMap<>();
    private Set<String> skipped = Set.of();

    PeerDialer(GossipSettings settings, RandomGenerator jitter) {
        this.minMillis = settings.redialMinMillis();
        this.maxMillis = settings.redialMaxMillis();
        this.jitter = jitter;
        this.configured = settings.peers();
        setMemberAddresses(Set.of());
    }

    /** Sets the configured addresses that {@link #setMemberAddresses} leaves out, unless a member has them. */
    void skip(Set<String> addresses) {
        skipped = addresses;
    }

    /** The address of a link, if this node has dialed it. */
    Optional<String> address(long link) {
        return of(link).map(target -> target.address);
    }

    /** Sets the addresses to dial besides the configured ones, and drops all others that are not in use. */
    void setMemberAddresses(Set<String> addresses) {
        List<String> wanted = configured.stream()
                .filter(address -> !skipped.contains(address))
                .toList();
        wanted.forEach(address -> targets.computeIfAbsent(address, Target::new));
        addresses.forEach(address -> targets.computeIfAbsent(address, Target::new));
        targets.values()
                .removeIf(target ->
                        target.dialing < 0 && !addresses.contains(target.address) && !wanted.contains(target.address));
    }

    /** Returns the targets to dial now. {@code connected} holds the peers whose link is up. */
    List<Target> due(long ticks, Collection<ReplicaId> connected) {
        List<Target> due = new ArrayList<>();
        for (Target target : targets.values()) {
            boolean needed = !target.self && target.dialing < 0 && !target.isOneOf(connected);
            if (needed && ticks >= target.nextTicks) {
                due.add(target);
            }
        }
        return due;
    }

    void dialing(Target target, long link) {
        target.dialing = link;
    }

    /**
     * Records which peer has responded on a link.
     *
     * @return the address, if this node dialed the link
     */
    Optional<String> identified(long link, ReplicaId peer) {
        Optional<Target> dialed = of(link);
        dialed.ifPresent(target -> target.peer = peer);
        return dialed.map(target -> target.address);
    }

    /** Resets the backoff of an address whose dialed link is up. */
    void succeeded(long link) {
        of(link).ifPresent(target -> target.failures = 0);
    }

    /**
     * Records that this node has dialed itself, so that it does not dial that address again.
     *
     * @return the address, if this side dialed the link
     */
    Optional<String> markSelf(long link) {
        Optional<Target> dialed = of(link);
        dialed.ifPresent(target -> target.self = true);
        return dialed.map(target -> target.address);
    }

    /** Schedules the next attempt after a dialed link has closed or failed. */
    void ended(long link, String reason, boolean rejected, long ticks) {
        of(link).ifPresent(target -> {
            target.dialing = -1;
            target.reason = reason;
            target.rejected = rejected;
            target.nextTicks = ticks + backoffMillis(target.failures);
            target.failures = Math.min(target.failures + 1, DOUBLINGS_MAX);
        });
    }

    /** Records why a peer's link went down. If the peer had dialed it, the last attempt of this side says nothing. */
    void lost(ReplicaId peer, String reason, boolean rejected) {
        for (Target target : targets.values()) {
            if (peer.equals(target.peer)) {
                target.reason = reason;
                target.rejected = rejected;
            }
        }
    }

    private Optional<Target> of(long link) {
        return targets.values().stream()
                .filter(target -> target.dialing == link)
                .findFirst();
    }

    private long backoffMillis(int failures) {
        long full = minMillis > maxMillis >> failures ? maxMillis : minMillis << failures;
        return full - (long) (jitter.nextDouble() * full / 2);
    }

    /** Makes all addresses due immediately. */
    void resetBackoff() {
        targets.values().forEach(target -> {
            target.failures = 0;
            target.nextTicks = Long.MIN_VALUE;
        });
    }

    Collection<Target> targets() {
        return targets.values();
    }
}

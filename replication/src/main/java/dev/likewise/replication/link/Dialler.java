package dev.likewise.replication.link;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Gossip.LinkStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Decides when to dial an address: at once, and then after pauses that double. Each pause is shortened at random by up
 * to a half, so that nodes that lost their links together do not all dial at the same moment.
 *
 * <p>Source: Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog, 2015 ("equal jitter").
 */
final class Dialler {
    private static final int DOUBLINGS_MAX = 16;

    /** One address and the result of its last attempt. */
    static final class Target {
        final String address;
        private ReplicaId peer;
        private boolean self;
        private long dialling = -1;
        private long nextTicks = Long.MIN_VALUE;
        private int failures;
        private String reason = LinkStatus.NOT_DIALLED;

        private Target(String address) {
            this.address = address;
        }

        /** The replica that last answered at this address; {@code null} if none has. */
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

    Dialler(GossipSettings settings, RandomGenerator jitter) {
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

    /** The address of a link, if this node has dialled it. */
    Optional<String> address(long link) {
        return of(link).map(target -> target.address);
    }

    /** Sets the addresses to dial besides the configured ones. Forgets other addresses unless they are in use. */
    void setMemberAddresses(Set<String> addresses) {
        List<String> wanted = configured.stream()
                .filter(address -> !skipped.contains(address))
                .toList();
        wanted.forEach(address -> targets.computeIfAbsent(address, Target::new));
        addresses.forEach(address -> targets.computeIfAbsent(address, Target::new));
        targets.values()
                .removeIf(target ->
                        target.dialling < 0 && !addresses.contains(target.address) && !wanted.contains(target.address));
    }

    /** The targets to dial now. {@code connected} holds the peers whose link is up. */
    List<Target> due(long ticks, Collection<ReplicaId> connected) {
        List<Target> due = new ArrayList<>();
        for (Target target : targets.values()) {
            boolean needed = !target.self && target.dialling < 0 && !target.isOneOf(connected);
            if (needed && ticks >= target.nextTicks) {
                due.add(target);
            }
        }
        return due;
    }

    void dialling(Target target, long link) {
        target.dialling = link;
    }

    /**
     * Notes which peer has answered on a link.
     *
     * @return the address, if this node dialled the link
     */
    Optional<String> identified(long link, ReplicaId peer) {
        Optional<Target> dialled = of(link);
        dialled.ifPresent(target -> target.peer = peer);
        return dialled.map(target -> target.address);
    }

    /** A dialled link is up: resets the pause of its address. */
    void succeeded(long link) {
        of(link).ifPresent(target -> target.failures = 0);
    }

    /**
     * This node has dialled itself, and will not dial that address again.
     *
     * @return the address, if this side dialled the link
     */
    Optional<String> markSelf(long link) {
        Optional<Target> dialled = of(link);
        dialled.ifPresent(target -> target.self = true);
        return dialled.map(target -> target.address);
    }

    /** A dialled link has ended or failed: schedules the next attempt. */
    void ended(long link, String reason, long ticks) {
        of(link).ifPresent(target -> {
            target.dialling = -1;
            target.reason = reason;
            target.nextTicks = ticks + pause(target.failures);
            target.failures = Math.min(target.failures + 1, DOUBLINGS_MAX);
        });
    }

    private Optional<Target> of(long link) {
        return targets.values().stream()
                .filter(target -> target.dialling == link)
                .findFirst();
    }

    private long pause(int failures) {
        long full = minMillis > maxMillis >> failures ? maxMillis : minMillis << failures;
        return full - (long) (jitter.nextDouble() * full / 2);
    }

    /** Makes all addresses due at once. */
    void resetPauses() {
        targets.values().forEach(target -> {
            target.failures = 0;
            target.nextTicks = Long.MIN_VALUE;
        });
    }

    Collection<Target> targets() {
        return targets.values();
    }
}

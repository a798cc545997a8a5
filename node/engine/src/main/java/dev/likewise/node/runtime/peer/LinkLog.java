package dev.likewise.node.runtime.peer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.node.telemetry.LogThrottle;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs link events and suppresses duplicates. A node keeps dialing a peer that refuses connections or is down, so each
 * reason is logged once per peer, and again only after an hour or after the link was up. A flapping link is also logged
 * only once. Gossip event loop only.
 */
public final class LinkLog {
    /** A link that comes up twice within this time is flapping. */
    private static final long STABLE_MILLIS = 10_000;
    /** Bounds memory, because hostile peers can use many addresses. */
    private static final int REMEMBERED_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(LinkLog.class);

    private record LogKey(String key, String what) {}

    private final Predicate<String> dialed;
    private final LongSupplier ticks;
    private final LogThrottle<LogKey> throttle;
    private final Cache<String, Long> lastUp = Caffeine.newBuilder()
            .maximumSize(REMEMBERED_MAX)
            .executor(Runnable::run)
            .build();

    /**
     * Creates the log.
     *
     * @param dialed whether this node dials an address; other addresses are of accepted connections
     * @param ticks monotonic time in milliseconds
     */
    public LinkLog(Predicate<String> dialed, LongSupplier ticks) {
        this.dialed = dialed;
        this.ticks = ticks;
        this.throttle = new LogThrottle<>(Duration.ofHours(1), () -> TimeUnit.MILLISECONDS.toNanos(ticks.getAsLong()));
    }

    /** Logs that a link came up, went down or was rejected. */
    public void logEvent(LinkEvent event) {
        switch (event.kind()) {
            case UP -> up(event.peer(), event.detail());
            case DOWN -> {
                if (isStable(event.peer()) || shouldLog(event.peer(), "down: " + event.detail())) {
                    LOG.info("Link to {} DOWN: {}", event.peer(), event.detail());
                }
            }
            case PEER_STOPPING -> {
                // An orderly shutdown needs no warning, and the DOWN event follows.
            }
            case REJECTED, REJECTED_BY_PEER -> {
                if (shouldLog(event.peer(), event.detail())) {
                    LOG.warn("Link to {} {}: {}", event.peer(), event.kind(), event.detail());
                }
            }
        }
    }

    /** Logs that an address could not be reached. */
    public void dialFailed(String address, String reason) {
        if (shouldLog(address, reason)) {
            LOG.info("Dialing {} failed: {}", address, reason);
        }
    }

    private void up(String peer, String address) {
        boolean steady = isStable(peer);
        lastUp.put(peer, ticks.getAsLong());
        if (steady) {
            throttle.reset(logKey -> isOf(logKey, peer) || isOf(logKey, address));
        }
        if (steady || shouldLog(peer, "up")) {
            LOG.info("Link to {} UP {}", peer, address);
        }
    }

    /** Whether the link is not flapping. */
    private boolean isStable(String peer) {
        Long up = lastUp.getIfPresent(peer);
        return up == null || ticks.getAsLong() - up >= STABLE_MILLIS;
    }

    private boolean isOf(LogKey logKey, String peer) {
        return logKey.key().equals(key(peer));
    }

    private boolean shouldLog(String peer, String what) {
        return throttle.shouldLog(new LogKey(key(peer), what));
    }

    /** The key for a peer: its replica id, its dialed address, or else its host, because the source port changes. */
    private String key(String peer) {
        boolean stable = peer.indexOf('/') >= 0 || dialed.test(peer);
        return stable ? peer : peer.replaceFirst(":[0-9]+$", "");
    }
}

package dev.likewise.node.budget;

import dev.likewise.node.telemetry.LogThrottle;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the rejections of one resource, and logs an offending address at most once a minute. Thread-safe. */
final class Rejections {
    private static final Logger LOG = LoggerFactory.getLogger(Rejections.class);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Resource resource;
    private final LongAdder byLimit = new LongAdder();
    private final LongAdder byShare = new LongAdder();
    private final LogThrottle<Resource> throttle = new LogThrottle<>(Duration.ofMinutes(1), System::nanoTime);

    /** The latest rejection and its {@link System#nanoTime}. */
    private record Latest(Rejection rejection, long nanos) {}

    private volatile Latest latest;

    Rejections(Resource resource) {
        this.resource = resource;
    }

    Optional<Rejection> add(Client client, Rejection.Cause cause) {
        if (cause == Rejection.Cause.LIMIT) {
            byLimit.increment();
        } else {
            byShare.increment();
            if (throttle.shouldLog(resource)) {
                LOG.warn(
                        "{} exceeds its share of {}; if it is your proxy, add it to trusted-proxies",
                        client,
                        resource.description());
            }
        }
        Rejection rejection = new Rejection(resource, cause);
        latest = new Latest(rejection, System.nanoTime());
        return Optional.of(rejection);
    }

    Usage usage(long used, long limit) {
        Optional<Rejection> recent = Optional.ofNullable(latest)
                .filter(last -> System.nanoTime() - last.nanos() < MINUTE_NANOS)
                .map(Latest::rejection);
        return new Usage(resource, used, limit, byLimit.sum(), byShare.sum(), recent);
    }
}

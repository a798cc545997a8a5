package dev.likewise.kafka.command;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Shows each kind of warning of Kafka's libraries once a minute, because every client and task repeats it: an outage
 * of the broker causes about 40 per second. Logback's {@code DuplicateMessageFilter} would hide the next outage too.
 */
public final class RepeatedWarnings extends Filter<ILoggingEvent> {
    private static final long WINDOW_MILLIS = 60_000;

    private final Set<String> shown = new HashSet<>();
    private long windowStart;

    @Override
    public synchronized FilterReply decide(ILoggingEvent event) {
        if (!event.getLevel().equals(Level.WARN)
                || LoggerFactory.getLogger(event.getLoggerName()).isInfoEnabled()) {
            return FilterReply.NEUTRAL;
        }
        if (Math.abs(event.getTimeStamp() - windowStart) >= WINDOW_MILLIS) {
            windowStart = event.getTimeStamp();
            shown.clear();
        }
        // Kafka has already put the names of clients and tasks into the message, in brackets.
        String kind = event.getMessage().replaceAll("\\[[^]]*]|-?[0-9]+", "");
        // A Connect worker warns of this step of a normal start.
        boolean isRoutine = kind.endsWith("Catching up to assignment's config offset.");
        return !isRoutine && shown.add(kind) ? FilterReply.NEUTRAL : FilterReply.DENY;
    }
}

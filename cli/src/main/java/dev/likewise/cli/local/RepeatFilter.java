package dev.likewise.cli.local;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import dev.likewise.node.telemetry.LogStream;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Limits the lines of one kind in each window, then logs how many it dropped. A kind is a logger, a level and a message
 * without its arguments, so clients and peers cannot create kinds. Safe for all threads. A dropped line costs one map
 * update and is never formatted.
 *
 * <p>Errors are limited too: every request may hit the same bug, and errors carry stack traces. A warning never
 * displaces an error. DEBUG and TRACE are not limited, and neither are the audit log and the access log.
 *
 * <p>Beyond {@link #KINDS_MAX} kinds, new kinds share one counter per level until the window ends. They may hide each
 * other, but cannot fill the log. Each concurrent thread may exceed that bound by one.
 *
 * <p>Logback's {@code DuplicateMessageFilter} does not fit. It has no window, mixes all loggers and levels, and does
 * not report what it dropped.
 */
final class RepeatFilter extends TurboFilter {
    /** A node has about a hundred kinds; the rest is room for libraries. */
    static final int KINDS_MAX = 500;

    private static final Marker SUMMARY = MarkerFactory.getDetachedMarker("left-out");
    private static final String CALLER = RepeatFilter.class.getName();
    private static final String OTHERS = "(messages of many kinds)";

    private record Kind(Logger logger, Level level, String message) {}

    private final int linesMax;
    private final String window;
    /** Lines in this window, including dropped ones. */
    private final ConcurrentHashMap<Kind, Long> lines = new ConcurrentHashMap<>();

    /**
     * @param linesMax how many lines of one kind pass in a window, at least 1
     * @param window the time between calls of {@link #endWindow}, as text for the log
     */
    RepeatFilter(int linesMax, String window) {
        this.linesMax = linesMax;
        this.window = window;
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String message, Object[] arguments, Throwable thrown) {
        // Logback calls filters before it checks the level. isInfoEnabled and the like pass no message.
        if (message == null
                || marker == SUMMARY
                || LogStream.of(logger.getName()) != LogStream.SERVER
                || !level.isGreaterOrEqual(Level.INFO)
                || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
            return FilterReply.NEUTRAL;
        }
        return lines.merge(kind(logger, level, message), 1L, Long::sum) <= linesMax
                ? FilterReply.NEUTRAL
                : FilterReply.DENY;
    }

    private Kind kind(Logger logger, Level level, String message) {
        Kind kind = new Kind(logger, level, message);
        return lines.mappingCount() < KINDS_MAX || lines.containsKey(kind)
                ? kind
                : new Kind(logger.getLoggerContext().getLogger(RepeatFilter.class), level, OTHERS);
    }

    /** Logs how many lines were dropped, and starts a new window. Each line counts in exactly one window. */
    void endWindow() {
        for (Kind kind : lines.keySet()) {
            Long count = lines.remove(kind);
            if (count != null && count > linesMax) {
                long more = count - linesMax;
                kind.logger.log(
                        SUMMARY,
                        CALLER,
                        Level.toLocationAwareLoggerInteger(kind.level),
                        more == 1
                                ? "{} more line within {} was suppressed: {}"
                                : "{} more lines within {} were suppressed: {}",
                        new Object[] {more, window, kind.message.replace("{}", "...")},
                        null);
            }
        }
    }
}

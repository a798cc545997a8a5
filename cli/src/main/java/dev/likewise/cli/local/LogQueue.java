package dev.likewise.cli.local;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.likewise.node.telemetry.LogStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.event.KeyValuePair;

/**
 * Writes log entries in order on a thread of its own, so that an output that nobody reads cannot block an event loop.
 * Thread-safe; only {@link #stop} blocks.
 *
 * <p>When the queue fills, it drops access entries first and audit entries last. Every entry that is dropped, or that
 * the output rejects, is counted in {@link LogStream#DROPPED} and reported once the output works again.
 */
final class LogQueue extends AsyncAppender {
    static final int CAPACITY = 16_384;

    /** How long a stopping process waits for its output. */
    private static final int STOP_MILLIS = 5_000;

    private final LoggerContext loggers;
    private final LogLayout layout;
    private final OutputStream out;

    /** By {@link LogStream}, the dropped entries that the log has not mentioned yet. */
    private final Map<LogStream, Long> unreported = new ConcurrentHashMap<>();

    LogQueue(LoggerContext loggers, LogLayout layout, OutputStream out) {
        this.loggers = loggers;
        this.layout = layout;
        this.out = out;
        AppenderBase<ILoggingEvent> writer = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (!write(event)) {
                    drop(LogStream.of(event.getLoggerName()));
                } else {
                    reportDropped();
                }
            }
        };
        writer.setContext(loggers);
        writer.start();
        setContext(loggers);
        setName("log");
        setQueueSize(CAPACITY);
        setDiscardingThreshold(0);
        setMaxFlushTime(STOP_MILLIS);
        addAppender(writer);
    }

    /** Synchronized, so that the room that it has seen is still there and the queue never blocks. */
    @Override
    protected synchronized void append(ILoggingEvent event) {
        LogStream stream = LogStream.of(event.getLoggerName());
        int reserved = switch (stream) {
            case AUDIT -> 0;
            case SERVER -> CAPACITY * 3 / 8;
            case ACCESS -> CAPACITY / 2;
        };
        if (getRemainingCapacity() > reserved) {
            super.append(event);
        } else {
            drop(stream);
        }
    }

    /** Turns the values of fields into JSON scalars, because an object may change before it is written. */
    @Override
    protected void preprocess(ILoggingEvent event) {
        super.preprocess(event);
        if (event instanceof LoggingEvent entry && entry.getKeyValuePairs() != null) {
            entry.setKeyValuePairs(entry.getKeyValuePairs().stream()
                    .map(pair -> pair.value instanceof Number || pair.value instanceof Boolean
                            ? pair
                            : new KeyValuePair(pair.key, String.valueOf(pair.value)))
                    .toList());
        }
    }

    private void drop(LogStream stream) {
        LogStream.DROPPED.count(stream);
        unreported.merge(stream, 1L, Long::sum);
    }

    /** Runs on the writing thread. It waits until there is room again, so that a slow output gets few reports. */
    private void reportDropped() {
        for (LogStream stream : LogStream.values()) {
            long count = unreported.getOrDefault(stream, 0L);
            if (count > 0 && getNumberOfElementsInQueue() < CAPACITY / 4) {
                LoggingEvent report = new LoggingEvent(
                        LogQueue.class.getName(),
                        // Whoever collects only the audit log must see its gaps.
                        loggers.getLogger(stream == LogStream.AUDIT ? stream.label() : LogQueue.class.getName()),
                        Level.ERROR,
                        "Log entries were dropped because standard error was blocked or failed",
                        null,
                        null);
                report.setKeyValuePairs(
                        List.of(new KeyValuePair("log", stream.label()), new KeyValuePair("dropped", count)));
                if (write(report)) {
                    unreported.merge(stream, -count, Long::sum);
                }
            }
        }
    }

    private boolean write(ILoggingEvent event) {
        try {
            out.write(layout.doLayout(event).getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }
}

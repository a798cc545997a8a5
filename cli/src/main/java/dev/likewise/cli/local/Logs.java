package dev.likewise.cli.local;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings;
import dev.likewise.node.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of this process while nodes run in it. What {@code logback.xml} says of levels and places holds; this changes how
 * lines on the console look, and leaves out what repeats. Opened before there are nodes, by one at a time.
 */
final class Logs implements AutoCloseable {
    /** How long lines of a kind are counted together. */
    private static final Duration WINDOW = Duration.ofSeconds(10);

    private static final String LEVEL_PROPERTY = "likewise.log";

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Map<ConsoleAppender<ILoggingEvent>, Encoder<ILoggingEvent>> before = new HashMap<>();
    private final Optional<RepeatFilter> filter;
    private final Optional<Future<?>> windows;

    /** @param repeatsMax how many lines of one kind may pass in a window; 0 for no limit */
    private Logs(int repeatsMax) {
        filter = Optional.of(repeatsMax)
                .filter(max -> max > 0)
                .map(max -> new RepeatFilter(max, WINDOW.toSeconds() + " s"));
        filter.ifPresent(context::addTurboFilter);
        windows = filter.map(this::endWindows);
    }

    /** As a node's settings have it. */
    static Logs of(NodeConfig config) {
        Logs logs = new Logs(config.settings().log().repeatsMax());
        if (config.settings().log().format().equals("json")) {
            logs.writeJson(new JsonEncoder(config.region(), config.name()));
        }
        return logs;
    }

    /**
     * For nodes that are not the point of the command: only errors, or all with {@code -v}; as text, and no more of a kind
     * than a node's default.
     */
    static Logs inBackground(boolean verbose) {
        if (System.getProperty(LEVEL_PROPERTY) == null) {
            System.setProperty(LEVEL_PROPERTY, verbose ? "INFO" : "ERROR");
        }
        return new Logs(Settings.LogSettings.DEFAULT.repeatsMax());
    }

    private void writeJson(JsonEncoder json) {
        json.setContext(context);
        json.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders().forEachRemaining(appender -> {
            if (appender instanceof ConsoleAppender<ILoggingEvent> console) {
                before.put(console, console.getEncoder());
                console.setEncoder(json);
            }
        });
    }

    /** On a daemon thread of logback's. */
    private Future<?> endWindows(RepeatFilter repeats) {
        return context.getScheduledExecutorService()
                .scheduleAtFixedRate(repeats::endWindow, WINDOW.toMillis(), WINDOW.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Says now what has been left out, as when the process is about to end. */
    void report() {
        filter.ifPresent(RepeatFilter::endWindow);
    }

    /** Says what has been left out; then all is as it was before. */
    @Override
    public void close() {
        windows.ifPresent(timer -> timer.cancel(false));
        report();
        filter.ifPresent(context.getTurboFilterList()::remove);
        before.forEach(ConsoleAppender::setEncoder);
    }

    /**
     * One JSON object a line: {@code time} (RFC 3339, milliseconds, UTC), {@code level}, {@code logger}, {@code message}, {@code
     * region}, {@code node}, and {@code error}, a stack trace, where there is one. Safe for all threads.
     *
     * <p>Jackson escapes. Logback has a {@code JsonEncoder} of its own, but its members have fixed names: time is a number, a
     * stack trace a tree of frames, which no search over logs reads, and there is no place for region and node but among the
     * context's properties.
     */
    static final class JsonEncoder extends EncoderBase<ILoggingEvent> {
        private static final DateTimeFormatter TIME =
                new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
        private static final byte[] NOTHING = {};

        private final String region;
        private final String node;

        JsonEncoder(String region, String node) {
            this.region = region;
            this.node = node;
        }

        @Override
        public byte[] encode(ILoggingEvent event) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("time", TIME.format(Instant.ofEpochMilli(event.getTimeStamp())));
            line.put("level", event.getLevel().toString());
            line.put("logger", event.getLoggerName());
            line.put("message", event.getFormattedMessage());
            line.put("region", region);
            line.put("node", node);
            if (event.getThrowableProxy() != null) {
                line.put("error", ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
            return (JsonText.of(line) + "\n").getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] headerBytes() {
            return NOTHING;
        }

        @Override
        public byte[] footerBytes() {
            return NOTHING;
        }
    }
}

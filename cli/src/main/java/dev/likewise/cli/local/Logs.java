package dev.likewise.cli.local;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings;
import dev.likewise.node.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logging while nodes run in this process. {@code logback.xml} sets levels and appenders. This class sets the console's
 * format and drops repeated lines. Open one instance at a time, before the first node starts.
 */
final class Logs implements AutoCloseable {
    /** The window in which repeated lines are counted. */
    private static final Duration WINDOW = Duration.ofSeconds(10);

    /** How many lines of one kind may pass in a window. */
    private static final int REPEATS_MAX = 10;

    private static final String LEVEL_PROPERTY = "likewise.log";

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Map<ConsoleAppender<ILoggingEvent>, Encoder<ILoggingEvent>> before = new HashMap<>();
    private final RepeatFilter filter = new RepeatFilter(REPEATS_MAX, WINDOW.toSeconds() + " s");
    private final Future<?> windows;

    private Logs() {
        context.addTurboFilter(filter);
        windows = endWindows(filter);
    }

    /** Configures logging from a node's settings. */
    static Logs of(NodeConfig config) {
        return of(config.settings().log(), config.region(), config.name());
    }

    static Logs of(GatewayConfig config) {
        return of(config.log(), config.region(), config.name());
    }

    private static Logs of(Settings.LogSettings settings, String region, String name) {
        Logs logs = new Logs();
        if (settings.format().equals("json")) {
            logs.writeJson(new JsonEncoder(region, name));
        }
        return logs;
    }

    /** For {@code dev} and {@code demo}: text, and only errors unless {@code verbose}. */
    static Logs inBackground(boolean verbose) {
        if (System.getProperty(LEVEL_PROPERTY) == null) {
            System.setProperty(LEVEL_PROPERTY, verbose ? "INFO" : "ERROR");
        }
        return new Logs();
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

    /** Ends each window on a daemon thread of logback. */
    private Future<?> endWindows(RepeatFilter repeats) {
        return context.getScheduledExecutorService()
                .scheduleAtFixedRate(repeats::endWindow, WINDOW.toMillis(), WINDOW.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Logs how many lines were dropped so far. Call it before the process ends. */
    void report() {
        filter.endWindow();
    }

    /** Reports the dropped lines and restores the earlier configuration. */
    @Override
    public void close() {
        windows.cancel(false);
        report();
        context.getTurboFilterList().remove(filter);
        before.forEach(ConsoleAppender::setEncoder);
    }

    /**
     * Writes one JSON object per line: {@code time} (RFC 3339, milliseconds, UTC), {@code level}, {@code logger},
     * {@code message}, {@code region}, {@code node}, and a stack trace as {@code error}. Safe for all threads.
     *
     * <p>Logback's own {@code JsonEncoder} has a fixed format. Its time is a number, its stack trace is a tree that log
     * searches cannot read, and region and node cannot be top-level members.
     */
    static final class JsonEncoder extends EncoderBase<ILoggingEvent> {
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
            line.put("time", Instant.ofEpochMilli(event.getTimeStamp()));
            line.put("level", event.getLevel().toString());
            line.put("logger", event.getLoggerName());
            line.put("message", event.getFormattedMessage());
            line.put("region", region);
            line.put("node", node);
            if (event.getThrowableProxy() != null) {
                line.put("error", ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
            return (Json.text(line) + "\n").getBytes(StandardCharsets.UTF_8);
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

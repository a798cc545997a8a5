package dev.likewise.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Captures everything logged at INFO and above, including by libraries, until it is closed. Use one at a time. */
public final class CapturedLog implements AutoCloseable {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger own = (Logger) LoggerFactory.getLogger("dev.likewise");
    private final Level before = root.getLevel();
    private final Level ownBefore = own.getLevel();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            String error = event.getThrowableProxy() instanceof ThrowableProxy proxy
                    ? "\n" + String.join("\n", SafeLog.stackTrace(proxy.getThrowable()))
                    : "";
            String fields = event.getKeyValuePairs() == null ? "" : " " + event.getKeyValuePairs();
            lines.add(event.getLevel() + " " + event.getLoggerName() + " " + event.getFormattedMessage() + fields
                    + error);
        }
    };

    /** Starts capturing. */
    public CapturedLog() {
        this(Level.INFO);
    }

    /** Starts capturing, with another level for our own loggers. */
    public CapturedLog(Level ownLevel) {
        appender.setContext(root.getLoggerContext());
        appender.start();
        root.setLevel(Level.INFO);
        own.setLevel(ownLevel);
        root.addAppender(appender);
    }

    /** Returns the log so far, with one line per event followed by its stack trace. */
    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** Returns whether any line contains a string. */
    public boolean holds(String text) {
        return lines.stream().anyMatch(line -> line.contains(text));
    }

    /** Fails if any of these is in the log, as it is or as its bytes in hex or Base64. */
    public void assertContainsNoneOf(String... secrets) {
        for (String secret : secrets) {
            byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
            String hex = HexFormat.of().formatHex(bytes);
            // All but the end, which depends on what follows.
            String base64 = Base64.getUrlEncoder().encodeToString(bytes).substring(0, bytes.length / 3 * 4);
            for (String form : List.of(secret, hex, base64)) {
                String wanted = form.toLowerCase(Locale.ROOT);
                assertThat(lines)
                        .as("lines with %s as %s", secret, form)
                        .noneMatch(line -> line.toLowerCase(Locale.ROOT).contains(wanted));
            }
        }
    }

    @Override
    public void close() {
        root.detachAppender(appender);
        root.setLevel(before);
        own.setLevel(ownBefore);
    }
}

package dev.likewise.cli.local;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import dev.likewise.node.config.Settings.LogSettings;
import dev.likewise.node.telemetry.LogStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Logging while nodes run in this process. It sets the levels, drops repeated lines, and sends the rest through a
 * {@link LogQueue} to standard error. Open one instance at a time, before the first node starts.
 */
final class Logs implements AutoCloseable {
    /** The window in which repeated lines are counted. */
    private static final Duration WINDOW = Duration.ofSeconds(10);

    /** How many lines of one kind may pass in a window. */
    private static final int REPEATS_MAX = 10;

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Map<Logger, Level> levelsBefore = new HashMap<>();
    private final List<Appender<ILoggingEvent>> appendersBefore = new ArrayList<>();
    private final RepeatFilter filter = new RepeatFilter(REPEATS_MAX, WINDOW.toSeconds() + " s");
    private final Thread.UncaughtExceptionHandler handlerBefore = Thread.getDefaultUncaughtExceptionHandler();
    private final LogQueue queue;
    private final Future<?> windows;

    private Logs(LogSettings settings, String region, String name, boolean audits) {
        Level level = Level.toLevel(settings.level());
        setLevel("dev.likewise", level);
        // Below warnings, libraries log the headers and bodies of requests.
        setLevel(Logger.ROOT_LOGGER_NAME, level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
        setLevel(LogStream.AUDIT.label(), audits ? Level.INFO : Level.OFF);
        setLevel(LogStream.ACCESS.label(), settings.access() ? Level.INFO : Level.OFF);
        LogLayout layout = settings.format().equals("json") ? LogLayout.json(context, region, name) : new LogLayout();
        // System.err would hide write errors.
        queue = new LogQueue(context, layout, new FileOutputStream(FileDescriptor.err));
        queue.start();
        root.iteratorForAppenders().forEachRemaining(appendersBefore::add);
        appendersBefore.forEach(root::detachAppender);
        root.addAppender(queue);
        // The JDK and some libraries use java.util.logging, which would write to standard error in its own format.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) ->
                context.getLogger(Logs.class).error("Thread {} has failed", thread.getName(), thrown));
        context.addTurboFilter(filter);
        windows = context.getScheduledExecutorService()
                .scheduleAtFixedRate(filter::endWindow, WINDOW.toMillis(), WINDOW.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Configures logging for one node or gateway. */
    static Logs of(LogSettings settings, String region, String name) {
        return new Logs(settings, region, name, true);
    }

    /**
     * For {@code dev} and {@code demo}: text, and only errors unless {@code verbose}.
     *
     * @param given the settings from the command line, which override that
     */
    static Logs inBackground(boolean verbose, Map<String, String> given) {
        String level = given.getOrDefault("log-level", verbose ? "info" : "error");
        LogSettings settings = new LogSettings("text", level, Boolean.parseBoolean(given.get("access-log")));
        return new Logs(settings, "", "", !level.equals("error"));
    }

    private void setLevel(String name, Level level) {
        Logger logger = context.getLogger(name);
        levelsBefore.put(logger, logger.getLevel());
        logger.setLevel(level);
    }

    /** Logs how many repeats were dropped, and writes what is queued. Call it last before the process ends. Blocks. */
    void finish() {
        windows.cancel(false);
        filter.endWindow();
        queue.stop();
    }

    /** Finishes, and restores the earlier configuration. */
    @Override
    public void close() {
        finish();
        context.getTurboFilterList().remove(filter);
        Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
        root.detachAppender(queue);
        appendersBefore.forEach(root::addAppender);
        levelsBefore.forEach(Logger::setLevel);
    }
}

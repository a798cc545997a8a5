package dev.likewise.cli.local;

import ch.qos.logback.classic.pattern.ThrowableHandlingConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.LayoutBase;
import dev.likewise.node.json.Json;
import dev.likewise.node.security.SafeLog;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import net.logstash.logback.fieldnames.LogstashFieldNames;
import net.logstash.logback.layout.LogstashLayout;
import org.slf4j.event.KeyValuePair;

/**
 * Formats log entries as text or JSON, and enforces two rules for all of them, so that no call site has to. Characters
 * that could end a line or control a terminal are escaped, and exceptions are shown as {@link SafeLog} allows.
 * Thread-safe.
 */
public final class LogLayout extends LayoutBase<ILoggingEvent> {
    private static final String TIME = "yyyy-MM-dd'T'HH:mm:ss.SSSXXX";
    private static final DateTimeFormatter LOCAL_TIME =
            DateTimeFormatter.ofPattern(TIME, Locale.ROOT).withZone(ZoneId.systemDefault());

    /** Control characters, Unicode's separators of lines and paragraphs, and the overrides of the text direction. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069]");

    /** A value that needs no quotes in logfmt. */
    private static final Pattern BARE = Pattern.compile("[!-~&&[^\"=\\\\]]+");

    /** The JSON escapes of a backslash, of a surrogate pair, or in group 1 of a lone surrogate. */
    private static final Pattern SURROGATE = Pattern.compile("\\\\\\\\|\\\\uD[89AB]..\\\\uD[C-F]..|(\\\\uD[89A-F]..)");

    private final Function<ILoggingEvent, List<String>> lines;

    /** Creates the text format: one line with the fields as {@code key=value}, and then an indented stack trace. */
    public LogLayout() {
        this(LogLayout::text);
    }

    private LogLayout(Function<ILoggingEvent, List<String>> lines) {
        this.lines = lines;
    }

    /** Returns the JSON format: one object per line, in which each key-value pair is a member. */
    static LogLayout json(Context context, String region, String node) {
        LogstashFieldNames names = new LogstashFieldNames();
        names.setTimestamp("time");
        names.setLogger("logger");
        names.setStackTrace("error");
        names.setVersion(LogstashFieldNames.IGNORE_FIELD_INDICATOR);
        names.setThread(LogstashFieldNames.IGNORE_FIELD_INDICATOR);
        names.setLevelValue(LogstashFieldNames.IGNORE_FIELD_INDICATOR);
        LogstashLayout json = new LogstashLayout();
        json.setContext(context);
        json.setFieldNames(names);
        json.setTimestampPattern(TIME);
        json.setTimeZone("UTC");
        json.setIncludeContext(false);
        json.setIncludeTags(false);
        json.setFindAndRegisterJacksonModules(false);
        json.setLineSeparator(null);
        json.setCustomFields(Json.text(new TreeMap<>(Map.of("region", region, "node", node))));
        json.setThrowableConverter(new ThrowableHandlingConverter() {
            @Override
            public String convert(ILoggingEvent event) {
                return String.join("\n", stackTrace(event));
            }
        });
        json.start();
        return new LogLayout(event -> List.of(withoutLoneSurrogates(json.doLayout(event))));
    }

    /** Strict parsers reject them, so a client could keep an entry out of a log collector. */
    private static String withoutLoneSurrogates(String json) {
        return SURROGATE.matcher(json).replaceAll(escape -> escape.group(1) == null ? "$0" : "?");
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        return lines.apply(event).stream().map(LogLayout::escape).collect(Collectors.joining("\n", "", "\n"));
    }

    /** Uses the escapes of JSON, in which such characters can occur only inside strings. */
    private static String escape(String line) {
        return UNSAFE.matcher(line)
                .replaceAll(unsafe -> Matcher.quoteReplacement(
                        String.format("\\u%04x", (int) unsafe.group().charAt(0))));
    }

    private static List<String> text(ILoggingEvent event) {
        String logger = event.getLoggerName();
        StringBuilder first = new StringBuilder(String.format(
                "%s %-5s %s %s",
                LOCAL_TIME.format(event.getInstant()),
                event.getLevel(),
                logger.substring(logger.lastIndexOf('.') + 1),
                event.getFormattedMessage()));
        if (event.getKeyValuePairs() != null) {
            for (KeyValuePair pair : event.getKeyValuePairs()) {
                first.append(' ').append(pair.key).append('=').append(quote(String.valueOf(pair.value)));
            }
        }
        List<String> all = new ArrayList<>(List.of(first.toString()));
        stackTrace(event).forEach(line -> all.add("    " + line));
        return all;
    }

    private static String quote(String value) {
        return BARE.matcher(value).matches()
                ? value
                : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static List<String> stackTrace(ILoggingEvent event) {
        return event.getThrowableProxy() instanceof ThrowableProxy proxy
                ? SafeLog.stackTrace(proxy.getThrowable())
                : List.of();
    }
}

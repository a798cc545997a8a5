package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import dev.likewise.cli.JsonObject;
import dev.likewise.replication.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class LogLayoutTest {
    private static final String HOSTILE =
            "\"},\n{\"level\":\"ERROR\"\r\u0000\u001b[31m\\ é \ud83d\udc4d \u2028\u2029\u0085\u009b\u202e who=root";
    private static final String[] UNSAFE = {"\r", "\u0000", "\u001b", "\u2028", "\u2029", "\u0085", "\u009b", "\u202e"};

    private final LoggerContext context = new LoggerContext();
    private final LogLayout json = LogLayout.json(context, "eu", "eu-1");
    private final LogLayout text = new LogLayout();

    @BeforeEach
    void start() {
        context.setMDCAdapter(new LogbackMDCAdapter());
    }

    private LoggingEvent event(String message, Throwable thrown, Object... arguments) {
        LoggingEvent event = new LoggingEvent(
                "caller", context.getLogger("dev.likewise.Some"), Level.WARN, message, thrown, arguments);
        event.setInstant(Instant.parse("2026-01-31T09:30:00.000200300Z"));
        return event;
    }

    private static LoggingEvent with(LoggingEvent event, String key, Object value) {
        event.addKeyValuePair(new KeyValuePair(key, value));
        return event;
    }

    private static JsonObject object(String line) {
        return JsonObject.read(line.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void keyValuePairsBecomeFields() {
        LoggingEvent event = with(with(event("{} taps", null, 7), "route", "/v1/ping"), "status", 204);

        assertThat(json.doLayout(event))
                .isEqualTo(
                        "{\"time\":\"2026-01-31T09:30:00.000Z\",\"message\":\"7 taps\",\"logger\":\"dev.likewise.Some\","
                                + "\"level\":\"WARN\",\"route\":\"/v1/ping\",\"status\":204,\"node\":\"eu-1\",\"region\":\"eu\"}\n");
        assertThat(text.doLayout(event)).endsWith(" WARN  Some 7 taps route=/v1/ping status=204\n");
    }

    @Test
    void jsonKeepsHostileTextInsideItsStrings() {
        String line =
                json.doLayout(with(event("heard: {}", new StoreException(HOSTILE, null), HOSTILE), "who", HOSTILE));

        assertThat(line.indexOf('\n')).isEqualTo(line.length() - 1);
        assertThat(line).doesNotContain(UNSAFE);
        assertThat(object(line).text("message")).isEqualTo("heard: " + HOSTILE);
        assertThat(object(line).text("who")).isEqualTo(HOSTILE);
        assertThat(object(line).text("error")).contains(HOSTILE);
        assertThat(object(line).text("level")).isEqualTo("WARN");
    }

    @Test
    void textStartsNoLineWithHostileText() {
        String entry =
                text.doLayout(with(event("heard: {}", new StoreException(HOSTILE, null), HOSTILE), "who", HOSTILE));

        assertThat(entry).doesNotContain(UNSAFE).contains("é \ud83d\udc4d");
        assertThat(entry.lines().skip(1).findFirst().orElseThrow()).startsWith("    " + StoreException.class.getName());
        assertThat(entry.lines().skip(2)).isNotEmpty().allMatch(line -> line.startsWith("        at "));
    }

    @Test
    void valueCannotForgeAnotherFieldInText() {
        LoggingEvent event = with(with(with(event("x", null), "who", "ann\\\" result=ok"), "a", "b=c"), "none", "");

        assertThat(text.doLayout(event)).endsWith(" x who=\"ann\\\\\\\" result=ok\" a=\"b=c\" none=\"\"\n");
    }

    @Test
    void loneSurrogateDoesNotDropTheLine() {
        assertThat(object(json.doLayout(event("{}", null, "a\ud83db \\uD83D"))).text("message"))
                .isEqualTo("a?b \\uD83D");
    }

    @Test
    void exceptionHasItsFramesAndCausesButNoMessageThatMayQuoteInput() {
        LoggingEvent event =
                event("failed", new IllegalStateException("a secret", new IllegalArgumentException("a secret")));

        assertThat(json.doLayout(event).lines()).hasSize(1);
        for (String trace : new String[] {object(json.doLayout(event)).text("error"), text.doLayout(event)}) {
            assertThat(trace)
                    .contains("java.lang.IllegalStateException\n")
                    .contains("at " + LogLayoutTest.class.getName() + ".exceptionHasItsFrames")
                    .contains("Caused by: java.lang.IllegalArgumentException\n")
                    .doesNotContain("a secret");
        }
    }

    @Test
    void consumersOfTheFeedUseTheSameLayout() throws JoranException {
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(LogLayoutTest.class.getResource("/logback.xml"));
        ConsoleAppender<ILoggingEvent> console = (ConsoleAppender<ILoggingEvent>)
                context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr");

        byte[] line = console.getEncoder().encode(event("heard: {}", null, "x\nERROR forged\r\u001b[31m"));

        assertThat(new String(line, StandardCharsets.UTF_8))
                .endsWith(" WARN  Some heard: x\\u000aERROR forged\\u000d\\u001b[31m\n");
    }
}

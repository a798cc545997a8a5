package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import dev.likewise.node.telemetry.LogStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogQueueTest {
    private final LoggerContext context = new LoggerContext();
    private final List<String> lines = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Void> writing = new CompletableFuture<>();
    private final CompletableFuture<Void> reading = new CompletableFuture<>();
    private final OutputStream output = new OutputStream() {
        @Override
        public void write(int b) {
            throw new AssertionError("an entry must be written at once");
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            writing.complete(null);
            reading.join();
            String line = new String(bytes, offset, length, StandardCharsets.UTF_8).strip();
            if (line.contains("unlucky")) {
                throw new IOException("No space left on device");
            }
            lines.add(line);
        }
    };
    private LogQueue queue;

    @BeforeEach
    void useMdc() {
        context.setMDCAdapter(new LogbackMDCAdapter());
    }

    private void start(LogLayout layout) {
        queue = new LogQueue(context, layout, output);
        queue.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(queue);
    }

    @AfterEach
    void stop() {
        reading.complete(null);
        queue.stop();
    }

    private void log(String logger, int entries) {
        for (int i = 0; i < entries; i++) {
            context.getLogger(logger).info("entry");
        }
    }

    @Test
    void blockedOutputBlocksNoCallerAndCostsAuditEntriesLast() {
        start(new LogLayout());
        long droppedBefore = LogStream.DROPPED.get(LogStream.AUDIT);
        log("first", 1);
        writing.join();

        log("access", LogQueue.CAPACITY / 2 + 30);
        log("server", LogQueue.CAPACITY / 8 + 20);
        log("audit", LogQueue.CAPACITY * 3 / 8 + 10);

        assertThat(LogStream.DROPPED.get(LogStream.AUDIT) - droppedBefore).isEqualTo(10);
        stop();
        assertThat(lines).filteredOn(line -> line.endsWith(" audit entry")).hasSize(LogQueue.CAPACITY * 3 / 8);
        assertThat(lines)
                .filteredOn(line -> line.contains("dropped"))
                .map(line -> line.replaceFirst("\\S+ (.*) Log entries .* failed", "$1"))
                .containsExactly(
                        "ERROR audit log=audit dropped=10",
                        "ERROR LogQueue log=access dropped=30",
                        "ERROR LogQueue log=server dropped=20");
    }

    @Test
    void entryThatTheOutputRejectsIsReported() {
        start(new LogLayout());
        context.getLogger("audit").info("unlucky");
        log("server", 1);

        stop();
        assertThat(lines).last().asString().endsWith(" log=audit dropped=1");
    }

    @Test
    void fieldOfAnyTypeIsWrittenAsItWasWhenLogged() {
        start(LogLayout.json(context, "eu", "eu-1"));
        StringBuilder changing = new StringBuilder("before");
        context.getLogger("audit")
                .atInfo()
                .addKeyValue("took", Duration.ofSeconds(2))
                .addKeyValue("state", changing)
                .addKeyValue("ok", true)
                .log("entry");
        changing.append(" and after");

        stop();
        assertThat(lines).singleElement().asString().contains("\"took\":\"PT2S\",\"state\":\"before\",\"ok\":true");
    }
}

package dev.likewise.cli.dump;

import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterChange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;

/** Reads the file that {@code likewise-kafka dump} writes: a header, followed by lines of the change feed. */
public final class KafkaDump {
    private KafkaDump() {}

    public static boolean isOne(Path file) throws IOException {
        try (TextFile in = TextFile.open(file)) {
            return in.peek(RegisterChange.KAFKA_DUMP_HEADER.length()).equals(RegisterChange.KAFKA_DUMP_HEADER);
        }
    }

    /**
     * Passes on all lines, and returns the time of the newest write.
     *
     * @throws Failure if a line is malformed
     */
    public static Instant read(Path file, Consumer<FeedLine> lines) throws IOException {
        HybridTimestamp newest = HybridTimestamp.ZERO;
        long number = 1;
        try (TextFile in = TextFile.open(file)) {
            in.readLine();
            for (String json = in.readLine(); json != null; json = in.readLine()) {
                number++;
                FeedLine line = FeedLine.parse(json);
                newest = HybridTimestamp.max(newest, line.change().version().time());
                lines.accept(line);
            }
        } catch (IllegalArgumentException e) {
            throw Failure.usage("line " + number + " is damaged, so nothing was imported: dump the topics again", e);
        }
        return Instant.ofEpochMilli(newest.millis());
    }
}

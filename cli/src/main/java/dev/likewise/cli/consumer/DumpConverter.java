package dev.likewise.cli.consumer;

import dev.likewise.crdt.RegisterChange;
import dev.likewise.node.feature.transfer.DumpLine;
import java.io.IOException;
import java.util.Optional;

/** Converts registers into the lines of a dump. Skips and counts those that no import accepts. One thread. */
public final class DumpConverter {
    /** Receives the converted lines. */
    @FunctionalInterface
    public interface Lines {
        void add(DumpLine line) throws IOException;
    }

    private final Lines lines;
    private long skipped;

    public DumpConverter(Lines lines) {
        this.lines = lines;
    }

    public void convert(RegisterChange change) throws IOException {
        if (!change.isWellFormed()) {
            skipped++;
            return;
        }
        Optional<DumpLine> line;
        try {
            line = DumpLine.of(change);
        } catch (IllegalArgumentException invalid) {
            skipped++;
            return;
        }
        if (line.isPresent()) {
            lines.add(line.get());
        }
    }

    /** The number of registers that were skipped so far. */
    public long skipped() {
        return skipped;
    }
}

package dev.likewise.node.feature.transfer;

import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.replica.LostWrites.LostWrite;
import java.util.Optional;

/** Converts the writes that a recovery withholds into the lines of an import file. */
public final class WithheldWrites {
    private WithheldWrites() {}

    /**
     * Returns the NDJSON line that imports a write, or empty for a write that an export would omit.
     *
     * @throws IllegalArgumentException if the register is malformed
     */
    public static Optional<String> importLine(LostWrite write) {
        return DumpLine.of(DumpValues.change("", 0, write.key(), write.register(), Context.NONE))
                .map(DumpLine::toFileJson);
    }

    /** Like {@link #importLine}, but a like or an unlike is dated by its last tap, so that it wins over older ones. */
    public static Optional<String> lastWriteLine(LostWrite write) {
        RegisterKey key = write.key();
        if (!key.subject().isLikesOfPost() || key.isBase()) {
            return importLine(write);
        }
        String post = key.subject().id();
        long micros = write.stamp().time().micros();
        DumpLine line = write.present()
                ? new DumpLine(
                        post,
                        key.element(),
                        micros,
                        DumpLine.NO_BASE,
                        "",
                        write.register().kind(),
                        "",
                        "")
                : DumpLine.unlike(post, key.element(), micros);
        return Optional.of(line.toFileJson());
    }
}

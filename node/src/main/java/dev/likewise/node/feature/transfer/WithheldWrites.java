package dev.likewise.node.feature.transfer;

import dev.likewise.node.api.CommentIndex;
import dev.likewise.node.feature.changes.Change;
import dev.likewise.replication.replica.LostWrites.LostWrite;
import dev.likewise.replication.store.NodeStore;
import java.util.Optional;

/** Converts the writes that a recovery withholds into the lines of an import file. */
public final class WithheldWrites {
    private WithheldWrites() {}

    /**
     * Returns the NDJSON line that imports a write, or empty for a write that an export would omit. Blocks on disk I/O.
     *
     * @param quarantined the store that holds the write, and the comment to which it refers, if any
     * @throws IllegalArgumentException if the register is malformed
     */
    public static Optional<String> importLine(NodeStore quarantined, LostWrite write) {
        CommentIndex comments = new CommentIndex(quarantined::elementRows);
        return DumpLine.of(Change.of("", 0, write.key(), write.register(), ""), comments::locationOf)
                .map(DumpLine::toFileJson);
    }
}

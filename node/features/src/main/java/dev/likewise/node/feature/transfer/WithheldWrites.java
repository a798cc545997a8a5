package dev.likewise.node.feature.transfer;

import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.CommentIndex;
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
        return DumpLine.of(DumpValues.change("", 0, write.key(), write.register(), Context.NONE), comments::locationOf)
                .map(DumpLine::toFileJson);
    }

    /** Like {@link #importLine}, but a like or an unlike is dated by its last tap, so that it wins over older ones. */
    public static Optional<String> lastWriteLine(NodeStore store, LostWrite write) {
        RegisterKey key = write.key();
        if (!key.subject().isLikesOfPost() || key.isBase()) {
            return importLine(store, write);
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

package dev.likewise.node.api;

import dev.likewise.crdt.ReplicaId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Makes online backups of the node's store. Thread-safe, and never blocks. */
public interface Backups {
    /**
     * Makes a backup for {@code likewise restore}, which includes every write that was acknowledged before this call.
     * Only one backup runs at a time.
     *
     * @param name also the name of the directory, which must be empty or absent
     * @return completes when the backup is durable and verified, or fails with a {@link ServiceException}, in which case partial
     *     files are removed if possible
     */
    CompletionStage<Backup> backUp(BackupName name);

    /**
     * A completed backup: the response of {@code POST /v1/admin/backup}.
     *
     * @param replica the replica whose store was copied
     * @param at when the backup started, by this machine's clock
     * @param bytes the total size of its files
     * @param path the absolute path of its directory on this machine
     */
    record Backup(ReplicaId replica, Instant at, long bytes, String name, Path path) {}

    /**
     * The name of a backup and of its directory. A valid name can neither escape the parent directory nor denote a
     * hidden file.
     *
     * @param text 1 to 128 ASCII letters, digits, {@code '.'}, {@code '_'} and {@code '-'}, starting with a letter or
     *     digit
     */
    record BackupName(String text) {
        /** Describes a valid name, for error messages. */
        public static final String EXPECTED =
                "1 to 128 of the characters A-Z, a-z, 0-9, '.', '_' and '-', the first a letter or digit";

        private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");

        /** @throws ServiceException if the name is invalid */
        public BackupName {
            if (!NAME.matcher(text).matches()) {
                throw ServiceException.field("name", "name: not " + EXPECTED);
            }
        }

        @Override
        public String toString() {
            return text;
        }
    }
}

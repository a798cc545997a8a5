package dev.likewise.node.api;

import dev.likewise.crdt.ReplicaId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Copies the node's store while the node takes taps. Safe for all threads; never blocks. */
public interface Backups {
    /**
     * Makes a copy for {@code likewise restore}. The copy has every tap that was acknowledged before this call. Only
     * one copy is made at a time.
     *
     * @param name also the name of the directory, which must be empty or missing
     * @return completes when the copy is durable. Fails with a {@link BackupException}; then partial files are removed
     *     if possible
     */
    CompletionStage<Backup> backUp(BackupName name);

    /**
     * A finished copy. Its JSON is the answer of {@code POST /v1/admin/backup}.
     *
     * @param replica whose store it is
     * @param at when the copy began, by this machine's clock
     * @param bytes size of its files
     * @param path its directory on this machine, absolute
     */
    record Backup(ReplicaId replica, Instant at, long bytes, String name, Path path) {}

    /**
     * The name of a backup and of its directory. Such a name cannot leave the parent directory and is never a hidden
     * file.
     *
     * @param text 1 to 128 ASCII letters, digits, {@code '.'}, {@code '_'} and {@code '-'}; the first is a letter or
     *     digit
     */
    record BackupName(String text) {
        /** The expected form, for messages. */
        public static final String EXPECTED =
                "1 to 128 of the characters A-Z, a-z, 0-9, '.', '_' and '-', the first a letter or digit";

        private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");

        /** @throws IllegalArgumentException if the form is wrong; the message is {@link #EXPECTED} */
        public BackupName {
            if (!NAME.matcher(text).matches()) {
                throw new IllegalArgumentException(EXPECTED);
            }
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** A backup was not made. The message is a sentence with the reason. */
    final class BackupException extends Exception {
        private static final long serialVersionUID = 1L;

        /** Why a backup was not made. */
        public enum Reason {
            /** Another backup runs. */
            RUNNING,
            /** This node cannot make a backup with that name or at that place. Nothing was written. */
            REFUSED,
            /** The backup began and failed: a disk is full or broken, or the node stops. A later try may succeed. */
            FAILED
        }

        private final Reason reason;

        public BackupException(Reason reason, String message) {
            super(message);
            this.reason = reason;
        }

        public BackupException(Reason reason, String message, Throwable cause) {
            super(message, cause);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }
    }
}

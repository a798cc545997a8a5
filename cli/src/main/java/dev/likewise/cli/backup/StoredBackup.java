package dev.likewise.cli.backup;

import java.time.Instant;
import java.util.Optional;

/**
 * What a location knows about one of its backups. Its files have not been verified.
 *
 * @param path relative to the location, and empty if the location is the backup itself
 * @param at empty, like the cluster and the node, if the manifest is missing or unreadable
 * @param node {@code REGION/NAME}
 * @param expires empty if retention never deletes it
 */
record StoredBackup(
        String path,
        Optional<Instant> at,
        Optional<String> cluster,
        Optional<String> node,
        long bytes,
        Optional<Instant> expires,
        State state) {

    enum State {
        COMPLETE,
        /** It has no manifest: it is still being written or deleted, or that was interrupted. */
        INCOMPLETE,
        /** Its manifest or its expiry is damaged, inaccessible, or from another version. */
        UNREADABLE
    }

    StoredBackup withPath(String other) {
        return new StoredBackup(other, at, cluster, node, bytes, expires, state);
    }

    boolean hasExpired(Instant now) {
        return expires.filter(now::isAfter).isPresent();
    }
}

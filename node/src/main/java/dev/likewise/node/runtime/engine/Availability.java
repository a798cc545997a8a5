package dev.likewise.node.runtime.engine;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Tracks whether this node accepts writes and reads, and if not, why. Thread-safe; a query costs one volatile read. */
public final class Availability {
    /** A reason to reject writes. If several apply, clients see the one that is declared first. */
    public enum Cause {
        STOPPING,
        DAMAGED,
        REBOOTSTRAPPING,
        BROKEN,
        DISK_GONE,
        DISK_FULL,
        STORE_FAILED,
        CLOCK_WRONG,
        STARTING,
        JOINING,
        RESTORING,
        MISSED_CUTOVER,
        CATCHING_UP
    }

    /** The causes that also reject reads. */
    private static final Set<Cause> FOR_READS = EnumSet.of(
            Cause.STOPPING, Cause.STARTING, Cause.JOINING, Cause.RESTORING, Cause.MISSED_CUTOVER, Cause.CATCHING_UP);

    private static final Pattern ABSOLUTE_PATH = Pattern.compile("(?<![^\\s('])/[^\\s:;,')]+");

    private final Map<Cause, String> messages = new EnumMap<>(Cause.class);
    private volatile Optional<String> forWrites = Optional.empty();
    private volatile Optional<String> forReads = Optional.empty();

    /** Rejects writes for this cause. If the cause already applies, only its message is replaced. */
    public synchronized void refuse(Cause reason, String message) {
        messages.put(reason, message);
        update();
    }

    /** Removes a cause. Writes are accepted once none is left. */
    public synchronized void allow(Cause reason) {
        messages.remove(reason);
        update();
    }

    private void update() {
        forWrites = forOperators().map(Availability::withoutPaths);
        forReads = messages.keySet().stream()
                .filter(FOR_READS::contains)
                .map(messages::get)
                .findFirst();
    }

    /** Prepares the message of a disk error for clients, who must not learn the layout of the file system. */
    static String withoutPaths(String message) {
        return ABSOLUTE_PATH.matcher(message).replaceAll("[path]");
    }

    /** Like {@link #forWrites}, but includes the paths of files. */
    public synchronized Optional<String> forOperators() {
        return messages.values().stream().findFirst();
    }

    /** Returns a message for clients that says why writes are rejected, or empty if they are accepted. */
    public Optional<String> forWrites() {
        return forWrites;
    }

    /** Returns why reads are rejected, or empty if they are served. */
    Optional<String> forReads() {
        return forReads;
    }

    /** Returns the cause that {@link #forWrites} describes, or empty if writes are accepted. */
    public synchronized Optional<Cause> cause() {
        return messages.keySet().stream().findFirst();
    }

    public synchronized boolean has(Cause cause) {
        return messages.containsKey(cause);
    }
}

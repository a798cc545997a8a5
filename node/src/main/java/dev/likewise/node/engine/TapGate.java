package dev.likewise.node.engine;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Whether this node takes taps, and why not. Safe for all threads; asking costs one volatile read. */
final class TapGate {
    /** Why taps are refused. If there are several reasons, clients get the first one. */
    enum Reason {
        STOPPING,
        STARTING_OVER,
        BROKEN,
        DISK_GONE,
        STORE_FAILED,
        CLOCK_WRONG,
        STARTING,
        JOINING
    }

    /** Reasons to refuse reads, too. */
    private static final Set<Reason> FOR_READS = EnumSet.of(Reason.STOPPING, Reason.STARTING, Reason.JOINING);

    private final Map<Reason, String> closedBy = new EnumMap<>(Reason.class);
    private volatile Optional<String> refusal = Optional.empty();
    private volatile Optional<String> refusalOfReads = Optional.empty();

    /** Refuses taps for this reason; false if it was set already. */
    synchronized boolean close(Reason reason, String sentence) {
        boolean fresh = closedBy.put(reason, sentence) == null;
        update();
        return fresh;
    }

    /** Removes a reason. Taps are taken when there is none left. */
    synchronized void open(Reason reason) {
        closedBy.remove(reason);
        update();
    }

    private void update() {
        refusal = closedBy.values().stream().findFirst();
        refusalOfReads = closedBy.keySet().stream()
                .filter(FOR_READS::contains)
                .map(closedBy::get)
                .findFirst();
    }

    /** Why taps are refused, in a sentence; empty if they are taken. */
    Optional<String> refusal() {
        return refusal;
    }

    /** Why reads are refused, in a sentence; empty if they are not. */
    Optional<String> refusalOfReads() {
        return refusalOfReads;
    }
}

package dev.likewise.node.runtime.engine;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The state machine that decides whether a node serves. Thread-safe; a query costs one volatile read.
 *
 * <pre>
 * STARTING -> JOINING -> CATCHING_UP -> SERVING -> LEAVING -> DRAINING -> STOPPED
 * </pre>
 *
 * <p>A node moves only to the right. It skips the startup phases that nobody {@linkplain #require requires}, and can
 * {@linkplain #shutDownTo shut down} from any phase. The work of the startup phases runs concurrently, so a phase can
 * {@linkplain #complete complete} before the node has reached it. In any phase, a {@link Fault} also stops writes.
 */
public final class Lifecycle {
    /** The phases of a node, in order. */
    public enum Phase {
        /** It loads its shards, opens its ports and compares its clock with those of its peers. */
        STARTING,
        /** It is new, and waits for the first snapshot of each shard. */
        JOINING,
        /** It fetches the writes that its siblings have acknowledged in its absence. */
        CATCHING_UP,
        SERVING,
        /** It still accepts writes, but reports that it is not ready, so that clients move elsewhere. */
        LEAVING,
        /** It rejects writes, and completes and replicates those in flight. */
        DRAINING,
        STOPPED;

        boolean isBefore(Phase other) {
            return compareTo(other) < 0;
        }
    }

    /** A reason to reject writes in any phase. If several apply, clients see the one that is declared first. */
    public enum Fault {
        DAMAGED,
        REBOOTSTRAPPING,
        BROKEN,
        DISK_GONE,
        DISK_FULL,
        STORE_FAILED,
        DISK_STALLED,
        /** Also stops reads. The node is a copy, or belongs in another cluster, so its data is outdated. */
        CONFLICT,
        CLOCK_WRONG,
        /** Also stops reads. It is reported only once the node has its data, because no remedy works before that. */
        MISSED_CUTOVER,
        /** No peer can hold the second copy that {@code acks} requires. It is reported only after the startup phases. */
        NO_SECOND_COPY
    }

    /**
     * The state at one moment.
     *
     * @param pending the startup phases whose work is incomplete, even if the node is shutting down
     * @param fault the fault that {@code reason} describes; empty if it describes the phase
     * @param reason why the node is not ready, for operators; empty if it is ready
     * @param forWrites why writes are rejected, for clients; empty if they are accepted
     * @param forReads why reads should go to another node; empty if they are served
     */
    public record Status(
            Phase phase,
            Set<Phase> pending,
            Optional<Fault> fault,
            Optional<String> reason,
            Optional<String> forWrites,
            Optional<String> forReads) {}

    private static final Optional<String> SHUTTING_DOWN = Optional.of("the node is shutting down");
    private static final Pattern ABSOLUTE_PATH = Pattern.compile("(?<![^\\s('])/[^\\s:;,')]+");

    private record Work(String reason, List<Runnable> actions) {}

    // Guarded by this.
    private final Map<Phase, Work> pending = new EnumMap<>(Phase.class);
    private final Map<Fault, String> faults = new EnumMap<>(Fault.class);
    private Phase phase = Phase.STARTING;

    private volatile Status status;
    private volatile boolean inConflict;

    public Lifecycle() {
        require(Phase.STARTING, "the node is starting");
    }

    /**
     * Keeps the node from serving until a startup phase is {@linkplain #complete complete}.
     *
     * @param reason what clients are told during that phase
     * @throws IllegalStateException if the node is no longer starting, or this is not a startup phase
     */
    public synchronized void require(Phase startup, String reason) {
        if (phase != Phase.STARTING || !startup.isBefore(Phase.SERVING)) {
            throw new IllegalStateException("a node in phase " + phase + " cannot wait for " + startup);
        }
        pending.put(startup, new Work(reason, new ArrayList<>()));
        publish();
    }

    /** Ends a startup phase, and moves on to the first that is still pending. Does nothing unless it is pending. */
    public void complete(Phase startup) {
        Work work;
        synchronized (this) {
            work = pending.remove(startup);
            if (phase.isBefore(Phase.SERVING)) {
                phase = pending.keySet().stream().findFirst().orElse(Phase.SERVING);
            }
            publish();
        }
        if (work != null) {
            work.actions().forEach(Runnable::run);
        }
    }

    /** Runs an action once a phase is not pending: now, or on the thread that completes it. It must not block. */
    public void after(Phase startup, Runnable action) {
        synchronized (this) {
            if (pending.containsKey(startup)) {
                pending.get(startup).actions().add(action);
                return;
            }
        }
        action.run();
    }

    /** Enters a phase after {@link Phase#SERVING}. Returns false if the node has already reached or passed it. */
    public synchronized boolean shutDownTo(Phase next) {
        if (!Phase.SERVING.isBefore(next)) {
            throw new IllegalArgumentException(next + " (expected: a phase of the shutdown)");
        }
        if (!phase.isBefore(next)) {
            return false;
        }
        phase = next;
        publish();
        return true;
    }

    /** Rejects writes until the fault is cleared. If it already applies, only its message is replaced. */
    public synchronized void raise(Fault fault, String message) {
        faults.put(fault, message);
        publish();
    }

    public synchronized void clear(Fault fault) {
        faults.remove(fault);
        publish();
    }

    public synchronized boolean has(Fault fault) {
        return faults.containsKey(fault);
    }

    private void publish() {
        inConflict = faults.containsKey(Fault.CONFLICT);
        Optional<String> unreadable = Optional.ofNullable(faults.get(Fault.MISSED_CUTOVER))
                .filter(any -> !phase.isBefore(Phase.CATCHING_UP))
                .or(() -> Optional.ofNullable(faults.get(Fault.CONFLICT)))
                .or(() -> pending.values().stream().map(Work::reason).findFirst());
        Optional<Fault> fault = faults.keySet().stream()
                .filter(each -> each != Fault.MISSED_CUTOVER || !phase.isBefore(Phase.CATCHING_UP))
                .filter(each -> each != Fault.NO_SECOND_COPY || pending.isEmpty())
                .findFirst();
        Optional<String> reason = fault.map(faults::get).or(() -> unreadable);
        Optional<String> forWrites =
                phase.isBefore(Phase.DRAINING) ? reason.map(Lifecycle::withoutPaths) : SHUTTING_DOWN;
        Set<Phase> phases = Set.copyOf(pending.keySet());
        status = phase.isBefore(Phase.LEAVING)
                ? new Status(phase, phases, fault, reason, forWrites, unreadable)
                : new Status(phase, phases, Optional.empty(), SHUTTING_DOWN, forWrites, SHUTTING_DOWN);
    }

    /** Prepares the message of a disk error for clients, who must not learn the layout of the file system. */
    static String withoutPaths(String message) {
        return ABSOLUTE_PATH.matcher(message).replaceAll("[path]");
    }

    public Status status() {
        return status;
    }

    public boolean isPending(Phase startup) {
        return status.pending().contains(startup);
    }

    /** Returns whether {@link Fault#CONFLICT} applies. Every read calls this, so it takes no lock. */
    public boolean isInConflict() {
        return inConflict;
    }

    /** Returns whether the node has yet to obtain a complete copy of the data. */
    public boolean lacksData() {
        return isPending(Phase.JOINING);
    }
}

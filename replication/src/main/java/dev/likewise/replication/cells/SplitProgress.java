package dev.likewise.replication.cells;

import java.util.List;

/**
 * One node's view of the split of its cell: the response of {@code /v1/admin/split}.
 *
 * @param step {@code none}, {@code handing-over}, {@code dropping}, {@code ending} or {@code aborting}
 * @param from the cell that is splitting; empty if there is no split
 * @param into the new cell; empty if there is no split, or if the cell is being recovered
 * @param waitsFor one message for each condition that this node is waiting for
 * @param scanned the number of rows scanned in the current step, by the member that is furthest ahead
 * @param idleSeconds the time since any member last made progress
 */
public record SplitProgress(
        String step, String from, String into, List<String> waitsFor, long scanned, long idleSeconds) {
    /** No split is running. */
    public static final SplitProgress NONE = new SplitProgress("none", "", "", List.of(), 0, 0);

    public SplitProgress {
        waitsFor = List.copyOf(waitsFor);
    }

    public boolean isRunning() {
        return !step.equals(NONE.step);
    }
}

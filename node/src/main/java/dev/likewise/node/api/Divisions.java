package dev.likewise.node.api;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Divides this node's cell (docs/dividing.md). Safe for all threads; never blocks.
 *
 * <p>An order fails with an {@link IllegalStateException} if it does not fit the cell as it is, and with a {@link
 * DatedTaps.NotWrittenException} if this node cannot write now. The message says what to do.
 */
public interface Divisions {
    /**
     * Gives the upper half of the users to a new cell. Completes when the new map is durable here. The same order again
     * changes nothing.
     *
     * @param into the new cell; its nodes have joined this cluster
     * @param urls the admin ports of these nodes; an invalid name or URL fails with an {@link IllegalArgumentException}
     */
    CompletionStage<Progress> divide(String into, List<String> urls);

    /** Asks all members to give the division up. That succeeds unless one of them has cut its links already. */
    CompletionStage<Progress> giveUp();

    /** How far this node has come, as of its last look. */
    Progress progress();

    /**
     * The answer of {@code /v1/admin/division}.
     *
     * @param step {@code none}, {@code handing-over}, {@code dropping}, {@code ending} or {@code giving-up}
     * @param from the cell that divides; empty if none does
     * @param into the new cell; empty if none divides
     * @param waitsFor one sentence for each thing that this node waits for
     * @param scanned how many registers the dropping has read, at the member that has come furthest
     * @param idleSeconds for how long no member has come further
     */
    record Progress(String step, String from, String into, List<String> waitsFor, long scanned, long idleSeconds) {
        /** No division runs. */
        public static final Progress NONE = new Progress("none", "", "", List.of(), 0, 0);

        public boolean runs() {
            return !step.equals(NONE.step);
        }
    }
}

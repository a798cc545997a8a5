package dev.likewise.replication.replica;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.UnreadableRow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * One pass over a shard in key order, a page per step. It deletes the registers that have moved to another cell, and
 * passes all others to {@link RetiredCounterEntries}. The cutover of a split needs both, because it also retires the
 * other half's replicas.
 *
 * <p>Each page shows the current registers, so the scan holds no read snapshot between steps, which would keep the
 * deleted rows on disk. Only its end is durable: an interrupted scan starts again.
 */
final class RegisterScan {
    /** A write may have to wait for one page, and this many rows take about two milliseconds. */
    private static final int PAGE_ROWS_MAX = 500;

    private final ShardReader store;
    private final Counting counting;
    private final RetiredCounterEntries retired;
    private final Optional<CellState> dropping;
    private final int pageRows;

    private Optional<RegisterKey> lastRegister = Optional.empty();

    /** Counters are read ahead, which is safe because only the scan changes the entries that it has yet to derive. */
    private final Deque<SubjectCounter> counters = new ArrayDeque<>();

    private Optional<Subject> lastCounter = Optional.empty();
    private boolean hasMoreCounters = true;
    private boolean ended;

    /** @param dropping the state whose moved registers to delete, if the shard may have any */
    RegisterScan(
            ShardReader store,
            Counting counting,
            RetiredCounterEntries retired,
            Optional<CellState> dropping,
            int pageRows) {
        this.store = store;
        this.counting = counting;
        this.retired = retired;
        this.dropping = dropping;
        this.pageRows = Math.min(pageRows, PAGE_ROWS_MAX);
        retired.begin();
    }

    boolean hasEnded() {
        return ended;
    }

    /**
     * Processes the next page, and returns the number of its rows. Must run first in a step, because the store lacks
     * the step's changes.
     */
    int advance(StepState step) {
        Deque<KeyedRegister> registers;
        try (ShardReadSnapshot snapshot =
                store.skipping(row -> dropUnreadable(step, row)).readSnapshot()) {
            registers = new ArrayDeque<>(snapshot.registers(lastRegister, pageRows));
        }
        if (hasMoreCounters && counters.size() < pageRows) {
            try (ShardReadSnapshot snapshot = store.readSnapshot()) {
                List<SubjectCounter> page = snapshot.counterEntries(lastCounter, pageRows);
                hasMoreCounters = page.size() == pageRows;
                counters.addAll(page);
                lastCounter = Optional.ofNullable(counters.peekLast()).map(SubjectCounter::subject);
            }
        }
        boolean hasMoreRegisters = registers.size() == pageRows;
        int rows = 0;
        // Merges both kinds of rows by subject, for as long as the next one of each kind is known.
        for (; !(registers.isEmpty() && hasMoreRegisters) && !(counters.isEmpty() && hasMoreCounters); rows++) {
            if (precedes(counters.peek(), registers.peek())) {
                retired.visit(step, counters.remove());
            } else if (!registers.isEmpty()) {
                visit(step, registers.remove());
            } else {
                end(step);
                break;
            }
        }
        return rows;
    }

    private static boolean precedes(SubjectCounter counter, KeyedRegister register) {
        return counter != null
                && (register == null
                        || counter.subject().compareTo(register.key().subject()) <= 0);
    }

    private boolean hasMoved(RegisterKey key) {
        return dropping.isPresent() && dropping.get().hasMoved(key);
    }

    /** Nothing else could replace such a row, and an audit cannot repair the count while it exists (ADR 0056). */
    private void dropUnreadable(StepState step, UnreadableRow row) {
        row.key().filter(this::hasMoved).ifPresent(key -> {
            step.load(List.of(key));
            counting.drop(step, key);
        });
    }

    private void visit(StepState step, KeyedRegister row) {
        if (hasMoved(row.key())) {
            step.load(row);
            counting.drop(step, row.key());
            // The position must still advance, because the scan never returns to a key before this one.
            retired.visit(step, row.key(), Credits.NONE);
        } else {
            retired.visit(step, row.key(), row.stored().register().credits());
        }
        lastRegister = Optional.of(row.key());
    }

    private void end(StepState step) {
        retired.end(step);
        dropping.ifPresent(cell -> step.held = cell.held());
        ended = true;
    }
}

package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Walks a read snapshot subject by subject, visiting first the counter entries and then the registers in pages.
 * Includes subjects that have only entries or only registers. Not thread-safe.
 */
final class SubjectWalk {
    /** Receives each subject. */
    interface Visitor {
        void begin(Subject subject, PnVector entries);

        void registers(List<KeyedRegister> some);

        void end();
    }

    private final ShardReadSnapshot readSnapshot;
    private final Pacer pacer;
    private final Deque<SubjectCounter> counterEntries = new ArrayDeque<>();
    private Optional<Subject> lastEntries = Optional.empty();
    private boolean entriesEnded;

    SubjectWalk(ShardReadSnapshot readSnapshot, Pacer pacer) {
        this.readSnapshot = readSnapshot;
        this.pacer = pacer;
    }

    /**
     * Visits whole subjects in order, until it has read a number of registers. May be called only once.
     *
     * @param last the result of the previous walk; empty to begin
     * @return the last subject visited; empty at the end of the shard
     */
    Optional<Subject> range(Optional<Subject> last, long rows, Visitor visitor) {
        Optional<RegisterKey> after = last.map(subject -> new RegisterKey(subject, Ids.LAST));
        lastEntries = last;
        long visited = 0;
        Subject current = null;
        List<KeyedRegister> page = page(after);
        while (!page.isEmpty()) {
            for (int from = 0; from < page.size(); ) {
                Subject subject = page.get(from).key().subject();
                int to = endOf(page, from);
                if (!subject.equals(current)) {
                    end(current, visitor);
                    if (visited >= rows) {
                        return Optional.of(current);
                    }
                    visitEntriesBefore(subject, visitor);
                    visitor.begin(subject, takeEntries(subject));
                    current = subject;
                }
                visitor.registers(page.subList(from, to));
                visited += to - from;
                from = to;
            }
            after = Optional.of(page.get(page.size() - 1).key());
            page = page(after);
        }
        end(current, visitor);
        visitEntriesBefore(null, visitor);
        return Optional.empty();
    }

    /** Visits one subject. */
    void one(Subject subject, Visitor visitor) {
        visitor.begin(subject, readSnapshot.counterEntries(subject));
        List<KeyedRegister> page = readSnapshot.registers(subject, "", Pacer.PAGE_ROWS);
        while (!page.isEmpty()) {
            pacer.read(page.size());
            visitor.registers(page);
            page = readSnapshot.registers(
                    subject, page.get(page.size() - 1).key().element(), Pacer.PAGE_ROWS);
        }
        visitor.end();
    }

    private List<KeyedRegister> page(Optional<RegisterKey> after) {
        List<KeyedRegister> page = readSnapshot.registers(after, Pacer.PAGE_ROWS);
        pacer.read(page.size());
        return page;
    }

    private static int endOf(List<KeyedRegister> page, int from) {
        Subject subject = page.get(from).key().subject();
        int to = from + 1;
        while (to < page.size() && page.get(to).key().subject().equals(subject)) {
            to++;
        }
        return to;
    }

    private static void end(Subject current, Visitor visitor) {
        if (current != null) {
            visitor.end();
        }
    }

    /** Visits the subjects without registers that come before {@code subject}; with {@code null}, all that remain. */
    private void visitEntriesBefore(Subject subject, Visitor visitor) {
        for (SubjectCounter next = peekEntries();
                next != null && (subject == null || next.subject().compareTo(subject) < 0);
                next = peekEntries()) {
            counterEntries.removeFirst();
            visitor.begin(next.subject(), next.counterEntries());
            visitor.end();
        }
    }

    private PnVector takeEntries(Subject subject) {
        SubjectCounter next = peekEntries();
        return next != null && next.subject().equals(subject)
                ? counterEntries.removeFirst().counterEntries()
                : PnVector.EMPTY;
    }

    private SubjectCounter peekEntries() {
        if (counterEntries.isEmpty() && !entriesEnded) {
            List<SubjectCounter> page = readSnapshot.counterEntries(lastEntries, Pacer.PAGE_ROWS);
            pacer.read(page.size());
            entriesEnded = page.isEmpty();
            counterEntries.addAll(page);
            lastEntries = entriesEnded
                    ? lastEntries
                    : Optional.of(counterEntries.getLast().subject());
        }
        return counterEntries.peekFirst();
    }
}

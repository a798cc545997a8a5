package dev.likewise.node.feature.comments;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServiceException;
import dev.likewise.replication.proto.Assumptions;
import dev.likewise.replication.proto.Attempt;
import dev.likewise.replication.proto.RemoteRegister;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.CellFrames;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The reads of one attempt of a request, on a node whose cell has only some of the users (ADR 0037).
 *
 * <p>A discussion is stored in its post's cell, but it depends on registers in the cells of its users, such as blocks.
 * Such a register is either known, because the gateway has sent it, or its value is assumed and its key recorded. The
 * caller must not act on a result that {@linkplain #assumed depends on assumptions}, and the gateway verifies them
 * before it returns one. A register whose cell is unreachable has no value, so reading it throws.
 *
 * <p>An instance is used by one thread at a time. It blocks as the node's own reads do.
 */
public final class AssumedReads implements Reads {
    /**
     * An attempt discovers only the blocks among the rows that it shows, so a long run of blocked comments would need
     * an attempt for each page of them. The attempt with this number assumes that every unknown block exists instead,
     * and so finds all that could matter.
     */
    private static final int PESSIMISTIC_ATTEMPT = 4;

    private static final LwwRegister PRESENT = CountingRule.tap(
            LwwRegister.NEVER, true, new Stamp(HybridTimestamp.ofMicros(1), ReplicaId.of("any", "any", "1")));

    private final Reads own;
    private final UserRange range;
    private final boolean isPessimistic;

    /** The value is empty if the register's cell is unreachable. */
    private final Map<RegisterKey, Optional<LwwRegister>> known = new HashMap<>();

    private final Set<RegisterKey> assumed = new LinkedHashSet<>();
    private boolean mayAssume = true;

    /** Thrown for a register whose value cannot be known. */
    static final class Unreachable extends ServiceException {
        private static final long serialVersionUID = 1L;

        private Unreachable() {
            super(
                    ErrorCode.NOT_READABLE,
                    "the blocks or settings of a user in this discussion are in a cell that is unavailable");
        }
    }

    /** @param own the reads of the cell that owns the range */
    public AssumedReads(Reads own, UserRange range, Attempt attempt) {
        this.own = own;
        this.range = range;
        this.isPessimistic = attempt.getNumber() == PESSIMISTIC_ATTEMPT;
        for (RemoteRegister sent : attempt.getKnownList()) {
            known.put(
                    CellFrames.key(sent.getKey()),
                    sent.hasRegister() ? Optional.of(CellFrames.register(sent.getRegister())) : Optional.empty());
        }
    }

    /** Returns whether any read so far has returned an assumed value. */
    public boolean hasAssumed() {
        return !assumed.isEmpty();
    }

    /** Returns what the gateway must verify. */
    public Assumptions.Builder assumed() {
        Assumptions.Builder assumptions = Assumptions.newBuilder().setIncomplete(isPessimistic);
        assumed.forEach(key -> assumptions.addKeys(CellFrames.bytes(key)));
        return assumptions;
    }

    /** Makes each unknown register count as unreachable from now on, because a write cannot be repeated. */
    void stopAssuming() {
        mayAssume = false;
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return keys.stream()
                .map(key ->
                        range.contains(key) ? own.registers(List.of(key)).get(0) : StoredRegister.of(remote(key), 1))
                .toList();
    }

    private LwwRegister remote(RegisterKey key) {
        if (known.containsKey(key) || !mayAssume) {
            return known.getOrDefault(key, Optional.empty()).orElseThrow(Unreachable::new);
        }
        assumed.add(key);
        return isPessimistic && key.subject().relation() == Relation.BLOCKS ? PRESENT : LwwRegister.NEVER;
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return Collections.nCopies(keys.size(), null);
    }

    /** Only single registers can be assumed. */
    private Subject requireOwn(Subject subject) {
        if (!range.hasPartOf(subject)) {
            throw new ServiceException(
                    ErrorCode.MISDIRECTED,
                    "another cell has the " + subject.relation().label());
        }
        return subject;
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        return own.counterEntries(requireOwn(subject));
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        return own.publishedEntries(requireOwn(subject));
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return own.storedEntries(requireOwn(subject));
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        return own.elementsAfter(requireOwn(subject), after, max);
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return own.elementsBefore(requireOwn(subject), before, max);
    }

    /** Returns only the rows of this cell, such as a user's comments under its posts. */
    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return own.rowsOf(element, relation, after, max);
    }

    @Override
    public void watch(CountWatch watch) {
        own.watch(watch);
    }
}

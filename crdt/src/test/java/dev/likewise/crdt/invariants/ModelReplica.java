package dev.likewise.crdt.invariants;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A minimal replica as specified in {@code docs/internals/counting.md}: one register per key, one PN-counter per
 * subject, a clock and the counting rule. It has no log, version vector, purging or I/O.
 */
public final class ModelReplica {
    /** How far ahead of its wall clock a replica follows others. */
    public static final long MAX_DRIFT_MICROS = 50;

    private final ReplicaId id;
    private final Rule rule;
    private final HybridClock clock = new HybridClock(MAX_DRIFT_MICROS, HybridTimestamp.ZERO);
    private final SortedMap<RegisterKey, LwwRegister> registers = new TreeMap<>();
    private final SortedMap<Subject, PnVector> counterEntries = new TreeMap<>();
    private final SortedSet<ReplicaId> retired = new TreeSet<>();

    /** An empty replica. */
    public ModelReplica(ReplicaId id, Rule rule) {
        this.id = id;
        this.rule = rule;
    }

    /** A joining replica that starts with the full state of its snapshot donor. */
    public ModelReplica(ReplicaId id, Rule rule, ModelReplica donor) {
        this(id, rule);
        clock.observe(donor.clock.latest(), donor.clock.latest().micros());
        registers.putAll(donor.registers);
        counterEntries.putAll(donor.counterEntries);
        retired.addAll(donor.retired);
    }

    /** An independent copy, as a message that carries the whole state would hold it. */
    public ModelReplica copy() {
        return new ModelReplica(id, rule, this);
    }

    /**
     * Returns the stamp that a tap of this key gets now.
     *
     * @param ageMicros how long ago the user tapped; 0 for now
     */
    public Stamp stamp(RegisterKey key, long wallMicros, long ageMicros) {
        HybridTimestamp now = clock.now(wallMicros);
        HybridTimestamp time = ageMicros > 0
                ? HybridTimestamp.max(now.minusMicros(ageMicros), HybridTimestamp.ZERO.next())
                : HybridTimestamp.max(now, register(key).stamp().time().next());
        return new Stamp(time, id);
    }

    /**
     * Applies a tap.
     *
     * @return whether it was written; a late one may be superseded
     */
    public boolean tap(RegisterKey key, boolean present, Stamp stamp) {
        LwwRegister old = register(key);
        if (!stamp.isAfter(old.stamp())) {
            return false;
        }
        replace(key, old, rule.tap(old, present, stamp));
        return true;
    }

    /** A tap that happens now. */
    public void tap(RegisterKey key, boolean present, long wallMicros) {
        tap(key, present, stamp(key, wallMicros, 0));
    }

    /** Merges a register from another replica. */
    public void merge(RegisterKey key, LwwRegister remote, long wallMicros) {
        clock.observe(remote.stamp().time(), wallMicros);
        LwwRegister old = register(key);
        LwwRegister merged = rule.merge(old, remote);
        if (!merged.equals(old)) {
            replace(key, old, merged);
        }
    }

    /** Merges counter entries, except the local ones and those of retired replicas, which are derived. */
    public void merge(Subject subject, PnVector remote) {
        remote.forEach((replica, entry) -> {
            if (!replica.owner().equals(id) && !derives(replica.owner())) {
                PnVector local = counterEntries(subject);
                counterEntries.put(subject, local.with(replica, rule.merge(local.counterEntry(replica), entry)));
            }
        });
    }

    /** Merges the full state of another replica. */
    public void mergeAll(ModelReplica other, long wallMicros) {
        other.registers.forEach((key, register) -> merge(key, register, wallMicros));
        other.counterEntries.forEach(this::merge);
    }

    /** Learns that a replica is permanently lost. */
    public void retire(ReplicaId gone) {
        if (retired.add(gone) && derives(gone)) {
            counterEntries.forEach((subject, vector) -> vector.ownedBy(gone)
                    .forEach((entry, remote) ->
                            counterEntries.put(subject, counterEntries(subject).with(entry, CounterEntry.ZERO))));
            registers.forEach((key, register) -> derive(key.subject(), gone, LwwRegister.NEVER, register));
        }
    }

    void replace(RegisterKey key, LwwRegister old, LwwRegister replacement) {
        registers.put(key, replacement);
        Subject subject = key.subject();
        for (ReplicaId entry : rule.counterEntries(old, replacement, id)) {
            int d = rule.creditChange(old, replacement, entry);
            if (d != 0) {
                counterEntries.put(
                        subject,
                        counterEntries(subject)
                                .with(
                                        entry,
                                        counterEntries(subject)
                                                .counterEntry(entry)
                                                .plus(d)));
            }
        }
        retired.stream().filter(this::derives).forEach(gone -> derive(subject, gone, old, replacement));
    }

    private void derive(Subject subject, ReplicaId gone, LwwRegister old, LwwRegister replacement) {
        for (ReplicaId entry : rule.counterEntries(old, replacement, gone)) {
            PnVector vector = counterEntries(subject);
            CounterEntry derived =
                    CounterEntry.ofNet(vector.counterEntry(entry).net() + rule.creditChange(old, replacement, entry));
            counterEntries.put(subject, vector.with(entry, derived));
        }
    }

    private boolean derives(ReplicaId replica) {
        return rule.derivesRetired() && retired.contains(replica);
    }

    public ReplicaId id() {
        return id;
    }

    /** One register, {@link LwwRegister#NEVER} if there is none. */
    public LwwRegister register(RegisterKey key) {
        return registers.getOrDefault(key, LwwRegister.NEVER);
    }

    public PnVector counterEntries(Subject subject) {
        return counterEntries.getOrDefault(subject, PnVector.EMPTY);
    }

    public SortedMap<RegisterKey, LwwRegister> registers() {
        return Collections.unmodifiableSortedMap(registers);
    }

    public SortedSet<ReplicaId> retired() {
        return Collections.unmodifiableSortedSet(retired);
    }

    /** What one replica has counted for a subject's keys, as this one's registers say. */
    public long credited(Subject subject, ReplicaId replica) {
        return registers.entrySet().stream()
                .filter(entry -> entry.getKey().subject().equals(subject))
                .mapToLong(entry -> entry.getValue().credits().of(replica))
                .sum();
    }

    /** How many present elements of a subject have this kind. */
    public long live(Subject subject, int kind) {
        return registers.entrySet().stream()
                .filter(entry -> entry.getKey().subject().equals(subject))
                .map(Map.Entry::getValue)
                .filter(register -> register.present() && register.kind() == kind)
                .count();
    }

    /** How many elements of a subject are present. */
    public long live(Subject subject) {
        return registers.entrySet().stream()
                .filter(entry -> entry.getKey().subject().equals(subject)
                        && entry.getValue().present())
                .count();
    }

    @Override
    public String toString() {
        return id + " " + registers + " " + counterEntries + (retired.isEmpty() ? "" : " without " + retired);
    }
}

package dev.likewise.crdt.invariants;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Checks the invariants of {@code docs/internals/counting.md} from outside, by tracking every tap that was written and
 * the counter entries that each replica has had.
 */
final class CountingInvariants {
    /** The place of a tap in the order of its key. */
    private record Place(long rank, Stamp stamp) {}

    private static final Comparator<Place> ORDER =
            Comparator.comparingLong(Place::rank).thenComparing(Place::stamp);

    private final Map<RegisterKey, NavigableMap<Place, Boolean>> written = new TreeMap<>();
    private final Map<ReplicaId, Map<Subject, PnVector>> before = new HashMap<>();
    private final Set<ReplicaId> lost = new HashSet<>();

    /**
     * Remembers a tap.
     *
     * @return how many others of the same key were written at the same time
     */
    int written(RegisterKey key, long rank, Stamp stamp, boolean present) {
        NavigableMap<Place, Boolean> taps = written.computeIfAbsent(key, any -> new TreeMap<>(ORDER));
        int ties = (int) taps.keySet().stream()
                .filter(other -> other.stamp().time().equals(stamp.time()))
                .count();
        require(taps.put(new Place(rank, stamp), present) == null, () -> "a stamp was given out twice: " + stamp);
        return ties;
    }

    void lost(ReplicaId replica) {
        lost.add(replica);
    }

    /** Resets the tracked entries of a replica that has learned of a loss and therefore derives an entry. */
    void resetBaseline(ModelReplica replica) {
        before.remove(replica.id());
    }

    /** A tap is immediately visible at the replica that accepted it, and changes the sum there accordingly. */
    void checkTap(ModelReplica at, RegisterKey key, LwwRegister old, boolean present, long rawBefore) {
        int changed = (present ? 1 : 0) - (old.present() ? 1 : 0);
        long moved = at.counterEntries(key.subject()).raw() - rawBefore;
        require(at.register(key).present() == present, () -> "a tap is not seen at " + at);
        require(moved == changed, () -> "a tap that changed " + changed + " moved the sum by " + moved + " at " + at);
    }

    /** A change takes one from the old kind and gives one to the new kind: never both, and never none. */
    void checkChange(ModelReplica at, RegisterKey key, LwwRegister old, PnVector earlier) {
        LwwRegister made = at.register(key);
        require(made.winsOver(old), () -> made + " does not win over " + old);
        for (int kind = 0; kind < LwwRegister.KINDS; kind++) {
            long moved = at.counterEntries(key.subject()).raw(kind) - earlier.raw(kind);
            require(
                    moved == weight(made, kind) - weight(old, kind),
                    () -> "the kinds moved wrongly from " + earlier + " at " + at);
        }
    }

    private static int weight(LwwRegister register, int kind) {
        return register.present() && register.kind() == kind ? 1 : 0;
    }

    /** Checks the invariants that hold at every replica at all times. */
    void check(ModelReplica replica) {
        replica.registers().forEach((key, register) -> checkCredits(key, register));
        Map<Subject, PnVector> entriesBefore = before.computeIfAbsent(replica.id(), any -> new TreeMap<>());
        for (Subject subject : subjects(replica)) {
            PnVector entries = replica.counterEntries(subject);
            kinds(replica, entries).forEach(kind -> checkAudit(replica, subject, entries, kind));
            checkGrowth(replica, entriesBefore.getOrDefault(subject, PnVector.EMPTY), entries);
            entriesBefore.put(subject, entries);
        }
    }

    private static void checkCredits(RegisterKey key, LwwRegister register) {
        require(
                register.credits().sum() == (register.present() ? 1 : 0),
                () -> "credits do not add up: " + key + " " + register);
        register.credits()
                .forEach((entry, amount) -> require(
                        register.credits().sum(entry.kind()) == weight(register, entry.kind()),
                        () -> "the credits of a kind do not add up: " + key + " " + register));
    }

    /** The audit invariant: the local entry, and each derived one, equals the sum of its replica's credits. */
    private static void checkAudit(ModelReplica replica, Subject subject, PnVector entries, int kind) {
        long own = entries.counterEntry(replica.id().forKind(kind)).net();
        long credited = replica.credited(subject, replica.id().forKind(kind));
        require(own == credited, () -> "own net " + own + ", own credits " + credited + " at " + replica);
        for (ReplicaId gone : replica.retired()) {
            CounterEntry derived = CounterEntry.ofNet(replica.credited(subject, gone.forKind(kind)));
            require(
                    entries.counterEntry(gone.forKind(kind)).equals(derived),
                    () -> gone + " is not derived at " + replica);
        }
    }

    private static void checkGrowth(ModelReplica replica, PnVector earlier, PnVector now) {
        earlier.forEach((id, entry) -> require(
                replica.retired().contains(id.owner()) || now.counterEntry(id).covers(entry),
                () -> "the counter entry of " + id + " shrank from " + entry + " at " + replica));
    }

    /** Checks the invariants that hold after convergence. */
    void checkConverged(List<ModelReplica> survivors) {
        ModelReplica first = survivors.get(0);
        for (ModelReplica replica : survivors) {
            require(replica.registers().equals(first.registers()), () -> "registers differ: " + replica + ", " + first);
            for (Subject subject : subjects(replica)) {
                PnVector entries = replica.counterEntries(subject);
                require(
                        entries.equals(first.counterEntries(subject)),
                        () -> "counter entries differ: " + replica + ", " + first);
                require(entries.raw() == replica.live(subject), () -> "the sum is not the number of likes: " + replica);
                for (int kind : kinds(replica, entries)) {
                    require(
                            entries.raw(kind) == replica.live(subject, kind),
                            () -> "kind " + kind + " is not exact: " + replica);
                }
                require(entries.count() == entries.raw(), () -> "served is not the sum: " + replica);
            }
        }
        written.forEach((key, taps) -> checkLastTapWins(first, key, taps));
    }

    /** The last tap wins, except for taps that existed only on a lost disk. */
    private void checkLastTapWins(ModelReplica at, RegisterKey key, NavigableMap<Place, Boolean> taps) {
        Place winner =
                new Place(at.register(key).body().rank(), at.register(key).stamp());
        for (Place later : taps.tailMap(winner, false).keySet()) {
            require(
                    lost.contains(later.stamp().replica()),
                    () -> "the tap " + later + " of " + key + " did not win: " + at);
        }
        boolean isKnown = taps.containsKey(winner) || at.register(key).isNever();
        require(isKnown, () -> "nobody tapped " + key + " at " + winner);
        require(taps.getOrDefault(winner, false) == at.register(key).present(), () -> key + " is not as tapped: " + at);
    }

    /** Kind 0, and each kind that has a counter entry or a credit. */
    private static Set<Integer> kinds(ModelReplica replica, PnVector entries) {
        Set<Integer> kinds = new HashSet<>(Set.of(0));
        entries.forEach((id, entry) -> kinds.add(id.kind()));
        replica.registers()
                .values()
                .forEach(register -> register.credits().forEach((id, amount) -> kinds.add(id.kind())));
        return kinds;
    }

    private static Set<Subject> subjects(ModelReplica replica) {
        Set<Subject> subjects = new HashSet<>();
        replica.registers().keySet().forEach(key -> subjects.add(key.subject()));
        return subjects;
    }

    private static void require(boolean holds, Supplier<String> fault) {
        if (!holds) {
            throw new AssertionError(fault.get());
        }
    }
}

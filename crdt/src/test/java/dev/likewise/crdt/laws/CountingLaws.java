package dev.likewise.crdt.laws;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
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
 * The laws of {@code docs/counting.md}, checked from outside: this remembers every tap that was written and the columns
 * that each replica had, and compares.
 */
final class CountingLaws {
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

    /** Forgets what columns a replica had: it has learnt of a loss, and derives a column. */
    void forget(ModelReplica replica) {
        before.remove(replica.id());
    }

    /** A tap is seen at once where it was taken, and moves the sum there by what it changed. */
    void checkTap(ModelReplica at, RegisterKey key, Register old, boolean present, long rawBefore) {
        int changed = (present ? 1 : 0) - (old.present() ? 1 : 0);
        long moved = at.columns(key.subject()).raw() - rawBefore;
        require(at.register(key).present() == present, () -> "a tap is not seen at " + at);
        require(moved == changed, () -> "a tap that changed " + changed + " moved the sum by " + moved + " at " + at);
    }

    /** A change takes one from the old kind and gives one to the new kind: never both, and never none. */
    void checkChange(ModelReplica at, RegisterKey key, Register old, PnVector earlier) {
        Register made = at.register(key);
        require(made.winsOver(old), () -> made + " does not win over " + old);
        for (int kind = 0; kind < Register.KINDS; kind++) {
            long moved = at.columns(key.subject()).raw(kind) - earlier.raw(kind);
            require(
                    moved == weight(made, kind) - weight(old, kind),
                    () -> "the kinds moved wrongly from " + earlier + " at " + at);
        }
    }

    private static int weight(Register register, int kind) {
        return register.present() && register.kind() == kind ? 1 : 0;
    }

    /** What holds at any moment at any replica. */
    void check(ModelReplica replica) {
        replica.registers().forEach((key, register) -> checkCredits(key, register));
        Map<Subject, PnVector> columnsBefore = before.computeIfAbsent(replica.id(), any -> new TreeMap<>());
        for (Subject subject : subjects(replica)) {
            PnVector columns = replica.columns(subject);
            kinds(replica, columns).forEach(kind -> checkAudit(replica, subject, columns, kind));
            checkGrowth(replica, columnsBefore.getOrDefault(subject, PnVector.EMPTY), columns);
            columnsBefore.put(subject, columns);
        }
    }

    private static void checkCredits(RegisterKey key, Register register) {
        require(
                register.credits().sum() == (register.present() ? 1 : 0),
                () -> "credits do not add up: " + key + " " + register);
        register.credits()
                .forEach((column, amount) -> require(
                        register.credits().sum(column.kind()) == weight(register, column.kind()),
                        () -> "the credits of a kind do not add up: " + key + " " + register));
    }

    /** The audit law: the own net is the sum of the own credits; so is, derived, that of a retired replica. */
    private static void checkAudit(ModelReplica replica, Subject subject, PnVector columns, int kind) {
        long own = columns.column(replica.id().forKind(kind)).net();
        long credited = replica.credited(subject, replica.id().forKind(kind));
        require(own == credited, () -> "own net " + own + ", own credits " + credited + " at " + replica);
        for (ReplicaId gone : replica.retired()) {
            PnCounter derived = PnCounter.ofNet(replica.credited(subject, gone.forKind(kind)));
            require(columns.column(gone.forKind(kind)).equals(derived), () -> gone + " is not derived at " + replica);
        }
    }

    private static void checkGrowth(ModelReplica replica, PnVector earlier, PnVector now) {
        earlier.forEach((id, column) -> require(
                replica.retired().contains(id.owner()) || now.column(id).covers(column),
                () -> "the column of " + id + " shrank from " + column + " at " + replica));
    }

    /** What holds when everybody has heard of everything. */
    void checkRest(List<ModelReplica> living) {
        ModelReplica first = living.get(0);
        for (ModelReplica replica : living) {
            require(replica.registers().equals(first.registers()), () -> "registers differ: " + replica + ", " + first);
            for (Subject subject : subjects(replica)) {
                PnVector columns = replica.columns(subject);
                require(columns.equals(first.columns(subject)), () -> "columns differ: " + replica + ", " + first);
                require(columns.raw() == replica.live(subject), () -> "the sum is not the number of likes: " + replica);
                for (int kind : kinds(replica, columns)) {
                    require(
                            columns.raw(kind) == replica.live(subject, kind),
                            () -> "kind " + kind + " is not exact: " + replica);
                }
                require(columns.count() == columns.raw(), () -> "served is not the sum: " + replica);
            }
        }
        written.forEach((key, taps) -> checkLastTapWins(first, key, taps));
    }

    /** The last tap wins, but for those that only a lost disk had. */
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

    /** Kind 0, and each kind that has a column or a credit. */
    private static Set<Integer> kinds(ModelReplica replica, PnVector columns) {
        Set<Integer> kinds = new HashSet<>(Set.of(0));
        columns.forEach((id, column) -> kinds.add(id.kind()));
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

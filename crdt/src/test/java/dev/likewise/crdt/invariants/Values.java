package dev.likewise.crdt.invariants;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Generators for all types of the module. They draw from few replicas, few times and small numbers, together with
 * boundary values, so that two generated values often overlap.
 */
public final class Values {
    /** The replicas that generated values refer to, sorted. */
    public static final List<ReplicaId> REPLICAS = List.of(
            ReplicaId.of("-", "-", "0"),
            ReplicaId.of("ap", "n1", "a"),
            ReplicaId.of("eu-2", "n1", "a"),
            ReplicaId.of("eu", "n1", "a"),
            ReplicaId.of("eu", "n1", "b"),
            ReplicaId.of("us", "n1", "a"));

    public static final Gen<ReplicaId> REPLICA = Gen.of(REPLICAS);

    /** Kinds other than 0. As text, 10 sorts before 2. */
    public static final List<Integer> KINDS = List.of(1, 2, 10, LwwRegister.KINDS - 1);

    /** From 0 to {@link Long#MAX_VALUE}: small, of any length in bits, or the largest. */
    public static final Gen<Long> NATURAL = Gen.oneOf(List.of(
            random -> (long) random.below(4),
            random -> random.anyLong() >>> random.between(1, 63),
            random -> Long.MAX_VALUE - random.below(2)));

    /** Valid ids from all planes of Unicode; some as long as can be. */
    public static final Gen<String> ID = Gen.oneOf(
            List.of(Gen.of(List.of("p", "q", "post-1", "ünï", "👍", "\uffee")), Values::anyId, Values::longId));

    public static final Gen<RegisterKey> REGISTER_KEY = random ->
            new RegisterKey(subject(Relation.of(random.coin() ? 1 : random.between(1, 255)), random), ID.draw(random));

    public static final Gen<HybridTimestamp> TIME =
            Gen.oneOf(List.of(random -> new HybridTimestamp(random.below(4)), NATURAL.map(HybridTimestamp::new)));

    public static final Gen<Stamp> STAMP = random -> new Stamp(TIME.draw(random), REPLICA.draw(random));

    /** Bodies of few ranks, so that ranks are often equal. */
    public static final Gen<Body> BODY = random -> Body.of(
            random.chance(80) ? random.below(3) : NATURAL.draw(random),
            random.bytes(random.pick(List.of(0, 1, 5, 130))));

    /** Credits that add up to anything. */
    public static final Gen<Credits> CREDITS = random -> {
        Credits credits = Credits.NONE;
        for (ReplicaId replica : counterEntries(random)) {
            credits = credits.plus(
                    replica, random.chance(90) ? random.between(-3, 3) : random.between(-(1 << 20), 1 << 20));
        }
        return credits;
    };

    /** Registers. Different ones may have the same stamp, as on the branches of a forked log. */
    public static final Gen<LwwRegister> REGISTER = Values::register;

    public static final Gen<CounterEntry> COUNTER_ENTRY =
            random -> new CounterEntry(NATURAL.draw(random), NATURAL.draw(random));

    public static final Gen<PnVector> VECTOR = random -> {
        PnVector vector = PnVector.EMPTY;
        for (ReplicaId replica : counterEntries(random)) {
            vector = vector.with(replica, COUNTER_ENTRY.draw(random));
        }
        return vector;
    };

    /** Positions after the start; at one number sometimes with one chain and sometimes with another. */
    public static final Gen<LogPosition> POSITION = random -> new LogPosition(
            Math.max(1, NATURAL.draw(random)),
            random.chance(10) ? random.anyLong() : random.pick(List.of(0L, 1L, -1L)));

    public static final Gen<VersionVector> VERSION_VECTOR = random -> {
        VersionVector vector = VersionVector.EMPTY;
        for (ReplicaId origin : random.some(REPLICAS)) {
            vector = vector.with(origin, POSITION.draw(random));
        }
        return vector;
    };

    private static final Gen<List<String>> ADDRESSES = Gen.of(
                    List.of("", "a", "b", "a\nb", "eu.example:7001", "http://eu.example:8080"))
            .list(0, 2);

    private static final Gen<RunHistory.Run> RUN =
            random -> new RunHistory.Run(random.pick(List.of(1L, 2L, -1L)), new HybridTimestamp(NATURAL.draw(random)));

    public static final Gen<ClusterMember> MEMBER = random -> new ClusterMember(
            NATURAL.draw(random),
            ADDRESSES.draw(random),
            ADDRESSES.draw(random),
            random.chance(30),
            ClusterMember.MAIN_CELL,
            random.coin(),
            new RunHistory(RUN.list(0, 2).draw(random)));

    public static final Gen<MemberTable> MEMBER_TABLE = random -> {
        MemberTable table = MemberTable.EMPTY;
        for (ReplicaId replica : random.some(REPLICAS)) {
            table = table.with(replica, MEMBER.draw(random));
        }
        return random.coin() ? table : table.with(ClusterId.foundedBy(REPLICA.draw(random)));
    };

    /** A cell at position 0, and a few entries whose names and positions collide. */
    public static final Gen<CellMap> CELL_MAP = random -> {
        CellMap map = CellMap.even(Map.of("a", List.of()), cell -> ClusterId.foundedBy(REPLICA.draw(random)));
        for (String name : random.some(List.of("b", "c"))) {
            map = map.propose(name, UserRange.POSITIONS / (random.coin() ? 2 : 4), List.of("http://" + name));
            if (random.coin()) {
                map = random.coin()
                        ? map.abort(name)
                        : map.commit(name, Set.copyOf(random.some(REPLICAS)), random.coin() ? 1 : 2);
            }
        }
        return map;
    };

    public static final Gen<CellState> CELL_STATE = random -> {
        UserRange counted = random.coin() ? UserRange.ALL : UserRange.ALL.halfWith(0);
        UserRange held = random.coin() ? counted : counted.halfWith(0);
        return random.chance(10)
                ? CellState.NONE
                : new CellState(CELL_MAP.draw(random), "a", random.coin() ? UserRange.ALL : counted, counted, held);
    };

    private Values() {}

    /** The ids of some counter entries. Half of the draws have only kind 0. */
    private static List<ReplicaId> counterEntries(Seeded random) {
        List<ReplicaId> entries = new ArrayList<>(random.some(REPLICAS));
        if (random.coin()) {
            random.some(KINDS).forEach(kind -> entries.add(REPLICA.draw(random).forKind(kind)));
        }
        return entries;
    }

    private static String anyId(Seeded random) {
        StringBuilder id = new StringBuilder();
        for (int n = random.between(1, 8); n > 0; n--) {
            id.appendCodePoint(codePoint(random));
        }
        return id.toString();
    }

    private static String longId(Seeded random) {
        return random.pick(List.of("x".repeat(128), "é".repeat(64), "x" + "€".repeat(42) + "x", "👍".repeat(32)));
    }

    private static int codePoint(Seeded random) {
        return switch (random.below(5)) {
            case 0 -> random.between('a', 'c');
            case 1 -> random.between(0xa0, 0x7ff);
            case 2 -> random.between(0x800, 0xd7ff);
            case 3 -> random.between(0xe000, 0xffff);
            default -> random.between(0x10000, 0x10ffff);
        };
    }

    private static LwwRegister register(Seeded random) {
        Stamp stamp = STAMP.draw(random);
        boolean present = random.coin();
        Credits credits = CREDITS.draw(random);
        int counted = random.coin() ? 0 : random.pick(KINDS);
        for (int kind = 0; kind < LwwRegister.KINDS; kind++) {
            long missing = (present && kind == counted ? 1 : 0) - credits.sum(kind);
            credits = credits.plus(REPLICA.draw(random).forKind(kind), (int) missing);
        }
        Body body = random.coin() ? Body.NONE : BODY.draw(random);
        HybridTimestamp since = present ? HybridTimestamp.min(STAMP.draw(random).time(), stamp.time()) : stamp.time();
        return new LwwRegister(stamp, present, credits, since, present ? body : body.removed());
    }

    private static Subject subject(Relation relation, Seeded random) {
        return relation.subject() == Relation.IdType.POST_AND_COMMENT
                ? Subject.ofComment(relation, ID.draw(random), ID.draw(random))
                : new Subject(relation, ID.draw(random));
    }
}

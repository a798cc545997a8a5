package dev.likewise.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maps user ranges to cells, and cells to the addresses of their nodes. Immutable.
 *
 * <p>The map is a CRDT: each cell has an entry with its own version, and a merge keeps the newer entry of each cell, so
 * two cells can split concurrently. An entry stores only the start of its range, which ends where the next range
 * starts. Ranges therefore cannot overlap, whichever entries are merged. A committed entry wins over all others, so
 * nothing that a stale node writes can take back the users of a cell.
 */
public final class CellMap {
    /** The map of a cluster that is not part of a multi-cell deployment, and therefore owns all users. */
    public static final CellMap EMPTY = new CellMap(new TreeMap<>());

    /** The maximum number of entries in a map. */
    public static final int CELLS_MAX = 256;

    /** The maximum number of URLs of a cell. */
    public static final int URLS_MAX = 32;

    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,32}");
    private static final Pattern URL = Pattern.compile("https?://[!-~&&[^/?#@]]{1,280}");

    private static final Comparator<CellAssignment> BY_PRECEDENCE = Comparator.comparing(CellAssignment::isCommitted)
            .thenComparingLong(CellAssignment::version)
            .thenComparingLong(CellAssignment::from)
            .thenComparing(CellAssignment::stage)
            .thenComparing(entry -> entry.urls().toArray(String[]::new), Arrays::compare)
            .thenComparing(entry -> entry.voters().toArray(String[]::new), Arrays::compare);

    /** How far a cell has come in receiving its users. The names of the constants are part of the disk format. */
    public enum CellStage {
        /** The cell is announced, or is receiving users in a split that can still be aborted. */
        PROPOSED,
        /** An operator has asked to abort the split, and the cell serves its users until all members know that. */
        ABORTING,
        /** The cell owns its users permanently, and no other cell needs to keep their registers. */
        COMMITTED
    }

    /**
     * The entry of one cell.
     *
     * @param name 1 to 32 of {@code a-z}, {@code 0-9} and {@code -}
     * @param version starts at 1 and is incremented with every change of the entry
     * @param from the first position of the cell's user range; {@link UserRange#POSITIONS} if it owns no users
     * @param urls the admin ports of the cell's nodes, each {@code http[s]://host:port}
     * @param anchors for a cell of the first map, the ids of its members at that time; empty for a cell that results
     *     from a split. Replica ids are unique and member tables only grow, so exactly those clusters that descend from
     *     this cell's data list an anchor as a member.
     * @param voters for a cell that a split has committed, the ids of the members at the cutover, whose writes had all
     *     reached both halves; otherwise empty
     */
    public record CellAssignment(
            String name,
            long version,
            long from,
            List<String> urls,
            CellStage stage,
            List<String> anchors,
            List<String> voters) {
        /** Returns the entry of a cell that owns no users yet. It loses to every other entry, so it aborts no split. */
        public static CellAssignment announced(String name, List<String> urls) {
            return new CellAssignment(name, 1, UserRange.POSITIONS, urls, CellStage.PROPOSED, List.of(), List.of());
        }

        public CellAssignment {
            urls = List.copyOf(urls);
            anchors = List.copyOf(new TreeSet<>(anchors));
            voters = List.copyOf(new TreeSet<>(voters));
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("cell: '" + name + "' (expected: 1 to 32 of a-z, 0-9 and '-')");
            }
            if (version < 1 || version > Integer.MAX_VALUE || from < 0 || from > UserRange.POSITIONS) {
                throw new IllegalArgumentException("cell " + name + ": version " + version + ", from " + from
                        + " (expected: a version from 1, and a position)");
            }
            if (urls.size() > URLS_MAX || !urls.stream().allMatch(URL.asMatchPredicate())) {
                throw new IllegalArgumentException("cell " + name + ": " + urls + " (expected: up to " + URLS_MAX
                        + " URLs like http://host:7080, without a path)");
            }
            anchors.forEach(ReplicaId::parse);
        }

        private static CellAssignment merge(CellAssignment a, CellAssignment b) {
            if (a.equals(b)) {
                return a;
            }
            CellAssignment winner = BY_PRECEDENCE.compare(a, b) >= 0 ? a : b;
            List<String> anchors =
                    Stream.concat(a.anchors.stream(), b.anchors.stream()).toList();
            return new CellAssignment(
                    winner.name, winner.version, winner.from, winner.urls, winner.stage, anchors, winner.voters);
        }

        public boolean isCommitted() {
            return stage == CellStage.COMMITTED;
        }

        /** Returns whether a cluster descends from the data of this cell of the first map. */
        public boolean isAnchoredIn(MemberTable members) {
            return anchors.stream().map(ReplicaId::parse).anyMatch(members.asMap()::containsKey);
        }
    }

    /** A cell that owns a non-empty user range. */
    public record Cell(String name, UserRange range, List<String> urls) {}

    private final SortedMap<String, CellAssignment> entries;
    private final List<Cell> cells;

    private CellMap(SortedMap<String, CellAssignment> entries) {
        if (entries.size() > CELLS_MAX) {
            throw new IllegalArgumentException("cells: " + entries.size() + " (expected: at most " + CELLS_MAX + ")");
        }
        this.entries = entries;
        List<CellAssignment> ordered = entries.values().stream()
                .sorted(Comparator.comparingLong(CellAssignment::from).thenComparing(CellAssignment::isCommitted))
                .toList();
        List<Cell> found = new ArrayList<>();
        for (int i = 0; i < ordered.size(); i++) {
            CellAssignment entry = ordered.get(i);
            long to = i + 1 < ordered.size() ? ordered.get(i + 1).from() : UserRange.POSITIONS;
            if (entry.from() < to) {
                found.add(new Cell(entry.name(), new UserRange(entry.from(), to), entry.urls()));
            }
        }
        this.cells = List.copyOf(found);
    }

    static boolean isName(String cell) {
        return NAME.matcher(cell).matches();
    }

    /** Builds a map from entries, keeping the newest entry of each cell. */
    public static CellMap of(List<CellAssignment> entries) {
        SortedMap<String, CellAssignment> merged = new TreeMap<>();
        entries.forEach(entry -> merged.merge(entry.name(), entry, CellAssignment::merge));
        return new CellMap(merged);
    }

    /**
     * Creates the first map of an installation, with equal ranges assigned in name order.
     *
     * @param anchors returns the members of a cell
     */
    public static CellMap even(Map<String, List<String>> urlsByCell, Function<String, Set<ReplicaId>> anchors) {
        List<CellAssignment> entries = new ArrayList<>();
        new TreeMap<>(urlsByCell).forEach((name, urls) -> {
            long from = UserRange.POSITIONS * entries.size() / urlsByCell.size();
            entries.add(
                    new CellAssignment(name, 1, from, urls, CellStage.COMMITTED, ids(anchors.apply(name)), List.of()));
        });
        return of(entries);
    }

    private static List<String> ids(Set<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::toString).toList();
    }

    /** Merges two maps by keeping the newer entry of each cell. */
    public static CellMap merge(CellMap a, CellMap b) {
        if (a.equals(b) || b.entries.isEmpty()) {
            return a;
        }
        List<CellAssignment> all = new ArrayList<>(a.entries.values());
        all.addAll(b.entries.values());
        return of(all);
    }

    /** Returns a copy in which a cell that is not committed starts at another position. */
    public CellMap propose(String name, long from, List<String> urls) {
        long version = entry(name).map(CellAssignment::version).orElse(0L) + 1;
        return with(new CellAssignment(name, version, from, urls, CellStage.PROPOSED, List.of(), List.of()));
    }

    /** Returns a copy in which the split into a proposed cell is being aborted. */
    public CellMap abort(String name) {
        return withStage(name, CellStage.ABORTING, List.of());
    }

    /** Returns a copy in which a proposed cell is committed. See {@link CellAssignment#voters}. */
    public CellMap commit(String name, Set<ReplicaId> voters) {
        return withStage(name, CellStage.COMMITTED, ids(voters));
    }

    private CellMap withStage(String name, CellStage stage, List<String> voters) {
        CellAssignment old = entry(name).orElseThrow();
        return with(new CellAssignment(name, old.version() + 1, old.from(), old.urls(), stage, List.of(), voters));
    }

    /** Returns a copy in which a cell of this map has other URLs. */
    public CellMap withUrls(String name, List<String> urls) {
        CellAssignment old = entry(name).orElseThrow();
        return with(new CellAssignment(
                name, old.version() + 1, old.from(), urls, old.stage(), old.anchors(), old.voters()));
    }

    /** Returns a copy with an entry merged in. */
    public CellMap with(CellAssignment entry) {
        return merge(this, of(List.of(entry)));
    }

    /** Returns the map without the splits that can still be aborted. */
    public CellMap committed() {
        return of(entries.values().stream().filter(CellAssignment::isCommitted).toList());
    }

    /** Returns the map without any splits. */
    public CellMap original() {
        return of(entries.values().stream()
                .filter(entry -> !entry.anchors().isEmpty())
                .toList());
    }

    /** Returns the cell of the first map from which a cell descends, or empty if the cell owns no users. */
    public Optional<CellAssignment> ancestorOf(String name) {
        CellMap original = original();
        UserRange range = rangeOf(name);
        return range.isEmpty() || !original.isComplete()
                ? Optional.empty()
                : entry(original.cellOf(range.from()).name());
    }

    /** Returns whether a cluster descends from the data of any cell, and so belongs to the installation of this map. */
    public boolean isAnchoredIn(MemberTable members) {
        return entries.values().stream().anyMatch(entry -> entry.isAnchoredIn(members));
    }

    /** Returns the sum of all entry versions, which grows with every change; 0 for {@link #EMPTY}. */
    public long version() {
        return entries.values().stream().mapToLong(CellAssignment::version).sum();
    }

    /** Returns all entries, sorted by name. */
    public List<CellAssignment> entries() {
        return List.copyOf(entries.values());
    }

    public Optional<CellAssignment> entry(String name) {
        return Optional.ofNullable(entries.get(name));
    }

    /** Returns the cells that own users, sorted by range. */
    public List<Cell> cells() {
        return cells;
    }

    /** Whether every position is owned by a cell. */
    public boolean isComplete() {
        return !cells.isEmpty() && cells.get(0).range().from() == 0;
    }

    /**
     * Returns the cell that owns a position, or the first cell for {@link UserRange#ANYWHERE}.
     *
     * @throws IllegalStateException if the map is not {@linkplain #isComplete complete}
     */
    public Cell cellOf(long position) {
        for (Cell cell : cells) {
            if (cell.range().contains(position)) {
                return cell;
            }
        }
        throw new IllegalStateException("no cell has position " + position + " in " + this);
    }

    /** Returns the users of a cell: all in the {@link #EMPTY} map, and none if the cell is not in the map. */
    public UserRange rangeOf(String name) {
        for (Cell cell : cells) {
            if (cell.name().equals(name)) {
                return cell.range();
            }
        }
        return entries.isEmpty() ? UserRange.ALL : UserRange.NONE;
    }

    void writeTo(Canonical.Output out) {
        out.count(entries.size());
        for (CellAssignment entry : entries.values()) {
            out.text(entry.name());
            out.unsigned(entry.version());
            out.unsigned(entry.from());
            out.strings(entry.urls());
            out.text(entry.stage().name());
            out.strings(entry.anchors());
            out.strings(entry.voters());
        }
    }

    static CellMap readFrom(Canonical.Input in) {
        SortedMap<String, CellAssignment> read = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            String name = in.text();
            in.require(read.isEmpty() || read.lastKey().compareTo(name) < 0, "cells out of order");
            read.put(
                    name,
                    new CellAssignment(
                            name,
                            in.unsigned(),
                            in.unsigned(),
                            in.strings(),
                            CellStage.valueOf(in.text()),
                            readSorted(in),
                            readSorted(in)));
        }
        return new CellMap(read);
    }

    private static List<String> readSorted(Canonical.Input in) {
        List<String> ids = in.strings();
        in.require(ids.equals(List.copyOf(new TreeSet<>(ids))), "ids out of order");
        return ids;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CellMap that && entries.equals(that.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }

    @Override
    public String toString() {
        return "version " + version() + " "
                + cells.stream().map(cell -> cell.name() + " " + cell.range()).toList();
    }
}

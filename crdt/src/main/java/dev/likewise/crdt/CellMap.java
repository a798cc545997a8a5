package dev.likewise.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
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
 *
 * <p>An entry is identified by its name and its position, because two cells can split into one name without knowing of
 * each other. The map then lists one of the two under that name and the other with its position appended, such as
 * {@code c-c0000000}. Methods take and return these unique names; see {@link #nameOf}.
 */
public final class CellMap {
    /** The maximum number of entries in a map. */
    public static final int CELLS_MAX = 256;

    /** The maximum number of URLs of a cell. */
    public static final int URLS_MAX = 32;

    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,32}");
    private static final Pattern URL = Pattern.compile("https?://[!-~&&[^/?#@]]{1,280}");

    private static final Comparator<CellAssignment> BY_KEY =
            Comparator.comparing(CellAssignment::name).thenComparingLong(CellAssignment::from);
    private static final Comparator<CellAssignment> BY_PRECEDENCE = Comparator.comparing(CellAssignment::isCommitted)
            .thenComparingInt(entry -> entry.clusters().size())
            .thenComparing(entry -> entry.clusters().toArray(String[]::new), Arrays::compare)
            .thenComparingLong(CellAssignment::version)
            .thenComparing(CellAssignment::stage)
            .thenComparing(entry -> entry.urls().toArray(String[]::new), Arrays::compare)
            .thenComparing(entry -> entry.voters().toArray(String[]::new), Arrays::compare)
            .thenComparingLong(CellAssignment::cutoverMicros);

    /** The map of a cluster that is not part of a multi-cell deployment, and therefore owns all users. */
    public static final CellMap EMPTY = of(List.of());

    /** How far a cell has come in receiving its users. The names of the constants are part of the disk format. */
    public enum CellStage {
        /** The cell owns no users, because its split has not begun or was aborted. */
        ANNOUNCED,
        /** The cell is receiving users in a split that can still be aborted. */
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
     * @param from the first position of the cell's user range
     * @param urls the admin ports of the cell's nodes, each {@code http[s]://host:port}
     * @param clusters for a committed cell, the {@link ClusterId} of each cluster that has held its data, ending with
     *     the one that does now; otherwise empty. Only a recovery adds to them. Those of the cell at position 0 begin with
     *     the founder of the {@linkplain #installation installation}.
     * @param voters for a cell that a split has committed, the ids of the members at the cutover, whose writes had all
     *     reached both halves; otherwise empty
     * @param cutoverMicros the time of that cutover, in microseconds since the Unix epoch; otherwise 0
     */
    public record CellAssignment(
            String name,
            long version,
            long from,
            List<String> urls,
            CellStage stage,
            List<String> clusters,
            List<String> voters,
            long cutoverMicros) {
        /** Returns the entry of a cell that owns no users yet. It loses to every other entry, so it aborts no split. */
        public static CellAssignment announced(String name, long from, List<String> urls) {
            return new CellAssignment(name, 1, from, urls, CellStage.ANNOUNCED, List.of(), List.of(), 0);
        }

        public CellAssignment {
            urls = List.copyOf(urls);
            clusters = List.copyOf(clusters);
            voters = List.copyOf(new TreeSet<>(voters));
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("cell: '" + name + "' (expected: 1 to 32 of a-z, 0-9 and '-')");
            }
            if (version < 1 || version > Integer.MAX_VALUE || from < 0 || from >= UserRange.POSITIONS) {
                throw new IllegalArgumentException("cell " + name + ": version " + version + ", from " + from
                        + " (expected: a version from 1, and a position)");
            }
            if (urls.size() > URLS_MAX || !urls.stream().allMatch(URL.asMatchPredicate())) {
                throw new IllegalArgumentException("cell " + name + ": " + urls + " (expected: up to " + URLS_MAX
                        + " URLs like http://host:7080, without a path)");
            }
            clusters.forEach(ClusterId::parse);
        }

        public boolean isCommitted() {
            return stage == CellStage.COMMITTED;
        }

        /** Returns the cluster that holds the data of a committed cell; otherwise {@link ClusterId#NONE}. */
        public ClusterId cluster() {
            return clusters.isEmpty() ? ClusterId.NONE : ClusterId.parse(clusters.get(clusters.size() - 1));
        }

        private CellAssignment next(CellStage newStage, List<String> newUrls, List<String> newClusters) {
            return new CellAssignment(name, version + 1, from, newUrls, newStage, newClusters, voters, cutoverMicros);
        }
    }

    /** A cell that owns a non-empty user range. */
    public record Cell(String name, UserRange range, List<String> urls) {}

    private final List<CellAssignment> entries;
    private final SortedMap<String, CellAssignment> byName = new TreeMap<>();
    private final List<Cell> cells;

    private CellMap(Collection<CellAssignment> sorted) {
        entries = List.copyOf(sorted);
        if (entries.size() > CELLS_MAX) {
            throw new IllegalArgumentException("cells: " + entries.size() + " (expected: at most " + CELLS_MAX + ")");
        }
        NavigableMap<Long, CellAssignment> owners = new TreeMap<>();
        entries.stream()
                .filter(entry -> entry.stage() != CellStage.ANNOUNCED)
                .sorted(Comparator.comparing(CellAssignment::isCommitted))
                .forEach(entry -> owners.put(entry.from(), entry));
        List<CellAssignment> byClaim = new ArrayList<>(entries);
        byClaim.sort(Comparator.comparing(CellAssignment::isCommitted)
                .thenComparing(entry -> entry.equals(owners.get(entry.from())))
                .reversed());
        SortedMap<Long, Cell> found = new TreeMap<>();
        for (CellAssignment entry : byClaim) {
            String name = byName.containsKey(entry.name())
                    ? String.format("%.23s-%08x", entry.name(), entry.from())
                    : entry.name();
            byName.put(name, entry);
            if (entry.equals(owners.get(entry.from()))) {
                long to = Objects.requireNonNullElse(owners.higherKey(entry.from()), UserRange.POSITIONS);
                found.put(entry.from(), new Cell(name, new UserRange(entry.from(), to), entry.urls()));
            }
        }
        cells = List.copyOf(found.values());
    }

    static boolean isName(String cell) {
        return NAME.matcher(cell).matches();
    }

    /** Builds a map from entries, keeping the newest entry of each cell. */
    public static CellMap of(List<CellAssignment> entries) {
        SortedMap<CellAssignment, CellAssignment> merged = new TreeMap<>(BY_KEY);
        entries.forEach(entry -> merged.merge(entry, entry, BinaryOperator.maxBy(BY_PRECEDENCE)));
        return new CellMap(merged.values());
    }

    /**
     * Creates the first map of an installation, with equal ranges assigned in name order.
     *
     * @param clusters returns the cluster of a cell
     */
    public static CellMap even(Map<String, List<String>> urlsByCell, Function<String, ClusterId> clusters) {
        List<CellAssignment> entries = new ArrayList<>();
        new TreeMap<>(urlsByCell).forEach((name, urls) -> {
            long from = UserRange.POSITIONS * entries.size() / urlsByCell.size();
            entries.add(new CellAssignment(
                    name,
                    1,
                    from,
                    urls,
                    CellStage.COMMITTED,
                    List.of(clusters.apply(name).toString()),
                    List.of(),
                    0));
        });
        return of(entries);
    }

    /** Merges two maps by keeping the newer entry of each cell. */
    public static CellMap merge(CellMap a, CellMap b) {
        if (a.equals(b) || b.entries.isEmpty()) {
            return a;
        }
        List<CellAssignment> all = new ArrayList<>(a.entries);
        all.addAll(b.entries);
        return of(all);
    }

    /** Returns a copy in which a new cell receives the users from a position on. */
    public CellMap propose(String name, long from, List<String> urls) {
        CellAssignment first = CellAssignment.announced(name, from, urls);
        long version = entries.stream()
                .filter(entry -> BY_KEY.compare(entry, first) == 0)
                .mapToLong(CellAssignment::version)
                .sum();
        return with(new CellAssignment(name, version + 1, from, urls, CellStage.PROPOSED, List.of(), List.of(), 0));
    }

    /** Returns a copy in which the split into a proposed cell is being aborted. */
    public CellMap abort(String name) {
        CellAssignment old = entry(name).orElseThrow();
        return with(old.next(CellStage.ABORTING, old.urls(), List.of()));
    }

    /** Returns a copy in which the uncommitted cells within a range have returned their users. */
    public CellMap withoutSplitsOf(UserRange range) {
        return of(entries.stream()
                .map(entry -> !entry.isCommitted() && range.contains(entry.from())
                        ? entry.next(CellStage.ANNOUNCED, List.of(), List.of())
                        : entry)
                .toList());
    }

    /** Returns a copy in which a proposed cell is committed, with the cluster of the cell that it splits from. */
    public CellMap commit(String name, Set<ReplicaId> voters, long nowMicros) {
        CellAssignment old = entry(name).orElseThrow();
        ClusterId cluster = clusterOf(committed().cellOf(old.from()).name());
        return with(new CellAssignment(
                old.name(),
                old.version() + 1,
                old.from(),
                old.urls(),
                CellStage.COMMITTED,
                List.of(cluster.toString()),
                voters.stream().map(ReplicaId::toString).toList(),
                nowMicros));
    }

    /** Returns a copy in which a cell of this map has other URLs. */
    public CellMap withUrls(String name, List<String> urls) {
        CellAssignment old = entry(name).orElseThrow();
        return with(old.next(old.stage(), urls, old.clusters()));
    }

    /** Returns a copy in which a cluster replaces that of a committed cell. */
    public CellMap withCluster(String name, ClusterId cluster) {
        CellAssignment old = entry(name).orElseThrow();
        return with(old.next(
                old.stage(),
                old.urls(),
                Stream.concat(old.clusters().stream(), Stream.of(cluster.toString()))
                        .toList()));
    }

    /** Returns a copy with an entry merged in. */
    public CellMap with(CellAssignment entry) {
        return merge(this, of(List.of(entry)));
    }

    /** Returns the map without the splits that can still be aborted. */
    public CellMap committed() {
        return of(entries.stream().filter(CellAssignment::isCommitted).toList());
    }

    /** Returns the map without any splits. */
    public CellMap original() {
        return of(entries.stream()
                .filter(entry -> entry.isCommitted() && entry.voters().isEmpty())
                .toList());
    }

    /** Returns the cluster that holds the data of a committed cell; otherwise {@link ClusterId#NONE}. */
    public ClusterId clusterOf(String name) {
        return entry(name).map(CellAssignment::cluster).orElse(ClusterId.NONE);
    }

    /** Returns the cluster that has founded the installation. Maps of different installations are kept apart. */
    public ClusterId installation() {
        return clustersAtStart().findFirst().orElse(ClusterId.NONE);
    }

    /** Returns the map of a new installation, in which a cluster has recovered the cell at position 0 of this one. */
    public CellMap refoundedBy(ClusterId cluster) {
        CellAssignment old = entry(cellOf(0).name()).orElseThrow();
        List<String> clusters = new ArrayList<>(old.clusters());
        clusters.add(0, cluster.toString());
        clusters.add(cluster.toString());
        return with(old.next(old.stage(), old.urls(), clusters));
    }

    /** Returns whether this installation was {@linkplain #refoundedBy refounded} from that of another map. */
    public boolean descendsFrom(CellMap other) {
        return !installation().equals(other.installation()) && clustersAtStart().anyMatch(other.installation()::equals);
    }

    private Stream<ClusterId> clustersAtStart() {
        return entries.stream()
                .filter(entry -> entry.from() == 0)
                .flatMap(entry -> entry.clusters().stream())
                .map(ClusterId::parse);
    }

    /**
     * Returns the unique name of a node's cell. That is its {@code cell} setting, unless several entries have this name.
     *
     * @param held the users of the node's cluster, among which its cell starts or is about to start
     */
    public String nameOf(String setting, UserRange held) {
        for (long from : new long[] {held.from(), held.middle()}) {
            for (Map.Entry<String, CellAssignment> named : byName.entrySet()) {
                CellAssignment entry = named.getValue();
                if (entry.from() == from
                        && entry.name().equals(setting)
                        && (entry.isCommitted() || from == held.middle())) {
                    return named.getKey();
                }
            }
        }
        return setting;
    }

    /** Returns the sum of all entry versions, which grows with every change; 0 for {@link #EMPTY}. */
    public long version() {
        return entries.stream().mapToLong(CellAssignment::version).sum();
    }

    /** Returns all entries, sorted by name. */
    public List<CellAssignment> entries() {
        return entries;
    }

    public Optional<CellAssignment> entry(String name) {
        return Optional.ofNullable(byName.get(name));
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
     * Returns the cell that owns a position, or any cell for {@link UserRange#ANYWHERE}.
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
        out.varint(entries.size());
        for (CellAssignment entry : entries) {
            out.text(entry.name());
            out.varint(entry.version());
            out.varint(entry.from());
            out.strings(entry.urls());
            out.text(entry.stage().name());
            out.strings(entry.clusters());
            out.strings(entry.voters());
            out.u64(entry.cutoverMicros());
        }
    }

    static CellMap readFrom(Canonical.Input in) {
        List<CellAssignment> read = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            CellAssignment entry = new CellAssignment(
                    in.text(),
                    in.varint(),
                    in.varint(),
                    in.strings(),
                    CellStage.valueOf(in.text()),
                    in.strings(),
                    readSorted(in),
                    in.u64());
            in.require(read.isEmpty() || BY_KEY.compare(read.get(read.size() - 1), entry) < 0, "cells out of order");
            read.add(entry);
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

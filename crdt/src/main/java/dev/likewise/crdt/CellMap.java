package dev.likewise.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Which cell has which users, and where its nodes are. Immutable.
 *
 * <p>Each cell has an entry with its own version, and a merge takes the newer entry of each cell. So two cells can
 * divide at the same time. An entry says only where its range begins; the range ends where the next one begins. So the
 * ranges never overlap, whatever is merged.
 */
public final class CellMap {
    /** The map of a cluster that is no cell. Such a cluster has all users. */
    public static final CellMap EMPTY = new CellMap(new TreeMap<>());

    /** The most entries of a map. */
    public static final int CELLS_MAX = 256;

    /** The most URLs of a cell. */
    public static final int URLS_MAX = 32;

    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,32}");
    private static final Pattern URL = Pattern.compile("https?://[!-~&&[^/?#@]]{1,280}");

    private static final Comparator<Entry> BY_AGE = Comparator.comparingLong(Entry::version)
            .thenComparingLong(Entry::from)
            .thenComparing(entry -> entry.urls().toArray(String[]::new), Arrays::compare);

    /**
     * What the map says of one cell.
     *
     * @param name 1 to 32 of {@code a-z}, {@code 0-9} and {@code -}
     * @param version from 1; whoever changes the entry raises it
     * @param from the first position of the cell's users; {@link UserRange#POSITIONS} if it has none
     * @param urls the admin ports of the cell's nodes, each {@code http[s]://host:port}
     */
    public record Entry(String name, long version, long from, List<String> urls) {
        public Entry {
            urls = List.copyOf(urls);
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
        }
    }

    /** A cell that has users. */
    public record Cell(String name, UserRange range, List<String> urls) {}

    private final SortedMap<String, Entry> entries;
    private final List<Cell> cells;

    private CellMap(SortedMap<String, Entry> entries) {
        if (entries.size() > CELLS_MAX) {
            throw new IllegalArgumentException("cells: " + entries.size() + " (expected: at most " + CELLS_MAX + ")");
        }
        this.entries = entries;
        List<Entry> ordered = entries.values().stream()
                .sorted(Comparator.comparingLong(Entry::from))
                .toList();
        List<Cell> found = new ArrayList<>();
        for (int i = 0; i < ordered.size(); i++) {
            Entry entry = ordered.get(i);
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

    /** Merges some entries into a map. */
    public static CellMap of(List<Entry> entries) {
        SortedMap<String, Entry> merged = new TreeMap<>();
        entries.forEach(entry -> merged.merge(entry.name(), entry, (a, b) -> BY_AGE.compare(a, b) >= 0 ? a : b));
        return new CellMap(merged);
    }

    /** The first map of some new cells: equal ranges, in the order of the names. */
    public static CellMap even(Map<String, List<String>> urlsByCell) {
        List<Entry> entries = new ArrayList<>();
        new TreeMap<>(urlsByCell)
                .forEach((name, urls) -> entries.add(
                        new Entry(name, 1, UserRange.POSITIONS * entries.size() / urlsByCell.size(), urls)));
        return of(entries);
    }

    /** Takes the newer entry of each cell. */
    public static CellMap merge(CellMap a, CellMap b) {
        List<Entry> all = new ArrayList<>(a.entries.values());
        all.addAll(b.entries.values());
        return of(all);
    }

    /** This map with a new version of one cell's entry. */
    public CellMap with(String name, long from, List<String> urls) {
        long version = entry(name).map(Entry::version).orElse(0L) + 1;
        return merge(this, of(List.of(new Entry(name, version, from, urls))));
    }

    /** The sum of all entries' versions; 0 for {@link #EMPTY}. It grows with each change. */
    public long version() {
        return entries.values().stream().mapToLong(Entry::version).sum();
    }

    /** All entries, by name. */
    public List<Entry> entries() {
        return List.copyOf(entries.values());
    }

    public Optional<Entry> entry(String name) {
        return Optional.ofNullable(entries.get(name));
    }

    /** The cells that have users, in the order of their ranges. */
    public List<Cell> cells() {
        return cells;
    }

    /** Whether each position has a cell. */
    public boolean isComplete() {
        return !cells.isEmpty() && cells.get(0).range().from() == 0;
    }

    /**
     * The cell that has a position; the first cell for {@link UserRange#ANYWHERE}.
     *
     * @throws IllegalStateException if the map is not {@linkplain #isComplete complete}
     */
    public Cell cellOf(long position) {
        for (Cell cell : cells) {
            if (cell.range().has(position)) {
                return cell;
            }
        }
        throw new IllegalStateException("no cell has position " + position + " in " + this);
    }

    /** The users of a cell: all in the {@link #EMPTY} map, and none if the map lacks the cell. */
    public UserRange rangeOf(String name) {
        for (Cell cell : cells) {
            if (cell.name().equals(name)) {
                return cell.range();
            }
        }
        return entries.isEmpty() ? UserRange.ALL : UserRange.NONE;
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

package dev.likewise.replication.cells;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.cells.CellIdentity.Offer;
import dev.likewise.replication.cells.CellIdentity.OtherCells;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which cell map a gateway uses (ADR 0050). A gateway stores nothing, so after a start it has only its settings
 * against which to check what nodes report. It tries every URL first, and uses a map only if that map explains all the
 * cells in the settings. Not thread-safe.
 */
public final class MapDiscovery {
    private final Map<String, List<String>> configured;
    private NavigableMap<String, CellNode> nodes = new TreeMap<>();
    private CellMap reported = CellMap.EMPTY;
    private Optional<String> doubt = Optional.empty();
    private boolean hasTriedAll;
    private boolean confirmed;

    /** @param configured the URLs of the {@code cell-url} setting, by cell */
    public MapDiscovery(Map<String, List<String>> configured) {
        this.configured = configured;
    }

    /** Returns the map for requests, which is {@link CellMap#EMPTY} until one is confirmed. */
    public CellMap map() {
        return confirmed ? reported : CellMap.EMPTY;
    }

    /** Returns the URLs to connect to. Those of an unconfirmed map may lead to a newer one. */
    public NavigableSet<String> urls() {
        NavigableSet<String> urls = new TreeSet<>();
        configured.values().forEach(urls::addAll);
        reported.entries().forEach(entry -> urls.addAll(entry.urls()));
        return urls;
    }

    /**
     * Takes in the latest reports.
     *
     * @param connected the nodes to which the gateway has a link, by URL
     * @param isUntried whether the first attempt to connect to a URL has yet to end
     */
    public void update(Map<String, CellNode> connected, Predicate<String> isUntried) {
        nodes = new TreeMap<>(connected);
        NavigableMap<String, CellNode> witnesses = listed();
        witnesses.values().removeIf(node -> node.members().cell().isNone());
        if (!confirmed && witnesses.values().stream().noneMatch(this::isOfInstallation)) {
            reported = witnesses.isEmpty()
                    ? CellMap.EMPTY
                    : witnesses.get(witnesses.firstKey()).map().committed();
        }
        if (reported.isComplete()) {
            followRecovery();
            nodes.values().forEach(node -> reported = node.mergeInto(reported));
        }
        hasTriedAll = urls().stream().noneMatch(isUntried);
        if (!confirmed) {
            doubt = witnesses.isEmpty() ? Optional.empty() : findDoubt(witnesses);
            // A gateway that is given only a copy of a cell must not serve the installation that the copy leads it to.
            confirmed = hasTriedAll
                    && doubt.isEmpty()
                    && witnesses.values().stream().anyMatch(node -> node.isInClusterOfCell(reported));
        }
    }

    /** Moves to an installation that a recovery has founded, but never away from a cell that is running. */
    private void followRecovery() {
        if (current().findAny().isEmpty()) {
            nodes.values().stream()
                    .filter(node -> node.identity().isCurrent() && node.map().descendsFrom(reported))
                    .findFirst()
                    .ifPresent(node -> reported = CellMap.merge(reported, node.map()));
        }
    }

    /** Returns the connected nodes that have the current data of a cell. */
    private Stream<CellNode> current() {
        return nodes.values().stream().filter(node -> node.identity().isCurrent() && node.hasDataOfCell(reported));
    }

    /** Returns the connected nodes whose URLs are in the settings. */
    private NavigableMap<String, CellNode> listed() {
        NavigableMap<String, CellNode> listed = new TreeMap<>(nodes);
        listed.keySet().removeIf(url -> configured.values().stream().noneMatch(urls -> urls.contains(url)));
        return listed;
    }

    private boolean isOfInstallation(CellNode node) {
        return node.map().installation().equals(reported.installation());
    }

    private Optional<String> findDoubt(NavigableMap<String, CellNode> witnesses) {
        if (!witnesses.values().stream().allMatch(node -> node.identity().mayRecoverInto(reported))) {
            List<String> sides = witnesses.entrySet().stream()
                    .map(one -> one.getKey() + " to " + one.getValue().map().installation())
                    .toList();
            return Optional.of("the nodes belong to different installations (" + String.join(", ", sides)
                    + "); correct cell-url, or stop the nodes of one. To keep the likes of such a node, export them"
                    + " first, and import them once its cell is served");
        }
        return configured.keySet().stream()
                .filter(cell -> reported.rangeOf(cell).isEmpty()
                        && configured.get(cell).stream().noneMatch(witnesses::containsKey))
                .findFirst()
                .map(cell -> "the map at " + witnesses.firstKey() + " gives no users to cell " + cell
                        + ", so it may be from before a split. Start or restore a node of that cell, or if it has"
                        + " never had users, remove it from cell-url");
    }

    /** Returns why the gateway does not use the map that nodes report, if they report one. */
    public Optional<String> whyUnconfirmed() {
        if (confirmed || !reported.isComplete()) {
            return Optional.empty();
        }
        return doubt.or(() -> listed().entrySet().stream()
                        .flatMap(
                                one -> one.getValue().mismatch(reported).map(why -> one.getKey() + ": " + why).stream())
                        .findFirst())
                .filter(why -> hasTriedAll)
                .or(() -> Optional.of("it is still connecting to the nodes"));
    }

    /** Returns what to send to the nodes that lack the map or need a recovery, by URL. */
    public NavigableMap<String, Offer> offers() {
        NavigableMap<String, Offer> offers = new TreeMap<>();
        (confirmed ? nodes : listed()).forEach((url, node) -> {
            if (reported.isComplete()
                    && node.needs(reported)
                    && doubt.isEmpty()
                    && (hasTriedAll || (confirmed && node.hasDataOfCell(reported)))) {
                offers.put(url, new Offer(reported, isServed(node.identity().expectedCell(reported)), otherCells()));
            }
        });
        return offers;
    }

    private boolean isServed(String cell) {
        UserRange users = reported.committed().rangeOf(cell);
        return current()
                .anyMatch(node -> node.ready() && node.members().cell().held().equals(users));
    }

    private OtherCells otherCells() {
        if (current().findAny().isPresent()) {
            return confirmed ? OtherCells.RUNNING : OtherCells.UNKNOWN;
        }
        boolean reachesAll = reported.committed().cells().stream()
                .allMatch(cell -> nodes.values().stream()
                        .anyMatch(node -> node.cellIn(reported).equals(cell.name())));
        return reachesAll ? OtherCells.LOST : OtherCells.UNKNOWN;
    }

    /** Returns whether every URL has been tried, and no node has a map. */
    public boolean findsNoMap() {
        return hasTriedAll && !reported.isComplete();
    }

    /**
     * Creates the first map of an installation. Gateways with the same settings create the same map.
     *
     * @param cells one ready node of each cell, by name
     * @throws IllegalStateException unless each cell is one cluster of its own. A URL for which that cluster has no
     *     member may lead to the real cell, which an empty node must not replace.
     */
    public CellMap firstMap(Map<String, CellNode> cells) {
        configured.forEach((cell, urls) -> {
            CellNode node = cells.get(cell);
            ClusterId cluster = node.members().cluster();
            for (CellNode other : cells.values()) {
                if (!other.cell().equals(cell) && other.members().cluster().equals(cluster)) {
                    throw new IllegalStateException("cells " + cell + " and " + other.cell() + " are one cluster."
                            + " Give the gateway only one of them and split it, or found them separately");
                }
            }
            for (String url : urls) {
                CellNode other = nodes.get(url);
                if (other == null
                        ? node.members().active().size() < urls.size()
                        : other.cell().equals(cell) && other.members().cluster().conflictsWith(cluster)) {
                    throw new IllegalStateException(
                            url + " may have the data of cell " + cell + ", and is not known as a member of cluster "
                                    + cluster + " of " + node.replica().fullName()
                                    + ". Start that node, make the two one cluster, or remove it from cell-url");
                }
            }
        });
        return CellMap.even(configured, cell -> cells.get(cell).members().cluster());
    }
}

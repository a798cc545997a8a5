package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.HistoryEvent.Acks;
import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A history, indexed for the checks. */
public final class IndexedHistory {
    /** A tap with a lower latency cannot have waited for {@code forward-timeout}, which is 150 ms. */
    private static final long FORWARD_TIMEOUT_MICROS_MIN = 140_000;

    private final List<HistoryEvent> entries;
    private final Map<Pair, List<HistoryEvent.Tap>> taps;
    private final List<HistoryEvent.DiskLost> losses;
    private final List<HistoryEvent.RegionLost> regionLosses;
    private final boolean cells;
    private final Acks acks;
    private final List<String> nodes;
    private final Map<String, List<String>> regions;
    private final Map<NodeAndPost, HistoryEvent.Converged> converged;
    private final Map<String, PossibleCounts> possible = new HashMap<>();

    /** A post at one node. */
    private record NodeAndPost(String node, String post) {}

    public IndexedHistory(List<HistoryEvent> entries) {
        this.entries = List.copyOf(entries);
        this.taps = all(HistoryEvent.Tap.class).stream()
                .filter(tap -> tap.outcome() != OperationResult.FAIL)
                .collect(Collectors.groupingBy(
                        tap -> new Pair(tap.post(), tap.user()), LinkedHashMap::new, Collectors.toList()));
        this.losses = all(HistoryEvent.DiskLost.class);
        this.regionLosses = all(HistoryEvent.RegionLost.class);
        this.cells = !all(HistoryEvent.CellsStarted.class).isEmpty();
        this.acks = all(HistoryEvent.RunStarted.class).stream()
                .map(HistoryEvent.RunStarted::acks)
                .findFirst()
                .orElse(Acks.REGION);
        this.nodes = all(HistoryEvent.RunStarted.class).stream()
                .flatMap(run -> run.nodes().stream())
                .toList();
        this.regions = nodes.stream().collect(Collectors.groupingBy(IndexedHistory::regionName));
        this.converged = all(HistoryEvent.Converged.class).stream()
                .collect(Collectors.toMap(one -> new NodeAndPost(one.node(), one.post()), one -> one, (a, b) -> b));
    }

    /** Returns the region of a node. */
    public static String regionName(String node) {
        return node.split("/", 2)[0];
    }

    /** Returns the names of all nodes of the run. */
    public List<String> nodes() {
        return nodes;
    }

    /** Returns whether the clients contacted gateways in front of cells. */
    boolean hasCells() {
        return cells;
    }

    Acks acks() {
        return acks;
    }

    /** Returns a node and its siblings, any of which may serve a user's request to that node. */
    List<String> regionOf(String node) {
        return regions.getOrDefault(regionName(node), List.of(node));
    }

    boolean hasSiblings(String node) {
        return regionOf(node).size() > 1;
    }

    /** Returns the bounds of a post's count over time. Not thread-safe. */
    PossibleCounts possible(String post) {
        return possible.computeIfAbsent(post, one -> new PossibleCounts(this, one));
    }

    /** A post and a user. */
    public record Pair(String post, String user) {
        @Override
        public String toString() {
            return user + " -> " + post;
        }
    }

    /** Returns all entries of one type, in the order in which they ended. */
    public <T extends HistoryEvent> List<T> all(Class<T> kind) {
        return entries.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Returns all entries of one type, grouped by a key. */
    <T extends HistoryEvent, K> Map<K, List<T>> by(Class<T> kind, Function<T, K> key) {
        return all(kind).stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    /** Returns the taps that took effect or may have. */
    Map<Pair, List<HistoryEvent.Tap>> taps() {
        return taps;
    }

    /** Returns the worst clock fault of the whole run. */
    Clocks clocks() {
        return all(HistoryEvent.FaultInjected.class).stream()
                .map(HistoryEvent.FaultInjected::clocks)
                .max(Comparator.naturalOrder())
                .orElse(Clocks.ACCURATE);
    }

    /**
     * Returns whether destroyed disks may have had all copies of a tap. Unless the whole region is destroyed, it loses
     * one disk at a time, so a tap on two disks is safe.
     */
    boolean isAtRisk(HistoryEvent.Tap tap) {
        return mayBeLostWithRegion(tap.node(), tap.begin(), tap.end())
                || (!tap.onTwoDisks() && mayBeLostWithDisk(node -> isExecutedBy(tap, node), tap.begin(), tap.end()));
    }

    private boolean mayBeLostWithDisk(Predicate<String> executedBy, long begin, long end) {
        return !acks.isStrict()
                && losses.stream()
                        .anyMatch(
                                loss -> executedBy.test(loss.node()) && end >= loss.safeBefore() && begin <= loss.at());
    }

    private boolean mayBeLostWithRegion(String node, long begin, long end) {
        boolean inTwoRegions = acks == Acks.TWO_REGIONS || (acks == Acks.TWO_NODES && !hasSiblings(node));
        return !inTwoRegions
                && regionLosses.stream()
                        .anyMatch(loss -> loss.region().equals(regionName(node))
                                && end >= loss.safeBefore()
                                && begin <= loss.at());
    }

    /** Returns whether the response shows that this node executed the tap. */
    boolean isExecutedBy(HistoryEvent.Tap tap, String node) {
        return regionOf(tap.node()).contains(node) && (!hasSiblings(node) || tap.stampedBy(node));
    }

    /** Returns whether the response shows that the whole region has the tap, which it never does for three nodes. */
    boolean isOnWholeRegion(HistoryEvent.Tap tap) {
        List<String> region = regionOf(tap.node());
        return region.size() <= (tap.onTwoDisks() ? 2 : 1) && region.stream().anyMatch(node -> isExecutedBy(tap, node));
    }

    /**
     * Returns whether the user's home may have executed a tap without responding in time, so that a sibling executed it
     * too. The old and new nodes of a split are siblings until the cutover, and a gateway also repeats a tap in another
     * region as soon as its link breaks.
     */
    boolean mayBeExecutedTwice(HistoryEvent.Tap tap) {
        boolean late =
                tap.outcome() == OperationResult.UNKNOWN || tap.end() - tap.begin() >= FORWARD_TIMEOUT_MICROS_MIN;
        return cells ? late || !tap.stampedBy(regionName(tap.node())) : late && hasSiblings(tap.node());
    }

    /**
     * Returns a version as the response to its tap stated it. A node that rebuilds a damaged store recovers its
     * unreplicated writes with their timestamps, but under its new incarnation, which ends the version (ADR 0046). If
     * two nodes execute a tap that states its time, both copies have that timestamp, and the higher node's wins (ADR
     * 0015).
     */
    String acknowledgedVersion(Pair pair, String version) {
        List<HistoryEvent.Tap> ofPair = taps.getOrDefault(pair, List.of());
        if (version.isEmpty() || ofPair.stream().anyMatch(tap -> tap.version().equals(version))) {
            return version;
        }
        String time = version.split("@", 2)[0] + "@";
        String timeAndNode = version.substring(0, version.lastIndexOf('/') + 1);
        return ofPair.stream()
                .filter(tap -> (isAtRisk(tap) && tap.version().startsWith(timeAndNode))
                        || (mayBeExecutedTwice(tap)
                                && tap.version().startsWith(time)
                                && tap.version().compareTo(version) < 0))
                .map(HistoryEvent.Tap::version)
                .findFirst()
                .orElse(version);
    }

    /** Returns whether a tap is guaranteed to survive. */
    boolean isGuaranteed(HistoryEvent.Tap tap) {
        return tap.outcome() == OperationResult.OK && !isAtRisk(tap);
    }

    /**
     * Returns whether a comment write is guaranteed to survive. Its response identifies neither the node that executed
     * it nor a second disk, so without strict {@code acks} it is at risk if any node of the region lost its disk at
     * that time.
     */
    boolean isGuaranteed(HistoryEvent.Write write) {
        return write.outcome() == OperationResult.OK
                && !mayBeLostWithRegion(write.node(), write.begin(), write.end())
                && !mayBeLostWithDisk(regionOf(write.node())::contains, write.begin(), write.end());
    }

    /** As for a tap, but only for a write that received a response. */
    boolean mayBeExecutedTwice(HistoryEvent.Write write) {
        return hasSiblings(write.node()) && write.end() - write.begin() >= FORWARD_TIMEOUT_MICROS_MIN;
    }

    /** Returns the taps of each pair that no client tried to unlike. */
    List<List<HistoryEvent.Tap>> onlyLiked(String post) {
        List<List<HistoryEvent.Tap>> found = new ArrayList<>();
        taps.forEach((pair, list) -> {
            if (pair.post().equals(post) && list.stream().allMatch(HistoryEvent.Tap::like)) {
                found.add(list);
            }
        });
        return found;
    }

    /** Returns a node's final state of a post, or empty if the run did not read it. */
    Optional<HistoryEvent.Converged> converged(String node, String post) {
        return Optional.ofNullable(converged.get(new NodeAndPost(node, post)));
    }
}

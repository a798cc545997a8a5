package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.Entry.Clocks;
import dev.likewise.simulations.chaos.check.Entry.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A history, indexed for the checks. */
public final class Observed {
    /** A tap that was answered sooner has not waited for a {@code forward-timeout}, which is 150 ms. */
    private static final long FORWARD_TIMEOUT_MICROS_LEAST = 140_000;

    private final List<Entry> entries;
    private final Map<Pair, List<Entry.Tap>> taps;
    private final List<Entry.Loss> losses;
    private final List<String> nodes;
    private final Map<String, List<String>> regions;
    private final Map<Place, Entry.Rest> rest;
    private final Map<String, PossibleCounts> possible = new HashMap<>();

    /** A post in one node. */
    private record Place(String node, String post) {}

    public Observed(List<Entry> entries) {
        this.entries = List.copyOf(entries);
        this.taps = all(Entry.Tap.class).stream()
                .filter(tap -> tap.outcome() != Outcome.FAIL)
                .collect(Collectors.groupingBy(
                        tap -> new Pair(tap.post(), tap.user()), LinkedHashMap::new, Collectors.toList()));
        this.losses = all(Entry.Loss.class);
        this.nodes = all(Entry.Run.class).stream()
                .flatMap(run -> run.nodes().stream())
                .toList();
        this.regions = nodes.stream().collect(Collectors.groupingBy(Observed::regionName));
        this.rest = all(Entry.Rest.class).stream()
                .collect(Collectors.toMap(one -> new Place(one.node(), one.post()), one -> one, (a, b) -> b));
    }

    private static String regionName(String node) {
        return node.split("/", 2)[0];
    }

    /** The names of all nodes of the run. */
    public List<String> nodes() {
        return nodes;
    }

    /** A node and its siblings. Each of them may serve a user's request to that node. */
    List<String> regionOf(String node) {
        return regions.getOrDefault(regionName(node), List.of(node));
    }

    boolean hasSiblings(String node) {
        return regionOf(node).size() > 1;
    }

    /** The bounds of a post's count over time. Not thread-safe. */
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

    /** All entries of one kind, in the order in which they ended. */
    public <T extends Entry> List<T> all(Class<T> kind) {
        return entries.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** All entries of one kind, grouped by a key. */
    <T extends Entry, K> Map<K, List<T>> by(Class<T> kind, Function<T, K> key) {
        return all(kind).stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    /** The taps that have or may have an effect. */
    Map<Pair, List<Entry.Tap>> taps() {
        return taps;
    }

    /** The worst clock fault of the whole run. */
    Clocks clocks() {
        return all(Entry.Fault.class).stream()
                .map(Entry.Fault::clocks)
                .max(Comparator.naturalOrder())
                .orElse(Clocks.SOUND);
    }

    List<Entry.Loss> losses() {
        return losses;
    }

    /**
     * Whether a destroyed disk may have had the only copy of a tap. A region loses one disk at a time, so a tap on two
     * disks is never at risk.
     */
    boolean isAtRisk(Entry.Tap tap) {
        return !tap.onTwoDisks()
                && losses.stream()
                        .anyMatch(loss -> isTakenBy(tap, loss.node())
                                && tap.end() >= loss.safeBefore()
                                && tap.begin() <= loss.at());
    }

    /** Whether the answer shows that this node took the tap. */
    boolean isTakenBy(Entry.Tap tap, String node) {
        return regionOf(tap.node()).contains(node) && (!hasSiblings(node) || tap.stampedBy(node));
    }

    /** Whether the answer shows that each node of the region has the tap. It never does for three or more nodes. */
    boolean isOnWholeRegion(Entry.Tap tap) {
        List<String> region = regionOf(tap.node());
        return region.size() <= (tap.onTwoDisks() ? 2 : 1) && region.stream().anyMatch(node -> isTakenBy(tap, node));
    }

    /** Whether the user's home may have taken a tap without an answer in time, so that a sibling took the tap too. */
    boolean mayBeTakenTwice(Entry.Tap tap) {
        return hasSiblings(tap.node())
                && (tap.outcome() == Outcome.UNKNOWN || tap.end() - tap.begin() >= FORWARD_TIMEOUT_MICROS_LEAST);
    }

    /** Whether a tap must survive. */
    boolean isPromised(Entry.Tap tap) {
        return tap.outcome() == Outcome.OK && !isAtRisk(tap);
    }

    /**
     * Whether a write of a comment must survive. Its answer names neither the node that took it nor a second disk. So
     * it is at risk if any node of the region lost its disk then.
     */
    boolean isPromised(Entry.Write write) {
        return write.outcome() == Outcome.OK
                && losses.stream()
                        .noneMatch(loss -> regionOf(write.node()).contains(loss.node())
                                && write.end() >= loss.safeBefore()
                                && write.begin() <= loss.at());
    }

    /** As for a tap, for a write that was answered. */
    boolean mayBeTakenTwice(Entry.Write write) {
        return hasSiblings(write.node()) && write.end() - write.begin() >= FORWARD_TIMEOUT_MICROS_LEAST;
    }

    /** The taps of each pair that no client tried to unlike. */
    List<List<Entry.Tap>> onlyLiked(String post) {
        List<List<Entry.Tap>> found = new ArrayList<>();
        taps.forEach((pair, list) -> {
            if (pair.post().equals(post) && list.stream().allMatch(Entry.Tap::like)) {
                found.add(list);
            }
        });
        return found;
    }

    /** A node's answer for a post at rest; empty if the run did not ask. */
    Optional<Entry.Rest> rest(String node, String post) {
        return Optional.ofNullable(rest.get(new Place(node, post)));
    }
}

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
    private final List<Entry> entries;
    private final Map<Pair, List<Entry.Tap>> taps;
    private final List<Entry.Loss> losses;
    private final Map<Place, Entry.Rest> rest;
    private final Map<String, PossibleCounts> possible = new HashMap<>();

    /** A post in one region. */
    private record Place(String region, String post) {}

    public Observed(List<Entry> entries) {
        this.entries = List.copyOf(entries);
        this.taps = all(Entry.Tap.class).stream()
                .filter(tap -> tap.outcome() != Outcome.FAIL)
                .collect(Collectors.groupingBy(
                        tap -> new Pair(tap.post(), tap.user()), LinkedHashMap::new, Collectors.toList()));
        this.losses = all(Entry.Loss.class);
        this.rest = all(Entry.Rest.class).stream()
                .collect(Collectors.toMap(one -> new Place(one.region(), one.post()), one -> one, (a, b) -> b));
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

    /** Whether the disk that acknowledged a tap was destroyed, perhaps before a peer had the tap. */
    boolean isAtRisk(Entry.Tap tap) {
        return losses.stream()
                .anyMatch(loss -> loss.region().equals(tap.region())
                        && tap.end() >= loss.safeBefore()
                        && tap.begin() <= loss.at());
    }

    /** Whether a tap must survive. */
    boolean isPromised(Entry.Tap tap) {
        return tap.outcome() == Outcome.OK && !isAtRisk(tap);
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

    /** A region's answer for a post at rest; empty if the run did not ask. */
    Optional<Entry.Rest> rest(String region, String post) {
        return Optional.ofNullable(rest.get(new Place(region, post)));
    }
}

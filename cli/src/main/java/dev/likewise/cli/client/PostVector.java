package dev.likewise.cli.client;

import dev.likewise.node.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The PN-counter vector of a post on one node.
 *
 * @param hidden whether the caller may not see the count, in which case everything else is empty
 * @param count the count that the node serves
 * @param raw the sum of the counter entries, which can be temporarily negative
 * @param baseCount the part of the count that was imported without users
 * @param counterEntries by replica
 */
public record PostVector(
        boolean hidden,
        long count,
        long raw,
        long baseCount,
        NavigableMap<String, ReplicaEntry> counterEntries,
        DataCopy copy) {
    static PostVector of(JsonObject json) {
        if (json.optionalFlag("hidden")) {
            return new PostVector(true, 0, 0, 0, new TreeMap<>(), DataCopy.of(json));
        }
        NavigableMap<String, ReplicaEntry> entries = new TreeMap<>();
        json.objects("regions", region -> region.objects("replicas", ReplicaEntry::of))
                .values()
                .forEach(entries::putAll);
        long base = json.has("base_count") ? json.number("base_count") : 0;
        return new PostVector(false, json.number("count"), json.number("raw"), base, entries, DataCopy.of(json));
    }

    /** Returns the sum of each region's counter entries. */
    public NavigableMap<String, ReplicaEntry> regions() {
        NavigableMap<String, ReplicaEntry> regions = new TreeMap<>();
        counterEntries.forEach((replica, entry) -> regions.merge(replica.split("/", 2)[0], entry, ReplicaEntry::plus));
        return regions;
    }

    /** The increments and decrements that one or more replicas have counted for a post, including retractions. */
    public record ReplicaEntry(long likes, long unlikes) {
        public static final ReplicaEntry NOTHING = new ReplicaEntry(0, 0);

        static ReplicaEntry of(JsonObject json) {
            return new ReplicaEntry(json.number("likes"), json.number("unlikes"));
        }

        private ReplicaEntry plus(ReplicaEntry other) {
            return new ReplicaEntry(likes + other.likes, unlikes + other.unlikes);
        }

        /** {@code +3 −1}. */
        @Override
        public String toString() {
            return "+" + likes + " \u2212" + unlikes;
        }
    }

    /**
     * A comparison of the vectors of one post on several nodes.
     *
     * @param counts the count that each node serves
     * @param differing the counter entries on which the nodes disagree
     */
    public record Agreement(List<Long> counts, List<Difference> differing) {
        /**
         * A counter entry on which the nodes disagree.
         *
         * @param counterEntries one for each node, in the order of the nodes
         */
        public record Difference(String replica, List<ReplicaEntry> counterEntries) {}

        /** @param vectors one for each node */
        public static Agreement of(List<PostVector> vectors) {
            Set<String> replicas = new TreeSet<>();
            vectors.forEach(vector -> replicas.addAll(vector.counterEntries().keySet()));
            List<Difference> differing = new ArrayList<>();
            for (String replica : replicas) {
                // A node may omit the entry of a replica that has counted nothing.
                Difference difference = new Difference(
                        replica,
                        vectors.stream()
                                .map(vector -> vector.counterEntries().getOrDefault(replica, ReplicaEntry.NOTHING))
                                .toList());
                if (new HashSet<>(difference.counterEntries()).size() > 1) {
                    differing.add(difference);
                }
            }
            return new Agreement(vectors.stream().map(PostVector::count).toList(), differing);
        }

        public boolean holds() {
            return differing.isEmpty() && new HashSet<>(counts).size() <= 1;
        }
    }
}

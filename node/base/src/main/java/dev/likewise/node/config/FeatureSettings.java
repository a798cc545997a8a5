package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.VALUE;

import java.util.List;
import java.util.stream.Stream;

/**
 * The features that a node or gateway serves. A node stores and replicates the data of all features.
 *
 * @param enabled sorted and distinct, so that equal sets agree; always includes likes
 */
public record FeatureSettings(
        @Setting(
                name = "features",
                agree = VALUE,
                value = "likes",
                help = "The features to serve. Likes, with reactions and live counts, are always enabled. A disabled"
                        + " feature rejects its requests and does no background work, but its stored data is still"
                        + " replicated, exported and erased.")
        List<FeatureName> enabled) {

    public FeatureSettings {
        enabled = Stream.concat(enabled.stream(), Stream.of(FeatureName.LIKES))
                .distinct()
                .sorted()
                .toList();
    }

    public boolean has(FeatureName feature) {
        return enabled.contains(feature);
    }
}

package dev.likewise.node.config;

import java.util.Locale;

/** A value of the setting {@code features}. */
public enum FeatureName {
    /** Likes, reactions and live counts, which are always enabled. */
    LIKES,
    COMMENTS,
    RELATIONS,
    SAMPLE,
    TRENDING,
    VIEWERS;

    /** Returns the name as operators write it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}

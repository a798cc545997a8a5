package dev.likewise.node.config;

import dev.likewise.node.config.Settings.Setting;

/** The part of {@link Settings} for unique viewers and for trending posts. */
public record AudienceSettings(
        @Setting(
                name = "views-interval",
                value = "10s",
                range = "10ms to 1h",
                help = "How long views gather in memory before this node writes them. A crash loses them. Each post"
                        + " with new viewers writes about 8 KB at most in each interval.")
        long intervalMillis,

        @Setting(
                name = "views-memory-bytes",
                value = "a thirty-second of the heap, at most 16MiB",
                range = "1KiB to 4GiB",
                help = "The memory for views that are not written yet. When it is full, views get 503.")
        long memoryBytes,

        @Setting(
                name = "rate-views",
                value = "600",
                range = "0 to 1000000",
                help = "Views a minute that one user without the scope views:write may send to this node; 0 for no"
                        + " limit.")
        int userPerMinute,

        @Setting(
                name = "trending-visibility",
                value = "scope",
                pattern = "everyone|scope",
                help = "Who may list the trending posts: everyone, or tokens with the scope trending:read. The list"
                        + " shows the ids of posts, also of posts that your site keeps private.")
        String trendingVisibility) {
    /** The defaults. */
    public static final AudienceSettings DEFAULT = NodeConfig.defaults(AudienceSettings.class);

    /** Whether callers without a scope may list the trending posts. */
    public boolean isTrendingPublic() {
        return trendingVisibility.equals("everyone");
    }
}

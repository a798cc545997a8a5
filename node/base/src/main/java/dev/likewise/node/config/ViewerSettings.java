package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.LOCAL;
import static dev.likewise.node.config.Agreement.VALUE;

/** Unique viewers and trending posts. */
public record ViewerSettings(
        @Setting(
                name = "views-interval",
                agree = LOCAL,
                value = "10s",
                range = "10ms to 1h",
                nodeOnly = true,
                help = "How long views are buffered in memory before this node writes them; a crash loses"
                        + " the buffered views. Each post with new viewers writes up to about 8 KB per interval.")
        long intervalMillis,

        @Setting(
                name = "rate-views",
                agree = LOCAL,
                value = "600",
                range = "0 to 1000000",
                nodeOnly = true,
                help = "Views per minute that one user without the scope views:write may send to this node;"
                        + " 0 for no limit.")
        int userPerMinute,

        @Setting(
                name = "trending-visibility",
                agree = VALUE,
                lax = "everyone",
                value = "scope",
                pattern = "everyone|scope",
                help = "Who may list the trending posts: everyone, or tokens with the scope trending:read."
                        + " The list reveals post ids, including those of posts that are private on your site.")
        String trendingVisibility) {}

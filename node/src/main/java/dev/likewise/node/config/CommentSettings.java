package dev.likewise.node.config;

import dev.likewise.node.config.Settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The part of {@link Settings} for reactions, comments, and the filter that judges them. */
public record CommentSettings(
        @Setting(
                name = "reactions",
                value = "👍,❤️,😂,😮,😢,😡",
                pattern = "[^,\\s\\p{Cntrl}]{1,32}(,[^,\\s\\p{Cntrl}]{1,32}){0,31}",
                expected = "1 to 32 names with commas between them, each 1 to 32 characters without spaces",
                help = "The names of the reactions. The first is the plain like. Nodes store only the position, so"
                        + " give all nodes the same list, and add names only at its end.")
        String reactions,

        @Setting(
                name = "comment-edit-time",
                value = "15min",
                range = "0ms to 3650d",
                help = "How long users can edit their comments; 0ms for no edits.")
        long editMillis,

        @Setting(
                name = "rate-comments",
                value = "10",
                range = "0 to 1000000",
                help = "Comments, edits and reports a minute that one user may send to this node; 0 for no limit."
                        + " The default under auth none is 0.")
        int userPerMinute,

        @Setting(
                name = "rate-comments-address",
                value = "120",
                range = "0 to 1000000",
                help = "The same for one address, or one /64 of IPv6. The default under auth none is 0.")
        int addressPerMinute,

        @Setting(
                name = "filter-url",
                pattern =
                        "https?://([A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)*|\\[[0-9A-Fa-f:]+])"
                                + HostPort.OPTIONAL_PORT + "(/[A-Za-z0-9._~/-]*)?",
                expected = "like https://filter.example/check",
                help = "Your service that lets pass, holds or refuses each comment; off without it.")
        Optional<String> filterUrl,

        @Setting(
                name = "filter-token-file",
                expected = "a file",
                help = "A file with a token that the node sends to filter-url as Authorization: Bearer, or with a"
                        + " whole value such as Basic dXNlcjpwYXNz. Read at the start.")
        Optional<Path> filterTokenFile,

        @Setting(
                name = "filter-timeout",
                value = "500ms",
                range = "1ms to 2s",
                help = "How long a comment or a like waits for the verdict of filter-url.")
        long filterTimeoutMillis,

        @Setting(
                name = "filter-late",
                value = "hold",
                pattern = "pass|hold|refuse",
                help = "What happens to a comment if filter-url gives no verdict in time.")
        String filterLate,

        @Setting(
                name = "filter-taps",
                value = "off",
                pattern = "off|pass|refuse",
                help = "With pass or refuse, filter-url also judges likes, reactions, shares, saves and views. The"
                        + " value says what happens to them if no verdict comes in time.")
        String filterTaps) {
    /** The defaults, without limits of rates. */
    public static final CommentSettings DEFAULT =
            NodeConfig.defaults(CommentSettings.class).withoutRates();

    private CommentSettings withoutRates() {
        return new CommentSettings(
                reactions, editMillis, 0, 0, filterUrl, filterTokenFile, filterTimeoutMillis, filterLate, filterTaps);
    }

    /** The names of the reactions, by kind. */
    public List<String> reactionNames() {
        return List.of(reactions.split(","));
    }
}

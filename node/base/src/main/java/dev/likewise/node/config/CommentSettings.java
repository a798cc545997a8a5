package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.LOCAL;
import static dev.likewise.node.config.Agreement.ORDER;
import static dev.likewise.node.config.Agreement.PRESENCE;
import static dev.likewise.node.config.Agreement.VALUE;

import dev.likewise.common.HostPort;
import dev.likewise.common.HttpUrl;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.node.text.UnicodeText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reactions, comments, and the filter hook that moderates them. */
public record CommentSettings(
        @Setting(
                name = "reactions",
                agree = ORDER,
                value = "👍,❤️,😂,😮,😢,😡",
                expected = "NAME or OLD=NEW, each 1 to 32 characters without spaces",
                help = "The names of up to 16 reactions, starting with the plain like. Nodes store the position in"
                        + " this list, so once a node has started, you can only append to it. Write OLD=NEW in the"
                        + " place of OLD to rename a reaction, or to merge it into an earlier one.")
        List<Reaction> reactions,

        @Setting(
                name = "comment-edit-time",
                agree = VALUE,
                value = "15min",
                range = "0ms to 3650d",
                nodeOnly = true,
                help = "How long users can edit their comments; 0ms disables editing.")
        long editMillis,

        @Setting(
                name = "rate-comments",
                agree = LOCAL,
                value = "10",
                range = "0 to 1000000",
                help = "Comments, edits, reports and appeals per minute that one user may send to this node or"
                        + " gateway; 0 for no limit. A user may also save ten times as many kilobytes of hidden words. One IPv4 address"
                        + " or IPv6 /64 may send twelve times as much. Defaults to 0 with auth none.")
        int userPerMinute,

        @Setting(
                name = "duplicate-posts",
                agree = LOCAL,
                value = "4",
                range = "0 to 1000",
                help = "In how many places nearly the same text may appear within ten minutes, before this node"
                        + " or gateway holds further copies for moderation; 0 for no limit. Short texts are exempt.")
        int duplicatePosts,

        @Setting(
                name = "filter-url",
                agree = PRESENCE,
                pattern = HostPort.BASE_URL + "(/[A-Za-z0-9._~/-]*)?",
                expected = "like https://filter.example/check",
                help = "The URL of your filter service, which passes, holds or rejects each comment."
                        + " Filtering is disabled without it.")
        Optional<String> filterUrl,

        @Setting(
                name = "filter-token-file",
                agree = LOCAL,
                help = "A file with a bearer token for filter-url, or with a complete Authorization value"
                        + " such as Basic dXNlcjpwYXNz. Read once at startup.")
        Optional<Path> filterTokenFile,

        @Setting(
                name = "filter-timeout",
                agree = LOCAL,
                value = "500ms",
                range = "1ms to 2s",
                help = "How long a comment or a like waits for the verdict from filter-url.")
        long filterTimeoutMillis,

        @Setting(
                name = "filter-on-timeout",
                agree = VALUE,
                value = "hold",
                pattern = "pass|hold|reject",
                help = "What happens to a comment if filter-url does not return a verdict in time.")
        String filterOnTimeout,

        @Setting(
                name = "filter-taps",
                agree = VALUE,
                value = "off",
                pattern = "off|pass|reject",
                help = "With pass or reject, likes, reactions, named relations and views are also sent to"
                        + " filter-url. The value is the verdict that applies if the filter does not respond in"
                        + " time.")
        String filterTaps) {

    /** The default values with {@code auth none}, and therefore without rate limits. */
    public static final CommentSettings DEFAULT = SettingValues.defaults(CommentSettings.class);

    public int addressPerMinute() {
        return 12 * userPerMinute;
    }

    void validate(SettingValues values) {
        values.require(
                !reactions.isEmpty() && reactions.size() <= LwwRegister.REACTIONS_MAX,
                "reactions",
                "1 to " + LwwRegister.REACTIONS_MAX + " names");
        values.require(
                reactions.stream()
                                .map(each -> UnicodeText.canonical(each.former()))
                                .distinct()
                                .count()
                        == reactions.size(),
                "reactions",
                "each name once");
        values.require(
                reactions.stream()
                        .map(Reaction::name)
                        .allMatch(name -> UnicodeText.isPlain(name) && !UnicodeText.isBlank(name)),
                "reactions",
                "names of visible characters");
        filterUrl.ifPresent(url -> values.require("filter-url", () -> HttpUrl.forLibrary(url, "a valid host name")));
        values.require(filterUrl.isPresent() || filterTokenFile.isEmpty(), "filter-token-file", "with filter-url");
        values.require(filterUrl.isPresent() || filterTaps.equals("off"), "filter-taps", "with filter-url");
    }
}

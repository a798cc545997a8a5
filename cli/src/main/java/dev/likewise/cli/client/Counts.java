package dev.likewise.cli.client;

import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The counts of posts and their freshness.
 *
 * @param asOf the node has all taps before this time; empty if it is not reported
 * @param behind regions from which the node has received nothing recently
 */
public record Counts(Map<String, PostCountView> posts, Optional<Instant> asOf, List<String> behind) {
    /** The first reaction, unless the setting {@code reactions} names another one. */
    private static final String PLAIN_LIKE = "👍";

    static Counts of(JsonObject json) {
        if (!json.has("posts")) {
            throw new JsonException("no posts in a response with counts");
        }
        return new Counts(
                json.objects("posts", PostCountView::of),
                json.optionalText("as_of").flatMap(Counts::instant),
                json.texts("behind"));
    }

    /** Returns the number of users with each reaction, or an empty map if the response omits them. */
    private static Map<String, Long> reactionsIn(JsonObject json) {
        Map<String, Long> reactions = new LinkedHashMap<>();
        if (json.has("reactions")) {
            JsonObject given = json.object("reactions");
            given.members().keySet().forEach(name -> reactions.put(name, given.number(name)));
        }
        return reactions;
    }

    private static Optional<Instant> instant(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /**
     * The count of one post.
     *
     * @param count 0 if it is hidden or unknown
     * @param display the short form; empty if the count is hidden or unknown
     * @param approx whether {@code display} is rounded
     * @param hidden whether the author or the viewer hides the count
     * @param liked whether the user likes the post, if the user is known
     * @param reactions the number of users with each reaction; empty if not reported
     * @param mine the user's reactions
     * @param comments the number of visible top-level comments; 0 if not reported
     * @param viewers the approximate number of unique viewers; 0 if not reported
     * @param sample a few likers; empty if not reported
     */
    public record PostCountView(
            long count,
            String display,
            boolean approx,
            boolean hidden,
            Optional<Boolean> liked,
            Map<String, Long> reactions,
            List<String> mine,
            long comments,
            long viewers,
            List<JsonObject> sample) {
        static PostCountView of(JsonObject json) {
            boolean hidden = json.optionalFlag("hidden");
            // A gateway that cannot reach all cells responds to a tap without a count.
            boolean omitted = hidden || (json.has("changed") && !json.has("count"));
            return new PostCountView(
                    omitted ? 0 : json.number("count"),
                    omitted ? "" : json.text("display"),
                    !omitted && json.flag("approx"),
                    hidden,
                    json.has("liked") ? Optional.of(json.flag("liked")) : Optional.empty(),
                    reactionsIn(json),
                    json.texts("mine"),
                    json.has("comment_count") ? json.number("comment_count") : 0,
                    json.has("viewers_approx") ? json.number("viewers_approx") : 0,
                    json.list("sample"));
        }

        /** Returns whether there is any reaction other than a plain like. */
        public boolean hasReactions() {
            return !reactions.isEmpty() && !reactions.equals(Map.of(PLAIN_LIKE, count));
        }

        /** Returns a phrase such as {@code ann ❤️ (followed), bob and 4,200 others}, or "" without a sample. */
        public String likedBy() {
            String names = sample.stream()
                    .map(liker -> liker.text("user")
                            + (liker.text("reaction").equals(PLAIN_LIKE) ? "" : " " + liker.text("reaction"))
                            + (liker.optionalFlag("followed") ? " (followed)" : ""))
                    .collect(Collectors.joining(", "));
            long others = count - sample.size();
            return sample.isEmpty() || others <= 0
                    ? names
                    : String.format(Locale.ROOT, "%s and %,d other%s", names, others, others == 1 ? "" : "s");
        }

        /** Returns the fields as the node sent them, omitting reactions, comments and viewers if there are none. */
        public Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            if (hidden) {
                json.put("hidden", true);
            } else {
                json.put("count", count);
                json.put("display", display);
                json.put("approx", approx);
            }
            liked.ifPresent(value -> json.put("liked", value));
            if (!sample.isEmpty()) {
                json.put("sample", sample.stream().map(JsonObject::members).toList());
            }
            if (hasReactions()) {
                json.put("reactions", reactions);
            }
            if (!mine.isEmpty() && (hasReactions() || !mine.equals(List.of(PLAIN_LIKE)))) {
                json.put("mine", mine);
            }
            if (comments > 0) {
                json.put("comment_count", comments);
            }
            if (viewers > 0) {
                json.put("viewers_approx", viewers);
            }
            return json;
        }
    }
}

package dev.likewise.cli.client;

import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts of posts, and their age.
 *
 * @param asOf the node knows all taps before this time; empty if it does not say
 * @param behind regions that the node heard nothing from lately
 */
public record Counts(Map<String, Counted> posts, Optional<Instant> asOf, List<String> behind) {
    /** The first reaction, unless the setting {@code reactions} names another one. */
    private static final String PLAIN_LIKE = "👍";

    static Counts of(JsonObject json) {
        if (!json.has("posts")) {
            throw new JsonException("no posts in a response with counts");
        }
        return new Counts(
                json.objects("posts", Counted::of),
                json.optionalText("as_of").flatMap(Counts::instant),
                json.texts("behind"));
    }

    /** How many users have each reaction; empty if the answer does not say. */
    static Map<String, Long> reactionsIn(JsonObject json) {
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
     * @param count 0 if it is hidden
     * @param display short form; empty if the count is hidden
     * @param approx whether {@code display} is rounded
     * @param hidden whether the author or the viewer hides the count
     * @param liked whether the user likes the post, if the user is known
     * @param reactions how many users have each reaction; empty if the node does not say
     * @param mine the user's reactions
     * @param comments the number of visible top comments; 0 if the node does not say
     * @param viewers about how many people have seen the post; 0 if the node does not say
     */
    public record Counted(
            long count,
            String display,
            boolean approx,
            boolean hidden,
            Optional<Boolean> liked,
            Map<String, Long> reactions,
            List<String> mine,
            long comments,
            long viewers) {
        static Counted of(JsonObject json) {
            boolean hidden = json.optionalFlag("hidden");
            return new Counted(
                    hidden ? 0 : json.number("count"),
                    hidden ? "" : json.text("display"),
                    !hidden && json.flag("approx"),
                    hidden,
                    json.has("liked") ? Optional.of(json.flag("liked")) : Optional.empty(),
                    reactionsIn(json),
                    json.texts("mine"),
                    json.has("comment_count") ? json.number("comment_count") : 0,
                    json.has("viewers_approx") ? json.number("viewers_approx") : 0);
        }

        /** Whether the reactions say more than the count. They do not if all are plain likes. */
        public boolean hasReactions() {
            return !reactions.isEmpty() && !reactions.equals(Map.of(PLAIN_LIKE, count));
        }

        /** The members as the node sent them; reactions, comments and viewers only if there are any. */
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

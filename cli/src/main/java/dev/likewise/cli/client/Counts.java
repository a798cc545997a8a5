package dev.likewise.cli.client;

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
    static Counts of(JsonObject json) {
        return new Counts(
                json.objects("posts", Counted::of),
                json.optionalText("as_of").flatMap(Counts::instant),
                json.texts("behind"));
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
     */
    public record Counted(long count, String display, boolean approx, boolean hidden, Optional<Boolean> liked) {
        static Counted of(JsonObject json) {
            Optional<Boolean> liked = json.has("liked") ? Optional.of(json.flag("liked")) : Optional.empty();
            return json.optionalFlag("hidden")
                    ? new Counted(0, "", false, true, liked)
                    : new Counted(json.number("count"), json.text("display"), json.flag("approx"), false, liked);
        }

        /** The members as the node sent them. */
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
            return json;
        }
    }
}

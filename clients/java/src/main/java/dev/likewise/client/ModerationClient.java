package dev.likewise.client;

import static dev.likewise.client.Transport.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Reviews comments and bans users. Every call requires the scope {@code moderate}, and pages have up to 50 items. */
public final class ModerationClient {
    private static final String COMMENTS = "/v1/moderation/comments";
    private static final String BANS = "/v1/moderation/bans";

    private final Sender sender;

    ModerationClient(Sender sender) {
        this.sender = sender;
    }

    /**
     * A comment as moderators see it.
     *
     * @param version identifies its present text
     * @param textKey the same for all copies of the text
     * @param heldFor why a node has held it, such as {@code repeated_text}
     * @param reportedTexts earlier texts that were reported
     * @param appealReason present while an appeal is pending
     */
    public record Review(
            Comment comment,
            String version,
            String textKey,
            Optional<String> heldFor,
            long reports,
            List<String> reasons,
            List<String> reportedTexts,
            Optional<String> appealReason) {

        private static Review of(JsonNode json) {
            return new Review(
                    Json.read(json, Comment.class),
                    json.path("version").asText(),
                    json.path("text_key").asText(),
                    Optional.ofNullable(json.path("held_for").textValue()),
                    json.path("reports").asLong(),
                    Json.list(json.path("reasons"), String.class),
                    Json.list(json.path("reported_texts"), String.class),
                    Optional.ofNullable(json.path("appeal_reason").textValue()));
        }
    }

    /** A ban, which has no end if {@code until} is empty. */
    public record Ban(String user, Instant at, Optional<Instant> until) {}

    /** Lists the comments that await a verdict, oldest first. */
    public Listing<Review> queue() {
        return reviews(() -> Request.read("GET", "/v1/moderation/queue"));
    }

    /** Lists the undeleted comments under all posts that have the same text as this one, newest first. */
    public Listing<Review> copiesOf(Review review) {
        return reviews(() -> Request.read("GET", COMMENTS).query("text_key", review.textKey()));
    }

    private Listing<Review> reviews(Supplier<Request> request) {
        return new Listing<>(sender, request, json -> Json.map(json.required("comments"), Review::of));
    }

    /** Sets the status of a comment, unless its text has changed since it was listed. */
    public Comment setStatus(Review review, Comment.Status status) {
        Request request = Request.write(
                        "PUT", COMMENTS + "/{id}/status", review.comment().id())
                .query("post", review.comment().post())
                .json(Map.of(
                        "version", review.version(), "status", status.name().toLowerCase(Locale.ROOT)));
        return await(sender.send(request, json -> Json.read(json, Comment.class)));
    }

    /**
     * Stops all writes of a user that others can see, until a time or until {@link #liftBan}. It replaces an earlier
     * ban.
     */
    public Ban ban(String user, Optional<Instant> until) {
        Request request = Request.write("PUT", BANS + "/{account}", user)
                .json(until.map(end -> Map.of("until", end.toString())).orElse(Map.of()));
        return await(sender.send(request, json -> Json.read(json, Ban.class)));
    }

    /** Lifts a user's ban, if there is one. */
    public void liftBan(String user) {
        await(sender.send(Request.write("DELETE", BANS + "/{account}", user)));
    }

    /** Lists the bans that are in effect, newest first. */
    public Listing<Ban> bans() {
        return new Listing<>(
                sender, () -> Request.read("GET", BANS), json -> Json.list(json.required("bans"), Ban.class));
    }
}

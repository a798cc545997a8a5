package dev.likewise.notifications;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One revision of a message, as receivers get it. A higher revision replaces all lower ones.
 *
 * @param deliveryId stays the same when this revision is redelivered
 * @param post empty for a summary
 * @param likes empty if the recipient hides counts
 * @param names some of the likers, newest first
 * @param quiet whether this revision has no new liker, so that a phone should not ring
 * @param withdrawn whether all likes of the message were removed
 */
public record Notification(
        Type type,
        String deliveryId,
        String messageId,
        int revision,
        Instant timestamp,
        String recipient,
        String post,
        Optional<Long> likes,
        List<String> names,
        boolean quiet,
        boolean withdrawn,
        String text) {

    /** What a message is about. */
    public enum Type {
        /** New likes of one post. */
        LIKES,
        /** New likes of any posts of the recipient, without names. */
        SUM,
        /** A post has reached a round count. */
        MILESTONE
    }

    static Notification milestone(String id, Instant time, String recipient, String post, long likes) {
        String text = "Your post has reached " + counted(likes, "like", "likes");
        return new Notification(
                Type.MILESTONE,
                id + "-1",
                id,
                1,
                time,
                recipient,
                post,
                Optional.of(likes),
                List.of(),
                false,
                false,
                text);
    }

    /** The next revision of an open message. */
    static Notification next(Row.Message message, Instant time, List<String> names, boolean showsCount) {
        boolean isSum = message.post.isEmpty();
        int revision = message.revision + 1;
        String text = message.likes == 0
                ? ""
                : isSum ? sumText(message.likes, showsCount) : likesText(message.likes, names, showsCount);
        return new Notification(
                isSum ? Type.SUM : Type.LIKES,
                message.id + "-" + revision,
                message.id,
                revision,
                time,
                message.recipient,
                message.post,
                showsCount ? Optional.of(message.likes) : Optional.empty(),
                names,
                message.unsentLikers == 0,
                message.likes == 0,
                text);
    }

    /** Returns the members of the JSON object that receivers get, as strings, numbers, booleans, instants and lists. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", type.name().toLowerCase(Locale.ROOT));
        fields.put("delivery_id", deliveryId);
        fields.put("message_id", messageId);
        fields.put("revision", revision);
        fields.put("timestamp", timestamp);
        fields.put("recipient", recipient);
        if (!post.isEmpty()) {
            fields.put("post", post);
        }
        likes.ifPresent(count -> fields.put("likes", count));
        fields.put("names", names);
        fields.put("quiet", quiet);
        fields.put("withdrawn", withdrawn);
        fields.put("text", text);
        return fields;
    }

    /** Two revisions with the same content look the same to the recipient. */
    String content() {
        return text + "\n" + String.join("\n", names);
    }

    private static String sumText(long likes, boolean showsCount) {
        return "Your posts got " + (showsCount ? counted(likes, "more like", "more likes") : "more likes");
    }

    private static String likesText(long likes, List<String> names, boolean showsCount) {
        List<String> who = new ArrayList<>();
        if (names.isEmpty()) {
            who.add(likes == 1 ? "Somebody" : showsCount ? counted(likes, "person", "people") : "People");
        } else {
            who.add(names.get(0));
            if (likes == 2 && names.size() == 2) {
                who.add(names.get(1));
            } else if (likes > 1) {
                who.add(showsCount ? counted(likes - 1, "other", "others") : "others");
            }
        }
        return String.join(" and ", who) + " liked your post";
    }

    private static String counted(long number, String one, String many) {
        return String.format(Locale.ROOT, "%,d %s", number, number == 1 ? one : many);
    }
}

package dev.likewise.notifications;

import dev.likewise.notifications.Row.Message;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One revision of a message, as receivers get it. A higher revision replaces all lower ones.
 *
 * @param deliveryId stays the same when this revision is redelivered
 * @param post empty for followers and for a summary
 * @param comment the liked comment, or the newest one of the message; otherwise empty
 * @param counts the number of activities of each type; empty if the recipient hides counts
 * @param names some of the users, each once, newest first
 * @param quiet whether this revision has no new activity, so that a phone should not ring
 * @param withdrawn whether all activities of the message were removed
 */
public record Notification(
        MessageType type,
        String deliveryId,
        String messageId,
        int revision,
        Instant timestamp,
        String recipient,
        String post,
        String comment,
        Map<MessageType, Long> counts,
        List<String> names,
        boolean quiet,
        boolean withdrawn,
        String text) {
    private static final int NAMES_SHOWN = 3;

    /** What a message is about. All but the last two are also the types of an {@link Activity}. */
    public enum MessageType {
        LIKES("like", "likes", "liked your post"),
        COMMENTS("comment", "comments", "commented on your post"),
        REPLIES("reply", "replies", "replied to your comment"),
        COMMENT_LIKES("like of a comment", "likes of comments", "liked your comment"),
        FOLLOWERS("follower", "followers", "followed you"),
        /** Activities of any type and target, without names. */
        SUM("", "", ""),
        /** A post has reached a round count. */
        MILESTONE("", "", "");

        private final String one;
        private final String many;
        private final String predicate;

        MessageType(String one, String many, String predicate) {
            this.one = one;
            this.many = many;
            this.predicate = predicate;
        }

        /** Returns the name in messages and metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether the activities are comments or replies, of which one user can contribute several to a message. */
        boolean isComment() {
            return this == COMMENTS || this == REPLIES;
        }
    }

    static Notification milestone(String id, Instant time, String recipient, String post, long likes) {
        String text = "Your post has reached " + counted(likes, "like", "likes");
        return new Notification(
                MessageType.MILESTONE,
                id + "-1",
                id,
                1,
                time,
                recipient,
                post,
                "",
                Map.of(MessageType.LIKES, likes),
                List.of(),
                false,
                false,
                text);
    }

    /**
     * The next revision of an open message.
     *
     * @param counts the activities that the recipient may see
     * @param entries the known ones among them
     */
    static Notification next(
            Message message,
            Instant time,
            Map<MessageType, Long> counts,
            List<Message.Entry> entries,
            boolean isQuiet,
            boolean showsCounts) {
        MessageType type = message.type;
        long count = counts.values().stream().mapToLong(Long::longValue).sum();
        List<Message.Entry> shown = type == MessageType.SUM ? List.of() : entries;
        List<String> names = shown.stream().map(Message.Entry::actor).distinct().toList();
        String text;
        if (count == 0) {
            text = "";
        } else if (type == MessageType.SUM) {
            text = sumText(counts, showsCounts);
        } else if (type.isComment()) {
            // The authors of forgotten comments may or may not be among the names.
            text = text(type, Math.max(1, names.size()), names, showsCounts && count == shown.size());
        } else {
            text = text(type, count, names, showsCounts);
        }
        String target = type == MessageType.REPLIES || type == MessageType.COMMENT_LIKES ? message.target : "";
        int revision = message.revision + 1;
        return new Notification(
                type,
                message.id + "-" + revision,
                message.id,
                revision,
                time,
                message.recipient,
                message.post,
                shown.isEmpty() ? target : shown.get(0).comment(),
                showsCounts ? counts : Map.of(),
                names.stream().limit(NAMES_SHOWN).toList(),
                isQuiet,
                count == 0,
                text);
    }

    /** Returns the members of the JSON object that receivers get, as strings, numbers, booleans, instants and lists. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", type.label());
        fields.put("delivery_id", deliveryId);
        fields.put("message_id", messageId);
        fields.put("revision", revision);
        fields.put("timestamp", timestamp);
        fields.put("recipient", recipient);
        if (!post.isEmpty()) {
            fields.put("post", post);
        }
        if (!comment.isEmpty()) {
            fields.put("comment", comment);
        }
        counts.forEach((counted, count) -> fields.put(counted.label(), count));
        fields.put("names", names);
        fields.put("quiet", quiet);
        fields.put("withdrawn", withdrawn);
        fields.put("text", text);
        return fields;
    }

    /** Two revisions with the same content look the same to the recipient. */
    String content() {
        long comments = type.isComment() ? counts.getOrDefault(type, 0L) : 0;
        return text + "\n" + comment + "\n" + comments + "\n" + String.join("\n", names);
    }

    private static String sumText(Map<MessageType, Long> counts, boolean showsCounts) {
        List<String> parts = new ArrayList<>();
        counts.forEach((type, count) -> {
            if (count > 0) {
                parts.add(showsCounts ? counted(count, "more " + type.one, "more " + type.many) : "more " + type.many);
            }
        });
        String last = parts.remove(parts.size() - 1);
        return "You got " + (parts.isEmpty() ? "" : String.join(", ", parts) + " and ") + last;
    }

    private static String text(MessageType type, long people, List<String> names, boolean showsCount) {
        List<String> who = new ArrayList<>();
        if (names.isEmpty()) {
            who.add(people == 1 ? "Somebody" : showsCount ? counted(people, "person", "people") : "People");
        } else {
            who.add(names.get(0));
            if (people == 2 && names.size() == 2) {
                who.add(names.get(1));
            } else if (people > 1) {
                who.add(showsCount ? counted(people - 1, "other", "others") : "others");
            }
        }
        return String.join(" and ", who) + " " + type.predicate;
    }

    private static String counted(long number, String one, String many) {
        return String.format(Locale.ROOT, "%,d %s", number, number == 1 ? one : many);
    }
}

package dev.likewise.kafka.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.kafka.Json;
import dev.likewise.kafka.Register;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.streams.Emitted.ActivityChanged;
import dev.likewise.kafka.streams.Emitted.Output;
import dev.likewise.kafka.streams.Emitted.PostDelta;
import dev.likewise.kafka.streams.Emitted.PostSetting;
import dev.likewise.kafka.streams.Emitted.RegisterChanged;
import dev.likewise.notifications.Activity;
import dev.likewise.notifications.NotificationRules;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * The replacement of one version of a register by another, and the records that follow from it. A register that did
 * not exist or no longer exists is represented by a tombstone.
 *
 * @param cause {@code write}, {@code export} or {@code missing}
 */
record Transition(Register before, Register after, String cause) {
    /**
     * Passes on the resulting records with their keys.
     *
     * @param notifies whether activities are also sent to their recipients
     */
    void emit(String eventId, boolean notifies, BiConsumer<String, Emitted> out) {
        RegisterKey key = after.key();
        Relation relation = key.subject().relation();
        String subject = key.subject().id();
        boolean isToggled = before.weight() != after.weight();
        if (relation == Relation.AUTHOR || relation == Relation.HIDES_COUNT) {
            out.accept(subject, new PostSetting(after));
        } else if (NotificationRules.SETTINGS.contains(relation) || relation == Relation.BAN) {
            out.accept(subject, new RegisterChanged(after));
        } else if (relation.holdsComments()) {
            publish(key, "comment", Topic.COMMENT_STATE, Topic.COMMENT_EVENTS, eventId, out);
        } else if (relation.isNamed() || relation == Relation.COMMENT_LIKE) {
            publish(key, "relation", Topic.RELATION_STATE, Topic.RELATION_EVENTS, eventId, out);
        } else if (relation == Relation.LIKE) {
            publish(key, key.isBase() ? "base_count" : "like", Topic.STATE, Topic.EVENTS, eventId, out);
            if (isToggled || (after.weight() > 0 && hour(before) != hour(after))) {
                out.accept(subject, postDelta(key));
            }
        }
        if (notifies) {
            Activity.between(before.withoutValue(), after.withoutValue()).stream()
                    .filter(activity -> !activity.recipient().isEmpty())
                    .forEach(activity -> out.accept(activity.recipient(), new ActivityChanged(activity)));
        }
    }

    private PostDelta postDelta(RegisterKey key) {
        int delta = after.weight() - before.weight();
        if (key.isBase()) {
            return new PostDelta(delta, Map.of(), 0);
        }
        Map<Long, Long> hours = new TreeMap<>();
        hours.put(hour(before), (long) -before.weight());
        hours.merge(hour(after), (long) after.weight(), Long::sum);
        return new PostDelta(delta, hours, delta > 0 ? after.sinceMillis() : 0);
    }

    private static long hour(Register register) {
        return TimeUnit.MILLISECONDS.toHours(register.sinceMillis());
    }

    private void publish(
            RegisterKey key, String noun, Topic state, Topic events, String eventId, BiConsumer<String, Emitted> out) {
        Optional<Map<String, Object>> old = content(key, before);
        Optional<Map<String, Object>> current = content(key, after);
        if (old.equals(current) && (old.isEmpty() || before.sinceMillis() == after.sinceMillis())) {
            return;
        }
        Map<String, Object> fields = ids(key);
        // Compaction compares the bytes of keys, so their format must never change.
        String recordKey = new String(Json.write(fields), UTF_8);
        current.ifPresent(content -> {
            fields.putAll(content);
            fields.put("since", Instant.ofEpochMilli(after.sinceMillis()).toString());
        });
        out.accept(recordKey, new Output(state, current.isPresent() ? fields : null));
        if (old.equals(current)) {
            return;
        }
        Stamp version = Stamp.parse(after.version());
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("event_id", eventId);
        event.put("type", noun + (old.isEmpty() ? "_created" : current.isEmpty() ? "_removed" : "_updated"));
        event.putAll(fields);
        event.putAll(Json.fields(after.context()));
        event.put("delta", (current.isPresent() ? after.weight() : 0) - (old.isPresent() ? before.weight() : 0));
        event.put("at", Instant.ofEpochMilli(version.time().millis()));
        event.put("region", version.replica().region());
        event.put("version", after.version());
        event.put("cause", cause);
        out.accept(recordKey, new Output(events, event));
    }

    private static Map<String, Object> ids(RegisterKey key) {
        Relation relation = key.subject().relation();
        Map<String, Object> ids = new LinkedHashMap<>();
        if (relation.isAboutComments()) {
            ids.put("post", key.subject().ownerId());
        }
        if (relation.holdsComments()) {
            if (relation == Relation.REPLY) {
                ids.put("parent", key.subject().localId());
            }
            ids.put("comment", key.element());
        } else if (relation == Relation.LIKE) {
            ids.put("post", key.subject().id());
            ids.put("user", key.isBase() ? null : key.element());
        } else {
            // The name of a declared relation has no underscore.
            ids.put(
                    "relation",
                    relation.isNamed() ? relation.name() : relation.recordType().orElse("id_" + relation.id()));
            ids.put(
                    "target_type",
                    relation.isAboutComments()
                            ? "comment"
                            : relation.subject().name().toLowerCase(Locale.ROOT));
            ids.put("target", key.subject().localId());
            ids.put("user", key.element());
        }
        return ids;
    }

    /** Returns the fields whose change is an event, or empty if readers see nothing under this key. */
    private static Optional<Map<String, Object>> content(RegisterKey key, Register register) {
        if (register.weight() == 0) {
            return Optional.empty();
        }
        Relation relation = key.subject().relation();
        if (relation.holdsComments()) {
            return register.comment()
                    .filter(comment -> !comment.equals(Comment.DELETED))
                    .map(comment -> {
                        Map<String, Object> fields = new LinkedHashMap<>();
                        fields.put("author", comment.author());
                        fields.put("text", comment.text());
                        fields.put("status", comment.status().label());
                        fields.put("reply_to", comment.replyTo().isEmpty() ? null : comment.replyTo());
                        return fields;
                    });
        }
        return Optional.of(
                key.isBase()
                        ? Map.of("base_count", register.weight())
                        : relation.isLike() ? Map.of("reaction_kind", register.kind()) : Map.of());
    }
}

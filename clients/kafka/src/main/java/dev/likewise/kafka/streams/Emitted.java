package dev.likewise.kafka.streams;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.likewise.kafka.Register;
import dev.likewise.kafka.Topic;
import dev.likewise.notifications.Activity;
import java.util.Map;
import java.util.TreeMap;

/** What a processor forwards. {@link LikesTopology} routes it by its type. */
sealed interface Emitted {
    /**
     * A record for the application's readers.
     *
     * @param value is written as JSON; {@code null} for a tombstone
     */
    record Output(Topic topic, Object value) implements Emitted {}

    /** Input for the stage that is keyed by post. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = PostDelta.class, name = "delta"),
        @JsonSubTypes.Type(value = PostSetting.class, name = "setting"),
        @JsonSubTypes.Type(value = Loaded.class, name = "loaded")
    })
    sealed interface ForPost extends Emitted {}

    /**
     * A change to the totals of the post in the record's key.
     *
     * @param hours the change of the likes by the hour of their date, which is counted from the Unix epoch
     * @param newestMillis the latest date of an added like, or 0
     */
    record PostDelta(long count, Map<Long, Long> hours, long newestMillis) implements ForPost {
        PostDelta followedBy(PostDelta next) {
            Map<Long, Long> allHours = new TreeMap<>(hours);
            next.hours.forEach((hour, delta) -> allHours.merge(hour, delta, Long::sum));
            return new PostDelta(count + next.count, allHours, Math.max(newestMillis, next.newestMillis));
        }
    }

    /** A new version of one of the post's authors, or of the flag that hides its count. */
    record PostSetting(Register register) implements ForPost {}

    /** A partition of {@link Topic#CHANGES} has passed on its part of an export of the whole cluster. */
    record Loaded(int partition) implements ForPost {}

    /** Input for the stage that is keyed by author. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = CountChanged.class, name = "count"),
        @JsonSubTypes.Type(value = ActivityChanged.class, name = "activity"),
        @JsonSubTypes.Type(value = RegisterChanged.class, name = "register")
    })
    sealed interface ForAuthor extends Emitted {}

    /** The count of one of the author's posts has changed. Someone else's post has the count 0. */
    record CountChanged(String post, long before, long after, long newestMillis) implements ForAuthor {}

    /** An activity whose recipient is the author. */
    record ActivityChanged(Activity activity) implements ForAuthor {}

    /** One of the author's settings was added or removed. */
    record RegisterChanged(Register register) implements ForAuthor {}
}

package dev.likewise.client;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A comment or a reply.
 *
 * @param id a version 7 UUID, so ids sort by time
 * @param parent the id of the top-level comment, if this is a reply
 * @param author empty if the comment is deleted, as is the text
 * @param text plain text, which you must escape for display
 * @param mention the author of the reply to which this one responds
 * @param likes empty if the user hides all counts
 * @param liked whether the user likes the comment; false without a user
 * @param replies the number of visible replies
 * @param appeal present only for the author of a comment that a moderator has hidden
 */
public record Comment(
        String id,
        String post,
        Optional<String> parent,
        Optional<String> author,
        Optional<String> text,
        Optional<String> mention,
        Instant at,
        Optional<Instant> editedAt,
        Status status,
        OptionalLong likes,
        boolean liked,
        long replies,
        boolean pinned,
        Optional<Appeal> appeal) {
    /** Who sees a comment, besides moderators. */
    public enum Status {
        /** Everybody. */
        VISIBLE,
        /** Its author, until the site's filter or a moderator has decided. */
        PENDING,
        /** Its author, because a filter has hidden it. */
        FILTERED,
        /** Its author and the post's author, who can approve it. */
        RESTRICTED,
        /** Everybody, but only as a marker for its replies. */
        DELETED,
        /** Its author, to whom it appears as {@link #VISIBLE}. */
        BLOCKED,
        /** A status of a newer node. */
        @JsonEnumDefaultValue
        UNKNOWN
    }

    /** The state of an {@linkplain CommentClient#appeal appeal}. */
    public enum Appeal {
        /** The author can appeal. */
        AVAILABLE,
        /** A moderator has yet to decide. */
        PENDING,
        /** The comment stays hidden. */
        REJECTED,
        /** A state of a newer node. */
        @JsonEnumDefaultValue
        UNKNOWN
    }
}

package dev.likewise.client;

import java.time.Instant;
import java.util.Optional;

/**
 * One line of the {@linkplain ChangeFeed change feed}. It is a state and not an increment: of two changes for the same
 * ids, keep the one with the greater {@link Metadata#version}.
 */
public sealed interface Change {
    /**
     * A like or an unlike.
     *
     * @param reactionKind the position of the reaction in the setting {@code reactions}, from 0
     */
    record Like(
            String post, String user, boolean liked, int reactionKind, Optional<String> postAuthor, Metadata metadata)
            implements Change {}

    /** The number of a post's imported likes whose users are unknown. */
    record BaseCount(String post, int count, Metadata metadata) implements Change {}

    /**
     * An entry of a declared relation, such as {@code follows}.
     *
     * @param targetType {@code post} or {@code user}
     */
    record Relation(String relation, String targetType, String target, String user, boolean active, Metadata metadata)
            implements Change {}

    /**
     * Any other record, which is identified by {@code relationId}, {@code subject} and {@code element}.
     *
     * @param recordType such as {@code comment} or {@code block}; empty if the node does not know it
     * @param rank a higher rank wins over a greater version; 0 if the record has none
     * @param body the stored bytes in Base64; may be empty
     */
    record Other(
            int relationId,
            String recordType,
            String subject,
            String element,
            boolean present,
            int kind,
            long rank,
            String body,
            Metadata metadata)
            implements Change {}

    /** A post's count, which replaces the previous one. Only {@link ChangeFeed.Content#COUNTS} has it. */
    record Count(String post, long count) implements Change {}

    /**
     * When and where a change was written.
     *
     * @param eventId identifies the write at every node; empty in an export
     * @param version is compared as a string
     * @param since when the record became present, which a repeated like does not change
     */
    record Metadata(Optional<String> eventId, String version, Instant since, String region, int shard) {}
}

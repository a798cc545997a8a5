package dev.likewise.crdt;

import java.util.Objects;

/**
 * One line of {@code GET /v1/changes} or {@code GET /v1/export}: a register without its credits. Of two changes with
 * the same key, a consumer keeps the one that {@linkplain #winsOver wins}, so reordering and duplicates are harmless
 * (ADR 0035).
 *
 * @param id the position of the write in its origin's delta log, which is the same on every node; empty in an export
 * @param weight 0 if the register is absent, the number of likes for a base count, and otherwise 1
 * @param kind the reaction of a like, or the status of a comment
 * @param since when the user liked the post; a repeated like does not change it
 */
public record RegisterChange(
        String id,
        int shard,
        RegisterKey key,
        int weight,
        int kind,
        Content content,
        HybridTimestamp since,
        Stamp version,
        Context context) {
    /** The first line of the file in which {@code likewise-kafka dump} passes changes to {@code likewise import}. */
    public static final String KAFKA_DUMP_HEADER = "{\"format\":\"likewise-kafka-dump\"}";

    /**
     * A register's {@link Body} in readable form.
     *
     * @param rank see {@link Body#rank}
     * @param author who wrote a comment or a reported text; empty for a deleted comment and for all other registers
     * @param value a JSON object, as in the {@code record_value} of an import file; empty if the register has no body or
     *     a malformed one
     */
    public record Content(long rank, String author, String value) {
        public static final Content NONE = new Content(Body.UNRANKED, "", "");

        /** Omits the author and the value, because this string may be logged. */
        @Override
        public String toString() {
            return "rank " + rank;
        }
    }

    /**
     * The users whom a like or a comment concerns. These ids are not part of the register: the node looks them up
     * when the line is read. Each is empty if it does not apply, if the node does not know it, or if that comment is
     * deleted.
     *
     * @param postAuthor for a comment, a reply, or a like of either or of a post
     * @param parentAuthor for a reply, the author of its top-level comment
     * @param replyToAuthor for a reply to a reply, the author of that reply
     * @param commentAuthor for a like of a comment or reply, its author
     * @param parentStatus for a reply, the status of its top-level comment, which hides the reply if it is hidden itself
     */
    public record Context(
            String postAuthor, String parentAuthor, String replyToAuthor, String commentAuthor, String parentStatus) {
        public static final Context NONE = ofPost("");

        /** Replaces {@code null} with the empty string. */
        public Context {
            postAuthor = Objects.requireNonNullElse(postAuthor, "");
            parentAuthor = Objects.requireNonNullElse(parentAuthor, "");
            replyToAuthor = Objects.requireNonNullElse(replyToAuthor, "");
            commentAuthor = Objects.requireNonNullElse(commentAuthor, "");
            parentStatus = Objects.requireNonNullElse(parentStatus, "");
        }

        /** Returns the context of a like of a post, or of a top-level comment. */
        public static Context ofPost(String postAuthor) {
            return new Context(postAuthor, "", "", "", "");
        }
    }

    /** @throws IllegalArgumentException if the shard, the weight, the kind or the rank is out of range */
    public RegisterChange {
        if (shard < 0
                || weight < 0
                || weight > LwwRegister.WEIGHT_MAX
                || kind < 0
                || kind >= LwwRegister.KINDS
                || content.rank < Body.UNRANKED) {
            throw new IllegalArgumentException("the shard, weight, kind or rank of a change is out of range");
        }
    }

    public boolean present() {
        return weight > 0;
    }

    /** Returns whether the register has a valid body, if it needs one. A malformed change is omitted from dumps. */
    public boolean isWellFormed() {
        return !present() || key.subject().relation().payload() != Relation.Payload.BODY || !content.value.isEmpty();
    }

    /**
     * Orders by rank and then by version, like {@link LwwRegister#winsOver}. Only the branches of a forked log can
     * tie, and a fork makes the consumer export again.
     */
    public boolean winsOver(RegisterChange other) {
        return content.rank != other.content.rank ? content.rank > other.content.rank : version.isAfter(other.version);
    }
}

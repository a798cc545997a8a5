package dev.likewise.crdt;

/**
 * One line of {@code GET /v1/changes} or {@code GET /v1/export}: a register without its credits. Of two changes with
 * the same key, a consumer keeps the one that {@linkplain #winsOver wins}, so reordering and duplicates are harmless
 * (ADR 0035).
 *
 * @param id the position of the write in its origin's delta log, which is the same on every node; empty in an export
 * @param weight 0 if the register is absent, the number of likes for a base count, and otherwise 1
 * @param kind the reaction of a like, or the status of a comment
 * @param since when the user liked the post; a repeated like does not change it
 * @param author for a like, the author of the post; empty if unknown
 */
public record RegisterChange(
        String id,
        int shard,
        RegisterKey key,
        int weight,
        int kind,
        Body body,
        HybridTimestamp since,
        Stamp version,
        String author) {
    /** @throws IllegalArgumentException if the shard, the weight or the kind is out of range */
    public RegisterChange {
        if (shard < 0 || weight < 0 || weight > LwwRegister.WEIGHT_MAX || kind < 0 || kind >= LwwRegister.KINDS) {
            throw new IllegalArgumentException("the shard, the weight or the kind of a change is out of range");
        }
    }

    /** Returns the change that describes a register. */
    public static RegisterChange of(String id, int shard, RegisterKey key, LwwRegister register, String author) {
        return new RegisterChange(
                id,
                shard,
                key,
                register.weight(),
                register.kind(),
                register.body(),
                register.since(),
                register.stamp(),
                author);
    }

    public RegisterChange withAuthor(String other) {
        return new RegisterChange(id, shard, key, weight, kind, body, since, version, other);
    }

    public boolean present() {
        return weight > 0;
    }

    /** Returns whether the key and body are valid for their relation. A malformed change is omitted from dumps. */
    public boolean isWellFormed() {
        if (!present()) {
            return true;
        }
        try {
            if (key.subject().relation().holdsComments()) {
                var unused = Comment.of(kind, body);
            }
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * Orders by rank and then by version, like {@link LwwRegister#winsOver}. Only the branches of a forked log can
     * tie, and a fork makes the consumer export again.
     */
    public boolean winsOver(RegisterChange other) {
        return body.rank() != other.body.rank() ? body.rank() > other.body.rank() : version.isAfter(other.version);
    }
}

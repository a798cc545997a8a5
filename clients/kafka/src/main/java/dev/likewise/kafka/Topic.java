package dev.likewise.kafka;

/** The topics, which {@code docs/reference/kafka.md} describes. */
public enum Topic {
    /** The connector's output. It cannot be compacted, because the last record for a key need not be the winner. */
    CHANGES("changes", false),
    DEAD_LETTERS("dead-letters", false),
    EVENTS("events", false),
    STATE("state", true),
    RELATION_EVENTS("relations.events", false),
    RELATION_STATE("relations.state", true),
    COMMENT_EVENTS("comments.events", false),
    COMMENT_STATE("comments.state", true),
    COUNTS("counts", true),
    HOURLY("hourly", true),
    AUTHORS("authors", true),
    NOTIFICATIONS("notifications", false);

    private final String suffix;
    private final boolean isCompacted;

    Topic(String suffix, boolean isCompacted) {
        this.suffix = suffix;
        this.isCompacted = isCompacted;
    }

    public String withPrefix(String prefix) {
        return prefix + "." + suffix;
    }

    public boolean isCompacted() {
        return isCompacted;
    }
}

package dev.likewise.node.feature.comments;

/** The events in a comment's life that this node counts in its metrics. */
public enum CommentEvent {
    ADDED,
    EDITED,
    DELETED,
    /** A moderator set a status other than deleted. */
    MODERATED,
    REPORTED,
    APPEALED,
    /** The comment was held because its text has appeared under many posts. */
    DUPLICATE,
    /** The comment was rejected by the post's settings or a ban. */
    CLOSED
}

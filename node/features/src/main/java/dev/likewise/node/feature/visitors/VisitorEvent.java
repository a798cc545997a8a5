package dev.likewise.node.feature.visitors;

/** The events that {@code likewise_visitors_total} counts. */
public enum VisitorEvent {
    /** A browser was issued a new identity. */
    NEW,
    /** A visitor's token was renewed. */
    RENEWED,
    /** A browser was asked for a proof of work. */
    CHALLENGED,
    /** An account adopted a visitor's likes. */
    ADOPTED,
    /** An account tried to adopt a visitor that another account had already adopted. */
    ALREADY_ADOPTED
}

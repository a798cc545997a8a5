package dev.likewise.node.config;

/**
 * What all nodes, and the gateways that have a setting, must have in common. Clients choose the process that they call,
 * so a rule that one of them lacks has a loophole. {@link SharedSettings} derives the comparison.
 */
enum Agreement {
    /** Each process may have its own value. */
    LOCAL,
    /** The value. A difference is only reported, so that the setting can change in a rolling restart. */
    VALUE,
    /** Like {@link #VALUE}, but only whether there is one. */
    PRESENCE,
    /** Like {@link #VALUE}, for the content of a file, among the processes that have one. */
    CONTENT,
    /** Like {@link #VALUE}, but two nodes that differ do not link. */
    HANDSHAKE,
    /** Like {@link #HANDSHAKE} for each position that both lists have, and otherwise like {@link #VALUE}. */
    ORDER
}

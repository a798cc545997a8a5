package dev.likewise.node.budget;

import java.util.Locale;

/** The resources that a client can consume on a node or gateway. */
public enum Resource {
    /** Open connections of the public port and the Redis port. */
    CONNECTIONS("open connections", "connections-max"),
    /** Bytes of incomplete messages, and of the requests that are pending or whose response is a stream. */
    REQUEST_BYTES("memory for pending requests", "memory-budget and the heap size"),
    /** Bytes of request bodies, both as received and decompressed, and of Redis commands. */
    BODY_BYTES("memory for request bodies", "memory-budget and the heap size"),
    /** Bytes that wait for a client to read them. */
    RESPONSE_BYTES("memory for unsent responses", "memory-budget and the heap size"),
    /** Subscriptions to posts. A post with two subscribers counts twice. */
    SUBSCRIPTIONS("subscriptions to live counts", "the heap size"),
    /** Open streams of the change feed. */
    CHANGE_STREAMS("streams of changes", "the number of nodes"),
    /** Bytes of the views that have not been written yet. */
    VIEW_BYTES("memory for unwritten views", "memory-budget and the heap size"),
    /** Disk reads and decompressions that wait for a read thread. */
    QUEUED_READS("queued reads", "the speed of the disk"),
    /** Bytes of the reads on a gateway that wait for a cell. */
    WAITING_READ_BYTES("memory for reads that wait for cells", "memory-budget and the heap size"),
    /** New tokens that wait for their signature check. */
    QUEUED_TOKEN_CHECKS("queued token checks", "the number of processors"),
    /** Tokens with an unknown key that wait for the identity provider's keys. */
    TOKENS_AWAITING_KEYS("tokens with an unknown key", "the speed of the identity provider"),
    /** Calls of the filter hook that wait for their verdict. */
    FILTER_CALLS("open calls of the filter hook", "the speed of filter-url"),
    /** The CPU time of the event loops, which {@link CpuBudget} divides among the addresses. */
    EVENT_LOOP_TIME("CPU time", "the number of processors");

    private final String description;
    private final String setting;

    Resource(String description, String setting) {
        this.description = description;
        this.setting = setting;
    }

    /**
     * Returns the usage above which shares apply. Every connection and subscription can be evicted, so these need no
     * reserve for newcomers. Other resources may be held by running requests, so half of them is kept in reserve.
     */
    long scarceAbove(long limit) {
        return this == CONNECTIONS || this == SUBSCRIPTIONS ? limit : limit / 2;
    }

    /** The value of the label {@code resource} in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A noun phrase for messages. */
    public String description() {
        return description;
    }

    /** Returns the setting, or other factor, that an operator raises to provide more of the resource. */
    public String setting() {
        return setting;
    }
}

package dev.likewise.replication.region;

import java.util.Locale;

/** Which disks have a tap at the time of its answer. */
public enum Durability {
    /** The disk of the node that took the tap. */
    NODE,
    /** Also the disk of another node of the region. */
    REGION;

    private final String label = name().toLowerCase(Locale.ROOT);

    /** The word in answers, settings and metrics. */
    public String label() {
        return label;
    }
}

package dev.likewise.replication.region;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.DurabilityLevel;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Which disks hold a write when it is acknowledged, from the weakest guarantee to the strongest. As a value of the
 * setting {@code acks}, a {@linkplain #isStrict strict} level fails a write rather than acknowledging it with a weaker
 * one.
 */
public enum Durability {
    /** The disk of the node that accepted the write. */
    NODE(DurabilityLevel.DURABILITY_LEVEL_NODE),
    /** Also the disk of another node of the region. */
    REGION(DurabilityLevel.DURABILITY_LEVEL_REGION),
    /** Also the disk of another node, in any region. */
    TWO_NODES(DurabilityLevel.DURABILITY_LEVEL_TWO_NODES),
    /** Also the disk of a node in another region. */
    TWO_REGIONS(DurabilityLevel.DURABILITY_LEVEL_TWO_REGIONS);

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final DurabilityLevel level;

    Durability(DurabilityLevel level) {
        this.level = level;
    }

    /** Decodes the result of {@link #toWire}. An unknown level of a newer version reads as {@link #NODE}. */
    public static Durability of(DurabilityLevel level) {
        return switch (level) {
            case DURABILITY_LEVEL_NODE, UNRECOGNIZED -> NODE;
            case DURABILITY_LEVEL_REGION -> REGION;
            case DURABILITY_LEVEL_TWO_NODES -> TWO_NODES;
            case DURABILITY_LEVEL_TWO_REGIONS -> TWO_REGIONS;
        };
    }

    /** Returns the level with a {@link #label}, or {@link #NODE} if this version has none. */
    public static Durability ofLabel(String label) {
        return Stream.of(values())
                .filter(each -> each.label.equals(label))
                .findFirst()
                .orElse(NODE);
    }

    public DurabilityLevel toWire() {
        return level;
    }

    /** Returns the name used in responses, settings and metrics. */
    public String label() {
        return label;
    }

    /** Returns whether a write requires a second copy. */
    public boolean isStrict() {
        return this == TWO_NODES || this == TWO_REGIONS;
    }

    public boolean isWeakerThan(Durability other) {
        return compareTo(other) < 0;
    }

    /** Returns whether this level is strict, and a peer's disk can hold the second copy of a replica's writes. */
    boolean acceptsCopyAt(ReplicaId peer, ReplicaId replica) {
        return this == TWO_NODES || (this == TWO_REGIONS && !peer.isSiblingOf(replica));
    }
}

package dev.likewise.client;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonProperty;

/** What a write survives at the time of its response. The nodes' setting {@code acks} determines it. */
public enum Durability {
    /** It is on one disk, and survives a crash or a power loss. Also stands for a level that this client does not know. */
    @JsonEnumDefaultValue
    NODE,
    /** It is on two disks in the region, and survives the loss of either. */
    REGION,
    /** It is on the disks of two nodes, and survives the loss of either. */
    @JsonProperty("two-nodes")
    TWO_NODES,
    /** It is on disks in two regions, and survives the loss of either region. */
    @JsonProperty("two-regions")
    TWO_REGIONS
}

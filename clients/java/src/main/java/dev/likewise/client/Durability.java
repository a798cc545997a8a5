package dev.likewise.client;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;

/** What a write survives at the time of its response. Other regions receive it asynchronously. */
public enum Durability {
    /** It is on one disk, and survives a crash or a power loss. Also stands for a level that this client does not know. */
    @JsonEnumDefaultValue
    NODE,
    /** It is on two disks in the region, and survives the loss of either. */
    REGION
}

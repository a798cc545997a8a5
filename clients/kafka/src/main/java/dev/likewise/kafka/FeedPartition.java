package dev.likewise.kafka;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.UserRange;

/** A part of the change feed that has its own cursor and its own exports. */
public record FeedPartition(UserRange users, ShardSlice slice) {
    /** Parses the output of {@link #toString}, such as {@code 00000000-7fffffff:0/4}. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static FeedPartition parse(String text) {
        int colon = text.indexOf(':');
        return new FeedPartition(
                UserRange.parse(text.substring(0, Math.max(0, colon))), ShardSlice.parse(text.substring(colon + 1)));
    }

    public boolean contains(Register register) {
        return slice.contains(register.shard()) && users.contains(register.key());
    }

    @JsonValue
    @Override
    public String toString() {
        return users + ":" + slice;
    }
}

package dev.likewise.kafka;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.UserRange;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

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

    /** Returns whether the parts have all users in all slices, for any one number of slices. */
    public static boolean coverEverything(Collection<FeedPartition> parts) {
        return parts.stream()
                .map(part -> part.slice().count())
                .distinct()
                .anyMatch(count -> IntStream.range(0, count)
                        .allMatch(index -> coverAllUsers(parts.stream()
                                .filter(part -> part.slice().equals(new ShardSlice(index, count)))
                                .map(FeedPartition::users)
                                .sorted(Comparator.comparingLong(UserRange::from))
                                .toList())));
    }

    private static boolean coverAllUsers(List<UserRange> ascending) {
        long end = 0;
        for (UserRange users : ascending) {
            end = users.from() <= end ? Math.max(end, users.to()) : end;
        }
        return end == UserRange.POSITIONS;
    }

    @JsonValue
    @Override
    public String toString() {
        return users + ":" + slice;
    }
}

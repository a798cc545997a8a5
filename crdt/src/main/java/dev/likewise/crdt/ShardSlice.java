package dev.likewise.crdt;

/**
 * Every {@code count}-th shard, so that several consumers can share a change feed. A slice is not a contiguous range,
 * because the likes of one post are spread over consecutive shards. It is empty if its index is beyond the last shard.
 *
 * @param index the first shard, from 0 to below {@code count}
 * @param count the number of slices, from 1 to {@link ShardPlacement#MAX_SHARDS}
 */
public record ShardSlice(int index, int count) {
    /** All shards. */
    public static final ShardSlice ALL = new ShardSlice(0, 1);

    public ShardSlice {
        if (index < 0 || index >= count || count > ShardPlacement.MAX_SHARDS) {
            throw invalid();
        }
    }

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if it is not a slice
     */
    public static ShardSlice parse(String text) {
        if (!text.matches("[0-9]{1,4}/[0-9]{1,4}")) {
            throw invalid();
        }
        String[] numbers = text.split("/");
        return new ShardSlice(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
    }

    private static IllegalArgumentException invalid() {
        return new IllegalArgumentException("slice: invalid (expected: INDEX/COUNT such as 0/4, with an index below"
                + " the count and a count up to " + ShardPlacement.MAX_SHARDS + ")");
    }

    public boolean contains(int shard) {
        return shard % count == index;
    }

    @Override
    public String toString() {
        return index + "/" + count;
    }
}

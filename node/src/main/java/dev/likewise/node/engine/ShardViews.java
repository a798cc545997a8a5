package dev.likewise.node.engine;

import dev.likewise.replication.replica.ShardView;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/** The durable views of all shards. Safe for all threads; never blocks. */
final class ShardViews {
    private final AtomicReferenceArray<ShardView> views;
    private volatile Runnable joined;

    ShardViews(int shards) {
        views = new AtomicReferenceArray<>(shards);
    }

    int size() {
        return views.length();
    }

    /** Publishes a view; its content is durable. */
    void publish(ShardView view) {
        views.set(view.shard(), view);
    }

    /** The newest views, by shard number. */
    List<ShardView> all() {
        return IntStream.range(0, size()).mapToObj(views::get).toList();
    }

    /** Whether all shards have published a view. */
    boolean complete() {
        return IntStream.range(0, size()).allMatch(shard -> views.get(shard) != null);
    }

    /**
     * Sets what {@link #checkJoined} calls, once, when each shard of an empty node has its first snapshot, or knows that no peer
     * has one.
     */
    void whenJoined(Runnable action) {
        joined = action;
    }

    /** Checks whether the node has joined. Only the sync stage, after it published views. */
    void checkJoined() {
        Runnable action = joined;
        if (action != null && all().stream().noneMatch(ShardView::pending)) {
            action.run();
            joined = null;
        }
    }
}

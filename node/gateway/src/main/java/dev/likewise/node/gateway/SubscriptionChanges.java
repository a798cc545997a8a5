package dev.likewise.node.gateway;

import dev.likewise.replication.proto.SubscriptionChange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The subscription changes that have not been sent to a cell yet. A topic has at most one entry, and none if its
 * changes cancel out. The size is therefore bounded by the number of subscriptions, however fast clients change them.
 * Not thread-safe.
 */
final class SubscriptionChanges {
    private enum Change {
        ADD,
        REMOVE,
        /** The cell still has the subscription, but must push the current value, which the gateway has discarded. */
        RENEW
    }

    private final Map<Interest, Change> changes = new LinkedHashMap<>();

    /** Calls for one topic must alternate with {@link #unsubscribe}. */
    void subscribe(Interest interest) {
        changes.merge(interest, Change.ADD, (removal, added) -> Change.RENEW);
    }

    void unsubscribe(Interest interest) {
        changes.compute(interest, (same, unsent) -> unsent == Change.ADD ? null : Change.REMOVE);
    }

    boolean isEmpty() {
        return changes.isEmpty();
    }

    /** Removes and returns the oldest changes. */
    List<SubscriptionChange> take(int max) {
        List<SubscriptionChange> taken = new ArrayList<>();
        Iterator<Map.Entry<Interest, Change>> oldest = changes.entrySet().iterator();
        while (oldest.hasNext() && taken.size() < max) {
            Map.Entry<Interest, Change> change = oldest.next();
            taken.add(SubscriptionChange.newBuilder()
                    .setTopic(change.getKey().topic().name())
                    .setId(change.getKey().id())
                    .setSubscribed(change.getValue() != Change.REMOVE)
                    .build());
            oldest.remove();
        }
        return taken;
    }
}

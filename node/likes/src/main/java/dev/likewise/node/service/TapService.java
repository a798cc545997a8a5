package dev.likewise.node.service;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.http.server.KeyedLock;
import dev.likewise.node.http.server.Request;
import java.util.List;

/**
 * The entry point for an end user's tap, over HTTP or a WebSocket. It admits the tap and then executes it. Thread-safe.
 */
public final class TapService {
    private final WriteSubmitter writes;
    private final Admission admission;
    private final Followers followers;
    private final TapExecutor executor;

    /** Serializes the taps on a register, so that a removal cannot overtake an addition that waits for a check. */
    private final KeyedLock<RegisterKey> order = new KeyedLock<>();

    TapService(WriteSubmitter writes, Admission admission, Followers followers, TapExecutor executor) {
        this.followers = followers;
        this.writes = writes;
        this.admission = admission;
        this.executor = executor;
    }

    /**
     * Admits a tap and executes it. Never blocks.
     *
     * @param request the request that carries the tap, or that opened its WebSocket
     * @throws ServiceException if the tap is rejected immediately, in which case the callback is not called
     */
    public void submit(Request request, TapRequest tap, TapCallback callback) {
        writes.requireInThisCell(tap.key());
        if (admission.delaysLikes() || followers.guards(tap.key().subject())) {
            order.acquire(tap.key(), release -> {
                // Release on the event loop, so that a long queue of rejections does not unwind recursively.
                TapCallback releasing =
                        callback.releasing(() -> callback.executor().execute(release));
                releasing.guard(() -> admitAndExecute(request, tap, releasing));
            });
        } else {
            admitAndExecute(request, tap, callback);
        }
    }

    private void admitAndExecute(Request request, TapRequest tap, TapCallback callback) {
        admission.admitTap(request, tap, callback, () -> {
            if (tap.like() && followers.guards(tap.key().subject())) {
                // A blocked user gets the truthful response to a removal, and no error that would name the block.
                TapRequest removal = TapRequest.plain(tap.key(), false, tap.age());
                followers.admit(
                        List.of(tap.key()),
                        callback,
                        admitted -> executor.execute(admitted.isEmpty() ? removal : tap, callback));
            } else {
                executor.execute(tap, callback);
            }
        });
    }
}

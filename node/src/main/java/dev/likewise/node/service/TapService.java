package dev.likewise.node.service;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.http.server.KeyedLock;
import dev.likewise.node.http.server.Request;

/**
 * The entry point for an end user's tap, over HTTP or a WebSocket. It admits the tap and then executes it. Thread-safe.
 */
public final class TapService {
    private final WriteSubmitter writes;
    private final Admission admission;
    private final TapExecutor executor;

    /**
     * Serializes the taps on each register while the filter hook is in use, so that an unlike cannot overtake a like
     * that is waiting for its verdict.
     */
    private final KeyedLock<RegisterKey> filterLock = new KeyedLock<>();

    TapService(WriteSubmitter writes, Admission admission, TapExecutor executor) {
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
        if (admission.delaysLikes()) {
            filterLock.acquire(tap.key(), release -> {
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
        admission.admitTap(request, tap, callback, () -> executor.execute(tap, callback));
    }
}

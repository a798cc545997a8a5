package dev.likewise.node.http.likes;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.Request;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Receipt;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Writes the registers that are no likes: settings, comments, saves. They go the way of a tap from the mailbox on, at
 * the node that has the request. Safe for all threads; never blocks.
 */
public final class RegisterWriter {
    private final TapService taps;
    private final Admission admission;

    /**
     * One write of one register.
     *
     * @param change makes the register; empty for a plain "present" or "absent"
     * @param receipt is stored with the register
     */
    public record Write(RegisterKey key, boolean present, Optional<Change> change, Optional<Receipt> receipt) {
        /** Makes a register present or absent. */
        public static Write set(RegisterKey key, boolean present) {
            return new Write(key, present, Optional.empty(), Optional.empty());
        }

        /** Makes a register present, with a body. */
        public static Write put(RegisterKey key, Body body) {
            return change(key, CountingRule.put(0, body));
        }

        /** Lets a change decide, when the writer has the old register. */
        public static Write change(RegisterKey key, Change change) {
            return new Write(key, true, Optional.of(change), Optional.empty());
        }
    }

    RegisterWriter(TapService taps, Admission admission) {
        this.taps = taps;
        this.admission = admission;
    }

    /**
     * Takes the writes through {@link Admission}, and then makes them one after the other: each is durable before the
     * next begins. If one write fails, the asker gets a problem, and the earlier writes stay. The client repairs that by
     * sending the request again.
     *
     * @param writes at least one
     * @param then gets the result of the last write, on the asker's executor
     */
    public void write(Request request, Awaiting asker, List<Write> writes, Consumer<TapResult> then) {
        Age age = new Age(0, request.readAfter(), System.nanoTime());
        admission.admitWrites(request, writes, asker, () -> submit(age, asker, writes, then));
    }

    /** As {@link #write(Request, Awaiting, List, Consumer)}, when the node itself has made the request wait. */
    public void writeNow(Request request, Awaiting asker, List<Write> writes, Consumer<TapResult> then) {
        admission.admitWrites(request, writes, asker, () -> submit(Age.now(), asker, writes, then));
    }

    private void submit(Age age, Awaiting asker, List<Write> writes, Consumer<TapResult> then) {
        Write first = writes.get(0);
        taps.submit(new PendingTap(TapRequest.plain(first.key(), first.present(), age), first.change()) {
            @Override
            public Executor executor() {
                return asker.executor();
            }

            @Override
            public Optional<Receipt> receipt(TapResult result) {
                return first.receipt();
            }

            @Override
            public void complete(TapResult result, Durability durability) {
                asker.guard(() -> {
                    if (result.kind() == TapResult.Kind.CLOCK_REFUSED) {
                        throw TapService.clockRefused();
                    }
                    if (writes.size() == 1) {
                        then.accept(result);
                    } else {
                        submit(Age.now(), asker, writes.subList(1, writes.size()), then);
                    }
                });
            }

            @Override
            public void fail(String reason) {
                asker.refuse(TapService.unknown(reason));
            }
        });
    }
}

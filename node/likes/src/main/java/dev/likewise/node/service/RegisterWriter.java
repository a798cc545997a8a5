package dev.likewise.node.service;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.http.server.Request;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes registers other than likes, such as settings and comments. From the mailbox on, these writes take the
 * same path as a tap, but they are not forwarded to a home node. Thread-safe; never blocks.
 */
public final class RegisterWriter {
    private final WriteSubmitter submitter;
    private final Admission admission;

    /**
     * A write to one register.
     *
     * @param change computes the new register; if empty, the register simply becomes present or absent
     * @param idempotencyRecord stored atomically with the register
     * @param awaitsAllWrites see {@link PendingWrite#awaitsAllWrites}
     */
    public record RegisterUpdate(
            RegisterKey key,
            boolean present,
            Optional<RegisterMutator> change,
            Optional<IdempotencyRecord> idempotencyRecord,
            boolean awaitsAllWrites) {
        /** Returns an update that makes a register present or absent. */
        public static RegisterUpdate set(RegisterKey key, boolean present) {
            return new RegisterUpdate(key, present, Optional.empty(), Optional.empty(), false);
        }

        /** Returns an update that makes a register present with the given body. */
        public static RegisterUpdate put(RegisterKey key, Body body) {
            return change(key, CountingRule.put(0, body));
        }

        /** Returns an update that the shard's writer computes from the old register. */
        public static RegisterUpdate change(RegisterKey key, RegisterMutator change) {
            return new RegisterUpdate(key, true, Optional.of(change), Optional.empty(), false);
        }

        /** Returns this update with an idempotency record, if one is given. */
        public RegisterUpdate with(Optional<IdempotencyRecord> other) {
            return new RegisterUpdate(key, present, change, other, awaitsAllWrites);
        }

        /** Returns this update with {@link #awaitsAllWrites} set. */
        public RegisterUpdate afterAllWrites() {
            return new RegisterUpdate(key, present, change, idempotencyRecord, true);
        }

        /** Returns the write that applies this update. */
        public PendingWrite toWrite(Age age) {
            PendingWrite write = change.map(mutator -> PendingWrite.of(key, mutator, age))
                    .orElseGet(() -> PendingWrite.of(TapRequest.plain(key, present, age)))
                    .withIdempotencyRecord(result -> idempotencyRecord);
            return awaitsAllWrites ? write.afterAllWrites() : write;
        }
    }

    public RegisterWriter(WriteSubmitter submitter, Admission admission) {
        this.submitter = submitter;
        this.admission = admission;
    }

    /**
     * Passes the writes through {@link Admission} and then applies them in order, each one durable before the next
     * begins. If one fails, the requester receives an error and the earlier writes remain; the client completes them by
     * retrying the request.
     *
     * @param writes at least one
     * @param onDurable receives the result of the last write, on the requester's executor
     */
    public void write(
            Request request, Requester requester, List<RegisterUpdate> writes, Consumer<WriteResult> onDurable) {
        admission.admitWrites(
                request, writes, requester, () -> submit(request.arrival(), requester, writes, onDurable));
    }

    /**
     * Like {@link #write}, but the age of the writes starts now. Use it when the node itself has delayed the request.
     */
    public void writeNow(
            Request request, Requester requester, List<RegisterUpdate> writes, Consumer<WriteResult> onResult) {
        admission.admitWrites(request, writes, requester, () -> submit(Age.now(), requester, writes, onResult));
    }

    private void submit(Age age, Requester requester, List<RegisterUpdate> writes, Consumer<WriteResult> onResult) {
        submitter.submit(writes.get(0).toWrite(age).replyTo(requester, (result, durability) -> {
            if (writes.size() == 1) {
                onResult.accept(result);
            } else {
                submit(Age.now(), requester, writes.subList(1, writes.size()), onResult);
            }
        }));
    }
}

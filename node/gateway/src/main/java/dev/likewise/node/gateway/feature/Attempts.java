package dev.likewise.node.gateway.feature;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.feature.comments.AssumedReads;
import dev.likewise.node.feature.comments.CommentLimits;
import dev.likewise.node.gateway.RemoteRegisters;
import dev.likewise.replication.proto.Assumptions;
import dev.likewise.replication.proto.Attempt;
import dev.likewise.replication.proto.CommentCharge;
import dev.likewise.replication.proto.ForwardedReadResponse;
import dev.likewise.replication.proto.RemoteRegister;
import dev.likewise.replication.wire.CellFrames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The gateway's side of one request that a node executes with {@link AssumedReads}. It reads the registers that the
 * node has assumed, and repeats the request until all assumptions of a response hold (ADR 0037). It does no I/O
 * itself, so the simulator runs it too. Its steps run one at a time.
 */
public final class Attempts {
    /** Only concurrent writes make a request need more than five. */
    private static final int ATTEMPTS_MAX = 12;

    private final Function<Attempt, CompletableFuture<ForwardedReadResponse>> node;
    private final Function<List<RegisterKey>, CompletableFuture<Map<RegisterKey, LwwRegister>>> registers;
    private final Function<CommentCharge, CompletableFuture<Boolean>> limits;
    private final Attempt.Builder attempt = Attempt.newBuilder();

    /**
     * @param node sends the request to its cell
     * @param registers see {@link RemoteRegisters#read}
     * @param limits see {@link CommentLimits#charge}
     */
    public Attempts(
            Function<Attempt, CompletableFuture<ForwardedReadResponse>> node,
            Function<List<RegisterKey>, CompletableFuture<Map<RegisterKey, LwwRegister>>> registers,
            Function<CommentCharge, CompletableFuture<Boolean>> limits) {
        this.node = node;
        this.registers = registers;
        this.limits = limits;
    }

    /** Returns the first valid response, or fails as one of the steps does. */
    public CompletableFuture<ForwardedReadResponse> run() {
        if (attempt.getNumber() == ATTEMPTS_MAX) {
            return CompletableFuture.failedFuture(
                    new ServiceException(ErrorCode.OVERLOADED, "the discussion and its blocks keep changing"));
        }
        return node.apply(attempt.setNumber(attempt.getNumber() + 1).build())
                .thenCompose(response ->
                        response.hasAssumptions() ? verify(response) : CompletableFuture.completedFuture(response));
    }

    private CompletableFuture<ForwardedReadResponse> verify(ForwardedReadResponse response) {
        Assumptions assumed = response.getAssumptions();
        List<RegisterKey> keys =
                assumed.getKeysList().stream().map(CellFrames::key).toList();
        return registers.apply(keys).thenCompose(found -> {
            boolean holds = keys.stream()
                    .allMatch(key -> found.containsKey(key) && !found.get(key).present());
            if (holds && !assumed.getIncomplete()) {
                return CompletableFuture.completedFuture(response);
            }
            for (int i = 0; i < keys.size(); i++) {
                RemoteRegister.Builder known = attempt.addKnownBuilder().setKey(assumed.getKeys(i));
                Optional.ofNullable(found.get(keys.get(i)))
                        .map(CellFrames::bytes)
                        .ifPresent(known::setRegister);
            }
            return holds && assumed.hasCharge() ? admit(assumed.getCharge()) : run();
        });
    }

    private CompletableFuture<ForwardedReadResponse> admit(CommentCharge charge) {
        return limits.apply(charge).thenCompose(isDuplicate -> {
            attempt.setAdmitted(charge.toBuilder().clearText()).setDuplicate(isDuplicate);
            return run();
        });
    }
}

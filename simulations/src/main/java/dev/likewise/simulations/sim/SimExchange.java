package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.feature.comments.AssumedReads;
import dev.likewise.node.gateway.feature.Attempts;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.replication.proto.Assumptions;
import dev.likewise.replication.proto.Attempt;
import dev.likewise.replication.proto.CommentCharge;
import dev.likewise.replication.proto.ForwardedReadResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One request through a gateway to the cell of a post or a user. The production {@link Attempts} and {@link
 * AssumedReads} resolve the registers of other cells, and this class replaces the HTTP layer around them.
 *
 * @param <T> what the route computes from its reads: a response, or the writes to make
 */
final class SimExchange<T> {
    private final World world;
    private final SimGateway gateway;
    private final String owner;
    private final Function<RegisterReader, T> route;
    private final Optional<BiConsumer<SimProcess, T>> write;

    /** The result of the latest attempt, which is the only one that a gateway may use. */
    private T result;

    /** @param write runs in the attempt that is admitted and assumes nothing; empty for a read */
    SimExchange(
            World world,
            SimGateway gateway,
            String owner,
            Function<RegisterReader, T> route,
            Optional<BiConsumer<SimProcess, T>> write) {
        this.world = world;
        this.gateway = gateway;
        this.owner = owner;
        this.route = route;
        this.write = write;
    }

    /** Returns the result, or fails with a {@link ServiceException}. */
    CompletableFuture<T> run() {
        Attempts attempts = new Attempts(this::send, this::fetch, charge -> CompletableFuture.completedFuture(false));
        return reportingBugs(world, attempts.run().thenApply(response -> result));
    }

    /** Ends the schedule if a future fails with anything but a rejection, which it would otherwise swallow. */
    static <T> CompletableFuture<T> reportingBugs(World world, CompletableFuture<T> future) {
        return future.whenComplete((value, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause != null && !(cause instanceof ServiceException)) {
                world.time.after(0, () -> {
                    throw cause instanceof RuntimeException thrown ? thrown : new IllegalStateException(cause);
                });
            }
        });
    }

    private CompletableFuture<ForwardedReadResponse> send(Attempt attempt) {
        return gateway.map().isComplete()
                ? gateway.call(gateway.map().cellOf(UserRange.positionOf(owner)), node -> execute(node, attempt))
                : CompletableFuture.failedFuture(new ServiceException(ErrorCode.NOT_READABLE, "no cell map yet"));
    }

    private ForwardedReadResponse execute(SimProcess process, Attempt attempt) {
        AssumedReads reads = new AssumedReads(process.reads(), process.cell.range(), attempt);
        try {
            result = route.apply(process.reader().over(reads));
        } catch (ServiceException e) {
            if (!reads.hasAssumed()) {
                throw e;
            }
            return responseWith(reads.assumed().setIncomplete(true));
        }
        if (write.isPresent() && !attempt.hasAdmitted()) {
            Assumptions.Builder wanted = reads.assumed();
            if (!wanted.getIncomplete()) {
                wanted.setCharge(CommentCharge.getDefaultInstance());
            }
            return responseWith(wanted.setIncomplete(true));
        }
        if (reads.hasAssumed()) {
            return responseWith(write.isPresent() ? reads.assumed().setIncomplete(true) : reads.assumed());
        }
        write.ifPresent(commit -> commit.accept(process, result));
        return ForwardedReadResponse.getDefaultInstance();
    }

    private static ForwardedReadResponse responseWith(Assumptions.Builder assumptions) {
        return ForwardedReadResponse.newBuilder().setAssumptions(assumptions).build();
    }

    /** Reads registers from their cells, and omits those whose cell does not respond. */
    private CompletableFuture<Map<RegisterKey, LwwRegister>> fetch(List<RegisterKey> keys) {
        CellMap map = gateway.map();
        Map<RegisterKey, LwwRegister> found = new HashMap<>();
        if (!map.isComplete()) {
            return CompletableFuture.completedFuture(found);
        }
        keys.forEach(key -> world.mutation.unreachableRegister(key).ifPresent(guess -> found.put(key, guess)));
        CompletableFuture<?>[] calls = keys.stream()
                .collect(Collectors.groupingBy(
                        key -> map.cellOf(UserRange.positionOf(key)), LinkedHashMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(own -> gateway.call(own.getKey(), process -> {
                    own.getValue().forEach(key -> found.put(key, process.node.register(key)));
                    return found;
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls).handle((done, rejection) -> found);
    }
}

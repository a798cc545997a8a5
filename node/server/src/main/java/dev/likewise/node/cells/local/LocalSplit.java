package dev.likewise.node.cells.local;

import dev.likewise.node.api.BackdatedWrites.NotWrittenException;
import dev.likewise.node.api.Splits;
import dev.likewise.node.runtime.disk.DroppedWrites;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.cells.Split;
import dev.likewise.replication.cells.SplitProgress;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.store.StoreException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives this node's {@link Split}: polls it while a split runs, and passes it the requests of operators. Thread-safe. */
public final class LocalSplit implements Splits, Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalSplit.class);
    private static final Duration POLL = Duration.ofMillis(50);

    /**
     * How long the new cell's URLs are in the map before that cell receives users. Gateways connect in the meantime, so
     * that no tap has to wait.
     */
    private static final Duration DIAL = Duration.ofSeconds(1);

    private final LocalCell cell;
    private final PeerLinks links;
    private final Durability acks;
    private final BooleanSupplier isRecoveringWrites;
    private final DroppedWrites dropped;
    private final Worker worker;
    private volatile SplitProgress progress = SplitProgress.NONE;

    /** Confined to the thread of the links, on which it is created. */
    private Split split;

    /**
     * @param isRecoveringWrites whether this node is still recovering the writes of a previous incarnation; may block
     */
    public LocalSplit(
            LocalCell cell,
            PeerLinks links,
            Durability acks,
            BooleanSupplier isRecoveringWrites,
            DroppedWrites dropped,
            Supervisor supervisor) {
        this.dropped = dropped;
        this.worker = supervisor.worker("split");
        this.cell = cell;
        this.links = links;
        this.acks = acks;
        this.isRecoveringWrites = isRecoveringWrites;
    }

    /** Call it once the links have started. */
    public void start() {
        Runnable startPolls = worker.repeatOnDemand(POLL, this::poll);
        cell.onChange(startPolls);
        // A restarted node reports the progress of its split without waiting for the first interval.
        worker.execute(this::poll);
        startPolls.run();
    }

    private Split splitOf(Gossip gossip) {
        if (split == null) {
            split = new Split(gossip);
        }
        return split;
    }

    /** Returns false if there is nothing to do until the cell state changes. */
    private boolean poll() {
        boolean recovering = isRecoveringWrites.getAsBoolean();
        SplitProgress next = links.call((gossip, now) -> splitOf(gossip).poll(now, recovering))
                .orElse(progress);
        if (!next.step().equals(progress.step())) {
            LOG.info("Split of cell {}: {}", cell.name(), next.isRunning() ? next.step() : "ended");
        }
        progress = next;
        return next.isRunning();
    }

    @Override
    public SplitProgress progress() {
        return progress;
    }

    @Override
    public CompletionStage<SplitProgress> split(String into, List<String> urls) {
        return request(Duration.ZERO, (own, now) -> {
                    own.requireSecondCopy(into, acks);
                    own.announce(now, into, urls);
                })
                .thenCompose(announced -> announced.isRunning()
                        ? CompletableFuture.completedFuture(announced)
                        : request(DIAL, (own, now) -> own.begin(now, into, urls)));
    }

    @Override
    public CompletionStage<SplitProgress> abort() {
        return request(Duration.ZERO, Split::abort);
    }

    @Override
    public CompletionStage<SavedWrites> recover(boolean allowEmpty) {
        return submit(Duration.ZERO, () -> {
            SavedWrites saved = cell.recover(allowEmpty, dropped);
            poll();
            return saved;
        });
    }

    private CompletionStage<SplitProgress> request(Duration delay, BiConsumer<Split, Now> request) {
        return submit(delay, () -> {
            cell.requireWritable();
            cell.change((gossip, now) -> request.accept(splitOf(gossip), now));
            poll();
            return progress;
        });
    }

    private <T> CompletionStage<T> submit(Duration delay, Supplier<T> request) {
        return worker.submit(delay, response -> {
            try {
                response.complete(request.get());
            } catch (StoreException | UncheckedIOException e) {
                response.completeExceptionally(new NotWrittenException("the store has failed"));
            } catch (NotWrittenException | IllegalStateException | IllegalArgumentException e) {
                response.completeExceptionally(e);
            }
        });
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge(
                        "likewise_split_idle_seconds",
                        "Time since any member made progress in this cell's split; 0 if no split is running.")
                .is(progress.idleSeconds());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        double idle = check.metrics().value("likewise_split_idle_seconds").orElse(0);
        if (idle > Threshold.SPLIT_IDLE_SECONDS.value()) {
            Step status = check.machine().likewise("check what the split is waiting for:", "cells status");
            check.raise(Alert.SPLIT_STUCK, "", List.of(status), check.node(), Formats.duration(idle));
        }
    }

    /** Stops the work, which resumes when the node is restarted. */
    @Override
    public void close() {
        worker.close();
    }
}

package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.Stepper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;

/** An engine on an in-memory store. */
final class EngineFixture implements AutoCloseable {
    static final ReplicaId SELF = ReplicaId.parse("eu/eu-1/a");

    static final Duration PAUSE_THRESHOLD = Duration.ofMinutes(1);

    final ControlledStore.Disk disk = new ControlledStore.Disk();
    /** The engine's monotonic clock. Only tests advance it, so no tick, pause or overload happens by itself. */
    final AtomicLong nanos = new AtomicLong(System.nanoTime());

    final SystemClock clock = new SystemClock(nanos::get);
    final List<ShardSend> sent = new ArrayList<>();
    final ShardPlacement placement;
    final Supervisor supervisor = new Supervisor();
    final AtomicReference<String> quarantined = new AtomicReference<>();
    final Engine engine;
    private final ExecutorService readThreads = supervisor.pool("disk-read", DiskReads.THREADS);

    EngineFixture(EngineSettings settings, ShardPlacement placement, Stepper.Factory steppers) {
        this.placement = placement;
        disk.reads.runOn(readThreads);
        engine = new Engine(
                settings,
                PAUSE_THRESHOLD.toMillis(),
                placement,
                SELF,
                clock,
                steppers,
                new ControlledStore.Source(placement.shards(), disk),
                supervisor);
    }

    /** Returns a running engine that accepts writes, with one writer, small limits and real replicas. */
    static EngineFixture running() {
        return running(SMALL);
    }

    static EngineFixture running(EngineSettings settings) {
        EngineFixture fixture = new EngineFixture(settings, new ShardPlacement(4, 1), replicas());
        fixture.start();
        return fixture;
    }

    /**
     * One writer, 100 writes per mailbox, 50 per step, two steps per sync, and a recovery attempt every
     * 10 ms.
     */
    static final EngineSettings SMALL = new EngineSettings(1, 100, 50, 100, 2, 10);

    /** Long enough that nothing is retransmitted to silent peers during a test, however slow the machine is. */
    private static final ReplicaSettings LONG_TIMEOUTS =
            new ReplicaSettings(500_000, 512 << 10, 256 << 10, 600_000, 600_000, 256 << 10);

    static Stepper.Factory replicas() {
        return Stepper.Factory.replicas(LONG_TIMEOUTS, SELF, () -> StartMode.INITIALIZED);
    }

    void start() {
        engine.start(new EngineListener() {
            @Override
            public void send(List<ShardSend> messages) {
                EngineFixture.this.send(messages);
            }

            @Override
            public void quarantined(String reason) {
                quarantined.set(reason);
            }
        });
        engine.lifecycle().complete(Phase.STARTING);
    }

    private synchronized void send(List<ShardSend> sends) {
        sent.addAll(sends);
    }

    /** Drains on another thread, because the engine's own timeout never expires on this clock. */
    boolean drain() {
        return Awaitility.await().until(() -> engine.drain(1), drained -> true);
    }

    synchronized int sentCount() {
        return sent.size();
    }

    /** Submits a like, which must be accepted. */
    TestTap like(String post, String user) {
        TestTap tap = new TestTap();
        SubmitResult accepted = engine.writes().submit(tap.like(post, user));
        if (accepted != SubmitResult.ACCEPTED) {
            throw new AssertionError(accepted + " " + engine.writes().rejection());
        }
        return tap;
    }

    List<TestTap> likes(String post, int users) {
        List<TestTap> taps = new ArrayList<>();
        for (int i = 0; i < users; i++) {
            taps.add(like(post, "u" + i));
        }
        return taps;
    }

    static void responded(List<TestTap> taps) throws Exception {
        for (TestTap tap : taps) {
            tap.response.get();
        }
    }

    @Override
    public void close() {
        disk.releaseSyncs();
        engine.stop();
        readThreads.shutdown();
    }
}

package dev.likewise.node.testing;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.Features;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.api.Writes;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.feature.trending.HotPosts;
import dev.likewise.node.host.Backend;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.Optional;

/**
 * Serves a no-op node in order to measure the cost of the HTTP layer alone. Another thread completes all waiting taps
 * together. The arguments are the port and the number of event loops.
 */
public final class LoadTarget {
    private LoadTarget() {}

    public static void main(String[] args) throws Exception {
        MemoryNode node = new MemoryNode();
        node.setEntry("hot", new CounterEntry(1_234_567, 0));
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ApiSettings settings = TestSettings.of(
                new InetSocketAddress(loopback, Integer.parseInt(args[0])),
                new InetSocketAddress(loopback, 0),
                Integer.parseInt(args[1]));
        MemoryReplica replica = node.replicas().get(0);
        FakeCell cell = new FakeCell(replica);
        Backend backend = new Backend(
                node,
                replica,
                WriteSubmitter.inCell(new NoOpWrites(), cell),
                new Supervisor(),
                new HttpCounters(),
                RequestObserver.NONE,
                Clock.systemUTC(),
                System::nanoTime);
        FeatureHost running = FeatureHost.start(
                settings,
                backend,
                services -> new Features.OfNode(services, node, cell)
                        .forClients(replica, node, replica, HotPosts.NONE, Optional.empty()));
        System.out.println("ready " + running.httpAddress());
        Thread.currentThread().join();
    }

    /** Returns the same result for every tap. */
    private static final class NoOpWrites implements Writes {
        private static final WriteResult RESULT = new WriteResult(
                WriteResult.Kind.CHANGED,
                new LwwRegister(
                        new Stamp(HybridTimestamp.ofMicros(1_700_000_000_000_000L), MemoryNode.SELF),
                        true,
                        Credits.of(MemoryNode.SELF, 1)),
                LwwRegister.NEVER,
                PnVector.EMPTY.with(MemoryNode.SELF, new CounterEntry(1_234_567, 1)));

        private final BatchingThread thread = new BatchingThread();

        @Override
        public SubmitResult submit(PendingWrite tap) {
            thread.deliver(tap, () -> tap.complete(RESULT, Durability.NODE));
            return SubmitResult.ACCEPTED;
        }

        @Override
        public boolean isAgeKnown(TapRequest.Age age) {
            return true;
        }

        @Override
        public boolean isBusy() {
            return false;
        }

        @Override
        public Optional<String> rejection() {
            return Optional.empty();
        }
    }
}

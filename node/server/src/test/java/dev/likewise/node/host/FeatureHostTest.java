package dev.likewise.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.testing.MemoryNode;
import dev.likewise.node.testing.MemoryReplica;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.node.work.Supervisor;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FeatureHostTest {
    private final MemoryNode node = new MemoryNode();
    private final List<Subject> changes = new ArrayList<>();

    /** Otherwise a client that subscribes as soon as a port opens could miss a change. */
    @Test
    void featuresWatchCountsBeforeAnyPortOpens() throws IOException {
        MemoryReplica replica = node.replicas().get(0);
        Backend backend = new Backend(
                node,
                replica,
                new WriteSubmitter(replica, WriteErrors::overloaded),
                new Supervisor(),
                new HttpCounters(),
                RequestObserver.NONE,
                Clock.systemUTC(),
                System::nanoTime);

        FeatureHost.start(TestSettings.usual(), backend, services -> List.of(new WatchingFeature()))
                .close();

        assertThat(changes).containsExactly(Subject.post("early"));
    }

    private final class WatchingFeature implements Feature, CountWatch {
        /** The host calls this just before it opens the first port. */
        @Override
        public List<RouteSpec> adminRoutes() {
            node.setEntry("early", new CounterEntry(1, 0));
            return List.of();
        }

        @Override
        public Optional<CountWatch> countWatch() {
            return Optional.of(this);
        }

        @Override
        public void changed(Subject subject) {
            changes.add(subject);
        }

        @Override
        public void changed(RegisterKey key, boolean present) {}

        @Override
        public void changedAll() {}
    }
}

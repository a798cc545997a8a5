package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.client.Connector;
import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.consumer.archive.Archiver.Schedule;
import dev.likewise.cli.local.Forum;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.NodeClient;
import dev.likewise.testkit.Waits;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** An archiver on its own thread. A test can inject a fault before and after each of its writes. */
final class RunningArchiver implements AutoCloseable {
    /** Ends the archiver as a kill does: it writes nothing more. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    interface Fault {
        Fault NONE = (name, done) -> {};

        /** @param name of the file; {@code delete} for a deletion */
        void at(String name, boolean done) throws IOException;
    }

    /** Pauses are a tenth as long, so that the tests are quick. */
    private static final Time HASTY = new Time() {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public void pause(Duration duration) {
            Time.SYSTEM.pause(duration.dividedBy(10));
        }
    };

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final Follower follower;
    private final CompletableFuture<Void> running;

    RunningArchiver(ArchiveStorage target, Schedule schedule, Clock clock, Fault fault, Forum node) {
        this(target, schedule, clock, clock, fault, node);
    }

    RunningArchiver(ArchiveStorage target, Schedule schedule, Clock clock, Clock ofStorage, Fault fault, Forum node) {
        NodeClient client =
                Connector.local(Waits.TIMEOUT, line -> {}).node(node.url()).build();
        follower = new Follower(List.of(client), HASTY, meters);
        Archiver archiver = new Archiver(
                new Archive(new Faulty(target, ofStorage, fault)), schedule, follower, clock, HASTY, meters);
        running = CompletableFuture.runAsync(
                () -> {
                    try (client) {
                        archiver.run();
                    } catch (Killed e) {
                        // The test caused this on purpose.
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task, "archiver").start());
    }

    boolean hasEnded() {
        return running.isDone();
    }

    /** The value of a counter or a gauge, by its name after {@code likewise.}. */
    double metric(String name) {
        return meters.get("likewise." + name)
                .meter()
                .measure()
                .iterator()
                .next()
                .getValue();
    }

    /** Stops the archiver as Ctrl-C does, and rethrows any exception that terminated it. */
    @Override
    public void close() {
        follower.stop();
        running.join();
    }

    private record Faulty(ArchiveStorage real, Clock clock, Fault fault) implements ArchiveStorage {
        @Override
        public boolean create(String name, Supplier<InputStream> content, long bytes, String sha256)
                throws IOException {
            fault.at(name, false);
            boolean created = real.create(name, content, bytes, sha256);
            fault.at(name, true);
            return created;
        }

        @Override
        public Optional<InputStream> open(String name) throws IOException {
            return real.open(name);
        }

        @Override
        public Optional<byte[]> read(String name) throws IOException {
            return real.read(name);
        }

        @Override
        public Map<String, Long> sizes(String folder) throws IOException {
            return real.sizes(folder);
        }

        @Override
        public Instant now() {
            return clock.instant();
        }

        @Override
        public List<String> topLevel() throws IOException {
            return real.topLevel();
        }

        @Override
        public void delete(List<String> names) throws IOException {
            fault.at("delete", false);
            real.delete(names);
            fault.at("delete", true);
        }

        @Override
        public void close() {}
    }
}

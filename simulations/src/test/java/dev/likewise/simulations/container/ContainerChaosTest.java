package dev.likewise.simulations.container;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.chaos.Fault;
import dev.likewise.simulations.chaos.Fault.Injected;
import dev.likewise.simulations.chaos.Fault.Target;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.simulations.chaos.Run;
import dev.likewise.simulations.chaos.Run.Plan;
import dev.likewise.simulations.chaos.Workload;
import dev.likewise.simulations.chaos.check.Check;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryFile;
import dev.likewise.simulations.chaos.check.IndexedHistory;
import dev.likewise.simulations.chaos.check.Recorder;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the workloads and checks of {@code likewise chaos} on containers of the image. Regions are disconnected from the
 * wide area network, killed, paused, restarted in turn, and replaced in turn by new containers that keep their volumes.
 */
@Tag("containers")
@Slow
class ContainerChaosTest {
    private static final String IMAGE = System.getProperty("likewise.image");
    private static final int SECONDS = Integer.getInteger("chaos.seconds", 45);
    private static final int PER_SECOND = 50;
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void noGuaranteeIsViolated(@TempDir Path directory, @TempDir Path secrets) throws Exception {
        Path file = directory.resolve("history.jsonl");
        ReentrantLock linkFaultLock = new ReentrantLock();
        try (ContainerCluster cluster = ContainerCluster.start(IMAGE, secrets);
                Recorder recorder = new Recorder(file, Clock.systemUTC().instant())) {
            Plan plan = new Plan("", List.of(Workload.values()), SECONDS, PER_SECOND, SEED, HistoryEvent.Acks.REGION);
            List<Fault> faults = List.of(
                    new Fault("isolate", Target.LINKS, random -> Fault.isolate(cluster, random)),
                    new Fault("kill", Target.NODES, random -> Fault.kill(cluster, random)),
                    new Fault("pause", Target.NODES, random -> Fault.pause(cluster, random)),
                    new Fault("restart", Target.NODES, random -> Fault.rollingRestart(cluster)),
                    new Fault("replace", Target.NODES, random -> replace(cluster, linkFaultLock)));
            new Run(plan, cluster, recorder, new Http(), words -> {}).execute(faults, linkFaultLock);
        }

        IndexedHistory history = new IndexedHistory(HistoryFile.read(file));
        assertThat(HistoryFile.read(file)).anyMatch(HistoryEvent.FaultInjected.class::isInstance);
        assertThat(Check.of(history))
                .extracting(check -> check.evaluate(history))
                .allSatisfy(verdict ->
                        assertThat(verdict.violations()).as(verdict.invariant()).isEmpty())
                .allMatch(verdict -> verdict.observations() > 0);
    }

    /** Not during a link fault, which needs the container of its region. */
    private static Injected replace(ContainerCluster cluster, ReentrantLock linkFaultLock) {
        linkFaultLock.lock();
        try {
            cluster.sites().forEach(ContainerRegion::replace);
        } finally {
            linkFaultLock.unlock();
        }
        return new Injected("all regions in turn", () -> {});
    }
}

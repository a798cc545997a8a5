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
import dev.likewise.simulations.chaos.check.Entry;
import dev.likewise.simulations.chaos.check.HistoryFile;
import dev.likewise.simulations.chaos.check.Observed;
import dev.likewise.simulations.chaos.check.Recorder;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Clock;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The workloads and judges of {@code likewise chaos} on containers of the image: regions are taken off the wide area network,
 * killed, paused, restarted one after the other, and replaced one after the other by new containers that keep their
 * volumes.
 */
@Tag("containers")
@Slow
class ContainerChaosTest {
    private static final String IMAGE = System.getProperty("likewise.image");
    private static final int SECONDS = Integer.getInteger("chaos.seconds", 45);
    private static final int PER_SECOND = 50;
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void noPromiseIsBroken(@TempDir Path directory, @TempDir Path secrets) throws Exception {
        Path file = directory.resolve("history.jsonl");
        ReentrantLock soundLinks = new ReentrantLock();
        try (ContainerCluster cluster = ContainerCluster.start(IMAGE, secrets);
                Recorder recorder = new Recorder(file, Clock.systemUTC().instant())) {
            Plan plan = new Plan("", List.of(Workload.values()), SECONDS, PER_SECOND, SEED);
            List<Fault> faults = List.of(
                    new Fault("isolate", Target.LINKS, random -> Fault.isolate(cluster, random)),
                    new Fault("kill", Target.NODES, random -> Fault.kill(cluster, random)),
                    new Fault("pause", Target.NODES, random -> Fault.pause(cluster, random)),
                    new Fault("restart", Target.NODES, random -> Fault.rollingRestart(cluster)),
                    new Fault("replace", Target.NODES, random -> replace(cluster, soundLinks)));
            new Run(plan, cluster, recorder, new Http(), words -> {}).play(faults, soundLinks);
        }

        Observed history = new Observed(HistoryFile.read(file));
        assertThat(HistoryFile.read(file)).anyMatch(Entry.Fault.class::isInstance);
        assertThat(EnumSet.allOf(Check.class))
                .extracting(check -> check.judge(history))
                .allSatisfy(verdict ->
                        assertThat(verdict.broken()).as(verdict.law()).isEmpty())
                .allMatch(verdict -> verdict.looked() > 0);
    }

    /** Not while a region is off the network, which its new container would join. */
    private static Injected replace(ContainerCluster cluster, ReentrantLock soundLinks) {
        soundLinks.lock();
        try {
            cluster.sites().forEach(region -> region.replace(IMAGE));
        } finally {
            soundLinks.unlock();
        }
        return new Injected("all regions in turn", () -> {});
    }
}

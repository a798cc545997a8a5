package dev.likewise.node.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A tap costs no more than its {@link CostLimits}. See "Costs" in {@code docs/internals/testing.md}. */
@Slow
class CostsTest {
    private static final Properties MEASURED = new Properties();

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void measure(@TempDir Path dir) throws Exception {
        Path log = dir.resolve("log");
        List<String> command = new ArrayList<>(List.of(
                Prerequisites.program("strace", "strace").toString(),
                "--follow-forks",
                "--output=" + dir.resolve(Workloads.TRACE)));
        // The optimizing compiler must stay off, because it removes allocations at an unpredictable time. The number of
        // threads and the size of references must not depend on the machine.
        command.addAll(Jvm.command(
                Workloads.class.getName(),
                "-XX:ActiveProcessorCount=2",
                "-Xmx256m",
                "-Dio.netty.leakDetection.level=disabled"));
        command.add(dir.toString());
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as("the exit code of the workloads").isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            System.out.print(Files.readString(log));
        }
        try (InputStream costs = Files.newInputStream(dir.resolve(Workloads.COSTS))) {
            MEASURED.load(costs);
        }
    }

    @Test
    void noCountIsAboveItsLimit() {
        assertThat(CostLimits.WORKLOADS.stream().flatMap(workload -> aboveLimits(workload, workload).stream()))
                .isEmpty();
    }

    /** The wasteful tap does all its work three times and reads the store, which shows that every meter works. */
    @Test
    void wastefulTapExceedsEachLimitOfASingleTap() {
        assertThat(aboveLimits("wasteful", "single")).hasSameSizeAs(CostLimits.COUNTS);
    }

    /** Prints all counts of a workload, and returns those that are above their limits. */
    private static List<String> aboveLimits(String workload, String limitsOf) {
        List<String> above = new ArrayList<>();
        for (String count : CostLimits.COUNTS) {
            double limit = CostLimits.of(limitsOf, count);
            double measured = Double.parseDouble(MEASURED.getProperty(workload + "." + count));
            String line = String.format(Locale.ROOT, "%-9s %-9s %10.3f (limit: %s)", workload, count, measured, limit);
            System.out.println(line);
            if (measured > limit) {
                above.add(line);
            }
        }
        return above;
    }
}

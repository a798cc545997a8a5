package dev.likewise.simulations.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.chaos.Fault.Injected;
import dev.likewise.simulations.chaos.RunContext.StopSignal;
import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.Recorder;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class NemesisTest {
    @TempDir
    Path directory;

    private final List<String> progress = new ArrayList<>();

    /** Injects one fault, stops the nemesis as soon as the fault is active, and returns the lines of the history. */
    private List<String> play(Fault.Recovery ending) throws Exception {
        StopSignal stop = new StopSignal();
        Fault fault = new Fault("skew", Fault.Target.NODES, Clocks.SKEWED, random -> {
            stop.request();
            return new Injected("us", ending);
        });
        Path file = directory.resolve("history.jsonl");
        try (Recorder recorder = new Recorder(file, Instant.EPOCH)) {
            new Nemesis(List.of(fault), recorder, stop, new ReentrantLock(), new SplittableRandom(1), progress::add)
                    .call();
        }
        return Files.readAllLines(file);
    }

    @Test
    void startAndEndOfAFaultAreReported() throws Exception {
        List<String> lines = play(() -> assertThat(progress).containsExactly("skew us"));

        assertThat(lines).singleElement().asString().contains("\"name\":\"skew\"", "\"clocks\":\"SKEWED\"");
        assertThat(progress).containsExactly("skew us", "skew us is over");
    }

    /** A clock that stays wrong excuses an inaccurate {@code as_of}, so the checks must know about it. */
    @Test
    void faultThatFailsToEndIsRecordedButNotReportedAsEnded() throws Exception {
        List<String> lines = play(() -> {
            throw new IOException("no such process");
        });

        assertThat(lines).hasSize(2);
        assertThat(lines.get(0)).contains("\"entry\":\"FaultInjected\"", "\"clocks\":\"SKEWED\"");
        assertThat(lines.get(1)).contains("\"entry\":\"Anomaly\"", "skew: java.io.IOException: no such process");
        assertThat(progress).containsExactly("skew us");
    }
}

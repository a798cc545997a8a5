package dev.likewise.simulations;

import static dev.likewise.cli.Likewise.command;

import dev.likewise.cli.CommandProvider;
import dev.likewise.simulations.bench.BenchCommand;
import dev.likewise.simulations.chaos.ChaosCommand;
import dev.likewise.simulations.replay.ReplayCommand;
import dev.likewise.simulations.sim.SimCommand;
import java.util.List;
import picocli.CommandLine;

/** The commands that this module adds to {@code likewise} in a checkout. Packages do not contain them. */
public final class TestTools implements CommandProvider {
    @Override
    public List<CommandLine> testCommands() {
        return List.of(
                command(new SimCommand(), "Simulate clusters deterministically and check invariants"),
                command(new ChaosCommand(), "Inject faults into real processes and check the history"),
                command(new BenchCommand(), "Benchmark nodes against Redis and PostgreSQL"),
                command(new ReplayCommand(), "Replay recorded taps and verify the counts"));
    }
}

package dev.likewise.simulations.sim;

import dev.likewise.cli.CommandRun;
import java.util.List;

/** The exit status and the output of one {@code likewise sim}. */
record SimRun(int status, String out, String err) {
    static SimRun of(String arguments) {
        CommandRun run = CommandRun.of(("sim " + arguments).split(" "));
        return new SimRun(run.exitCode(), run.out(), run.err());
    }

    List<String> lines() {
        return out.lines().toList();
    }
}

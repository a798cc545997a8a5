package dev.likewise.node.telemetry;

import dev.likewise.node.telemetry.Health.Step;

/**
 * How an operator reaches one node. Commands are meant to run on the node's own machine, because its admin port and
 * token file may not be accessible from elsewhere.
 *
 * @param node {@code region/node}
 * @param admin the URL of the admin port
 * @param options the options that a command needs for the admin port, quoted for a shell
 * @param start the step that restarts the node
 */
public record Machine(String node, String admin, String options, Step start) {
    /** Returns a step that runs a shell command on this machine. */
    public Step shell(String reason, String command) {
        return new Step("On " + node + ", " + reason, command);
    }

    /** Returns a step that runs a {@code likewise} command against this node. */
    public Step likewise(String reason, String words) {
        return shell(reason, Formats.program() + " " + words + " " + options);
    }
}

package dev.likewise.node.telemetry;

import dev.likewise.common.HostPort;
import dev.likewise.common.ShellWords;
import dev.likewise.node.telemetry.Health.Step;

/**
 * How an operator reaches one node.
 *
 * @param node {@code region/node}
 * @param admin the URL of the admin port
 * @param start the step that restarts the node
 */
public record Machine(String node, String admin, Step start) {
    /** Returns a step that runs a shell command on this machine. */
    public Step shell(String reason, String command) {
        return new Step("On " + node + ", " + reason, command);
    }

    /**
     * Returns a step that runs a {@code likewise} command against this node. It belongs on the node's own machine unless
     * the admin port listens on one address of a network: loopback and a guessed host name may not work elsewhere.
     */
    public Step likewise(String reason, String words) {
        return admin.matches("https?://([0-9.]+|\\[.*]):[0-9]+") && !HostPort.isLoopback(admin.split("//")[1])
                ? new Step("For " + node + ", on a machine with your token, " + reason, command(words))
                : shell(reason, command(words));
    }

    /** Returns a {@code likewise} command for this node. The CLI finds the token and the CA in its own environment. */
    public String command(String words) {
        return Formats.program() + " " + words + " --admin " + ShellWords.quoted(admin);
    }
}

package dev.likewise.node.ops.health;

import dev.likewise.node.api.Health.HealthIssue;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * A node's report of its own health to its peers. It is sent as JSON in a heartbeat whenever it has changed. It
 * contains rendered text, so that a node can display issues that only a newer version detects.
 *
 * @param linked the replicas whose links are up
 * @param issues the issues that only this node can detect, most severe first
 * @param serving whether the node has a complete copy of the data, and serves reads from it
 */
record HealthReport(Machine machine, List<String> linked, List<HealthIssue> issues, boolean serving) {
    /** A node drops its least severe issues to stay within this length. Peers ignore a longer report. */
    static final int CHARS_MAX = 32_768;

    /** Parses a peer's report. Returns empty if the peer has sent none, or if this version cannot read it. */
    static Optional<HealthReport> read(String json) {
        if (json.isEmpty() || json.length() > CHARS_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    JsonObject.read(json.getBytes(StandardCharsets.UTF_8)).as(HealthReport.class));
        } catch (JsonException e) {
            return Optional.empty();
        }
    }

    String json() {
        String json = JsonText.of(this);
        return json.length() <= CHARS_MAX || issues.isEmpty()
                ? json
                : new HealthReport(machine, linked, issues.subList(0, issues.size() - 1), serving).json();
    }

    /**
     * How an operator reaches one node. Commands are meant to run on the node's own machine, because its admin port and
     * token file may not be accessible from elsewhere.
     *
     * @param node {@code region/node}
     * @param admin the URL of the admin port
     * @param options the options that a command needs for the admin port, quoted for a shell
     * @param start the step that restarts the node
     */
    record Machine(String node, String admin, String options, Step start) {
        /** Returns a step that runs a shell command on this machine. */
        Step shell(String reason, String command) {
            return new Step("On " + node + ", " + reason, command);
        }

        /** Returns a step that runs a {@code likewise} command against this node. */
        Step likewise(String reason, String words) {
            return shell(reason, Formats.program() + " " + words + " " + options);
        }
    }
}

package dev.likewise.node.ops.health;

import dev.likewise.node.json.Json;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Machine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's report of its own health to its peers. It is sent as JSON in a heartbeat whenever it has changed. It
 * contains rendered text, so that a node can display issues that only a newer version detects.
 *
 * @param linked the replicas whose links are up
 * @param issues the issues that only this node can detect, most severe first
 * @param serving whether the node has a complete copy of the data, and serves reads from it
 * @param settings see {@link dev.likewise.node.config.SharedSettings}
 */
record HealthReport(
        Machine machine, List<String> linked, List<HealthIssue> issues, boolean serving, Map<String, String> settings) {
    /** A node drops its least severe issues to stay within this length. Peers ignore a longer report. */
    static final int CHARS_MAX = 32_768;

    /** Parses a peer's report. Returns empty if the peer has sent none, or if this version cannot read it. */
    static Optional<HealthReport> read(String json) {
        if (json.isEmpty() || json.length() > CHARS_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(Json.read(json.getBytes(StandardCharsets.UTF_8), HealthReport.class));
        } catch (JsonException e) {
            return Optional.empty();
        }
    }

    String json() {
        String json = Json.text(this);
        return json.length() <= CHARS_MAX || issues.isEmpty()
                ? json
                : new HealthReport(machine, linked, issues.subList(0, issues.size() - 1), serving, settings).json();
    }
}

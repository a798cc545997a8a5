package dev.likewise.node.health;

import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.Health.Trouble;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * What a node tells its peers of its own health. It travels as JSON in the heartbeat, when it has changed. It holds
 * finished sentences, so a node can show troubles that only a newer version knows.
 *
 * @param linked the replicas whose links are up
 * @param troubles those that only this node can know, the worst first
 */
record Note(Machine machine, List<String> linked, List<Trouble> troubles) {
    /** A node leaves out the mildest troubles to stay below this length. Its peers ignore a longer note. */
    static final int CHARS_MAX = 32_768;

    /** Reads a peer's note; empty if it has sent none, or one that this version cannot read. */
    static Optional<Note> read(String json) {
        if (json.isEmpty() || json.length() > CHARS_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    JsonObject.read(json.getBytes(StandardCharsets.UTF_8)).as(Note.class));
        } catch (JsonException e) {
            return Optional.empty();
        }
    }

    String json() {
        String json = JsonText.of(this);
        return json.length() <= CHARS_MAX || troubles.isEmpty()
                ? json
                : new Note(machine, linked, troubles.subList(0, troubles.size() - 1)).json();
    }

    /**
     * How an operator reaches one node. The commands are for the node's own machine, because its admin port and its
     * token file may not be reachable from elsewhere.
     *
     * @param node {@code region/node}
     * @param admin the URL of the admin port
     * @param options the options that a command needs for the admin port, quoted for a shell
     * @param start what starts the node again
     */
    record Machine(String node, String admin, String options, Step start) {
        /** A command for the shell of this machine. */
        Step shell(String why, String command) {
            return new Step("On " + node + ", " + why, command);
        }

        /** A command of {@code likewise} for this node. */
        Step likewise(String why, String words) {
            return shell(why, Words.program() + " " + words + " " + options);
        }
    }
}

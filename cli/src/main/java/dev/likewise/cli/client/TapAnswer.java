package dev.likewise.cli.client;

import dev.likewise.cli.client.Counts.Counted;
import dev.likewise.node.json.JsonObject;

/**
 * The result of a like or unlike.
 *
 * @param liked whether the user likes the post now
 * @param changed whether this tap changed it
 * @param superseded whether a newer tap stands instead
 * @param version of the tap
 */
public record TapAnswer(boolean liked, boolean changed, boolean superseded, Counted counted, String version) {
    static TapAnswer of(JsonObject json) {
        return new TapAnswer(
                json.flag("liked"),
                json.flag("changed"),
                json.optionalFlag("superseded"),
                Counted.of(json),
                json.text("version"));
    }
}

package dev.likewise.cli.client;

import dev.likewise.crdt.Stamp;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The register of one like on one node.
 *
 * @param present whether the user likes the post
 * @param stamp of the last tap; empty if there never was one
 * @param at time of the last tap, in RFC 3339; empty without a stamp
 * @param credits what each replica has counted for this like; without zeros
 */
public record Edge(boolean present, Optional<Stamp> stamp, String at, SortedMap<String, Long> credits) {
    /** The larger stamp wins; no stamp is the smallest. */
    public static final Comparator<Edge> BY_STAMP =
            Comparator.comparing(edge -> edge.stamp().orElse(null), Comparator.nullsFirst(Comparator.naturalOrder()));

    static Edge of(JsonObject json) {
        SortedMap<String, Long> credits = new TreeMap<>();
        JsonObject given = json.object("credits");
        given.members().keySet().forEach(replica -> credits.put(replica, given.number(replica)));
        return new Edge(
                json.flag("present"),
                json.optionalText("version").map(Edge::stamp),
                json.optionalText("at").orElse(""),
                credits);
    }

    private static Stamp stamp(String version) {
        try {
            return Stamp.parse(version);
        } catch (IllegalArgumentException e) {
            throw new JsonException(e.getMessage());
        }
    }

    /** Whether both registers are equal: a merge keeps or replaces a register as a whole. */
    public boolean isSameAs(Edge other) {
        return present == other.present && stamp.equals(other.stamp) && credits.equals(other.credits);
    }
}

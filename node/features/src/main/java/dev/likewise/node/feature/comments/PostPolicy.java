package dev.likewise.node.feature.comments;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.RegisterReader;

/**
 * A post's settings for comments. They are stored as JSON in the body of one register, so the last write
 * replaces all of them.
 *
 * @param approveFirst whether each comment needs the approval of the post's author
 */
public record PostPolicy(
        @JsonProperty(defaultValue = "on") WhoComments comments,
        boolean approveFirst,
        @JsonProperty(defaultValue = "marker") DeletedComments deleted) {
    private static final PostPolicy DEFAULT = new PostPolicy(WhoComments.ON, false, DeletedComments.MARKER);

    /** Who may comment. */
    public enum WhoComments {
        ON,
        OFF,
        FOLLOWERS
    }

    /** What remains of a deleted comment that has replies: a marker, or nothing. */
    public enum DeletedComments {
        MARKER,
        HIDE
    }

    /** Returns the key of the register that holds a post's policy. */
    public static RegisterKey key(String post) {
        return new RegisterKey(new Subject(Relation.COMMENT_SETTINGS, post), Relation.FLAG);
    }

    /** Reads a post's policy, or returns the default if it has none. */
    public static PostPolicy of(RegisterReader reader, String post) {
        LwwRegister register = reader.register(key(post));
        return register.present() ? Json.read(register.body().bytes(), PostPolicy.class) : DEFAULT;
    }

    /** Returns whether the replies to a deleted comment remain visible. */
    public boolean leavesMarkers() {
        return deleted == DeletedComments.MARKER;
    }

    /** Encodes this policy as the body of its register. */
    public Body toBody() {
        return Body.of(Body.UNRANKED, Json.bytes(this));
    }
}

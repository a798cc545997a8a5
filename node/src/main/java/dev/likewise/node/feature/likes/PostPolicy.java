package dev.likewise.node.feature.likes;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.json.JsonText;
import java.util.Set;

/**
 * A post's settings for comments. They are stored as JSON in the body of one register, so the last write
 * replaces all of them.
 *
 * @param comments who may comment: {@code on}, {@code off} or {@code followers}
 * @param approveFirst whether each comment needs the approval of the post's author
 * @param deleted what remains of a deleted comment that has replies: a {@code marker}, or nothing ({@code hide})
 */
public record PostPolicy(String comments, boolean approveFirst, String deleted) {
    /** The scope that lets the application act on behalf of any post's author. */
    public static final String WRITE_SCOPE = "posts:write";

    private static final PostPolicy DEFAULT = new PostPolicy("on", false, "marker");
    private static final Set<String> FIELDS = Set.of("comments", "approve_first", "deleted");

    /** Returns the key of the register that holds a post's policy. */
    public static RegisterKey key(String post) {
        return new RegisterKey(new Subject(Relation.COMMENT_SETTINGS, post), Relation.FLAG);
    }

    /** Reads a post's policy, or returns the default if it has none. */
    public static PostPolicy of(LikeReader reader, String post) {
        LwwRegister register = reader.register(key(post));
        return register.present() ? read(JsonFields.read(register.body().bytes())) : DEFAULT;
    }

    /**
     * Parses a request body.
     *
     * @throws dev.likewise.node.api.ServiceException 400 if a member is unknown or invalid
     */
    public static PostPolicy parse(byte[] body) {
        JsonFields fields = JsonFields.read(body);
        fields.requireOnly(FIELDS);
        return read(fields);
    }

    private static PostPolicy read(JsonFields fields) {
        return new PostPolicy(
                fields.oneOf("comments", DEFAULT.comments, "on", "off", "followers"),
                fields.flag("approve_first", DEFAULT.approveFirst),
                fields.oneOf("deleted", DEFAULT.deleted, "marker", "hide"));
    }

    /** Returns whether the replies to a deleted comment remain visible. */
    public boolean leavesMarkers() {
        return deleted.equals("marker");
    }

    /** Encodes this policy as the body of its register. */
    public Body toBody() {
        return Body.of(Body.UNRANKED, Ids.utf8(JsonText.of(this)));
    }
}

package dev.likewise.node.http.likes;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.JsonFields;
import java.util.Set;

/**
 * A post's settings for comments and reactions. The body of one register holds them as JSON, so the last change wins
 * as a whole.
 *
 * @param comments who may comment: {@code on}, {@code off} or {@code followers}
 * @param approveFirst whether each comment waits for the post's author
 * @param deleted what a deleted comment with replies leaves: a {@code marker}, or nothing ({@code hide})
 * @param severalReactions whether a user may have more than one reaction
 */
public record PostPolicy(String comments, boolean approveFirst, String deleted, boolean severalReactions) {
    /** The scope of the application, which may act for each post's author. */
    public static final String WRITE_SCOPE = "posts:write";

    private static final PostPolicy DEFAULT = new PostPolicy("on", false, "marker", false);
    private static final Set<String> FIELDS = Set.of("comments", "approve_first", "deleted", "several_reactions");

    /** The key of a post's register. */
    public static RegisterKey key(String post) {
        return new RegisterKey(new Subject(Relation.COMMENT_SETTINGS, post), Relation.FLAG);
    }

    /** The policy of a post. */
    public static PostPolicy of(LikeReader reader, String post) {
        Register register = reader.register(key(post));
        return register.present() ? read(JsonFields.read(register.body().bytes())) : DEFAULT;
    }

    /** @throws dev.likewise.node.http.server.ProblemException 400 if a member is unknown or wrong */
    public static PostPolicy inRequest(byte[] body) {
        JsonFields fields = JsonFields.read(body);
        fields.requireOnly(FIELDS);
        return read(fields);
    }

    private static PostPolicy read(JsonFields fields) {
        return new PostPolicy(
                fields.oneOf("comments", DEFAULT.comments, "on", "off", "followers"),
                fields.flag("approve_first", DEFAULT.approveFirst),
                fields.oneOf("deleted", DEFAULT.deleted, "marker", "hide"),
                fields.flag("several_reactions", DEFAULT.severalReactions));
    }

    /** Whether the replies to a deleted comment stay. */
    public boolean leavesMarkers() {
        return deleted.equals("marker");
    }

    /** This policy as a JSON object. */
    public JsonBytes toJson() {
        return new JsonBytes(128)
                .plain("{\"comments\":")
                .string(comments)
                .plain(",\"approve_first\":")
                .bool(approveFirst)
                .plain(",\"deleted\":")
                .string(deleted)
                .plain(",\"several_reactions\":")
                .bool(severalReactions)
                .raw('}');
    }

    /** This policy as the body of its register. */
    public Body toBody() {
        return Body.of(Body.UNRANKED, toJson().toBytes());
    }
}

package dev.likewise.node.http.likes;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapOutcome;
import dev.likewise.node.http.server.HttpCounters.TapCounters;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import java.util.Optional;

/**
 * What the user is told of a tap.
 *
 * @param key the register of the like
 * @param hidden whether the user must not see the count
 * @param replayed whether this is the answer to an earlier tap with the same idempotency key
 * @param current for a replayed answer: whether the user likes the post now, if that has changed since
 */
public record TapAnswer(
        RegisterKey key, TapOutcome outcome, boolean hidden, boolean replayed, Optional<Boolean> current) {
    private static final byte[] POST = JsonBytes.ascii("\"post\":");
    private static final byte[] USER = JsonBytes.ascii(",\"user\":");
    private static final byte[] CHANGED = JsonBytes.ascii(",\"changed\":");
    private static final byte[] SUPERSEDED = JsonBytes.ascii(",\"superseded\":true");
    private static final byte[] VERSION = JsonBytes.ascii(",\"version\":");
    private static final byte[] NO_VERSION = JsonBytes.ascii("null");
    private static final byte[] DURABILITY = JsonBytes.ascii(",\"durability\":\"node\"");
    private static final byte[] CURRENT = JsonBytes.ascii(",\"current\":");
    /** Enough for all but the ids. */
    private static final int USUAL_BYTES = 224;

    /** The answer as a JSON object. */
    JsonBytes json() {
        JsonBytes json = new JsonBytes(
                USUAL_BYTES + key.subject().id().length() + key.member().length());
        return members(json.raw('{')).raw('}');
    }

    /** Writes the members of the JSON object, without braces. */
    public JsonBytes members(JsonBytes json) {
        json.raw(POST).string(key.subject().id()).raw(USER).string(key.member());
        LikesJson.liked(json, outcome.liked()).raw(CHANGED).bool(outcome.kind() == TapOutcome.Kind.CHANGED);
        if (outcome.kind() == TapOutcome.Kind.SUPERSEDED) {
            json.raw(SUPERSEDED);
        }
        LikesJson.count(json.raw(','), outcome.count(), hidden).raw(VERSION);
        if (outcome.version().equals(Stamp.NEVER)) {
            json.raw(NO_VERSION);
        } else {
            LikesJson.version(json, outcome.version());
        }
        json.raw(DURABILITY);
        current.ifPresent(liked -> json.raw(CURRENT).bool(liked));
        return json;
    }

    /**
     * The user's session after the tap. Only a tap that was written just now is surely the user's last one; the session may know a
     * newer one than a superseded or replayed answer.
     */
    public Session addTo(Session session) {
        long postHash = SubjectHash.of(key.subject().id());
        HybridTimestamp time = outcome.version().time();
        Session.Tap known = session.tapOn(postHash);
        boolean written = !replayed && outcome.kind() != TapOutcome.Kind.SUPERSEDED;
        boolean last = written || time.compareTo(known == null ? HybridTimestamp.ZERO : known.time()) > 0;
        return last ? session.after(new Session.Tap(postHash, time, outcome.liked())) : session;
    }

    /** The label of this answer in metrics. */
    public TapCounters.Outcome counted() {
        return replayed ? TapCounters.Outcome.REPLAYED : counted(outcome.kind());
    }

    static TapCounters.Outcome counted(TapOutcome.Kind kind) {
        return switch (kind) {
            case CHANGED -> TapCounters.Outcome.CHANGED;
            case UNCHANGED -> TapCounters.Outcome.UNCHANGED;
            case SUPERSEDED -> TapCounters.Outcome.SUPERSEDED;
            case NOT_LIKED -> TapCounters.Outcome.REFUSED;
        };
    }

    /** The label of a refused tap in metrics. */
    public static TapCounters.Outcome counted(ProblemException problem) {
        return problem.shed() == null ? TapCounters.Outcome.REFUSED : TapCounters.Outcome.SHED;
    }
}

package dev.likewise.notifications;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.notifications.Notification.MessageType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A like, comment or follow, as it concerns one recipient. {@link #between} decides which change concerns whom (ADR
 * 0069). An activity never contains a comment's text, and ids that do not apply or are unknown are empty.
 *
 * @param register identifies the like, comment or follow
 * @param target what the recipient's message is about: a post, the top-level comment of a thread, or a liked comment
 * @param threadAuthor for a reply, the author of its top-level comment
 * @param comment the comment that the actor has written or liked
 * @param sinceMillis the date of the register. Its version would not do, because an import gives old data a new one.
 * @param order the packed time of the write, by which names are listed whatever the order of their arrival
 */
public record Activity(
        State state,
        String register,
        MessageType type,
        String recipient,
        String actor,
        String target,
        String post,
        String postAuthor,
        String threadAuthor,
        String comment,
        long sinceMillis,
        long order) {
    private static final Relation FOLLOWS = Relation.named("follows", Relation.IdType.USER);
    private static final Set<Integer> APPROVABLE =
            Set.of(CommentStatus.PENDING.kind(), CommentStatus.FILTERED.kind(), CommentStatus.RESTRICTED.kind());

    /** The values of {@link Context#parentStatus} under which others can see a reply. */
    private static final Set<String> OPEN_THREADS =
            Set.of("", CommentStatus.VISIBLE.label(), CommentStatus.DELETED.label());

    /** Whether others can see the activity. */
    public enum State {
        VISIBLE,
        /** A comment that becomes visible if somebody approves it. */
        UNAPPROVED,
        /** Removed, or no longer visible. The rules retract it from every recipient that they know. */
        GONE
    }

    /** Returns whether the registers of a relation are activities. */
    public static boolean covers(Relation relation) {
        return relation.isLike() || relation.holdsComments() || relation == FOLLOWS;
    }

    /**
     * Returns what the rules must be told, in order, when one version of a register replaces another. Edits, repeated
     * verdicts and changed reactions yield nothing.
     *
     * @param before a tombstone if there was none. A host that partitions by recipient must supply the context that the
     *     register had when it got its status, because that determines where the retraction goes.
     */
    public static List<Activity> between(RegisterChange before, RegisterChange after) {
        State old = stateOf(before);
        State current = stateOf(after);
        List<Activity> activities = new ArrayList<>();
        if (old != current && old != State.GONE && current != State.VISIBLE) {
            activities.addAll(of(before, State.GONE));
        }
        if (old != current
                && current != State.GONE
                && OPEN_THREADS.contains(after.context().parentStatus())) {
            activities.addAll(of(after, current));
        }
        return activities;
    }

    private static State stateOf(RegisterChange change) {
        Relation relation = change.key().subject().relation();
        if (!change.present() || !covers(relation) || change.key().isBase()) {
            return State.GONE;
        }
        if (!relation.holdsComments() || change.kind() == CommentStatus.VISIBLE.kind()) {
            return State.VISIBLE;
        }
        return APPROVABLE.contains(change.kind()) ? State.UNAPPROVED : State.GONE;
    }

    /** Returns one activity for each recipient, or one without a recipient if nobody is known. */
    private static List<Activity> of(RegisterChange change, State state) {
        RegisterKey key = change.key();
        Relation relation = key.subject().relation();
        String subject = key.subject().localId();
        Context context = change.context();
        String post =
                relation.subject() == Relation.IdType.USER ? "" : key.subject().ownerId();
        boolean isComment = relation.holdsComments();
        List<Activity> activities = new ArrayList<>();
        recipients(relation, subject, context)
                .forEach((recipient, type) -> activities.add(new Activity(
                        state,
                        relation.id() + "\0" + key.subject().id() + "\0" + key.element(),
                        type,
                        recipient,
                        isComment ? change.content().author() : key.element(),
                        type == MessageType.COMMENTS ? post : subject,
                        post,
                        context.postAuthor(),
                        context.parentAuthor(),
                        isComment ? key.element() : type == MessageType.COMMENT_LIKES ? subject : "",
                        change.since().millis(),
                        change.version().time().packed())));
        return activities;
    }

    private static Map<String, MessageType> recipients(Relation relation, String subject, Context context) {
        if (relation == Relation.LIKE) {
            return Map.of(context.postAuthor(), MessageType.LIKES);
        }
        if (relation == Relation.COMMENT_LIKE) {
            return Map.of(context.commentAuthor(), MessageType.COMMENT_LIKES);
        }
        if (relation == FOLLOWS) {
            return Map.of(subject, MessageType.FOLLOWERS);
        }
        // A user with several roles is told once, of the reply.
        Map<String, MessageType> recipients = new LinkedHashMap<>();
        recipients.put(context.replyToAuthor(), MessageType.REPLIES);
        recipients.put(context.parentAuthor(), MessageType.REPLIES);
        recipients.putIfAbsent(context.postAuthor(), MessageType.COMMENTS);
        if (recipients.size() > 1) {
            recipients.remove("");
        }
        return recipients;
    }

    /** Returns how many recipients this activity's register can have at a time. */
    int recipientsMax() {
        return type.isComment() ? 3 : 1;
    }
}

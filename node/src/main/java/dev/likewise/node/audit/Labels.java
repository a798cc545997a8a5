package dev.likewise.node.audit;

import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Erasure;

/** The words of a finding. A report is pasted into tickets, so it must not tell who wrote, blocked or reported. */
final class Labels {
    private Labels() {}

    /** The subject, with a hash in place of a user. */
    static Subject subject(Subject subject) {
        return Erasure.OF_USER.contains(subject.relation())
                ? new Subject(subject.relation(), hash(subject.id()))
                : subject;
    }

    /** The member, with a hash in place of a user. Only the lists of likes and of authors name their user. */
    static String member(RegisterKey key) {
        int relation = key.subject().relation();
        boolean hashed =
                Erasure.WITH_USERS.contains(relation) && relation != Relation.LIKE && relation != Relation.AUTHOR;
        return hashed ? hash(key.member()) : key.member();
    }

    private static String hash(String user) {
        return new Erasure(Erasure.Kind.USER, user).receipt();
    }

    /** What the columns of one kind count; empty for plain likes, and for the settings of likes. */
    static String counted(Subject subject, int kind) {
        int relation = subject.relation();
        return switch (relation) {
            case Relation.LIKE -> kind == 0 ? "" : "reaction " + kind;
            case Relation.COMMENT -> status(kind) + "comments";
            case Relation.REPLY -> status(kind) + "replies";
            case Relation.WROTE -> "index of comments";
            case Relation.PINNED -> "pins";
            case Relation.COMMENT_SETTINGS -> "comment settings";
            case Relation.HIDDEN_WORDS -> "hidden words";
            case Relation.BLOCKS -> "blocks";
            case Relation.RESTRICTS -> "restrictions";
            case Relation.REPORT -> "reports";
            case Relation.REPORTED_TEXT -> "reported texts";
            case Relation.QUEUE -> "queue";
            case Relation.SHARE -> "shares";
            case Relation.SAVE -> "saves";
            case Relation.VIEWERS -> "sketches of viewers";
            default ->
                Relation.isReaction(relation) ? "reaction " + (relation - Relation.REACTION) + " of several" : "";
        };
    }

    private static String status(int kind) {
        return kind < 1 || kind > Status.DELETED.kind()
                ? ""
                : Status.ofKind(kind).label() + " ";
    }
}

package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;

/** The words of a finding. A report is pasted into tickets, so it must not tell who wrote, blocked or reported. */
final class Labels {
    private Labels() {}

    /** The subject, with a hash in place of a user. */
    static Subject subject(Subject subject) {
        return subject.relation().subject() == Relation.IdType.USER
                ? new Subject(subject.relation(), hash(subject.id()))
                : subject;
    }

    /** The member, with a hash in place of a user. Only the lists of likes and of authors name their user. */
    static String element(RegisterKey key) {
        Relation relation = key.subject().relation();
        boolean hashed =
                relation.element() == Relation.IdType.USER && !relation.isLike() && relation != Relation.AUTHOR;
        return hashed ? hash(key.element()) : key.element();
    }

    private static String hash(String user) {
        return Ids.pseudonym("user", user);
    }

    /** Describes what the counter entries of one kind count; empty for plain likes. */
    static String counted(Subject subject, int kind) {
        Relation relation = subject.relation();
        if (relation == Relation.LIKE) {
            return kind == 0 ? "" : "reaction " + kind;
        }
        return (relation.holdsComments() ? status(kind) : "") + relation.label();
    }

    private static String status(int kind) {
        return kind < 1 || kind > CommentStatus.DELETED.kind()
                ? ""
                : CommentStatus.ofKind(kind).label() + " ";
    }
}

package dev.likewise.node.feature.changes;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.feature.comments.Discussion;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.feature.transfer.DumpValues;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SharedServices;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Turns the registers of one page into changes, and looks up the authors that they refer to. Not thread-safe;
 * blocks on disk reads.
 */
final class ChangeDescriber {
    private final SharedServices shared;
    private final RegisterReader reader;
    private final Map<String, String> postAuthors = new HashMap<>();
    private final Map<Subject, Context> likedComments = new HashMap<>();

    ChangeDescriber(SharedServices shared) {
        this.shared = shared;
        this.reader = shared.reader();
    }

    RegisterChange describe(String id, int shard, RegisterKey key, LwwRegister register) {
        RegisterChange change = DumpValues.change(id, shard, key, register, context(key, register));
        if (!change.isWellFormed()) {
            shared.services().supervisor().unreadableRows().addMalformed(key);
        }
        return change;
    }

    /** Returns the id of a comment that a change refers to, but that this node does not have. */
    Optional<String> missingComment(RegisterKey key, LwwRegister register) {
        Relation relation = key.subject().relation();
        if (!register.present() || (relation != Relation.REPLY && relation != Relation.COMMENT_LIKE)) {
            return Optional.empty();
        }
        String post = key.subject().ownerId();
        return Stream.concat(Stream.of(key.subject().localId()), replyTo(register).stream())
                .filter(id -> comment(post, id).isEmpty())
                .findFirst();
    }

    private Context context(RegisterKey key, LwwRegister register) {
        Relation relation = key.subject().relation();
        String post = key.subject().ownerId();
        String id = key.subject().localId();
        if (relation == Relation.LIKE || relation == Relation.COMMENT) {
            return Context.ofPost(authorOfPost(post));
        }
        if (relation == Relation.REPLY) {
            Optional<Comment> parent = comment(post, id);
            return new Context(
                    authorOfPost(post),
                    parent.map(Comment::author).orElse(""),
                    replyTo(register).map(reply -> authorOfComment(post, reply)).orElse(""),
                    "",
                    parent.map(found -> found.status().label()).orElse(""));
        }
        if (relation == Relation.COMMENT_LIKE) {
            return likedComments.computeIfAbsent(
                    key.subject(), likes -> new Context(authorOfPost(post), "", "", authorOfComment(post, id), ""));
        }
        return Context.NONE;
    }

    private static Optional<String> replyTo(LwwRegister reply) {
        return Comment.undeleted(reply).map(Comment::replyTo).filter(id -> !id.isEmpty());
    }

    private String authorOfPost(String post) {
        return postAuthors.computeIfAbsent(post, absent -> reader.author(post).orElse(""));
    }

    private String authorOfComment(String post, String id) {
        return comment(post, id).map(Comment::author).orElse("");
    }

    private Optional<Comment> comment(String post, String id) {
        return new Discussion(reader, post, null, Session.EMPTY).find(id).map(CommentRow::comment);
    }
}

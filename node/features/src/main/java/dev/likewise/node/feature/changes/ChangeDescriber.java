package dev.likewise.node.feature.changes;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.CommentIndex;
import dev.likewise.node.feature.transfer.DumpValues;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.store.UnreadableRowException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Turns the registers of one page into changes, and looks up the posts and authors that they refer to. Not thread-safe;
 * blocks on disk reads.
 */
final class ChangeDescriber {
    private final SharedServices shared;
    private final RegisterReader reader;
    private final CommentIndex comments;
    private final Map<String, String> postAuthors = new HashMap<>();
    private final Map<String, Context> likedComments = new HashMap<>();

    ChangeDescriber(SharedServices shared) {
        this.shared = shared;
        this.reader = shared.reader();
        this.comments = new CommentIndex(reader::rowsOf);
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
        String comment = key.subject().id();
        return comments.postsOf(comment).findAny().isEmpty()
                ? Optional.of(comment)
                : replyTo(register).filter(reply -> !comments.contains(reply));
    }

    private Context context(RegisterKey key, LwwRegister register) {
        Relation relation = key.subject().relation();
        String id = key.subject().id();
        if (relation == Relation.LIKE) {
            return Context.ofLike(authorOfPost(id));
        }
        if (relation == Relation.COMMENT) {
            return new Context(id, authorOfPost(id), "", "", "", "");
        }
        if (relation == Relation.REPLY) {
            String post = postOf(id);
            String replyToAuthor = replyTo(register).map(this::authorOfComment).orElse("");
            Optional<Comment> parent = comment(id);
            return new Context(
                    post,
                    authorOfPost(post),
                    parent.map(Comment::author).orElse(""),
                    replyToAuthor,
                    "",
                    parent.map(found -> found.status().label()).orElse(""));
        }
        if (relation == Relation.COMMENT_LIKE) {
            return likedComments.computeIfAbsent(id, comment -> {
                String post = postOf(comment);
                return new Context(post, authorOfPost(post), "", "", authorOfComment(comment), "");
            });
        }
        return Context.NONE;
    }

    private static Optional<String> replyTo(LwwRegister reply) {
        return Comment.undeleted(reply).map(Comment::replyTo).filter(id -> !id.isEmpty());
    }

    private String postOf(String comment) {
        return comments.postsOf(comment).findFirst().orElse("");
    }

    private String authorOfPost(String post) {
        return post.isEmpty()
                ? ""
                : postAuthors.computeIfAbsent(
                        post, absent -> reader.author(post).orElse(""));
    }

    private String authorOfComment(String id) {
        return comment(id).map(Comment::author).orElse("");
    }

    private Optional<Comment> comment(String id) {
        try {
            return comments.locationOf(id)
                    .map(subject -> new RegisterKey(subject, id))
                    .flatMap(key -> reader.decodeComment(key, reader.register(key)));
        } catch (UnreadableRowException reported) {
            return Optional.empty();
        }
    }
}

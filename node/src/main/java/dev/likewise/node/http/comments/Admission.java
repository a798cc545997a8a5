package dev.likewise.node.http.comments;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.http.likes.Filter.Verdict;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpCounters.CommentEvent;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.text.Phrases;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The checks before a new text is taken: whether its author may write here, and which status it gets. Safe for all
 * threads.
 */
final class Admission {
    /** The heap for prepared lists of hidden words, in bytes. */
    private static final int WORDS_BYTES_MAX = 8 << 20;

    private final Services services;
    private final LikeReader reader;
    private final Cache<Body, Phrases> words = Caffeine.newBuilder()
            .maximumWeight(WORDS_BYTES_MAX)
            .<Body, Phrases>weigher((body, prepared) -> body.size() + prepared.heapBytes())
            .executor(Runnable::run)
            .build();

    /**
     * A text that the viewer of a discussion wants to write.
     *
     * @param key the register of the comment
     * @param follows tests whether the user follows an author
     */
    record Draft(Discussion discussion, RegisterKey key, String text, Predicate<String> follows) {}

    Admission(Services services) {
        this.services = services;
        this.reader = services.reader();
    }

    /** The key of an author's hidden words. Its body has one word or phrase a line. */
    static RegisterKey wordsKey(String author) {
        return new RegisterKey(new Subject(Relation.HIDDEN_WORDS, author), Relation.FLAG);
    }

    /**
     * Checks a draft. Blocks for the disk, but not for the filter.
     *
     * @param then gets the status of the text; it must not block. If the filter refuses, the asker gets a problem.
     * @throws ProblemException 403 if the user cannot comment on this post
     */
    void admit(Draft draft, Awaiting asker, Consumer<Status> then) {
        Discussion discussion = draft.discussion();
        requireOpen(draft);
        Status byAuthor = discussion.isViewersPost() ? Status.VISIBLE : byAuthor(draft);
        Subject subject = draft.key().subject();
        services.filter()
                .judgeComment(
                        json -> {
                            json.writeStringField("type", "comment");
                            json.writeStringField("post", discussion.post());
                            json.writeStringField("comment", draft.key().member());
                            if (subject.relation() == Relation.REPLY) {
                                json.writeStringField("parent", subject.id());
                            }
                            json.writeStringField("user", discussion.viewer());
                            json.writeStringField("text", draft.text());
                            json.writeStringField("version", Comment.versionOf(draft.text()));
                            json.writeStringField("status", byAuthor.label());
                        },
                        asker,
                        verdict -> then.accept(verdict == Verdict.HOLD ? Status.PENDING : byAuthor));
    }

    private void requireOpen(Draft draft) {
        Discussion discussion = draft.discussion();
        String open = discussion.policy().comments();
        // A blocked user gets the same words as all others, and so does not learn of the block.
        if (open.equals("off") || isListed(Relation.BLOCKS, discussion)) {
            throw closed("this post takes no comments");
        }
        if (open.equals("followers")
                && !discussion.isViewersPost()
                && !draft.follows().test(discussion.author().orElse(""))) {
            throw closed("only followers of the author can comment on this post");
        }
    }

    private ProblemException closed(String why) {
        services.counters().comments().count(CommentEvent.CLOSED);
        return new ProblemException(ProblemType.COMMENTS_CLOSED, why);
    }

    private Status byAuthor(Draft draft) {
        Discussion discussion = draft.discussion();
        if (hiddenWords(discussion.author())
                .filter(hidden -> hidden.areIn(draft.text()))
                .isPresent()) {
            return Status.FILTERED;
        }
        return discussion.policy().approveFirst() || isListed(Relation.RESTRICTS, discussion)
                ? Status.RESTRICTED
                : Status.VISIBLE;
    }

    private Optional<Phrases> hiddenWords(Optional<String> author) {
        return author.map(user -> reader.register(wordsKey(user)))
                .filter(Register::present)
                .map(register -> words.get(register.body(), body -> new Phrases(HiddenWords.in(body))));
    }

    /** Whether the post's author has put the viewer on a list. */
    private boolean isListed(int relation, Discussion discussion) {
        return discussion
                .author()
                .filter(author -> reader.register(new RegisterKey(new Subject(relation, author), discussion.viewer()))
                        .present())
                .isPresent();
    }
}

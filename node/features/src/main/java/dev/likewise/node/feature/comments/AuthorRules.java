package dev.likewise.node.feature.comments;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.text.Phrases;

/** Determines a comment's status from blocks, and from the hidden words and restrictions of the post's author. Thread-safe. */
public final class AuthorRules {
    /** The heap limit for compiled lists of hidden words, in bytes. */
    private static final int WORDS_BYTES_MAX = 8 << 20;

    private final Cache<Body, Phrases> words = Caffeine.newBuilder()
            .maximumWeight(WORDS_BYTES_MAX)
            .<Body, Phrases>weigher((body, prepared) -> body.size() + prepared.heapBytes())
            .executor(Runnable::run)
            .build();

    /** Returns the key of an author's hidden words. The register's body has one word or phrase per line. */
    static RegisterKey wordsKey(String author) {
        return new RegisterKey(new Subject(Relation.HIDDEN_WORDS, author), Relation.FLAG);
    }

    /**
     * Returns the status of a comment that the discussion's viewer writes. Blocks on disk I/O.
     *
     * @param replyTo the id of the reply that it responds to, or ""
     */
    public CommentStatus statusOf(Discussion discussion, RegisterKey key, String replyTo, String text) {
        // Any other status hides the comment anyway, and a deviation from it would reveal the block.
        CommentStatus status = statusOf(discussion, text);
        return status == CommentStatus.VISIBLE && discussion.isViewerBlocked(key, replyTo)
                ? CommentStatus.BLOCKED
                : status;
    }

    private CommentStatus statusOf(Discussion discussion, String text) {
        if (discussion.isViewerPostAuthor()) {
            return CommentStatus.VISIBLE;
        }
        if (hasHiddenWord(discussion, text)) {
            return CommentStatus.FILTERED;
        }
        return discussion.policy().approveFirst() || isRestricted(discussion)
                ? CommentStatus.RESTRICTED
                : CommentStatus.VISIBLE;
    }

    /** Returns whether a text has a word that the post's author hides. Blocks on disk I/O. */
    boolean hasHiddenWord(Discussion discussion, String text) {
        return discussion
                .author()
                .map(user -> discussion.reader().register(wordsKey(user)))
                .filter(LwwRegister::present)
                .map(register -> words.get(register.body(), body -> new Phrases(HiddenWords.fromBody(body))))
                .filter(hidden -> hidden.occurIn(text))
                .isPresent();
    }

    private static boolean isRestricted(Discussion discussion) {
        return discussion
                .author()
                .filter(author -> discussion
                        .reader()
                        .register(new RegisterKey(new Subject(Relation.RESTRICTS, author), discussion.viewer()))
                        .present())
                .isPresent();
    }
}

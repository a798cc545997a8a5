package dev.likewise.node.http.comments;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.text.Phrases;
import java.util.Optional;

/** Finds the status that the post's author gives a text, through hidden words and restrictions. Safe for all threads. */
final class AuthorRules {
    /** The heap for prepared lists of hidden words, in bytes. */
    private static final int WORDS_BYTES_MAX = 8 << 20;

    private final LikeReader reader;
    private final Cache<Body, Phrases> words = Caffeine.newBuilder()
            .maximumWeight(WORDS_BYTES_MAX)
            .<Body, Phrases>weigher((body, prepared) -> body.size() + prepared.heapBytes())
            .executor(Runnable::run)
            .build();

    AuthorRules(LikeReader reader) {
        this.reader = reader;
    }

    /** The key of an author's hidden words. Its body has one word or phrase a line. */
    static RegisterKey wordsKey(String author) {
        return new RegisterKey(new Subject(Relation.HIDDEN_WORDS, author), Relation.FLAG);
    }

    /** The status of a text that the viewer of a discussion writes. Blocks for the disk. */
    Status statusOf(Discussion discussion, String text) {
        if (discussion.isViewersPost()) {
            return Status.VISIBLE;
        }
        if (hiddenWords(discussion.author())
                .filter(hidden -> hidden.areIn(text))
                .isPresent()) {
            return Status.FILTERED;
        }
        return discussion.policy().approveFirst() || isRestricted(discussion) ? Status.RESTRICTED : Status.VISIBLE;
    }

    private Optional<Phrases> hiddenWords(Optional<String> author) {
        return author.map(user -> reader.register(wordsKey(user)))
                .filter(Register::present)
                .map(register -> words.get(register.body(), body -> new Phrases(HiddenWords.in(body))));
    }

    private boolean isRestricted(Discussion discussion) {
        return discussion
                .author()
                .filter(author -> reader.register(
                                new RegisterKey(new Subject(Relation.RESTRICTS, author), discussion.viewer()))
                        .present())
                .isPresent();
    }
}

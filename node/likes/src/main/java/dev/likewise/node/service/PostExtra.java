package dev.likewise.node.service;

import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import java.util.List;
import java.util.Optional;

/** Additional data about posts that a count response includes on request, as with {@code ?with=comments}. */
public interface PostExtra {
    /** Returns the value of the {@code with} parameter that selects this extra. */
    String name();

    /** Returns the feature that must be enabled for this extra. */
    FeatureName feature();

    /** Returns the maximum number of posts in a request that includes this extra. */
    default int postsMax() {
        return RegisterReader.POSTS_MAX;
    }

    /**
     * Returns the extra that serves one request, if that depends on the caller or on parameters. Never blocks.
     *
     * @param follows the users whom the caller follows according to the request's body, not yet validated
     * @throws dev.likewise.node.api.ServiceException 400 if a parameter is invalid
     */
    default PostExtra forRequest(Request request, Optional<List<String>> follows) {
        return this;
    }

    /**
     * Announces the values that {@link #read} will need, so that a gateway can fetch them together. Never blocks.
     *
     * @param user {@code null} for an anonymous read
     */
    default void prefetch(RegisterReader reader, List<String> posts, String user) {}

    /**
     * Reads the data for all posts, as part of a read in the sense of {@link RegisterReader#runCold}. If that needs a
     * cell that is unreachable, the response lists this extra as unavailable.
     *
     * @param user {@code null} for an anonymous read
     * @param client the client whose budgets are charged for the work, also in a cell
     */
    Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client);

    /** Writes the result of {@link #read}. */
    @FunctionalInterface
    interface Appender {
        /** Receives for all posts whether their counts are hidden, before the first {@link #append}. May read. */
        default void prepare(boolean[] hidden) {}

        /** Returns false if the data of the post at this index needs a cell that is unreachable. */
        default boolean isAvailable(int index) {
            return true;
        }

        /**
         * Appends the members for the post at this index to its open JSON object. May continue to read, through
         * {@link RegisterReader#ifAvailable}.
         *
         * @param hidden whether the post's count is hidden from the user, or may be
         */
        void append(JsonBytes json, int index, boolean hidden);
    }
}

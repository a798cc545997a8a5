package dev.likewise.simulations.chaos.check;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;

/**
 * One line of a history. All times are microseconds since the run began. All clients share one monotonic clock, so any
 * two times can be compared.
 *
 * <p>A {@code node} is the node that the client asked. Its name is {@code us/us-1}, as in a version, or only {@code us}
 * if the region has one node.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "entry")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Entry.Run.class, name = "run"),
    @JsonSubTypes.Type(value = Entry.Tap.class, name = "tap"),
    @JsonSubTypes.Type(value = Entry.Read.class, name = "read"),
    @JsonSubTypes.Type(value = Entry.Push.class, name = "push"),
    @JsonSubTypes.Type(value = Entry.Watch.class, name = "watch"),
    @JsonSubTypes.Type(value = Entry.Follow.class, name = "follow"),
    @JsonSubTypes.Type(value = Entry.Change.class, name = "change"),
    @JsonSubTypes.Type(value = Entry.Fault.class, name = "fault"),
    @JsonSubTypes.Type(value = Entry.Loss.class, name = "loss"),
    @JsonSubTypes.Type(value = Entry.Rest.class, name = "rest"),
    @JsonSubTypes.Type(value = Entry.Register.class, name = "register"),
    @JsonSubTypes.Type(value = Entry.Reactions.class, name = "reactions"),
    @JsonSubTypes.Type(value = Entry.Write.class, name = "write"),
    @JsonSubTypes.Type(value = Entry.Held.class, name = "held"),
    @JsonSubTypes.Type(value = Entry.Listed.class, name = "listed"),
    @JsonSubTypes.Type(value = Entry.Trouble.class, name = "trouble"),
    @JsonSubTypes.Type(value = Entry.End.class, name = "end"),
})
public sealed interface Entry {
    /**
     * The first line.
     *
     * @param command the command line that repeats the run
     * @param began the start by the wall clock, for the report
     * @param seconds how long faults and taps went on
     * @param faults the names of the allowed faults; each injected fault has a line of its own
     */
    record Run(String command, String began, long seed, long seconds, List<String> nodes, List<String> faults)
            implements Entry {}

    /**
     * A like or unlike.
     *
     * @param like false for an unlike
     * @param session whether the client sent its session, which affects {@code changed} and {@code count}
     * @param status the HTTP status; 0 without an answer
     * @param count −1 if the answer has none, or repeats an earlier answer
     * @param version empty if the answer has none; versions sort as their texts do
     * @param durability {@code region} or {@code node}, as the answer says; empty without an answer
     * @param reaction empty if the tap names none
     */
    record Tap(
            String node,
            String user,
            String post,
            boolean like,
            boolean session,
            long begin,
            long end,
            Outcome outcome,
            int status,
            boolean changed,
            long count,
            String version,
            String durability,
            String reaction)
            implements Entry {
        /** Whether the answer says that a second node of the region has the tap. */
        public boolean onTwoDisks() {
            return durability.equals("region");
        }

        /** Whether the version names this node. After forwarding, that is not the node that the client asked. */
        public boolean stampedBy(String name) {
            return version.contains("@" + name + "/");
        }
    }

    /**
     * An answered read of a count.
     *
     * @param user empty for an anonymous read
     * @param session whether the client sent its session
     * @param liked whether the answer says that the user likes the post; false for an anonymous read
     * @param asOf the time up to which the node claims to have the taps of all regions; may be negative
     */
    record Read(
            String node,
            String user,
            String post,
            boolean session,
            long begin,
            long end,
            long count,
            boolean liked,
            long asOf)
            implements Entry {}

    /**
     * A count that was pushed.
     *
     * @param stream names the connection
     * @param at when it was received
     */
    record Push(String stream, String node, String post, long at, long count) implements Entry {}

    /**
     * A client watched a post.
     *
     * @param begin when the client requested the stream
     * @param end when the stream broke, or when the client closed it
     * @param open whether the stream stayed open until the cluster was at rest
     */
    record Watch(String stream, String node, String post, long begin, long end, boolean open) implements Entry {}

    /**
     * A follower of the change feed starts with an empty state. Its further lines are {@link Change}s.
     *
     * @param exports false if it reads from the very first change; true if it starts again with an export
     */
    record Follow(String follower, boolean exports) implements Entry {}

    /**
     * A line of the change feed or of an export.
     *
     * @param id the {@code event_id}; empty in an export
     */
    record Change(String follower, String node, String id, String post, String user, boolean liked, String version)
            implements Entry {}

    /**
     * A fault, recorded at its end.
     *
     * @param target {@code LINKS} or {@code NODES}; faults with the same target do not overlap
     * @param clocks its effect on the nodes' clocks
     */
    record Fault(String name, @JsonProperty("lane") String target, String detail, Clocks clocks, long begin, long end)
            implements Entry {}

    /**
     * A disk was destroyed. Taps that its node acknowledged alone from {@code safeBefore} on may be lost.
     *
     * @param safeBefore all peers reported that they had the taps acknowledged before this time
     */
    record Loss(String node, long safeBefore, long at) implements Entry {}

    /** A node's answer for a post at rest. */
    record Rest(String node, String post, long count, List<String> likers) implements Entry {}

    /**
     * The register of a pair at rest.
     *
     * @param version empty if there is no register
     */
    record Register(String node, String user, String post, boolean present, String version) implements Entry {}

    /**
     * A node's reactions to a post at rest.
     *
     * @param count the post's count in the same answer
     * @param counts the number of users for each reaction
     * @param mine for each user who has tapped the post, the reactions that the node shows as the user's own
     */
    record Reactions(String node, String post, long count, Map<String, Long> counts, Map<String, List<String>> mine)
            implements Entry {}

    /**
     * One call that adds or changes a comment. A retry is a further call.
     *
     * @param parent the top comment of the thread; empty for a top comment
     * @param value the text, or the status of a verdict; empty for a deletion
     * @param status the HTTP status; 0 without an answer
     */
    record Write(
            String node,
            String post,
            String id,
            String parent,
            Act act,
            String value,
            long begin,
            long end,
            Outcome outcome,
            int status)
            implements Entry {}

    /** A comment at rest, as a node shows it to its author, or to the author of its hidden parent. */
    record Held(String node, Comment comment) implements Entry {}

    /**
     * All pages of a list at rest, oldest first, as a node shows them to everybody.
     *
     * @param parent the comment whose replies these are; empty for the post's top comments
     * @param count the post's count of comments, or the parent's count of replies
     */
    record Listed(String node, String post, String parent, long count, List<Comment> comments) implements Entry {}

    /** A failure of the run itself, such as a fault that did not end or regions that did not come to rest. */
    record Trouble(String what, long at) implements Entry {}

    /** The last line. It shows that the state at rest is recorded completely. */
    record End(long at) implements Entry {}

    /**
     * A comment in an answer.
     *
     * @param status as in the API, or {@link #ABSENT}
     * @param text empty if the answer has none
     */
    record Comment(String id, String status, String text) {
        /** The node answered with 404. */
        public static final String ABSENT = "absent";

        static final String VISIBLE = "visible";
        static final String DELETED = "deleted";

        /** Whether the comment is deleted or was never there. A client cannot always tell which. */
        boolean isGone() {
            return status.equals(ABSENT) || status.equals(DELETED);
        }

        @Override
        public String toString() {
            return id + " (" + status + ", '" + text.replace('\n', ' ') + "')";
        }
    }

    /** What a {@link Write} does to its comment. */
    enum Act {
        ADD,
        EDIT,
        /** A moderator sets the status. */
        JUDGE,
        DELETE
    }

    /** What a client knows about a tap or a write when its call is over. */
    enum Outcome {
        /** The node acknowledged the tap as durable. */
        OK,
        /** The node refused the tap, which has no effect. */
        FAIL,
        /** No answer, or a server error. The tap may take effect, now or later. */
        UNKNOWN;

        /**
         * A 4xx has no effect. A 5xx says as little as no answer.
         *
         * @param status of HTTP; 0 without an answer
         */
        public static Outcome of(int status) {
            return switch (status / 100) {
                case 2 -> OK;
                case 4 -> FAIL;
                default -> UNKNOWN;
            };
        }
    }

    /** How wrong a fault sets clocks, the worst last. Some promises hold only with right clocks. */
    enum Clocks {
        /** Unchanged. */
        SOUND,
        /** Off by less than {@code max-clock-drift}. */
        SKEWED,
        /** Off by more. */
        WRONG
    }
}

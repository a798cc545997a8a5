package dev.likewise.simulations.chaos.check;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One line of a history. All times are microseconds since the run began. All clients share one monotonic clock, so any
 * two times can be compared.
 *
 * <p>A {@code node} is the node that the client contacted. Its name is {@code us/us-1}, as in a version, or only
 * {@code us} if the region has one node. In a run with cells, clients contact gateways.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "entry")
public sealed interface HistoryEvent {
    /**
     * The first line.
     *
     * @param command the command line that repeats the run
     * @param began the wall-clock start time, for the report
     * @param seconds the duration of the faults and taps
     * @param faults the names of the enabled faults; each injected fault has its own line
     * @param acks the nodes' setting
     */
    record RunStarted(
            String command, String began, long seed, long seconds, List<String> nodes, List<String> faults, Acks acks)
            implements HistoryEvent {}

    /**
     * A like or unlike.
     *
     * @param like false for an unlike
     * @param session whether the client sent its session, which affects {@code changed} and {@code count}
     * @param status the HTTP status; 0 without a response
     * @param count −1 if the response has no count or is a replay
     * @param version empty if the response has none; versions sort lexicographically
     * @param durability as in the response; empty without a response
     * @param reaction empty if the tap has none
     */
    record Tap(
            String node,
            String user,
            String post,
            boolean like,
            boolean session,
            long begin,
            long end,
            OperationResult outcome,
            int status,
            boolean changed,
            long count,
            String version,
            String durability,
            String reaction)
            implements HistoryEvent {
        /** Returns whether, according to the response, a second node of the region has the tap. */
        public boolean onTwoDisks() {
            return durability.equals("region");
        }

        /**
         * Returns whether this node stamped the tap. After forwarding, it is not the node that the client contacted.
         */
        public boolean stampedBy(String name) {
            return version.contains("@" + name + "/");
        }
    }

    /**
     * A successful read of a count.
     *
     * @param user empty for an anonymous read
     * @param session whether the client sent its session
     * @param liked whether the user likes the post according to the response; false for an anonymous read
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
            implements HistoryEvent {}

    /**
     * Any request of a client, in a run in which none may fail.
     *
     * @param status the HTTP status; 0 without a response
     */
    record RequestEnded(String request, int status, long at) implements HistoryEvent {}

    /**
     * The counts of all nodes at about the same time. The report plots them, and no check reads them.
     *
     * @param at when the requests were sent
     * @param counts by node and post; a node that did not respond in time is missing
     */
    record CountsSampled(long at, Map<String, Map<String, Long>> counts) implements HistoryEvent {}

    /**
     * A count that was pushed.
     *
     * @param stream identifies the connection
     * @param at when it was received
     */
    record CountPushed(String stream, String node, String post, long at, long count) implements HistoryEvent {}

    /**
     * A client watched a post.
     *
     * @param begin when the client requested the stream
     * @param end when the stream broke, or when the client closed it
     * @param open whether the stream stayed open until the cluster had converged
     */
    record Watch(String stream, String node, String post, long begin, long end, boolean open) implements HistoryEvent {}

    /**
     * A consumer of the change feed starts with an empty state. Its further lines are {@link ChangeObserved}s.
     *
     * @param exports false if it reads from the very first change; true if it restarts with an export
     */
    record Follow(String follower, boolean exports) implements HistoryEvent {}

    /**
     * A line of the change feed or of an export.
     *
     * @param id the {@code event_id}; empty in an export
     * @param userPosition the user's place in the range that the cells divide, from 0 inclusive to 1 exclusive
     */
    record ChangeObserved(
            String follower,
            String node,
            String id,
            String post,
            String user,
            double userPosition,
            boolean liked,
            String version)
            implements HistoryEvent {}

    /**
     * A fault, recorded at its end.
     *
     * @param target {@code LINKS} or {@code NODES}; faults with the same target do not overlap
     * @param clocks its effect on the nodes' clocks
     */
    record FaultInjected(String name, String target, String detail, Clocks clocks, long begin, long end)
            implements HistoryEvent {}

    /**
     * A disk was destroyed. Taps that only this node had acknowledged since {@code safeBefore} may be lost.
     *
     * @param safeBefore all peers reported that they had the taps acknowledged before this time
     */
    record DiskLost(String node, long safeBefore, long at) implements HistoryEvent {}

    /**
     * All disks of a region were destroyed at once.
     *
     * @param safeBefore all other regions reported that they had the taps acknowledged before this time
     */
    record RegionLost(String region, long safeBefore, long at) implements HistoryEvent {}

    /** The run has cells, so the nodes of {@link RunStarted} are gateways. */
    record CellsStarted() implements HistoryEvent {}

    /**
     * A split has committed its new cell.
     *
     * @param at when a node was first seen to report it
     */
    record CutOver(String from, String into, long at) implements HistoryEvent {}

    /** All nodes of both halves have reported the end of the split that created a cell. */
    record SplitEnded(String into, long at) implements HistoryEvent {}

    /**
     * The audit of a cell's node after convergence.
     *
     * @param state as in the API, or why there is no report
     * @param findings the number of errors and of unexplained differences
     */
    record Audited(String node, String state, long findings) implements HistoryEvent {}

    /** A node's count and likers of a post after convergence. */
    record Converged(String node, String post, long count, List<String> likers) implements HistoryEvent {}

    /**
     * The register of a pair after convergence.
     *
     * @param version empty if there is no register
     */
    record FinalRegister(String node, String user, String post, boolean present, String version)
            implements HistoryEvent {}

    /**
     * A node's reactions to a post after convergence.
     *
     * @param count the post's count in the same response
     * @param counts the number of users for each reaction
     * @param mine for each user who has tapped the post, the reactions that the node reports as the user's own
     */
    record ReactionsRead(String node, String post, long count, Map<String, Long> counts, Map<String, List<String>> mine)
            implements HistoryEvent {}

    /**
     * One request that adds or changes a comment. A retry is a separate request.
     *
     * @param parent the top-level comment of the thread; empty for a top-level comment
     * @param value the text, or the status of a verdict; empty for a deletion
     * @param status the HTTP status; 0 without a response
     */
    record Write(
            String node,
            String post,
            String id,
            String parent,
            CommentAction action,
            String value,
            long begin,
            long end,
            OperationResult outcome,
            int status)
            implements HistoryEvent {}

    /** A comment after convergence, as a node returns it to its author or to the author of its hidden parent. */
    record FinalComment(String node, CommentState comment) implements HistoryEvent {}

    /**
     * All pages of a list after convergence, oldest first, as a node returns them to the public.
     *
     * @param parent the comment whose replies these are; empty for the post's top-level comments
     * @param count the post's comment count, or the parent's reply count
     */
    record FinalList(String node, String post, String parent, long count, List<CommentState> comments)
            implements HistoryEvent {}

    /** A failure of the run itself, such as a fault that did not end or regions that did not converge. */
    record Anomaly(String what, long at) implements HistoryEvent {}

    /** The last line, which shows that the final state was recorded completely. */
    record End(long at) implements HistoryEvent {}

    /**
     * A comment in a response.
     *
     * @param status as in the API, or {@link #ABSENT}
     * @param text empty if the response has none
     */
    record CommentState(String id, String status, String text) {
        /** The node responded with 404. */
        public static final String ABSENT = "absent";

        static final String VISIBLE = "visible";
        static final String DELETED = "deleted";

        /** Returns whether the comment is deleted or never existed, which a client cannot always distinguish. */
        boolean isGone() {
            return status.equals(ABSENT) || status.equals(DELETED);
        }

        @Override
        public String toString() {
            return id + " (" + status + ", '" + text.replace('\n', ' ') + "')";
        }
    }

    /** What a {@link Write} does to its comment. */
    enum CommentAction {
        ADD,
        EDIT,
        /** A moderator sets the status. */
        MODERATE,
        DELETE
    }

    /** The outcome of a tap or write from the client's point of view. */
    enum OperationResult {
        /** The node acknowledged the tap as durable. */
        OK,
        /** The node rejected the tap, which has no effect. */
        FAIL,
        /** No response, or a server error. The tap may take effect, now or later. */
        UNKNOWN;

        /**
         * Classifies a status. A 4xx has no effect, whereas a 5xx is as inconclusive as no response.
         *
         * @param status the HTTP status; 0 without a response
         */
        public static OperationResult of(int status) {
            return switch (status / 100) {
                case 2 -> OK;
                case 4 -> FAIL;
                default -> UNKNOWN;
            };
        }
    }

    /** The values of the setting {@code acks}. */
    enum Acks {
        NODE,
        REGION,
        TWO_NODES,
        TWO_REGIONS;

        /** Returns whether each acknowledged write has a second copy. */
        public boolean isStrict() {
            return this == TWO_NODES || this == TWO_REGIONS;
        }

        /** Returns the value as in the setting and in a response, such as {@code two-nodes}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The effect of a fault on clocks, in order of severity. Some guarantees require accurate clocks. */
    enum Clocks {
        /** Unchanged. */
        ACCURATE,
        /** Off by less than {@code max-clock-drift}. */
        SKEWED,
        /** Off by more than {@code max-clock-drift}. */
        WRONG
    }
}

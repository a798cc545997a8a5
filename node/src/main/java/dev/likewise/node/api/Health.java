package dev.likewise.node.api;

import java.util.List;

/**
 * The health of the whole cluster, as one node knows it: the answer of {@code /v1/admin/health}. The node has judged
 * and has chosen all words. The operator's page and {@code likewise status} only show them.
 *
 * @param seenBy the node that answers, {@code region/node}
 * @param level the level of the worst trouble
 * @param headline one sentence: everything is right, or the worst trouble
 * @param danger the greatest danger of all troubles
 * @param data one sentence that says whether data is in danger
 * @param troubles the worst first
 * @param nodes all active members, those with troubles first
 * @param start what starts the node that answers; a page shows it when the node answers no more
 */
public record Health(
        String seenBy,
        Level level,
        String headline,
        Danger danger,
        String data,
        List<Trouble> troubles,
        List<NodeHealth> nodes,
        Step start) {
    /** How soon a person must act. The worst is last. */
    public enum Level {
        RIGHT,
        WARNING,
        CRITICAL
    }

    /** What a trouble means for the likes. The worst is last. */
    public enum Danger {
        /** Nothing is lost, and the trouble does not make a loss likely. */
        SAFE,
        /** Nothing is lost, but one more failure can lose likes. */
        AT_RISK,
        /** Stored data is wrong. */
        DAMAGED
    }

    /**
     * One thing that is wrong.
     *
     * @param alert the name of the alert for the same thing; empty if there is none
     * @param nodes the nodes that it is about, each {@code region/node}
     * @param summary what is wrong, in the words of the alert
     * @param detail what the node knows beyond that; may be empty
     * @param data what it means for the likes, in the words of the alert
     * @param advice what to do, in the words of the alert
     * @param steps the commands to type, in order
     * @param runbook the anchor of a heading in {@code docs/operations.md}
     */
    public record Trouble(
            String alert,
            Level level,
            List<String> nodes,
            String summary,
            String detail,
            Danger danger,
            String data,
            String advice,
            List<Step> steps,
            String runbook) {}

    /**
     * A command to type.
     *
     * @param what where to type it, and why
     * @param command a complete line for a POSIX shell
     */
    public record Step(String what, String command) {}

    /**
     * One member.
     *
     * @param node {@code region/node}
     * @param state a few words
     * @param heard whether the answer includes what this member says of itself
     * @param admin the URL of its admin port; empty if it never told it
     */
    public record NodeHealth(String node, String replica, Level level, String state, boolean heard, String admin) {}
}

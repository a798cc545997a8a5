package dev.likewise.node.telemetry;

import java.util.List;

/**
 * The health of the whole cluster as one node sees it: the response of {@code /v1/admin/health}. The node evaluates the
 * checks and writes all messages, so the console and {@code likewise status} only display them.
 *
 * @param seenBy the responding node, as {@code region/node}
 * @param level the level of the most severe issue
 * @param headline a one-sentence summary: that the cluster is healthy, or its most severe issue
 * @param danger the highest danger of any issue; {@code SAFE} only if every member has reported and one serves a complete copy
 * @param data one sentence that states whether data is at risk
 * @param issues ordered by descending severity
 * @param nodes all active members, starting with those that have issues
 * @param start the command that starts the responding node, which the console shows if the node stops responding
 */
public record Health(
        String seenBy,
        Level level,
        String headline,
        Danger danger,
        String data,
        List<HealthIssue> issues,
        List<NodeHealth> nodes,
        Step start) {
    /** How urgently an operator must act, in ascending order. */
    public enum Level {
        HEALTHY,
        WARNING,
        CRITICAL
    }

    /** The impact of an issue on the data, in ascending order of severity. */
    public enum Danger {
        /** Nothing is lost, and the issue does not make a loss likely. */
        SAFE,
        /** There is no evidence either way, for example because a member cannot be reached. */
        UNKNOWN,
        /** Nothing is lost, but one more failure could lose likes. */
        AT_RISK,
        /** Stored data is wrong. */
        DAMAGED
    }

    /**
     * A health issue. Its {@code summary}, {@code data} and {@code advice} use the wording of its alert.
     *
     * @param alert the name of the corresponding alert; empty if there is none
     * @param nodes the affected nodes, each as {@code region/node}
     * @param summary what is wrong
     * @param detail additional information from the node; may be empty
     * @param data the impact on the data
     * @param advice what to do
     * @param steps the commands to run, in order
     * @param runbook the anchor of a heading in {@code docs/how-to/operate/runbooks}, unique across its files
     */
    public record HealthIssue(
            String alert,
            Level level,
            List<String> nodes,
            String summary,
            String detail,
            Danger danger,
            String data,
            String advice,
            List<Step> steps,
            String runbook) {
        /** Returns this issue with the advice for one particular cause. */
        public HealthIssue withAdvice(String specific) {
            return new HealthIssue(alert, level, nodes, summary, detail, danger, data, specific, steps, runbook);
        }

        /** Returns this issue with the impact of one particular cause. */
        public HealthIssue withImpact(Danger specific, String impact) {
            return new HealthIssue(alert, level, nodes, summary, detail, specific, impact, advice, steps, runbook);
        }
    }

    /**
     * A command for the operator to run.
     *
     * @param what where to run it, and why
     * @param command a complete line for a POSIX shell
     */
    public record Step(String what, String command) {}

    /**
     * The health of one member.
     *
     * @param node the member, as {@code region/node}
     * @param state a short description
     * @param reporting whether the response includes this member's own report
     * @param admin the URL of its admin port; empty if it has never reported one
     */
    public record NodeHealth(String node, String replica, Level level, String state, boolean reporting, String admin) {}
}

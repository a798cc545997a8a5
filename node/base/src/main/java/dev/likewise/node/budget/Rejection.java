package dev.likewise.node.budget;

import java.util.Locale;

/** Why a budget has rejected a client. */
public record Rejection(Resource resource, Cause cause) {
    /** Which bound the client has reached. */
    public enum Cause {
        /** The budget is exhausted, so all clients are affected. */
        LIMIT,
        /** The client's address already holds its share, and other addresses are still served. */
        SHARE;

        /** The value of the label {@code cause} in metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a warning for the operator. */
    public String warning() {
        return cause == Cause.SHARE
                ? "an address exceeds its share of " + resource.description() + "; the log names it"
                : "the budget for " + resource.description() + " is exhausted (" + resource.setting() + ")";
    }

    /** Returns an explanation for the client, including the remedy, in printable ASCII. */
    public String message() {
        return cause == Cause.SHARE
                ? "this address has used its share of " + resource.description()
                        + "; retry when its other requests have finished"
                : "the server has reached its limit on " + resource.description() + " (" + resource.setting()
                        + "); retry later or use another node";
    }
}

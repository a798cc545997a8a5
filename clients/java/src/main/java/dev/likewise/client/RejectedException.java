package dev.likewise.client;

/** The cluster has rejected the call. It had no effect, and repeating it unchanged will not help. */
public final class RejectedException extends LikewiseException {
    private static final long serialVersionUID = 1L;

    /** The response. */
    private final Problem problem;

    RejectedException(String call, Problem problem) {
        super(call + " was rejected with " + problem, null);
        this.problem = problem;
    }

    /** Returns the node's reason. */
    public Problem problem() {
        return problem;
    }
}

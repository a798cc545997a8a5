package dev.likewise.cli.client;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.common.ConnectionFailure;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** No Likewise node responded at a URL. */
public final class Unreachable extends Failure {
    private static final long serialVersionUID = 1L;

    private final String what;
    private final String remedy;
    private final String reason;

    private Unreachable(String what, String reason, String remedy, Throwable cause) {
        super(ExitCode.UNREACHABLE, what + ": " + remedy, cause);
        this.what = what;
        this.reason = reason;
        this.remedy = remedy;
    }

    /**
     * @param assumed whether the URL is the default, not given by the user
     * @param sent whether a write may have arrived
     */
    static Unreachable of(URI url, String option, boolean assumed, Throwable cause, boolean sent) {
        ConnectionFailure failure = ConnectionFailure.of(cause);
        String remedy = failure.kind() == ConnectionFailure.Kind.REFUSED
                ? (assumed ? "start a node with 'likewise dev'" : "check that a node is running there")
                        + ", or specify another with " + option
                : failure.kind().remedy();
        String what = "could not reach " + url + " (" + failure.reason() + ")";
        return new Unreachable(
                sent ? what + ", but the request may have been applied" : what, failure.reason(), remedy, cause);
    }

    /** The message omits that of the cause, which may quote the response. */
    public static Unreachable notLikewise(URI url, String option, Throwable cause) {
        return new Unreachable(
                url + " does not respond like a Likewise node",
                "does not respond like a Likewise node",
                "check " + option,
                cause);
    }

    /** Calls every node. Throws one failure that names all nodes that were not reached. */
    public static <N, T> List<T> callAll(List<N> nodes, Function<N, T> call) {
        List<T> responses = new ArrayList<>();
        List<Unreachable> unreachable = new ArrayList<>();
        for (N node : nodes) {
            try {
                responses.add(call.apply(node));
            } catch (Unreachable e) {
                unreachable.add(e);
            }
        }
        if (!unreachable.isEmpty()) {
            throw all(unreachable);
        }
        return responses;
    }

    /** Combines the failures of several nodes. A rejection wins, because it says more than a connection failure. */
    public static Failure all(List<? extends Failure> failures) {
        List<String> what = new ArrayList<>();
        for (Failure failure : failures) {
            if (!(failure instanceof Unreachable unreachable)) {
                return failure;
            }
            what.add(unreachable.what);
        }
        Unreachable first = (Unreachable) failures.get(0);
        return failures.size() == 1
                ? first
                : new Unreachable(String.join(", ", what), first.reason, first.remedy, first);
    }

    /** Returns the cause in a few words. */
    public String reason() {
        return reason;
    }

    @Override
    public boolean isTemporary() {
        return true;
    }
}

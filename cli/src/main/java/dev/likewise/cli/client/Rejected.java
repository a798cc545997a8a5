package dev.likewise.cli.client;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Problem;
import java.net.URI;
import java.time.Duration;
import java.util.Set;

/** A node responded with an error. */
public final class Rejected extends Failure {
    private static final long serialVersionUID = 1L;
    private static final String NO_REASON = "no reason given";
    private static final String WRONG_CLUSTER = "wrong-cluster";
    /** The problem details for an unknown path, which usually means that the port is wrong. */
    private static final Set<String> NO_ROUTE = Set.of("no such path", NO_REASON);

    private final Problem problem;

    private Rejected(String message, Problem problem) {
        super(ExitCode.REJECTED, message);
        this.problem = problem;
    }

    /** @param option the command line option for the URL */
    static Rejected of(URI url, String option, Problem response) {
        int status = response.status();
        String problem = problem(response);
        // Suggest no other port or token if the node has understood the request.
        boolean plain = (status == 404 && !NO_ROUTE.contains(problem))
                || (status == 403 && !isText(response) && !response.type().equals("insufficient-scope"));
        String message = plain || response.type().equals(WRONG_CLUSTER)
                ? url + ": " + problem
                : url + " " + statusPhrase(status) + " (" + status + ": " + problem + "): "
                        + remedy(response, url, option);
        return new Rejected(message, response);
    }

    /** Returns the id under which the node has logged the request, or an empty string if it has sent none. */
    public String requestId() {
        return problem.requestId();
    }

    public int status() {
        return problem.status();
    }

    /**
     * Returns the disabled feature that the request needs, or an empty string if it was rejected for another reason.
     */
    public String feature() {
        return problem.feature();
    }

    /** Whether a node has rejected a cursor because another cluster issued it. */
    public static boolean isWrongCluster(Failure failure) {
        return failure instanceof Rejected rejected && rejected.problem.type().equals(WRONG_CLUSTER);
    }

    /** Whether a node has rejected a backup because it is still serving another one. */
    public static boolean isBackupRunning(Failure failure) {
        return failure instanceof Rejected rejected && rejected.problem.type().equals("backup-running");
    }

    @Override
    public boolean isTemporary() {
        return problem.isTemporary();
    }

    /** Returns the delay from the {@code Retry-After} header, or zero. */
    public Duration retryAfter() {
        return problem.retryAfter();
    }

    private static String statusPhrase(int status) {
        return switch (status) {
            case 401 -> "requires authentication";
            case 403 -> "does not allow this";
            case 404 -> "has no such resource";
            case 410 -> "no longer has this data";
            case 429 -> "is rate limiting requests";
            case 503 -> "is unavailable";
            default -> status >= 500 ? "failed" : "rejected";
        };
    }

    private static String remedy(Problem response, URI url, String option) {
        int status = response.status();
        if (isText(response) && status < 500) {
            return "check that this is the right port";
        }
        return switch (status) {
            case 401 ->
                option.equals("--admin")
                        ? "specify a valid token with --admin-token-file or LIKEWISE_ADMIN_TOKEN_FILE"
                        : "specify a valid token with --token-file"
                                + (response.detail().contains("three parts")
                                        ? "; one from 'likewise credential' needs the admin port as --url"
                                        : "");
            case 403 ->
                option.equals("--admin")
                        ? "use a token with that role, which 'likewise credential' creates"
                        : "use a token with the required scope";
            case 404 ->
                "check that this is the right port: " + option + " takes a node's "
                        + (option.equals("--admin") ? "admin" : "HTTP") + " address";
            case 409 -> "check the current state";
            case 410 -> "specify another --url, or start again with an export";
            case 429 -> "try again in a moment, or specify another " + option;
            case 503 -> "try again or specify another " + option + "; if it persists, run 'likewise status' there";
            case 301, 302, 307, 308 -> "commands do not follow redirects, so specify the final address with " + option;
            case 502, 504 -> "a proxy or load balancer at this address does not reach a node: check its backends";
            default -> status >= 500 ? "check the log of " + url.getAuthority() : "correct the request";
        };
    }

    /** A gossip port, like most other servers, responds in plain text. */
    private static boolean isText(Problem response) {
        return response.type().isEmpty() && !response.detail().equals(Problem.NO_DETAIL);
    }

    private static String problem(Problem response) {
        if (response.detail().equals(Problem.NO_DETAIL)) {
            return NO_REASON;
        }
        return Text.printable(isText(response) ? response.detail().replaceFirst("\\.$", "") : response.detail());
    }
}

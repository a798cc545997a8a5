package dev.likewise.cli.client;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** A node was reached and answered with an error. */
public final class Refused extends Failure {
    private static final long serialVersionUID = 1L;
    private static final int RETRY_SECONDS_MAX = 3600;
    private static final int TEXT_BYTES_MAX = 500;
    private static final String NO_REASON = "no reason given";
    /** The problem of an unknown path. Most likely the port is the wrong one. */
    private static final Set<String> NO_ROUTE = Set.of("no such path", NO_REASON);

    private final int status;
    private final long retryAfterSeconds;

    private Refused(String message, int status, long retryAfterSeconds) {
        super(ExitCode.REFUSED, message);
        this.status = status;
        this.retryAfterSeconds = retryAfterSeconds;
    }

    /** @param option the command line option for the URL */
    static Refused of(URI url, String option, HttpAnswer answer) {
        int status = answer.status();
        String problem = problem(answer);
        // Another port or another token does not help if a comment is missing, or belongs to somebody else.
        boolean plain = (status == 404 && !NO_ROUTE.contains(problem))
                || (status == 403 && !isText(answer) && !problem.contains("scope"));
        String message = plain
                ? url + ": " + problem
                : url + " " + said(status) + " (" + status + ": " + problem + "): " + remedy(answer, url, option);
        return new Refused(message, status, retryAfter(answer));
    }

    public int status() {
        return status;
    }

    @Override
    public boolean isTemporary() {
        return status >= 500 || status == 429 || status == 408;
    }

    /** How long the node asks the client to wait. */
    public Optional<Duration> retryAfter() {
        return retryAfterSeconds < 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(retryAfterSeconds));
    }

    private static String said(int status) {
        return switch (status) {
            case 401 -> "wants to know who you are";
            case 403 -> "does not allow this";
            case 404 -> "has nothing there";
            case 410 -> "has that no more";
            case 429 -> "asks to slow down";
            case 503 -> "does not take this at the moment";
            default -> status >= 500 ? "failed" : "refused";
        };
    }

    private static String remedy(HttpAnswer answer, URI url, String option) {
        int status = answer.status();
        if (isText(answer) && status < 500) {
            return "check that this is the right port";
        }
        return switch (status) {
            case 401 ->
                option.equals("--admin")
                        ? "give its token with --admin-token-file"
                        : "give a valid token with --token-file";
            case 403 -> "use a token with the scope that it names";
            case 404 -> "check what you ask for, and that this is the right port";
            case 409 -> "look at what is there now";
            case 410 -> "give another --url, or start again with an export";
            case 429, 503 -> "try again in a moment, or give another " + option;
            case 301, 302, 307, 308 -> "commands do not follow redirects, so give the final address with " + option;
            case 502, 504 -> "a proxy or load balancer at this address does not reach a node: check its backends";
            default -> status >= 500 ? "look into the log of " + url.getAuthority() : "correct what it names";
        };
    }

    /** A gossip port, and most other servers, answer in plain text. */
    private static boolean isText(HttpAnswer answer) {
        return answer.header("Content-Type").orElse("").startsWith("text/plain");
    }

    private static String problem(HttpAnswer answer) {
        if (isText(answer)) {
            return Text.printable(
                    new String(answer.body(), 0, Math.min(answer.body().length, TEXT_BYTES_MAX), StandardCharsets.UTF_8)
                            .lines()
                            .findFirst()
                            .orElse(NO_REASON)
                            .replaceFirst("\\.$", ""));
        }
        try {
            JsonObject problem = JsonObject.read(answer.body());
            return Text.printable(problem.optionalText("detail")
                    .or(() -> problem.optionalText("title"))
                    .orElse(NO_REASON));
        } catch (JsonException e) {
            return NO_REASON;
        }
    }

    private static long retryAfter(HttpAnswer answer) {
        try {
            String value = answer.header("Retry-After").orElse("-1");
            return Math.min(Long.parseLong(value), RETRY_SECONDS_MAX);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}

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

/** A node responded with an error. */
public final class Refused extends Failure {
    private static final long serialVersionUID = 1L;
    private static final int RETRY_SECONDS_MAX = 3600;
    private static final int TEXT_BYTES_MAX = 500;
    private static final String NO_REASON = "no reason given";
    /** The problem details for an unknown path, which usually means that the port is wrong. */
    private static final Set<String> NO_ROUTE = Set.of("no such path", NO_REASON);

    private final int status;
    private final long retryAfterSeconds;
    private final boolean isWrongCluster;

    private Refused(String message, RawResponse response) {
        super(ExitCode.REFUSED, message);
        this.status = response.status();
        this.retryAfterSeconds = retryAfter(response);
        this.isWrongCluster = namesWrongCluster(response);
    }

    /** @param option the command line option for the URL */
    static Refused of(URI url, String option, RawResponse response) {
        int status = response.status();
        String problem = problem(response);
        // Suggest no other port or token if a comment is missing or belongs to another user.
        boolean plain = (status == 404 && !NO_ROUTE.contains(problem))
                || (status == 403 && !isText(response) && !problem.contains("scope"));
        String message = plain || namesWrongCluster(response)
                ? url + ": " + problem
                : url + " " + statusPhrase(status) + " (" + status + ": " + problem + "): "
                        + remedy(response, url, option);
        return new Refused(message, response);
    }

    public int status() {
        return status;
    }

    /** Whether a node has refused a cursor because another cluster issued it. */
    public static boolean isWrongCluster(Failure failure) {
        return failure instanceof Refused refused && refused.isWrongCluster;
    }

    private static boolean namesWrongCluster(RawResponse response) {
        try {
            return JsonObject.read(response.body()).text("type").equals("/problems/wrong-cluster");
        } catch (JsonException e) {
            return false;
        }
    }

    @Override
    public boolean isTemporary() {
        return status >= 500 || status == 429 || status == 408;
    }

    /** Returns the delay from the {@code Retry-After} header. */
    public Optional<Duration> retryAfter() {
        return retryAfterSeconds < 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(retryAfterSeconds));
    }

    private static String statusPhrase(int status) {
        return switch (status) {
            case 401 -> "requires authentication";
            case 403 -> "does not allow this";
            case 404 -> "has no such resource";
            case 410 -> "no longer has this data";
            case 429 -> "is rate limiting requests";
            case 503 -> "is unavailable";
            default -> status >= 500 ? "failed" : "refused";
        };
    }

    private static String remedy(RawResponse response, URI url, String option) {
        int status = response.status();
        if (isText(response) && status < 500) {
            return "check that this is the right port";
        }
        return switch (status) {
            case 401 ->
                option.equals("--admin")
                        ? "specify the admin token with --admin-token-file"
                        : "specify a valid token with --token-file";
            case 403 -> "use a token with the required scope";
            case 404 -> "check the request, and that this is the right port";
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
    private static boolean isText(RawResponse response) {
        return response.header("Content-Type").orElse("").startsWith("text/plain");
    }

    private static String problem(RawResponse response) {
        if (isText(response)) {
            return Text.printable(new String(
                            response.body(),
                            0,
                            Math.min(response.body().length, TEXT_BYTES_MAX),
                            StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse(NO_REASON)
                    .replaceFirst("\\.$", ""));
        }
        try {
            JsonObject problem = JsonObject.read(response.body());
            return Text.printable(problem.optionalText("detail")
                    .or(() -> problem.optionalText("title"))
                    .orElse(NO_REASON));
        } catch (JsonException e) {
            return NO_REASON;
        }
    }

    private static long retryAfter(RawResponse response) {
        try {
            String value = response.header("Retry-After").orElse("-1");
            return Math.min(Long.parseLong(value), RETRY_SECONDS_MAX);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}

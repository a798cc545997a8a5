package dev.likewise.simulations.process;

import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Likes and reads over HTTP, with none of the node's code. */
public final class LikeClient {
    private static final Pattern COUNT = Pattern.compile("\"count\":(\\d+)");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /**
     * A node's response.
     *
     * @param status 0 if there was no response, in which case the outcome is unknown
     */
    public record HttpResult(int status, String body) {
        private static final HttpResult NONE = new HttpResult(0, "");

        public boolean isAcknowledgment() {
            return status / 100 == 2;
        }
    }

    /** Returns whether the node acknowledged the like. Without a response the like may still count. */
    public boolean like(String url, String post, String user) throws InterruptedException {
        return tap(url, post, user).isAcknowledgment();
    }

    /** Sends a like and returns the response. */
    public HttpResult tap(String url, String post, String user) throws InterruptedException {
        return write("POST", url + "/v1/posts/" + post + "/likes", user);
    }

    /** Sends a write without a body and returns the response. */
    public HttpResult write(String method, String url, String user) throws InterruptedException {
        return send(request(url, user)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build());
    }

    /** Sends a read and returns the response. */
    public HttpResult ask(String url, String user) throws InterruptedException {
        return send(request(url, user).GET().build());
    }

    private HttpResult send(HttpRequest request) throws InterruptedException {
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return new HttpResult(response.statusCode(), response.body());
        } catch (IOException e) {
            return HttpResult.NONE;
        }
    }

    /** Returns whether the user likes the post according to the node. */
    public boolean likes(String url, String post, String user) throws IOException, InterruptedException {
        HttpResult response = ask(url + "/v1/me/liked?posts=" + post, user);
        if (!response.isAcknowledgment()) {
            throw new IOException("no response: " + response);
        }
        return response.body().contains("\"" + post + "\":true");
    }

    /** Returns the count of a post, or empty if the node does not respond. */
    public Optional<Long> count(String url, String post) throws InterruptedException {
        Matcher count =
                COUNT.matcher(ask(url + "/v1/posts/" + post + "/likes", "").body());
        return count.find() ? Optional.of(Long.parseLong(count.group(1))) : Optional.empty();
    }

    private static HttpRequest.Builder request(String url, String user) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(Waits.TIMEOUT);
        return user.isEmpty() ? request : request.header("X-User-Id", user);
    }
}

package dev.likewise.node;

import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** One user's client, which carries its session from node to node. */
public final class SessionClient {
    private static final String SESSION = "Likewise-Session";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String user;
    private String session = "";

    public SessionClient(String user) {
        this.user = user;
    }

    /** Discards the session, as a reinstalled client would. */
    public void clearSession() {
        session = "";
    }

    public HttpResponse<String> like(Node node, String post, String... headers)
            throws IOException, InterruptedException {
        return call(node, "POST", "/v1/posts/" + post + "/likes", headers);
    }

    public HttpResponse<String> unlike(Node node, String post, String... headers)
            throws IOException, InterruptedException {
        return call(node, "DELETE", "/v1/posts/" + post + "/likes", headers);
    }

    public HttpResponse<String> get(Node node, String path) throws IOException, InterruptedException {
        return call(node, "GET", path);
    }

    private HttpResponse<String> call(Node node, String method, String path, String... headers)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .timeout(Waits.TIMEOUT)
                .header("X-User-Id", user)
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (!session.isEmpty()) {
            request.header(SESSION, session);
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        session = response.headers().firstValue(SESSION).orElse(session);
        return response;
    }
}

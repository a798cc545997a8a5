package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.prometheus.Scrape;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A cluster of two regions for tests of metrics. */
public final class MeasuredCluster implements AutoCloseable {

    private final HttpClient client = HttpClient.newHttpClient();
    private final TestCluster cluster;
    public final Node us;
    public final Node eu;

    public MeasuredCluster(Path dir) {
        this(dir, config -> config);
    }

    /**
     * @param customize adds settings to each node's configuration
     */
    public MeasuredCluster(Path dir, UnaryOperator<NodeConfig> customize) {
        cluster = new TestCluster(dir);
        us = cluster.bootstrap(customize.apply(cluster.config("us")));
        eu = cluster.bootstrap(customize.apply(cluster.config("eu")));
        awaitIn(
                us,
                scrape -> assertThat(scrape.sum("likewise_link_up", "peer", "eu/eu-1"))
                        .isEqualTo(1));
        awaitIn(
                us,
                scrape -> assertThat(scrape.matching("likewise_view_staleness_seconds", "region", "eu"))
                        .hasSize(1));
    }

    public static Scrape scrape(Node node) {
        return Scrape.of(node.adminAddress());
    }

    /** Scrapes the node until the assertions pass. */
    public static void awaitIn(Node node, Consumer<Scrape> assertions) {
        await().untilAsserted(() -> assertions.accept(scrape(node)));
    }

    /**
     * Sends a request to a node's public port as a user.
     *
     * @param headers alternating names and values
     */
    public HttpResponse<String> call(Node node, String method, String path, String user, String body, String... headers)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .header("X-User-Id", user)
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    public HttpResponse<String> tap(Node node, String method, String post, String user, String... headers)
            throws IOException, InterruptedException {
        return call(node, method, "/v1/posts/" + post + "/likes", user, "", headers);
    }

    public void partition() {
        us.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
    }

    public void heal() {
        us.faults().orElseThrow().healLink("eu");
    }

    @Override
    public void close() {
        cluster.close();
    }
}

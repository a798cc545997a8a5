package dev.likewise.client;

import static dev.likewise.client.Transport.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.client.Admin.Audit;
import dev.likewise.client.Admin.Backup;
import dev.likewise.client.Admin.Cells;
import dev.likewise.client.Admin.ErasureAudit;
import dev.likewise.client.Admin.Health;
import dev.likewise.client.Admin.LinkFault;
import dev.likewise.client.Admin.Member;
import dev.likewise.client.Admin.NodeStatus;
import dev.likewise.client.Admin.Peer;
import dev.likewise.client.Admin.Retirement;
import dev.likewise.client.Admin.Review;
import dev.likewise.client.Admin.Split;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client for the admin port of one node, not of a gateway:
 *
 * <pre>{@code
 * try (AdminClient admin = AdminClient.builder("https://us-1.internal:7080").token(tokens::current).build()) {
 *     System.out.println(admin.health().headline());
 * }
 * }</pre>
 *
 * <p>Unlike {@link Likewise}, it neither fails over nor retries, because responses describe this particular node, and
 * because backups, audits and splits are not idempotent.
 */
public final class AdminClient implements AutoCloseable {
    private static final String PREFIX = "/v1/admin/";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    final URI url;
    final Http http;
    final Duration timeout;
    private final Optional<Supplier<String>> token;

    private AdminClient(AdminBuilder builder) {
        url = builder.url;
        timeout = builder.timeout;
        token = builder.token;
        http = new Http(builder.httpClient, CONNECT_TIMEOUT);
    }

    /**
     * Returns a builder for the base URL of an admin port.
     *
     * @throws IllegalArgumentException if it is not an HTTP or HTTPS URL
     */
    public static AdminBuilder builder(String url) {
        return new AdminBuilder(Endpoint.parse(url)
                .orElseThrow(() -> new IllegalArgumentException(
                        "url: " + url + " (expected: a URL such as http://127.0.0.1:7080)")));
    }

    /** Returns the node's identity and readiness. */
    public NodeStatus status() {
        return await(statusAsync());
    }

    /** The asynchronous form of {@link #status}. */
    public CompletableFuture<NodeStatus> statusAsync() {
        return send(url, get("status"), NodeStatus.class);
    }

    /** Returns the health of the node's cluster, or of its cell if there are several. */
    public Health health() {
        return await(healthAsync());
    }

    /** The asynchronous form of {@link #health}. */
    public CompletableFuture<Health> healthAsync() {
        return send(url, get("health"), Health.class);
    }

    /** Returns the current and former cluster members. */
    public List<Member> members() {
        return await(membersAsync());
    }

    /** The asynchronous form of {@link #members}. */
    public CompletableFuture<List<Member>> membersAsync() {
        return send(url, get("members"), json -> Json.list(json.required("members"), Member.class));
    }

    /** Returns the node's links to other nodes. */
    public List<Peer> peers() {
        return await(peersAsync());
    }

    /** The asynchronous form of {@link #peers}. */
    public CompletableFuture<List<Peer>> peersAsync() {
        return send(url, get("peers"), json -> Json.list(json.required("peers"), Peer.class));
    }

    /** Returns the node's cell and its copy of the cell map. */
    public Cells cells() {
        return await(cellsAsync());
    }

    /** The asynchronous form of {@link #cells}. */
    public CompletableFuture<Cells> cellsAsync() {
        return send(url, get("cells"), Cells.class);
    }

    /**
     * Permanently erases up to 1,000 users and 1,000 posts in all cells, and waits until every node has the removals on
     * its disk, which usually takes 5 to 15 seconds. Other cells are called at their URLs in the cell map, with the same
     * token. Revoke the users' tokens first, and repeat a call that has failed.
     *
     * @return the erasure proofs in the given order, users first
     * @throws UnavailableException if a cell is unreachable, in which case nothing was erased
     * @throws OutcomeUnknownException if the erasure has begun, but was not confirmed within {@link AdminBuilder#timeout},
     *     for example because a region is down or a cell has split
     */
    public List<String> erase(List<String> users, List<String> posts) {
        return await(eraseAsync(users, posts));
    }

    /** The asynchronous form of {@link #erase}. */
    public CompletableFuture<List<String>> eraseAsync(List<String> users, List<String> posts) {
        return new Erasure(this, users, posts).start();
    }

    /** Searches this node's whole store for what remains of the ids behind up to 10,000 erasure proofs. */
    public ErasureAudit auditErasures(List<String> proofs) {
        return await(auditErasuresAsync(proofs));
    }

    /** The asynchronous form of {@link #auditErasures}. */
    public CompletableFuture<ErasureAudit> auditErasuresAsync(List<String> proofs) {
        Request request = Request.read("POST", PREFIX + "erasures:audit").json(Map.of("proofs", proofs));
        return send(url, request, ErasureAudit.class);
    }

    /** Permanently removes another member, given as its {@link Member#replica}, from the cluster. */
    public Retirement retire(String replica) {
        return await(retireAsync(replica));
    }

    /** The asynchronous form of {@link #retire}. */
    public CompletableFuture<Retirement> retireAsync(String replica) {
        return send(url, post("retire", Map.of("replica", replica)), Retirement.class);
    }

    /** Copies the store to a new directory in the node's {@code backup-dir}. The node continues after a timeout. */
    public Backup backUp(String name) {
        return await(backUpAsync(name));
    }

    /** The asynchronous form of {@link #backUp}. */
    public CompletableFuture<Backup> backUpAsync(String name) {
        return send(url, post("backup", Map.of("name", name)), Backup.class);
    }

    /** Starts to check the counters of up to 1,000 posts, or of all if the list is empty. Poll {@link #audit}. */
    public Audit startAudit(List<String> posts) {
        return await(startAuditAsync(posts));
    }

    /** The asynchronous form of {@link #startAudit}. */
    public CompletableFuture<Audit> startAuditAsync(List<String> posts) {
        return send(url, post("audit", Map.of("posts", posts)), Audit.class);
    }

    /** Returns the state of one of the node's last 64 audits. */
    public Audit audit(String id) {
        return await(auditAsync(id));
    }

    /** The asynchronous form of {@link #audit}. */
    public CompletableFuture<Audit> auditAsync(String id) {
        return send(url, get("audits/{}", id), Audit.class);
    }

    /** Lists the comments of this node's cell that await moderation, in pages of up to 50. */
    public Listing<Review> moderationQueue() {
        return new Listing<>(
                (request, parser) -> send(url, request, parser),
                () -> get("comments/queue"),
                json -> Json.map(json.required("comments"), Review::of));
    }

    /** Sets the status of a comment, unless its text has changed since {@link Review#version}. */
    public Comment moderate(String id, String version, Comment.Status status) {
        return await(moderateAsync(id, version, status));
    }

    /** The asynchronous form of {@link #moderate}. */
    public CompletableFuture<Comment> moderateAsync(String id, String version, Comment.Status status) {
        Map<String, String> verdict =
                Map.of("version", version, "status", status.name().toLowerCase(Locale.ROOT));
        return send(url, Request.write("PUT", PREFIX + "comments/{}/status", id).json(verdict), Comment.class);
    }

    /**
     * Starts to move half of this cell's users to a new cell, whose nodes must have joined. Poll {@link #split}.
     *
     * @param urls the admin ports of the new nodes, as gateways reach them
     */
    public Split startSplit(String into, List<String> urls) {
        return await(startSplitAsync(into, urls));
    }

    /** The asynchronous form of {@link #startSplit}. */
    public CompletableFuture<Split> startSplitAsync(String into, List<String> urls) {
        return send(url, post("cells:split", Map.of("into", into, "urls", urls)), Split.class);
    }

    /** Returns the progress of this cell's split. */
    public Split split() {
        return await(splitAsync());
    }

    /** The asynchronous form of {@link #split}. */
    public CompletableFuture<Split> splitAsync() {
        return send(url, get("split"), Split.class);
    }

    /** Asks all members to abort the split, which succeeds unless one of them has cut over. */
    public Split abortSplit() {
        return await(abortSplitAsync());
    }

    /** The asynchronous form of {@link #abortSplit}. */
    public CompletableFuture<Split> abortSplitAsync() {
        return send(url, post("cells:abort", Map.of()), Split.class);
    }

    /** Injects a fault into the links to a region, a node or a replica. Requires the setting {@code chaos}. */
    public void setLinkFault(String peer, LinkFault fault) {
        await(setLinkFaultAsync(peer, fault));
    }

    /** The asynchronous form of {@link #setLinkFault}. */
    public CompletableFuture<Void> setLinkFaultAsync(String peer, LinkFault fault) {
        return send(url, Request.write("PUT", PREFIX + "links/{}", peer).json(fault.toJson()), json -> null);
    }

    /** Removes the fault that {@link #setLinkFault} has injected. */
    public void healLink(String peer) {
        await(healLinkAsync(peer));
    }

    /** The asynchronous form of {@link #healLink}. */
    public CompletableFuture<Void> healLinkAsync(String peer) {
        return send(url, Request.write("DELETE", PREFIX + "links/{}", peer), json -> null);
    }

    /** Releases the connections. Wait for pending calls first, and make none afterwards. */
    @Override
    public void close() {
        http.close();
    }

    static Request get(String path, String... ids) {
        return Request.read("GET", PREFIX + path, ids);
    }

    static Request post(String path, Map<String, ?> body) {
        return Request.write("POST", PREFIX + path).json(body);
    }

    <T> CompletableFuture<T> send(URI node, Request request, Class<T> type) {
        return send(node, request, json -> Json.read(json, type));
    }

    private <T> CompletableFuture<T> send(URI node, Request request, Function<ObjectNode, T> parser) {
        String call = request.route() + " at " + node;
        HttpRequest.Builder built = request.build(new Endpoint(node), Optional.empty());
        try {
            Transport.authorization(token).ifPresent(value -> built.header("Authorization", value));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(new UnavailableException(call + " could not be sent: " + e, null, e));
        }
        return http.send(built, timeout)
                .thenApply(response -> parser.apply(body(call, response)))
                .exceptionally(thrown -> {
                    Throwable cause = Http.cause(thrown);
                    if (request.isWrite() && Http.mayHaveSent(cause) && !(cause instanceof RefusedException)) {
                        throw new OutcomeUnknownException(call + " may have been applied: " + cause, cause);
                    }
                    throw cause instanceof LikewiseException known
                            ? known
                            : new UnavailableException(call + " failed with " + cause, null, cause);
                });
    }

    private static ObjectNode body(String call, HttpResponse<byte[]> response) {
        ObjectNode json = Json.parse(response.body());
        if (response.statusCode() / 100 == 2
                && response.headers().firstValue("Likewise-Node").isPresent()) {
            return json;
        }
        Problem problem = Problem.of(response.statusCode(), json, "type");
        throw problem.isTemporary()
                ? new UnavailableException(call + " failed with " + problem, problem, null)
                : new RefusedException(call, problem);
    }

    /** The settings of an admin client. Not thread-safe. */
    public static final class AdminBuilder {
        private final URI url;
        private Optional<Supplier<String>> token = Optional.empty();
        private Optional<HttpClient> httpClient = Optional.empty();
        private Duration timeout = Duration.ofMinutes(1);

        private AdminBuilder(URI url) {
            this.url = url;
        }

        /** Sets the source of the token in the node's {@code admin-token-file}. It is called for each request. */
        public AdminBuilder token(Supplier<String> source) {
            token = Optional.of(source);
            return this;
        }

        /** Sets how long to wait for a response, and for an erasure to complete. The default is one minute. */
        public AdminBuilder timeout(Duration duration) {
            timeout = Likewise.Builder.checkTimeout("timeout", duration);
            return this;
        }

        /** Sets the HTTP client, for example to configure TLS. {@link AdminClient#close} does not close it. */
        public AdminBuilder httpClient(HttpClient client) {
            httpClient = Optional.of(client);
            return this;
        }

        /** Creates the client without contacting the node. */
        public AdminClient build() {
            return new AdminClient(this);
        }
    }
}

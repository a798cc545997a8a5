package dev.likewise.node.http;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.likewise.node.http.server.Dispatcher.Mount;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code /_dev/{node}/…}: serves both ports of every node of this process under one port, because the console may
 * reach only its own origin. Admin paths go to the node's admin port, all others to its public port. The name of a
 * region means the region's first node.
 */
final class RegionsMount implements Mount {
    static final String ROOT = "/_dev";

    private static final String PREFIX = ROOT + "/";
    private static final String ADMIN = "/v1/admin/";
    private static final List<String> ADMIN_ALONE = List.of("/healthz", "/readyz", "/metrics");
    private static final int RETRY_SECONDS = 1;

    private static final HeaderBlock HEADERS =
            HeaderBlock.of("Content-Type", "application/json", "Cache-Control", "no-store");

    private final Neighbours neighbours;

    RegionsMount(Neighbours neighbours) {
        this.neighbours = neighbours;
    }

    @Override
    public Place find(String path, InetAddress client) {
        if (!path.startsWith(PREFIX)) {
            return null;
        }
        int slash = path.indexOf('/', PREFIX.length());
        int end = slash < 0 ? path.length() : slash;
        NodeHttp servers = servers(path.substring(PREFIX.length(), end));
        String rest = slash < 0 ? "/" : path.substring(slash);
        return isAdmin(rest) ? admin(servers, rest, client) : new Place(servers.publicPort(), rest);
    }

    private NodeHttp servers(String name) {
        Map<String, List<String>> regions = neighbours.regions();
        List<String> nodes = regions.values().stream().flatMap(List::stream).toList();
        String node = regions.containsKey(name) ? regions.get(name).get(0) : name;
        if (!nodes.contains(node)) {
            throw new ProblemException(
                    ProblemType.NOT_FOUND,
                    "no such region or node here (expected: " + String.join(", ", regions.keySet()) + ", "
                            + String.join(", ", nodes) + ")");
        }
        return neighbours
                .servers(node)
                .orElseThrow(
                        () -> new ProblemException(ProblemType.NOT_READABLE, "the node " + node + " is not running")
                                .retryAfter(RETRY_SECONDS));
    }

    private static boolean isAdmin(String path) {
        return path.startsWith(ADMIN) || ADMIN_ALONE.contains(path);
    }

    /** The public port may be open while the admin port is local. It must not be a way around that. */
    private static Place admin(NodeHttp servers, String path, InetAddress client) {
        if (!client.isLoopbackAddress() && servers.adminAddress().getAddress().isLoopbackAddress()) {
            throw new ProblemException(
                    ProblemType.FOREIGN_REQUEST, "operators are served on this machine only: ask from there");
        }
        return new Place(servers.adminPort(), path);
    }

    /** {@code GET /_dev}: the nodes of this process, and their own addresses. */
    void list(Request request, Responder responder) {
        responder.respond(Response.of(HttpResponseStatus.OK, HEADERS, Json.object(json -> {
            json.writeArrayFieldStart("regions");
            for (Map.Entry<String, List<String>> region : neighbours.regions().entrySet()) {
                for (String node : region.getValue()) {
                    write(json, region.getKey(), node);
                }
            }
            json.writeEndArray();
        })));
    }

    private void write(JsonGenerator json, String region, String node) throws IOException {
        Optional<NodeHttp> servers = neighbours.servers(node);
        json.writeStartObject();
        json.writeStringField("region", region);
        json.writeStringField("node", node);
        json.writeBooleanField("running", servers.isPresent());
        json.writeStringField(
                "http", servers.map(each -> url(each.httpAddress())).orElse(null));
        json.writeStringField(
                "admin", servers.map(each -> url(each.adminAddress())).orElse(null));
        json.writeEndObject();
    }

    private static String url(InetSocketAddress address) {
        String host = address.getAddress().isAnyLocalAddress()
                ? "127.0.0.1"
                : address.getAddress().getHostAddress();
        return "http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}

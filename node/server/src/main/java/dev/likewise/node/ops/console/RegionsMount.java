package dev.likewise.node.ops.console;

import dev.likewise.common.HostPort;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.http.server.Dispatcher.Mount;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code /_dev/{node}/…}: exposes both ports of every node in this process on a single port, because the console may
 * only access its own origin. Admin paths go to the node's admin port and all others to its public port. A region name
 * selects that region's first node.
 */
public final class RegionsMount implements Mount {
    static final String ROOT = "/_dev";

    private static final String PREFIX = ROOT + "/";
    private static final String ADMIN = "/v1/admin/";
    private static final List<String> OTHER_ADMIN_PATHS = List.of("/healthz", "/readyz", "/metrics");

    private final LocalServers localServers;

    public RegionsMount(LocalServers localServers) {
        this.localServers = localServers;
    }

    @Override
    public MountPoint find(String path, InetAddress client) {
        if (!path.startsWith(PREFIX)) {
            return null;
        }
        int slash = path.indexOf('/', PREFIX.length());
        int end = slash < 0 ? path.length() : slash;
        FeatureHost servers = servers(path.substring(PREFIX.length(), end));
        String rest = slash < 0 ? "/" : path.substring(slash);
        return isAdmin(rest) ? admin(servers, rest, client) : new MountPoint(servers.publicPort(), rest);
    }

    private FeatureHost servers(String name) {
        Map<String, List<String>> regions = localServers.regions();
        List<String> nodes = regions.values().stream().flatMap(List::stream).toList();
        String node = regions.containsKey(name) ? regions.get(name).get(0) : name;
        if (!nodes.contains(node)) {
            throw new ServiceException(
                    ErrorCode.NOT_FOUND,
                    "no such region or node here (expected: " + String.join(", ", regions.keySet()) + ", "
                            + String.join(", ", nodes) + ")");
        }
        return localServers
                .servers(node)
                .orElseThrow(
                        () -> new ServiceException(ErrorCode.NOT_READABLE, "the node " + node + " is not running"));
    }

    private static boolean isAdmin(String path) {
        return path.startsWith(ADMIN) || OTHER_ADMIN_PATHS.contains(path);
    }

    /** The public port may be exposed while the admin port is loopback-only, so it must not bypass that restriction. */
    private static MountPoint admin(FeatureHost servers, String path, InetAddress client) {
        if (!client.isLoopbackAddress() && servers.adminAddress().getAddress().isLoopbackAddress()) {
            throw new ServiceException(
                    ErrorCode.FOREIGN_REQUEST, "admin routes are only available to clients on this machine");
        }
        return new MountPoint(servers.adminPort(), path);
    }

    /** {@code GET /_dev}: lists the nodes of this process and their addresses. */
    void list(Request request, Responder responder) {
        List<LocalNode> nodes = new ArrayList<>();
        localServers.regions().forEach((region, names) -> names.forEach(node -> nodes.add(describe(region, node))));
        responder.respond(Response.json(Map.of("regions", nodes)));
    }

    /** One entry of {@code GET /_dev}. The URLs are empty while the node is not running. */
    private record LocalNode(
            String region, String node, boolean running, Optional<String> http, Optional<String> admin) {}

    private LocalNode describe(String region, String node) {
        Optional<FeatureHost> servers = localServers.servers(node);
        return new LocalNode(
                region,
                node,
                servers.isPresent(),
                servers.map(host -> url(host.httpAddress())),
                servers.map(host -> url(host.adminAddress())));
    }

    private static String url(InetSocketAddress address) {
        String host = address.getAddress().isAnyLocalAddress()
                ? "127.0.0.1"
                : address.getAddress().getHostAddress();
        return "http://" + new HostPort(host, address.getPort());
    }
}

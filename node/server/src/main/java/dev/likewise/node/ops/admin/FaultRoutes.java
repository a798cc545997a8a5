package dev.likewise.node.ops.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The routes that inject faults into links, the clock and the disk. A field that a request omits means no fault.
 *
 * @param injector present only in development and chaos modes; without it, all routes respond with 404
 */
public record FaultRoutes(Optional<Faults> injector) implements Feature {
    /** A century. A larger offset could overflow. */
    private static final long OFFSET_MILLIS_MAX = 3_155_760_000_000L;

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.get("/v1/admin/links", this::links).allow(Role.OPERATOR),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/links/{peer}", this::putLink)
                        .allow(Role.ADMIN),
                RouteSpec.change(HttpMethod.DELETE, "/v1/admin/links/{peer}", this::healLink)
                        .allow(Role.ADMIN),
                RouteSpec.get("/v1/admin/clock", this::clock).allow(Role.OPERATOR),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/clock", this::putClock)
                        .allow(Role.ADMIN),
                RouteSpec.get("/v1/admin/disk", this::disk).allow(Role.OPERATOR),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/disk", this::putDisk)
                        .allow(Role.ADMIN),
                RouteSpec.change(HttpMethod.DELETE, "/v1/admin/disk", this::healDisk)
                        .allow(Role.ADMIN));
    }

    private Faults faults() {
        return injector.orElseThrow(() -> notFound("this node runs without chaos; start it with --chaos true"));
    }

    private void links(Request request, Responder responder) {
        responder.respond(Response.json(Map.of("links", new TreeMap<>(faults().linkFaults()))));
    }

    private void putLink(Request request, Responder responder) {
        Faults faults = faults();
        String peer = request.pathText("peer");
        LinkFault fault = request.audit(JsonBody.read(request.body(), LinkFault.class));
        orNotFound(() -> faults.putLinkFault(peer, fault));
        respondLink(responder, peer);
    }

    private void healLink(Request request, Responder responder) {
        String peer = request.pathText("peer");
        orNotFound(() -> faults().healLink(peer));
        respondLink(responder, peer);
    }

    private static void orNotFound(Runnable change) {
        try {
            change.run();
        } catch (IllegalArgumentException e) {
            throw notFound(e.getMessage() == null ? "no such peer" : e.getMessage());
        }
    }

    private static ServiceException notFound(String reason) {
        return new ServiceException(ErrorCode.NOT_FOUND, reason);
    }

    private List<LinkFault> faultsOn(String peer) {
        List<LinkFault> found = new ArrayList<>();
        faults().linkFaults().forEach((replica, list) -> {
            if (refersTo(peer, replica)) {
                found.addAll(list);
            }
        });
        // The links to the nodes of one region usually have the same fault.
        return found.stream().distinct().toList();
    }

    /**
     * Returns whether a name refers to a peer, by its replica id, {@code region/node}, node or region.
     *
     * @param replica a replica id, {@code region/node}, or an address while the id is unknown
     */
    private static boolean refersTo(String name, String replica) {
        String[] parts = replica.split("/", 3);
        if (parts.length == 1) {
            return name.equals(replica);
        }
        String node = parts[0] + "/" + parts[1];
        boolean shorter = parts.length == 2 && name.startsWith(node + "/");
        return shorter || List.of(replica, node, parts[0], parts[1]).contains(name);
    }

    private void respondLink(Responder responder, String peer) {
        responder.respond(Response.json(new PeerFaults(peer, faultsOn(peer))));
    }

    private record PeerFaults(String peer, List<LinkFault> faults) {}

    private record ClockFault(@JsonProperty(required = true) long offsetMillis) {}

    private void clock(Request request, Responder responder) {
        responder.respond(Response.json(new ClockFault(faults().clockOffsetMillis())));
    }

    private void putClock(Request request, Responder responder) {
        Faults faults = faults();
        long offset =
                request.audit(JsonBody.read(request.body(), ClockFault.class)).offsetMillis();
        if (Math.abs(offset) > OFFSET_MILLIS_MAX || offset == Long.MIN_VALUE) {
            throw ServiceException.field(
                    "offset_ms", "offset_ms: " + offset + " (expected: up to " + OFFSET_MILLIS_MAX + " either way)");
        }
        faults.setClockOffsetMillis(offset);
        clock(request, responder);
    }

    private void disk(Request request, Responder responder) {
        responder.respond(Response.json(faults().diskFault()));
    }

    private void putDisk(Request request, Responder responder) {
        faults().putDiskFault(request.audit(JsonBody.read(request.body(), DiskFault.class)));
        disk(request, responder);
    }

    private void healDisk(Request request, Responder responder) {
        faults().putDiskFault(DiskFault.NONE);
        disk(request, responder);
    }
}

package dev.likewise.node.http.likes;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Shows the state behind a count: its columns, the register of one like, and the regions of the cluster. */
final class InspectRoutes {
    private static final String SCOPE = "inspect";

    private final Services services;
    private final NodeView view;

    InspectRoutes(Services services) {
        this.services = services;
        this.view = services.view();
    }

    /** {@code GET /v1/posts/{post}/vector}: the columns by region and replica, and how far each log is applied. */
    void vector(Request request, Responder responder) {
        Subject post = Subject.post(request.pathId("post"));
        services.credentials().requireScope(request, SCOPE);
        String viewer = request.caller().user();
        services.respondFromDisk(
                responder, () -> Response.of(HttpResponseStatus.OK, Answers.NO_STORE, vectorJson(post, viewer)));
    }

    private byte[] vectorJson(Subject post, String viewer) {
        // Read the positions and the lag first. Otherwise they may promise taps that the columns lack.
        Map<String, String> applied = view.applied(post);
        Map<String, Long> lagMillis = new TreeMap<>(view.freshness().lagMillis());
        return Json.object(json -> {
            json.writeStringField("post", post.id());
            if (services.reader().isHidden(post.id(), viewer)) {
                json.writeBooleanField("hidden", true);
            } else {
                columns(json, services.reader().columns(post));
                int base =
                        services.reader().register(RegisterKey.base(post.id())).weight();
                if (base > 0) {
                    json.writeNumberField("base_count", base);
                }
            }
            json.writeObjectFieldStart("applied");
            for (Map.Entry<String, String> log : applied.entrySet()) {
                json.writeStringField(log.getKey(), log.getValue());
            }
            json.writeEndObject();
            json.writeObjectFieldStart("lag_ms");
            for (Map.Entry<String, Long> lag : lagMillis.entrySet()) {
                json.writeNumberField(lag.getKey(), lag.getValue());
            }
            json.writeEndObject();
        });
    }

    private void columns(JsonGenerator json, PnVector columns) throws IOException {
        json.writeNumberField("count", columns.count());
        json.writeNumberField("raw", columns.raw());
        json.writeObjectFieldStart("regions");
        for (Map.Entry<String, Map<ReplicaId, PnCounter>> region :
                byRegion(columns).entrySet()) {
            region(json, region.getKey(), region.getValue());
        }
        json.writeEndObject();
    }

    private static Map<String, Map<ReplicaId, PnCounter>> byRegion(PnVector columns) {
        Map<String, Map<ReplicaId, PnCounter>> regions = new TreeMap<>();
        columns.forEach((replica, column) ->
                regions.computeIfAbsent(replica.region(), r -> new TreeMap<>()).put(replica, column));
        return regions;
    }

    private void region(JsonGenerator json, String name, Map<ReplicaId, PnCounter> columns) throws IOException {
        long likes = columns.values().stream().mapToLong(PnCounter::positive).sum();
        long unlikes = columns.values().stream().mapToLong(PnCounter::negative).sum();
        MemberTable members = view.members();
        json.writeObjectFieldStart(name);
        json.writeNumberField("likes", likes);
        json.writeNumberField("unlikes", unlikes);
        json.writeNumberField("net", likes - unlikes);
        json.writeObjectFieldStart("replicas");
        for (Map.Entry<ReplicaId, PnCounter> column : columns.entrySet()) {
            json.writeObjectFieldStart(column.getKey().toString());
            json.writeNumberField("likes", column.getValue().positive());
            json.writeNumberField("unlikes", column.getValue().negative());
            json.writeBooleanField("retired", members.isRetired(column.getKey().owner()));
            json.writeEndObject();
        }
        json.writeEndObject();
        json.writeEndObject();
    }

    /** {@code GET /v1/posts/{post}/edges/{user}}: the register of one like, as this node holds it. */
    void register(Request request, Responder responder) {
        RegisterKey key = RegisterKey.like(
                request.pathId("post"), Query.checkedAccountOrVisitor("user", request.pathText("user")));
        services.taps().requireOwn(key);
        services.credentials().requireScope(request, SCOPE);
        services.respondFromDisk(
                responder, () -> Response.of(HttpResponseStatus.OK, Answers.NO_STORE, registerJson(key)));
    }

    private byte[] registerJson(RegisterKey key) {
        Register register = services.reader().register(key);
        return Json.object(json -> {
            json.writeStringField("post", key.subject().id());
            json.writeStringField("user", key.member());
            json.writeBooleanField("present", register.present());
            if (register.isNever()) {
                json.writeNullField("version");
            } else {
                version(json, register);
            }
            json.writeObjectFieldStart("credits");
            for (Map.Entry<ReplicaId, Integer> credit : credits(register).entrySet()) {
                json.writeNumberField(credit.getKey().toString(), credit.getValue());
            }
            json.writeEndObject();
        });
    }

    private static Map<ReplicaId, Integer> credits(Register register) {
        Map<ReplicaId, Integer> credits = new TreeMap<>();
        register.credits().forEach(credits::put);
        return credits;
    }

    private static void version(JsonGenerator json, Register register) throws IOException {
        ReplicaId replica = register.stamp().replica();
        json.writeStringField("version", register.stamp().toString());
        json.writeStringField("at", Answers.rfc3339(register.stamp().time()));
        json.writeNumberField("counter", register.stamp().time().counter());
        json.writeStringField("region", replica.region());
        json.writeStringField("replica", replica.toString());
    }

    /** {@code GET /v1/regions}: all regions. A region is {@code up} if this node has a link to one of its nodes. */
    void regions(Request request, Responder responder) {
        responder.respond(Response.of(HttpResponseStatus.OK, Answers.HALF_A_MINUTE, regionsJson()));
    }

    private byte[] regionsJson() {
        String self = view.self().region();
        List<PeerStatus> peers = view.peers();
        return Json.object(json -> {
            json.writeStringField("self", self);
            json.writeArrayFieldStart("regions");
            for (Map.Entry<String, Set<String>> region : addresses().entrySet()) {
                json.writeStartObject();
                json.writeStringField("region", region.getKey());
                Json.strings(json, "http", region.getValue());
                json.writeStringField("state", isUp(region.getKey(), self, peers) ? "up" : "down");
                Json.strings(json, "unheard", unheard(region.getKey()));
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private Map<String, Set<String>> addresses() {
        MemberTable members = view.members();
        Map<String, Set<String>> byRegion = new TreeMap<>();
        byRegion.put(view.self().region(), new TreeSet<>());
        for (ReplicaId replica : members.active()) {
            byRegion.computeIfAbsent(replica.region(), r -> new TreeSet<>())
                    .addAll(members.get(replica).http());
        }
        return byRegion;
    }

    /** The region's members that this node never heard from, as after a lost disk. Counts still wait for them. */
    private List<String> unheard(String region) {
        return view.members().active().stream()
                .filter(member -> member.region().equals(region) && !member.equals(view.self()))
                .filter(member -> view.shards().stream()
                        .anyMatch(shard -> !shard.heardUntil().containsKey(member)))
                .map(ReplicaId::toString)
                .toList();
    }

    private static boolean isUp(String region, String self, List<PeerStatus> peers) {
        return region.equals(self)
                || peers.stream()
                        .anyMatch(peer ->
                                peer.region().equals(region) && peer.state().equals("up"));
    }
}

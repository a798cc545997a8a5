package dev.likewise.node.http.likes;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.Status;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code GET /v1/posts/{post}/edges/{user}}: the register of one like, as this node holds it. */
final class EdgeRoute implements Route {
    private final Services services;

    EdgeRoute(Services services) {
        this.services = services;
    }

    @Override
    public void handle(Request request, Responder responder) {
        RegisterKey key = RegisterKey.like(request.pathId("post"), request.pathId("user"));
        services.users().requireScope(request, "inspect");
        services.pool()
                .run(
                        responder,
                        () -> responder.respond(Response.of(
                                Status.OK,
                                Headers.NO_STORE,
                                json(
                                        key,
                                        services.reads()
                                                .registers(List.of(key))
                                                .get(0)
                                                .register()))));
    }

    private static byte[] json(RegisterKey key, Register register) {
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
        json.writeStringField("at", FreshnessText.rfc3339(register.stamp().time()));
        json.writeNumberField("counter", register.stamp().time().counter());
        json.writeStringField("region", replica.region());
        json.writeStringField("replica", replica.toString());
    }
}

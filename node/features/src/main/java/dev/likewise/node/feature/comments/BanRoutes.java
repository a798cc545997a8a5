package dev.likewise.node.feature.comments;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.feature.comments.ModerationList.Position;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Ban;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.ElementRow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The routes with which moderators list, impose and lift {@linkplain Ban bans}. */
final class BanRoutes {
    private final Services services;

    /** @param at when the ban was last changed */
    @JsonInclude(NON_ABSENT)
    private record BanResponse(String user, Instant at, Optional<Instant> until) {
        BanResponse(String user, LwwRegister register, Ban ban) {
            this(user, Instant.ofEpochMilli(register.stamp().time().millis()), ban.until());
        }
    }

    BanRoutes(SharedServices shared) {
        this.services = shared.services();
    }

    /** Returns this cell's part of the list. The registers of bans that have ended remain, so it may be short. Blocks. */
    ModerationList.Part part(RegisterReader reader, ModerationList query) {
        Optional<ElementRow> after = query.after().map(last -> ElementRow.of(Ban.key(last.id()), last.time()));
        List<ElementRow> rows = reader.rowsOf(Relation.FLAG, Relation.BAN, after, Discussion.SCANNED_ROWS_MAX);
        List<ModerationList.Entry> bans = new ArrayList<>();
        int scanned = 0;
        while (scanned < rows.size() && bans.size() < query.limit()) {
            ElementRow row = rows.get(scanned++);
            LwwRegister register = reader.register(row.key());
            Ban.inEffect(register, services.clock().instant())
                    .ifPresent(ban -> bans.add(new ModerationList.Entry(
                            Position.of(row),
                            Json.text(new BanResponse(row.subject().id(), register, ban)))));
        }
        boolean more = scanned < rows.size() || scanned == Discussion.SCANNED_ROWS_MAX;
        return new ModerationList.Part(bans, more ? Optional.of(Position.of(rows.get(scanned - 1))) : Optional.empty());
    }

    /** {@code PUT /v1/moderation/bans/{account}}. */
    void ban(Request request, Exchange exchange) {
        String user = request.pathId("account");
        Ban ban = request.audit(
                request.body().length == 0 ? new Ban(Optional.empty()) : JsonBody.read(request.body(), Ban.class));
        if (!ban.lastsBeyond(services.clock().instant())) {
            throw ServiceException.field("until", "until: in the past (expected: a future time, or none)");
        }
        RegisterUpdate write = RegisterUpdate.put(Ban.key(user), ban.toBody());
        exchange.writer()
                .writeNow(
                        request,
                        exchange,
                        List.of(write),
                        result -> exchange.respond(
                                Responses.ok(Responses.PRIVATE, new BanResponse(user, requireApplied(result), ban))));
    }

    /** {@code DELETE /v1/moderation/bans/{account}}. It writes even if this node knows of no ban yet. */
    void lift(Request request, Exchange exchange) {
        RegisterUpdate write = RegisterUpdate.set(Ban.key(request.pathId("account")), false);
        exchange.writer().writeNow(request, exchange, List.of(write), result -> {
            requireApplied(result);
            exchange.respond(Responses.noContent());
        });
    }

    private static LwwRegister requireApplied(WriteResult result) {
        if (result.kind() == WriteResult.Kind.SUPERSEDED) {
            throw WriteErrors.outcomeUnknown("the ban was changed concurrently on another node");
        }
        return result.register();
    }
}

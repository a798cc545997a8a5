package dev.likewise.node.feature.comments;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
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
    private static final String LIST = "bans";
    private static final int PAGE_SIZE_DEFAULT = 20;

    private final SharedServices shared;
    private final Services services;
    private final Cursor cursors;

    /** @param at when the ban was last changed */
    @JsonInclude(NON_ABSENT)
    private record BanResponse(String user, Instant at, Optional<Instant> until) {
        BanResponse(String user, LwwRegister register, Ban ban) {
            this(user, Instant.ofEpochMilli(register.stamp().time().millis()), ban.until());
        }
    }

    private record BansPage(List<BanResponse> bans, Optional<String> nextCursor) {}

    BanRoutes(SharedServices shared) {
        this.shared = shared;
        this.services = shared.services();
        this.cursors = new Cursor(services.view().cursorScope());
    }

    /** {@code GET /v1/moderation/bans}. The registers of bans that have ended remain, so a page may be short. */
    void page(Request request, Responder responder) {
        int limit = Cursor.limit(request, PAGE_SIZE_DEFAULT, PageRoutes.LIMIT_MAX);
        Optional<ElementRow> after = ReviewRoutes.position(cursors, request, LIST)
                .map(last -> ElementRow.of(Ban.key(last.id()), last.time()));
        services.respondFromDisk(responder, () -> {
            List<ElementRow> rows =
                    shared.reader().rowsOf(Relation.FLAG, Relation.BAN, after, Discussion.SCANNED_ROWS_MAX);
            List<BanResponse> bans = new ArrayList<>();
            int scanned = 0;
            while (scanned < rows.size() && bans.size() < limit) {
                ElementRow row = rows.get(scanned++);
                LwwRegister register = shared.reader().register(row.key());
                Ban.inEffect(register, services.clock().instant())
                        .ifPresent(ban -> bans.add(new BanResponse(row.subject().id(), register, ban)));
            }
            Optional<String> next = Optional.empty();
            if (scanned < rows.size() || scanned == Discussion.SCANNED_ROWS_MAX) {
                ElementRow last = rows.get(scanned - 1);
                next = Optional.of(ReviewRoutes.cursor(
                        cursors,
                        LIST,
                        new ReviewList.Position(last.time(), last.subject().id())));
            }
            return Responses.ok(Responses.PRIVATE, new BansPage(bans, next));
        });
    }

    /** {@code PUT /v1/moderation/bans/{account}}. */
    void ban(Request request, Responder responder) {
        String user = request.pathId("account");
        Ban ban = request.audit(
                request.body().length == 0 ? new Ban(Optional.empty()) : JsonBody.read(request.body(), Ban.class));
        if (!ban.lastsBeyond(services.clock().instant())) {
            throw ServiceException.field("until", "until: in the past (expected: a future time, or none)");
        }
        RegisterUpdate write = RegisterUpdate.put(Ban.key(user), ban.toBody());
        shared.writer()
                .writeNow(
                        request,
                        responder,
                        List.of(write),
                        result -> responder.respond(
                                Responses.ok(Responses.PRIVATE, new BanResponse(user, requireApplied(result), ban))));
    }

    /** {@code DELETE /v1/moderation/bans/{account}}. It writes even if this node knows of no ban yet. */
    void lift(Request request, Responder responder) {
        RegisterUpdate write = RegisterUpdate.set(Ban.key(request.pathId("account")), false);
        shared.writer().writeNow(request, responder, List.of(write), result -> {
            requireApplied(result);
            responder.respond(Responses.noContent());
        });
    }

    private static LwwRegister requireApplied(WriteResult result) {
        if (result.kind() == WriteResult.Kind.SUPERSEDED) {
            throw WriteErrors.outcomeUnknown("the ban was changed concurrently on another node");
        }
        return result.register();
    }
}

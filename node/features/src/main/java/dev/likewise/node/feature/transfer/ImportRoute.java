package dev.likewise.node.feature.transfer;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Writes;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.transfer.DumpLine.ImportOutcome;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.service.SharedServices;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * {@code POST /v1/admin/import} (ADR 0027). Responds once the added lines are durable. The node keeps no state between
 * requests, so a client can safely retry any of them.
 */
public record ImportRoute(SharedServices shared, OwnCell cell, NodeView view) implements Feature, Route {
    private static final String DRY_RUN = "dry_run";
    private static final String DUMPED = "dumped_us";

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(RouteSpec.changeWithLines(HttpMethod.POST, "/v1/admin/import", this)
                .allow(Role.ADMIN));
    }

    @Override
    public void handle(Request request, Responder responder) {
        Query query = request.query();
        // Reject unknown parameters, because a misspelled dry_run would perform a real import.
        query.requireOnly(Set.of(DRY_RUN, DUMPED), "expected: dry_run, dumped_us");
        boolean dryRun = query.flag(DRY_RUN);
        long dumpedMicros = dumpedMicros(query.text(DUMPED));
        requireReadable();
        if (!dryRun && writes().isBusy()) {
            throw new ServiceException(ErrorCode.OVERLOADED, "user writes are queued and take priority over imports");
        }
        byte[] body = request.body();
        request.audit(Map.of("bytes", body.length, DRY_RUN, dryRun));
        shared.services().pool().runBulk(responder, () -> {
            List<DumpLine> lines = decode(body);
            List<String> proofs = proofsOfErasures(lines);
            if (!proofs.isEmpty()) {
                request.audit(Map.of("bytes", body.length, DRY_RUN, dryRun, "proofs", proofs));
            }
            requireDeclared(lines);
            requireOwnCell(lines);
            Importer importer = new Importer(
                    lines,
                    dumpedMicros,
                    shared.services().reads(),
                    view::shards,
                    shared.services().clock().millis());
            importer.addOnly(key -> {
                shared.services()
                        .requireEnabled(RecordType.featureOf(key.subject().relation()));
                return shared.followers().mayAdd(key);
            });
            if (!dryRun) {
                request.auditNow();
                write(importer);
            }
            List<String> labels =
                    importer.outcomes().stream().map(ImportOutcome::label).toList();
            responder.respond(Response.json(Map.of("outcomes", labels)));
        });
    }

    /** The audit log outlives the data, so it names the targets of erasures only by their proofs. */
    private static List<String> proofsOfErasures(List<DumpLine> lines) {
        return lines.stream()
                .filter(DumpLine::startsErasure)
                .flatMap(line -> Erasure.namedBy(line.key()).stream())
                .map(Erasure::proof)
                .toList();
    }

    /** Rejects lines that no route could read afterward, such as those with a misspelled relation. */
    private void requireDeclared(List<DumpLine> lines) {
        for (DumpLine line : lines) {
            Relation relation = line.relation();
            if (relation.isNamed() && shared.relations().declaration(relation).isEmpty()) {
                shared.services().requireEnabled(FeatureName.RELATIONS);
                throw new ServiceException(ErrorCode.BAD_REQUEST, "record_type: " + whyUndeclared(relation));
            }
        }
    }

    private String whyUndeclared(Relation relation) {
        String name = relation.name();
        boolean ofUsers = relation.subject() == Relation.IdType.USER;
        if (shared.relations().find(name).isPresent()) {
            return "the targets of " + name
                    + (ofUsers
                            ? " are posts (expected: the target in the column post)"
                            : " are users (expected: the target in the column record_key)");
        }
        return "the relation " + name + " is not declared (expected: a node with --relation " + name + ":target="
                + (ofUsers ? "user" : "post") + ", or an import with --where 'record_type!="
                + Relation.NAMED_RECORD_PREFIX + name + "')";
    }

    /** Rejects lines that belong to another cell. A dry run needs this too, or it would report them as missing. */
    private void requireOwnCell(List<DumpLine> lines) {
        UserRange range = cell.range();
        for (int i = 0; !range.isAll() && i < lines.size(); i++) {
            if (!range.contains(lines.get(i).toWrite().key())) {
                throw cell.misdirected("line " + (i + 1) + " belongs to another cell, not to " + cell.name()
                        + " (expected: each line sent to its own cell, as 'likewise import' does)");
            }
        }
    }

    private static long dumpedMicros(String text) {
        if (text == null) {
            return HybridTimestamp.MAX_MICROS;
        }
        if (!text.matches("[0-9]{1,16}") || Long.parseLong(text) > HybridTimestamp.MAX_MICROS) {
            throw ServiceException.field(DUMPED, DUMPED + ": not a time (expected: microseconds since 1970)");
        }
        return Long.parseLong(text);
    }

    /**
     * Requires a completed initial sync. Before that, existing likes would look missing and unlikes would be ignored.
     */
    private void requireReadable() {
        Optional<String> reason =
                view.isJoining() ? Optional.of("this node has not completed its initial sync") : view.notReadable();
        if (reason.isPresent()) {
            throw new ServiceException(ErrorCode.NOT_READABLE, reason.get());
        }
    }

    private static List<DumpLine> decode(byte[] body) {
        try {
            return DumpLine.decode(body);
        } catch (JsonException e) {
            throw new ServiceException(ErrorCode.BAD_REQUEST, e.getMessage());
        }
    }

    private Writes writes() {
        return shared.services().writes().delegate();
    }

    private void write(Importer importer) {
        try {
            importer.write(writes());
            if (view.region().acks().isStrict()) {
                importer.confirmSkipped(writes());
            }
        } catch (BackdatedWrites.NotWrittenException e) {
            throw notWritten(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw notWritten("the node is shutting down");
        }
    }

    private static ServiceException notWritten(String reason) {
        return new ServiceException(ErrorCode.OUTCOME_UNKNOWN, "not all lines were written: " + reason);
    }
}

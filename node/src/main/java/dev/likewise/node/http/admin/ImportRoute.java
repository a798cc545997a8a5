package dev.likewise.node.http.admin;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.admin.DumpLine.Outcome;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.json.JsonException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * {@code POST /v1/admin/import} (ADR 0027). Responds when the added lines are durable. The node keeps no state between
 * requests, so a client may repeat each one.
 */
record ImportRoute(Taps taps, OwnCell cell, Reads reads, NodeView view, Clock clock, ReadPool pool) implements Route {
    private static final String DRY_RUN = "dry_run";
    private static final String DUMPED = "dumped_us";
    private static final int RETRY_SECONDS = 1;

    @Override
    public void handle(Request request, Responder responder) {
        Query query = request.query();
        // A misspelt dry_run would write.
        query.requireOnly(Set.of(DRY_RUN, DUMPED), "expected: dry_run, dumped_us");
        boolean dryRun = query.flag(DRY_RUN);
        long dumpedMicros = dumpedMicros(query.text(DUMPED));
        requireData();
        if (!dryRun && taps.isBusy()) {
            throw new ProblemException(ProblemType.OVERLOADED, "taps of users are waiting; they go first")
                    .retryAfter(RETRY_SECONDS);
        }
        byte[] body = request.body();
        pool.runBulk(responder, () -> {
            List<DumpLine> lines = decode(body);
            requireOwn(lines);
            Importer importer = new Importer(lines, dumpedMicros, reads, view, clock.millis());
            if (!dryRun) {
                write(importer);
            }
            List<String> labels =
                    importer.outcomes().stream().map(Outcome::label).toList();
            responder.respond(AdminApi.json(HttpResponseStatus.OK, Map.of("outcomes", labels)));
        });
    }

    /** Also for a dry run, which would call the lines of another cell missing. */
    private void requireOwn(List<DumpLine> lines) {
        UserRange range = cell.range();
        for (int i = 0; !range.isAll() && i < lines.size(); i++) {
            if (!range.has(lines.get(i).tap().key())) {
                throw TapService.misdirected(
                        cell,
                        "line " + (i + 1) + " belongs to another cell than " + cell.name()
                                + " (expected: each line at its cell; 'likewise import' sends them so)");
            }
        }
    }

    private static long dumpedMicros(String text) {
        if (text == null) {
            return HybridTimestamp.MAX_MICROS;
        }
        if (!text.matches("[0-9]{1,16}") || Long.parseLong(text) > HybridTimestamp.MAX_MICROS) {
            throw ProblemException.field(DUMPED, DUMPED + ": not a time (expected: microseconds since 1970)");
        }
        return Long.parseLong(text);
    }

    /** A node that joins would call present likes missing, and would not know the unlikes. */
    private void requireData() {
        Optional<String> why =
                view.isJoining() ? Optional.of("this node still fetches the cluster's data") : view.notReadable();
        if (why.isPresent()) {
            throw new ProblemException(ProblemType.NOT_READABLE, why.get()).retryAfter(RETRY_SECONDS);
        }
    }

    private static List<DumpLine> decode(byte[] body) {
        try {
            return DumpLine.decode(body);
        } catch (JsonException e) {
            throw new ProblemException(ProblemType.BAD_REQUEST, e.getMessage());
        }
    }

    private void write(Importer importer) {
        try {
            importer.write(taps);
        } catch (DatedTaps.NotWrittenException e) {
            throw notWritten(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw notWritten("the node stops");
        }
    }

    private static ProblemException notWritten(String why) {
        return new ProblemException(ProblemType.OUTCOME_UNKNOWN, "not all lines are written: " + why)
                .retryAfter(RETRY_SECONDS);
    }
}

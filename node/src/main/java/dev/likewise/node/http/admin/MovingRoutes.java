package dev.likewise.node.http.admin;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.admin.DumpLine.Outcome;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.json.JsonException;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Imports and exports (ADR 0027). The node keeps no state between two requests, so a client may repeat each one. */
record MovingRoutes(Taps taps, OwnCell cell, Reads reads, NodeView view, Clock clock, ReadPool pool) {
    private static final String DRY_RUN = "dry_run";
    private static final String DUMPED = "dumped_us";
    private static final String CURSOR = "cursor";
    private static final int RETRY_SECONDS = 1;

    /** A page of an export ends when its bodies have this many bytes. */
    private static final int PAGE_BODY_BYTES = 1 << 20;
    /** How many registers an export reads at once. Each may have a body of 12 KiB. */
    private static final int READ_REGISTERS = 500;

    private static final HeaderBlock LINES =
            HeaderBlock.of("Content-Type", "application/x-ndjson", "Cache-Control", "no-store");

    /** {@code POST /v1/admin/import}: answers when the added lines are durable. */
    void importLines(Request request, Responder responder) {
        Query query = request.query();
        // A misspelt dry_run would write.
        query.requireOnly(Set.of(DRY_RUN, DUMPED), "expected: dry_run, dumped_us");
        boolean dryRun = isDryRun(query.text(DRY_RUN));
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

    private static boolean isDryRun(String text) {
        if (text != null && !text.equals("true") && !text.equals("false")) {
            throw ProblemException.field(DRY_RUN, DRY_RUN + ": not a flag (expected: true or false)");
        }
        return "true".equals(text);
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

    /** {@code GET /v1/admin/export}: one page of one shard. A page may be empty although more pages follow. */
    void export(Request request, Responder responder) {
        int shards = view.placement().shards();
        String cursor = request.query().text(CURSOR);
        Place from = cursor == null ? new Place(0, Optional.empty()) : Place.parse(cursor, shards);
        requireData();
        pool.runBulk(responder, () -> {
            List<DumpLine> lines = new ArrayList<>();
            Place next = from;
            long bodyBytes = 0;
            for (int read = 0;
                    read < DumpLine.LINES_MAX && bodyBytes < PAGE_BODY_BYTES && next.shard() == from.shard();
                    read += READ_REGISTERS) {
                List<KeyedRegister> rows = reads.registersOf(from.shard(), next.after(), READ_REGISTERS);
                for (KeyedRegister row : rows) {
                    Register register = row.stored().register();
                    DumpLine.of(new DumpLine.Held(row.key(), register), this::placeOf)
                            .filter(line -> cell.range().has(row.key()))
                            .ifPresent(lines::add);
                    bodyBytes += register.body().size();
                }
                next = rows.size() < READ_REGISTERS
                        ? new Place(from.shard() + 1, Optional.empty())
                        : new Place(
                                from.shard(),
                                Optional.of(rows.get(rows.size() - 1).key()));
            }
            Response page = Response.of(HttpResponseStatus.OK, LINES, DumpLine.encode(lines));
            responder.respond(next.shard() < shards ? page.with("Likewise-Next-Cursor", next.cursor()) : page);
        });
    }

    private Optional<Subject> placeOf(String comment) {
        return Stream.of(Relation.COMMENT, Relation.REPLY)
                .flatMap(relation -> reads.rowsOf(comment, relation, Optional.empty(), 1).stream())
                .findFirst()
                .map(row -> row.key().subject());
    }

    /** Where a page begins. It is valid at every node of the cluster, also after a restart. */
    private record Place(int shard, Optional<RegisterKey> after) {
        /** No id has a line break. */
        String cursor() {
            String key = after.map(last -> "\n" + last.subject().relation() + "\n"
                            + last.subject().id() + "\n" + last.member())
                    .orElse("");
            return Base64.getUrlEncoder().withoutPadding().encodeToString(Ids.utf8(shard + key));
        }

        static Place parse(String cursor, int shards) {
            try {
                String[] parts =
                        new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.UTF_8).split("\n", -1);
                int shard = Integer.parseInt(parts[0]);
                if (shard >= 0 && shard < shards && parts.length == 1) {
                    return new Place(shard, Optional.empty());
                }
                if (shard >= 0 && shard < shards && parts.length == 4) {
                    Subject subject = new Subject(Integer.parseInt(parts[1]), Ids.check(CURSOR, parts[2]));
                    return new Place(shard, Optional.of(new RegisterKey(subject, Ids.check(CURSOR, parts[3]))));
                }
            } catch (IllegalArgumentException e) {
                // The message below says what is expected.
            }
            throw ProblemException.field(CURSOR, CURSOR + ": damaged (expected: Likewise-Next-Cursor of a page)");
        }
    }
}

package dev.likewise.node.http.admin;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.DumpLine;
import dev.likewise.node.api.DumpLine.Outcome;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.json.JsonException;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.StoredRegister;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/** Imports and exports (ADR 0027). The node keeps no state between two requests, so a client may repeat each one. */
record MovingRoutes(Taps taps, Reads reads, NodeView view, Clock clock, ReadPool pool) {
    private static final String DRY_RUN = "dry_run";
    private static final String DUMPED = "dumped_us";
    private static final String CURSOR = "cursor";
    private static final int RETRY_SECONDS = 1;

    /** How far the clock of the source may be ahead. */
    private static final long SKEW_MILLIS = 1_000;

    /** One change of a post's settings writes its author first, and its hidden count within this time. */
    private static final long SAME_CHANGE_MILLIS = 60_000;

    /** A post has several authors only after concurrent changes. */
    private static final int AUTHORS_MAX = 100;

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
            List<Dated> lines = decode(body);
            List<Outcome> outcomes = judge(lines, dumpedMicros);
            if (!dryRun) {
                writeMissing(lines, outcomes);
            }
            List<String> labels = outcomes.stream().map(Outcome::label).toList();
            responder.respond(AdminApi.json(HttpResponseStatus.OK, Map.of("outcomes", labels)));
        });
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

    private static List<Dated> decode(byte[] body) {
        try {
            return DumpLine.decode(body).stream().map(DumpLine::tap).toList();
        } catch (JsonException e) {
            throw new ProblemException(ProblemType.BAD_REQUEST, e.getMessage());
        }
    }

    /** The outcomes of a dry run. */
    private List<Outcome> judge(List<Dated> lines, long dumpedMicros) {
        List<StoredRegister> held =
                reads.registers(lines.stream().map(Dated::key).toList());
        // After the registers: a tombstone that they lack has moved the horizon before.
        boolean tooOld =
                view.shards().stream().anyMatch(shard -> shard.horizon().micros() > dumpedMicros);
        BiPredicate<RegisterKey, HybridTimestamp> forgotten = Erasure.forgotten(reads);
        long latestMillis = clock.millis() + SKEW_MILLIS;
        List<Outcome> outcomes = new ArrayList<>(lines.size());
        for (int i = 0; i < lines.size(); i++) {
            Dated line = lines.get(i);
            Outcome outcome = compare(line, held.get(i).register());
            if (line.date().millis() > latestMillis) {
                outcome = Outcome.FUTURE;
            } else if ((outcome == Outcome.MISSING || outcome == Outcome.OVERRULED)
                    && forgotten.test(line.key(), line.date())) {
                outcome = Outcome.FORGOTTEN;
            } else if (outcome == Outcome.MISSING && hasNewerAuthor(line)) {
                outcome = Outcome.OVERRULED;
            } else if (outcome == Outcome.MISSING && tooOld) {
                outcome = Outcome.TOO_OLD;
            }
            outcomes.add(outcome);
        }
        return outcomes;
    }

    /**
     * Whether the post's settings are newer than an author's line. Each author has a register of its own, and "no author"
     * has none. But each change of the settings also writes the register of the hidden count.
     */
    private boolean hasNewerAuthor(Dated line) {
        Subject authors = line.key().subject();
        if (authors.relation() != Relation.AUTHOR) {
            return false;
        }
        long changedMillis = reads.registers(List.of(RegisterKey.hideCount(authors.id())))
                .get(0)
                .register()
                .stamp()
                .time()
                .millis();
        return changedMillis > line.date().millis() + SAME_CHANGE_MILLIS
                || reads.members(authors, "", AUTHORS_MAX).stream()
                        .anyMatch(other -> other.register().since().compareTo(line.date()) > 0);
    }

    private static Outcome compare(Dated line, Register held) {
        if (held.weight() != line.weight()) {
            return line.isSupersededBy(held) ? Outcome.OVERRULED : Outcome.MISSING;
        }
        boolean isLike =
                line.key().subject().relation() == Relation.LIKE && !line.key().isBase();
        return isLike && held.since().micros() != line.date().micros() ? Outcome.OTHER_DATE : Outcome.THERE;
    }

    /**
     * Writes the missing lines, and replaces their outcomes. A user may have tapped since {@link #judge}. Also writes a
     * base count that is there, because its date must win over older lines with other numbers.
     */
    private void writeMissing(List<Dated> lines, List<Outcome> outcomes) {
        BiPredicate<RegisterKey, HybridTimestamp> forgotten = Erasure.forgotten(reads);
        List<Integer> places = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Dated line = lines.get(i);
            boolean confirmsBase =
                    outcomes.get(i) == Outcome.THERE && line.key().isBase();
            if (outcomes.get(i) == Outcome.MISSING || (confirmsBase && !forgotten.test(line.key(), line.date()))) {
                places.add(i);
            }
        }
        List<TapResult> results = write(places.stream().map(lines::get).toList());
        for (int i = 0; i < places.size(); i++) {
            TapResult result = results.get(i);
            int place = places.get(i);
            outcomes.set(
                    place,
                    result.kind() == TapResult.Kind.CHANGED
                            ? Outcome.ADDED
                            : compare(lines.get(place), result.register()));
        }
    }

    private List<TapResult> write(List<Dated> lines) {
        try {
            return DatedTaps.write(taps, lines);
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
            List<KeyedRegister> rows = reads.registersOf(from.shard(), from.after(), DumpLine.LINES_MAX);
            List<DumpLine> lines = new ArrayList<>(rows.size());
            rows.forEach(row -> DumpLine.of(row.key(), row.stored().register()).ifPresent(lines::add));
            Place next = rows.size() < DumpLine.LINES_MAX
                    ? new Place(from.shard() + 1, Optional.empty())
                    : new Place(
                            from.shard(), Optional.of(rows.get(rows.size() - 1).key()));
            Response page = Response.of(HttpResponseStatus.OK, LINES, DumpLine.encode(lines));
            responder.respond(next.shard() < shards ? page.with("Likewise-Next-Cursor", next.cursor()) : page);
        });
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

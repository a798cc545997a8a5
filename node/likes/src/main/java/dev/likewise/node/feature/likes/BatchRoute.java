package dev.likewise.node.feature.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.WriteWindow;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Admission;
import dev.likewise.node.service.IdempotencyKeys;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.TapCounters.TapStatus;
import dev.likewise.node.service.TapCounters.Via;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;

/**
 * {@code POST /v1/likes:batch}: lets a back end submit the taps of many users, one per line. A busy node rejects a
 * batch before it reads the body, which reserves capacity for single taps. Batches are not forwarded, because their
 * users have different home nodes.
 */
final class BatchRoute implements Route {
    /** How many batches may run at once. Further ones get 503 before their body is read. */
    private static final int BATCHES_MAX = 16;

    private final SharedServices shared;
    private final Services services;
    private final AtomicInteger running = new AtomicInteger();

    BatchRoute(SharedServices shared) {
        this.shared = shared;
        this.services = shared.services();
    }

    @Override
    public Optional<String> bulkScope() {
        return Optional.of(Admission.BATCH_SCOPE);
    }

    @Override
    public void admit(Request request) {
        if (services.credentials().areMissing(request)) {
            throw services.credentials().missing();
        }
        services.writes().requireRoomForBulk();
        if (running.get() >= BATCHES_MAX) {
            throw tooManyBatches();
        }
    }

    @Override
    public void handle(Request request, Responder responder) {
        services.credentials().requireScope(request, Admission.BATCH_SCOPE);
        if (running.incrementAndGet() > BATCHES_MAX) {
            running.decrementAndGet();
            throw tooManyBatches();
        }
        Batch batch = new Batch(responder);
        try {
            services.pool().run(responder, () -> batch.start(request.body(), request.arrival()));
        } catch (ServiceException shed) {
            running.decrementAndGet();
            throw shed;
        }
    }

    private static ServiceException tooManyBatches() {
        return new ServiceException(ErrorCode.OVERLOADED, "too many batches are in progress").shed(ShedReason.BATCHES);
    }

    /**
     * The state of one batch. A read thread parses the lines and looks up their idempotency records. The last tap
     * of each user and post is then submitted on the responder's executor, at most {@link #WINDOW} at a time, so that
     * the mailboxes keep room for single taps. A batch that is cut short thus leaves no intermediate state.
     */
    private final class Batch {
        /** The maximum number of taps that one batch has in flight. */
        static final int WINDOW = 1_024;

        private static final int LINES_MAX = 10_000;

        /**
         * A parsed line.
         *
         * @param number the line number, starting at 1
         * @param originalOutcome the outcome in the line's idempotency record, or {@code null} for a new tap
         */
        private record Line(int number, TapRequest tap, TapOutcome originalOutcome) {
            /** Returns this line with the effect of an earlier one of the same register followed by this one. */
            Line replacing(Line earlier) {
                boolean wasWritten = earlier.originalOutcome != null
                        && earlier.originalOutcome.kind() != TapOutcome.Effect.SUPERSEDED;
                TapRequest both = wasWritten ? tap : tap.replacing(earlier.tap);
                return new Line(number, both.after(earlier.tap, earlier.originalOutcome), originalOutcome);
            }
        }

        private final Responder responder;
        private final WriteWindow<Line> window;

        private final List<Line> lines = new ArrayList<>();
        private final Map<ClaimedKey, Integer> firstLines = new HashMap<>();
        /** Maps each line that repeats an earlier line with the same key to the number of that earlier line. */
        private final Map<Line, Integer> repeats = new LinkedHashMap<>();

        /** The last line of each register, and the other lines by their numbers, which succeed or fail with it. */
        private final Map<RegisterKey, Line> lastLines = new LinkedHashMap<>();

        private final Map<Integer, Line> replaced = new HashMap<>();

        /** The registers with a line that another request is executing. Their other lines cannot be ordered yet. */
        private final Set<RegisterKey> inFlightElsewhere = new HashSet<>();

        private final Set<Map.Entry<String, IdempotencyKey>> usedKeys = new HashSet<>();
        private final List<Runnable> claims = new ArrayList<>();

        private final Map<Integer, ServiceException> rejected = new TreeMap<>();
        private int accepted;
        private int changed;
        private Stamp highestVersion = Stamp.NEVER;
        private Durability weakestDurability = Durability.TWO_REGIONS;

        /** Identifies a tap, in order to detect duplicate lines. */
        private record ClaimedKey(String user, IdempotencyKey key, long fingerprint) {}

        Batch(Responder responder) {
            this.responder = responder;
            this.window = new WriteWindow<>(
                    services.writes().delegate(),
                    responder.executor(),
                    WINDOW,
                    false,
                    (line, reason) -> onFailure(line, services.writes().errorFor(reason)),
                    this::submitMore);
        }

        /**
         * Parses the lines and starts to submit them. Blocks on disk I/O.
         *
         * @throws ServiceException 413 if there are too many lines
         */
        void start(byte[] body, TapRequest.Age arrival) {
            try {
                int number = 0;
                for (byte[] text : JsonBody.lines(body, LINES_MAX)) {
                    number++;
                    if (text.length > 0) {
                        read(number, text, arrival);
                    }
                }
            } catch (RuntimeException e) {
                release();
                throw e;
            }
            submitLastLines();
            responder.executor().execute(this::submitMore);
        }

        private void read(int number, byte[] text, TapRequest.Age arrival) {
            Line line;
            try {
                line = new Line(number, tap(JsonBody.read(text, TapLine.class), arrival), null);
            } catch (ServiceException problem) {
                rejected.put(number, problem);
                return;
            }
            if (line.tap().idempotencyKey().isEmpty()) {
                lines.add(line);
            } else {
                claimKey(line);
            }
        }

        private TapRequest tap(TapLine line, TapRequest.Age arrival) {
            String user = Query.checkedAccountOrVisitor("user", line.user());
            String post = Query.checkedId("post", line.post());
            boolean like = line.action() == TapAction.LIKE;
            TapRequest.Age age = shared.ages().age(line.ageMillis(), line.tappedAt(), arrival);
            Optional<IdempotencyKey> key = line.key().map(text -> IdempotencyKeys.parse("key", text));
            return new TapRequest(RegisterKey.like(post, user), like, false, null, age, key)
                    .withReaction(shared.reactions().parseKind(line.reaction(), like));
        }

        /** Claims the line's idempotency key, and adds the line unless it repeats another or is rejected. */
        private void claimKey(Line line) {
            TapRequest tap = line.tap();
            IdempotencyKey key = tap.idempotencyKey().orElseThrow();
            Integer first = firstLines.putIfAbsent(new ClaimedKey(tap.user(), key, tap.fingerprint()), line.number());
            if (first != null) {
                repeats.put(line, first);
                return;
            }
            if (!usedKeys.add(Map.entry(tap.user(), key))) {
                reject(line, IdempotencyKeys.keyReused("key"));
                return;
            }
            Optional<Runnable> claim = shared.keys().tryClaim(tap);
            if (claim.isEmpty()) {
                reject(line, IdempotencyKeys.keyInFlight("key"));
                inFlightElsewhere.add(tap.key());
                return;
            }
            claims.add(claim.get());
            Optional<IdempotencyRecord> original = shared.keys().find(tap);
            if (original.isEmpty()) {
                lines.add(line);
            } else if (original.get().fingerprint() == tap.fingerprint()) {
                lines.add(new Line(line.number(), tap, original.get().outcome()));
            } else {
                reject(line, IdempotencyKeys.keyReused("key"));
            }
        }

        private void submitLastLines() {
            long nowMicros = services.clock().millis() * 1_000;
            lines.sort(Comparator.comparingLong(line -> timeOf(line.tap().age(), nowMicros)));
            BinaryOperator<Line> replace = this::replace;
            for (Line line : lines) {
                Optional<ServiceException> ban = shared.bans().rejection(line.tap());
                if (ban.isPresent() && line.originalOutcome() == null) {
                    reject(line, ban.get());
                } else if (inFlightElsewhere.contains(line.tap().key())) {
                    reject(
                            line,
                            new ServiceException(
                                    ErrorCode.TAP_IN_FLIGHT, "another line for this user and post is still in flight"));
                } else {
                    lastLines.merge(line.tap().key(), line, replace);
                }
            }
            for (Line line : lastLines.values()) {
                if (line.originalOutcome() != null && !shared.executor().confirmsReplays()) {
                    accept(line, TapStatus.REPLAYED, line.originalOutcome(), Durability.NODE);
                } else {
                    window.add(line, pending(line));
                }
            }
        }

        /** A tap with neither a time nor an age is the newest. */
        private static long timeOf(TapRequest.Age age, long nowMicros) {
            if (age.statedMicros() > 0) {
                return age.statedMicros();
            }
            return age.micros() > 0 ? nowMicros - age.micros() : Long.MAX_VALUE;
        }

        /**
         * Only records the key of the earlier line, so that it has no effect if it is retried in another batch. A replay
         * writes nothing, so it cannot replace a new line.
         */
        private Line replace(Line earlier, Line later) {
            if (later.originalOutcome() != null && earlier.originalOutcome() == null) {
                replaced.put(later.number(), later);
                return earlier;
            }
            replaced.put(earlier.number(), earlier);
            if (earlier.originalOutcome() == null
                    && earlier.tap().idempotencyKey().isPresent()) {
                window.add(earlier, pending(earlier).asBarrier());
            }
            return later.replacing(earlier);
        }

        private void submitMore() {
            window.flush();
            if (window.isEmpty()) {
                respond();
            }
        }

        private PendingWrite pending(Line line) {
            PendingWrite write = PendingWrite.of(line.tap());
            if (line.originalOutcome() == null) {
                write.withIdempotencyRecord(result -> shared.executor().idempotencyRecord(line.tap(), result));
            } else {
                write.asBarrier();
            }
            return write.onCompletion(
                    responder.executor(),
                    (result, durability) -> {
                        onDurable(line, result, durability);
                        completed();
                    },
                    problem -> {
                        onFailure(line, problem);
                        completed();
                    });
        }

        private void onDurable(Line line, WriteResult result, Durability durability) {
            if (line.originalOutcome() != null) {
                accept(line, TapStatus.REPLAYED, line.originalOutcome(), durability);
            } else if (!replaced.containsKey(line.number())) {
                TapOutcome outcome = line.tap().outcome(result, result.counterEntries());
                accept(line, TapStatus.of(outcome.kind()), outcome, durability);
            }
        }

        /** A replaced line is never rejected alone, because its retry could override the last line. */
        private void onFailure(Line line, ServiceException problem) {
            if (!replaced.containsKey(line.number())) {
                services.counters().sheds().count(problem.shed());
                reject(line, problem);
            }
        }

        private void completed() {
            window.completed();
            submitMore();
        }

        private void count(Line line, TapStatus outcome) {
            shared.counters().count(Via.BATCH, line.tap().like(), outcome);
        }

        private void accept(Line line, TapStatus status, TapOutcome outcome, Durability durability) {
            count(line, status);
            weakestDurability = durability.isWeakerThan(weakestDurability) ? durability : weakestDurability;
            accepted++;
            changed += outcome.kind().isChange() ? 1 : 0;
            highestVersion = outcome.version().isAfter(highestVersion) ? outcome.version() : highestVersion;
        }

        private void reject(Line line, ServiceException problem) {
            count(line, TapStatus.of(problem));
            rejected.put(line.number(), problem);
        }

        private void respond() {
            responder.guard(() -> {
                for (Line line : replaced.values()) {
                    TapStatus status = line.originalOutcome() == null ? TapStatus.SUPERSEDED : TapStatus.REPLAYED;
                    shareOutcome(line, lastLines.get(line.tap().key()).number(), status);
                }
                repeats.forEach((line, first) -> shareOutcome(line, first, TapStatus.REPLAYED));
                release();
                responder.respond(Response.of(HttpResponseStatus.OK, Responses.TAP, json()));
            });
        }

        /** Accepts a line that was not written, unless the line that stands for it was rejected. */
        private void shareOutcome(Line line, int otherLine, TapStatus status) {
            ServiceException problem = rejected.get(otherLine);
            if (problem == null) {
                count(line, status);
                accepted++;
            } else {
                reject(line, problem);
            }
        }

        /** Releases the keys. This must precede the response, so that the client's next batch finds them free. */
        private void release() {
            claims.forEach(Runnable::run);
            claims.clear();
            running.decrementAndGet();
        }

        private byte[] json() {
            BatchResponse response = new BatchResponse(
                    accepted,
                    changed,
                    rejected.entrySet().stream()
                            .map(line -> RejectedLine.of(line.getKey(), line.getValue()))
                            .toList(),
                    highestVersion.equals(Stamp.NEVER) ? Optional.empty() : Optional.of(highestVersion.toString()),
                    (accepted == 0 ? Durability.NODE : weakestDurability).label());
            return Json.bytes(response);
        }
    }

    private record TapLine(
            String user,
            String post,
            TapAction action,
            Optional<String> key,
            Optional<String> reaction,
            long ageMillis,
            Optional<Double> tappedAt) {}

    private enum TapAction {
        LIKE,
        UNLIKE
    }

    private record BatchResponse(
            int accepted, int changed, List<RejectedLine> rejected, Optional<String> version, String durability) {}

    private record RejectedLine(int line, String type, int status, String detail) {
        static RejectedLine of(int line, ServiceException problem) {
            Problems.Type type = Problems.typeOf(problem);
            return new RejectedLine(line, type.uri(), type.status(), problem.getMessage());
        }
    }
}

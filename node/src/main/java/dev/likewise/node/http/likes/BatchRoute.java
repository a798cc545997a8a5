package dev.likewise.node.http.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Outcome;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Via;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * {@code POST /v1/likes:batch}: taps of many users, one on each line, for back ends. A busy node refuses a batch before
 * it reads the body, so that single taps keep their room. A batch is not forwarded, because its users have
 * many homes.
 */
final class BatchRoute implements Route {
    private static final int RETRY_SECONDS = 1;

    private final Services services;
    private final int batchesMax;
    private final AtomicInteger running = new AtomicInteger();

    /** @param batchesMax the most batches that run at once */
    BatchRoute(Services services, int batchesMax) {
        this.services = services;

        this.batchesMax = batchesMax;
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
        services.taps().requireRoomForBatch();
        if (running.get() >= batchesMax) {
            throw tooMany();
        }
    }

    @Override
    public void handle(Request request, Responder responder) {
        services.credentials().requireScope(request, Admission.BATCH_SCOPE);
        if (running.incrementAndGet() > batchesMax) {
            running.decrementAndGet();
            throw tooMany();
        }
        Batch batch = new Batch(responder);
        try {
            services.pool().run(responder, () -> batch.start(request.body(), request.readAfter()));
        } catch (ProblemException shed) {
            running.decrementAndGet();
            throw shed;
        }
    }

    private static ProblemException tooMany() {
        return new ProblemException(ProblemType.OVERLOADED, "too many batches are under way")
                .retryAfter(RETRY_SECONDS)
                .shed(ShedReason.BATCHES);
    }

    /**
     * One batch, from its lines to its answer. A read thread reads the lines and looks for their receipts. Then the
     * batch submits its taps on the responder's executor, in the order of the lines and at most {@link #WINDOW} at
     * once, so that single taps find room in the mailboxes between them.
     */
    private final class Batch {
        /** The most taps of a batch that wait for their answer. */
        static final int WINDOW = 1_024;

        private static final int LINES_MAX = 10_000;
        private static final long PAUSE_MILLIS = 5;
        private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
        private static final Set<String> FIELDS =
                Set.of("user", "post", "action", "key", Reactions.FIELD, TapService.AGE_FIELD, TapService.TIME_FIELD);

        /**
         * @param number from 1, as in the body
         * @param first the outcome in the line's receipt; {@code null} for a new tap
         */
        private record Line(int number, TapRequest tap, TapOutcome first) {}

        private final Responder responder;

        private final List<Line> lines = new ArrayList<>();
        private final Map<ClaimedKey, Integer> firstLines = new HashMap<>();
        /** Lines that repeat an earlier line under the same key, and the number of that line. */
        private final Map<Line, Integer> repeats = new LinkedHashMap<>();

        private final List<Runnable> claims = new ArrayList<>();

        private int next;
        private int underWay;
        private boolean pausing;
        private long lastTaken;

        private final Map<Integer, String> rejected = new TreeMap<>();
        private int accepted;
        private int changed;
        private Stamp highest = Stamp.NEVER;
        private Durability weakest = Durability.REGION;

        /** Two lines with equal values here are the same tap. */
        private record ClaimedKey(String user, ReceiptKey key, long fingerprint) {}

        Batch(Responder responder) {
            this.responder = responder;
        }

        /**
         * Reads the lines and begins to submit them. Blocks for the disk.
         *
         * @param arrivedAfter see {@link TapRequest.Age}
         * @throws ProblemException 413 if there are too many lines
         */
        void start(byte[] body, long arrivedAfter) {
            try {
                int number = 0;
                for (byte[] text : JsonFields.lines(body, LINES_MAX)) {
                    number++;
                    if (text.length > 0) {
                        read(number, text, arrivedAfter);
                    }
                }
            } catch (RuntimeException e) {
                end();
                throw e;
            }
            lastTaken = System.nanoTime();
            responder.executor().execute(this::proceed);
        }

        private void read(int number, byte[] text, long arrivedAfter) {
            try {
                Line line = new Line(number, tap(JsonFields.read(text), arrivedAfter), null);
                if (line.tap().receiptKey().isEmpty() || isNew(line)) {
                    lines.add(line);
                }
            } catch (ProblemException problem) {
                rejected.put(number, problem.getMessage());
            }
        }

        private TapRequest tap(JsonFields json, long arrivedAfter) {
            json.requireOnly(FIELDS);
            String user = Query.checkedAccountOrVisitor("user", json.text("user"));
            String post = Query.checkedId("post", json.text("post"));
            json.require("action");
            boolean like = json.oneOf("action", "", "like", "unlike").equals("like");
            TapRequest.Age age = services.taps().age(json, arrivedAfter);
            Optional<ReceiptKey> key =
                    json.has("key") ? Optional.of(TapService.receiptKey("key", json.text("key"))) : Optional.empty();
            return new TapRequest(RegisterKey.like(post, user), like, false, null, age, key)
                    .reacting(services.reactions().kindIn(json, like));
        }

        /** Claims the line's key; false if the line needs no tap, because it repeats an earlier one or is rejected. */
        private boolean isNew(Line line) {
            TapRequest tap = line.tap();
            ReceiptKey key = tap.receiptKey().orElseThrow();
            Integer first = firstLines.putIfAbsent(new ClaimedKey(tap.user(), key, tap.fingerprint()), line.number());
            if (first != null) {
                repeats.put(line, first);
                return false;
            }
            Optional<Runnable> claim = services.taps().claimNow(tap);
            if (claim.isEmpty()) {
                reject(line, Outcome.REFUSED, "key: in use by a tap that is not answered yet, or by another line");
                return false;
            }
            claims.add(claim.get());
            Optional<Receipt> receipt = services.taps().receipt(tap);
            if (receipt.isEmpty()) {
                return true;
            }
            if (receipt.get().fingerprint() != tap.fingerprint()) {
                reject(line, Outcome.REFUSED, "key: already used for another tap");
            } else if (services.taps().confirmsReplays()) {
                lines.add(new Line(line.number(), tap, receipt.get().outcome()));
            } else {
                taken(line, Outcome.REPLAYED, receipt.get().outcome(), Durability.NODE);
            }
            return false;
        }

        private void proceed() {
            pausing = false;
            while (next < lines.size() && underWay < WINDOW && !pausing) {
                submit(lines.get(next));
            }
            if (next == lines.size() && underWay == 0) {
                answer();
            }
        }

        private void submit(Line line) {
            switch (services.taps().offer(new Pending(line))) {
                case TAKEN -> {
                    next++;
                    underWay++;
                    lastTaken = System.nanoTime();
                }
                case OVERLOADED -> {
                    if (System.nanoTime() - lastTaken > PATIENCE_NANOS) {
                        next++;
                        refuse(line, TapService.overloaded());
                    } else {
                        pausing = true;
                        CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, responder.executor())
                                .execute(this::proceed);
                    }
                }
                case NOT_WRITABLE -> {
                    next++;
                    refuse(line, services.taps().notWritable());
                }
                case MISDIRECTED -> {
                    next++;
                    refuse(line, services.taps().misdirected());
                }
            }
        }

        /** A line that waits for its commit. */
        private final class Pending extends PendingTap {
            private final Line line;

            Pending(Line line) {
                super(line.tap());
                this.line = line;
            }

            @Override
            public Executor executor() {
                return responder.executor();
            }

            @Override
            public boolean writes() {
                return line.first() == null;
            }

            @Override
            public Optional<Receipt> receipt(TapResult result) {
                return writes() ? services.taps().receiptFor(request(), result) : Optional.empty();
            }

            @Override
            public void complete(TapResult result, Durability durability) {
                if (!writes()) {
                    taken(line, Outcome.REPLAYED, line.first(), durability);
                } else if (result.kind() == TapResult.Kind.CLOCK_REFUSED) {
                    reject(line, Outcome.REFUSED, TapService.clockRefused().getMessage());
                } else {
                    TapOutcome outcome = request().outcome(result, result.columns());
                    taken(line, TapService.counted(outcome.kind()), outcome, durability);
                }
                done();
            }

            @Override
            public void fail(String reason) {
                refuse(line, TapService.unknown(reason));
                done();
            }

            private void done() {
                underWay--;
                if (!pausing) {
                    proceed();
                }
            }
        }

        private void count(Line line, Outcome outcome) {
            services.counters().taps().count(Via.BATCH, line.tap().like(), outcome);
        }

        private void taken(Line line, Outcome counted, TapOutcome outcome, Durability durability) {
            count(line, counted);
            weakest = durability == Durability.NODE ? durability : weakest;
            accepted++;
            changed += outcome.kind().isChange() ? 1 : 0;
            highest = outcome.version().isAfter(highest) ? outcome.version() : highest;
        }

        private void refuse(Line line, ProblemException problem) {
            services.counters().sheds().count(problem.shed());
            reject(line, TapService.counted(problem), problem.type().title() + ": " + problem.getMessage());
        }

        private void reject(Line line, Outcome counted, String detail) {
            count(line, counted);
            rejected.put(line.number(), detail);
        }

        private void answer() {
            responder.guard(() -> {
                repeats.forEach((line, first) -> {
                    String detail = rejected.get(first);
                    if (detail == null) {
                        count(line, Outcome.REPLAYED);
                        accepted++;
                    } else {
                        reject(line, Outcome.REFUSED, detail);
                    }
                });
                end();
                responder.respond(Response.of(HttpResponseStatus.OK, Answers.TAP, json()));
            });
        }

        /** Releases the keys, before the answer: the client's next batch must find them free. */
        private void end() {
            claims.forEach(Runnable::run);
            claims.clear();
            running.decrementAndGet();
        }

        private byte[] json() {
            return Json.object(json -> {
                json.writeNumberField("accepted", accepted);
                json.writeNumberField("changed", changed);
                json.writeArrayFieldStart("rejected");
                for (Map.Entry<Integer, String> line : rejected.entrySet()) {
                    json.writeStartObject();
                    json.writeNumberField("line", line.getKey());
                    json.writeStringField("detail", line.getValue());
                    json.writeEndObject();
                }
                json.writeEndArray();
                json.writeStringField("version", highest.equals(Stamp.NEVER) ? null : highest.toString());
                json.writeStringField("durability", (accepted == 0 ? Durability.NODE : weakest).label());
            });
        }
    }
}

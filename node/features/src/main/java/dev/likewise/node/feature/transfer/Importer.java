package dev.likewise.node.feature.transfer;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Writes;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.transfer.DumpLine.ImportOutcome;
import dev.likewise.node.feature.viewers.StoredSketches;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Imports one batch of lines (ADR 0027). The constructor compares each line with the stored register, and
 * {@link #write} then writes those that are missing. Not thread-safe; blocks on disk I/O.
 */
public final class Importer {
    /** How far the source's clock may be ahead of this node's. */
    private static final long SKEW_MILLIS = 1_000;
    /** An update of a post's settings writes the author first, and the hide-count flag within this interval. */
    private static final long SAME_CHANGE_MILLIS = 60_000;
    /** A post has several authors only after concurrent updates. */
    private static final int AUTHORS_MAX = 100;

    /** The planned write and the outcome for one line. */
    private static final class Plan {
        BackdatedWrite write;
        ImportOutcome outcome;
        boolean needsWrite;

        Plan(BackdatedWrite write) {
            this.write = write;
        }
    }

    private final Reads reads;
    private final CommentLocator comments;
    private final List<Plan> plans;
    private final long nowMillis;
    private final HybridTimestamp horizon;
    private final boolean tooOld;
    private final boolean anyErased;

    /**
     * @param dumpedMicros the time at which the source was dumped
     * @param shards supplies the durable views of the node's shards
     */
    public Importer(
            List<DumpLine> lines, long dumpedMicros, Reads reads, Supplier<List<ShardView>> shards, long nowMillis) {
        this.reads = reads;
        this.nowMillis = nowMillis;
        comments = new CommentLocator(reads);
        plans = lines.stream().map(line -> new Plan(line.toWrite())).toList();
        List<StoredRegister> current =
                reads.registers(plans.stream().map(plan -> plan.write.key()).toList());
        // Read after the registers, so that the horizon covers any tombstone that was purged before that read.
        horizon = shards.get().stream().map(ShardView::horizon).reduce(HybridTimestamp.ZERO, HybridTimestamp::max);
        tooOld = horizon.micros() > dumpedMicros;
        anyErased = Erasure.anyRequested(reads);
        for (int i = 0; i < lines.size(); i++) {
            plan(lines.get(i), plans.get(i), current.get(i).register());
        }
    }

    /** Skips the lines that would add a register which fails a test. */
    void addOnly(Predicate<RegisterKey> allowed) {
        for (Plan plan : plans) {
            if (plan.needsWrite && plan.write.weight() > 0 && !allowed.test(plan.write.key())) {
                plan.needsWrite = false;
                plan.outcome = ImportOutcome.NOT_ALLOWED;
            }
        }
    }

    /** Returns one outcome per line. Until {@link #write} is called, these are the outcomes of a dry run. */
    List<ImportOutcome> outcomes() {
        return plans.stream().map(plan -> plan.outcome).toList();
    }

    private void plan(DumpLine line, Plan plan, LwwRegister stored) {
        Optional<String> required = line.requiredComment();
        Optional<String> thread = required.flatMap(id -> comments.threadOf(line.post(), id));
        LwwRegister current = stored;
        if (line.isComment() && thread.isPresent() && !thread.equals(required)) {
            plan.write = attachToThread(plan.write, thread.get(), required.get());
            current = reads.registers(List.of(plan.write.key())).get(0).register();
        }
        decide(plan, current);
        if (plan.needsWrite && required.isPresent() && thread.isEmpty()) {
            plan.needsWrite = false;
            plan.outcome = ImportOutcome.ORPHAN;
        } else if (plan.needsWrite && line.isComment()) {
            comments.add(plan.write.key());
        }
    }

    /** As in the API, a reply to a reply is stored under the top-level comment and refers to its parent. */
    private static BackdatedWrite attachToThread(BackdatedWrite reply, String thread, String parent) {
        Comment comment = Comment.of(reply.kind(), reply.body());
        if (comment.status() != Comment.CommentStatus.DELETED
                && comment.replyTo().isEmpty()) {
            comment = comment.inReplyTo(parent);
        }
        RegisterKey key = new RegisterKey(
                Subject.replies(reply.key().subject().ownerId(), thread),
                reply.key().element());
        return new BackdatedWrite(
                key, 1, reply.date(), reply.kind(), comment.body(reply.body().rank()));
    }

    private void decide(Plan plan, LwwRegister current) {
        plan.outcome = isRedundantSketch(plan.write) ? ImportOutcome.UNCHANGED : compare(plan.write, current);
        // An unchanged base count is rewritten, because its date must win over older lines with different values.
        boolean confirmsBase =
                plan.outcome == ImportOutcome.UNCHANGED && plan.write.key().isBase();
        boolean differs = plan.outcome == ImportOutcome.MISSING || plan.outcome == ImportOutcome.SUPERSEDED;
        if (isInTheFuture(plan.write)) {
            plan.outcome = ImportOutcome.FUTURE;
        } else if ((differs || confirmsBase) && anyErased && isErased(plan.write)) {
            plan.outcome = differs ? ImportOutcome.ERASED : plan.outcome;
        } else if (differs && isComment(plan.write)) {
            decideComment(plan, current);
        } else if (differs && plan.write.key().isBase() && hasSameDate(plan.write, current)) {
            plan.outcome = ImportOutcome.CONFLICT;
        } else if (plan.outcome == ImportOutcome.MISSING && hasNewerAuthor(plan.write)) {
            plan.outcome = ImportOutcome.SUPERSEDED;
        } else if (plan.outcome == ImportOutcome.MISSING && tooOld) {
            plan.outcome = ImportOutcome.TOO_OLD;
        } else {
            plan.needsWrite = plan.outcome == ImportOutcome.MISSING || confirmsBase;
        }
    }

    /** An imported sketch has a key of its own, so its viewers may already be stored under other keys. */
    private boolean isRedundantSketch(BackdatedWrite line) {
        return line.key().isImportedSketch()
                && StoredSketches.covers(reads, line.key().subject().id(), line.body());
    }

    private static boolean hasSameDate(BackdatedWrite line, LwwRegister current) {
        return !current.isNever()
                && CountingRule.lastTime(current).micros() == line.date().micros();
    }

    private boolean isInTheFuture(BackdatedWrite write) {
        long latest = nowMillis + SKEW_MILLIS;
        return write.date().millis() > latest
                || (isComment(write)
                        && Comment.timeIn(write.key().element()).millis() > latest + CommentIds.CLOCK_SKEW_MAX_MILLIS);
    }

    private static boolean isComment(BackdatedWrite write) {
        return write.key().subject().relation().holdsComments();
    }

    private boolean isErased(BackdatedWrite write) {
        return Erasure.namedBy(write.key()).stream().anyMatch(erasure -> erasure.covers(reads, creationTime(write)))
                || (!isComment(write) && isAuthorErased(write));
    }

    private boolean isAuthorErased(BackdatedWrite write) {
        return anyErased && Erasure.coversText(reads, write.key(), write.kind(), write.body(), write.date());
    }

    /** Returns the creation time. A comment line is dated by its last change, but erasure applies by creation time. */
    private static HybridTimestamp creationTime(BackdatedWrite write) {
        return isComment(write)
                ? HybridTimestamp.min(write.date(), Comment.timeIn(write.key().element()))
                : write.date();
    }

    /**
     * Reduces a comment to what an erasure would have left. A deleted comment is kept for the sake of its replies.
     */
    private void decideComment(Plan plan, LwwRegister current) {
        BackdatedWrite write = plan.write;
        boolean authorErased = isAuthorErased(write);
        Comment comment = authorErased ? Comment.DELETED : Comment.of(write.kind(), write.body());
        int kind = comment.status().kind();
        Body body = comment.body(write.body().rank());
        ImportOutcome outcome = compare(new BackdatedWrite(write.key(), 1, write.date(), kind, body), current);
        // A higher rank wins even with an older date, so the date is raised to keep the write from being superseded. A
        // replica would also reject a comment dated before its purge horizon, because the post may have been erased
        // (ADR 0034), but erasures have already been checked here.
        HybridTimestamp earliest =
                HybridTimestamp.max(horizon, CountingRule.lastTime(current)).next();
        plan.write = new BackdatedWrite(write.key(), 1, HybridTimestamp.max(write.date(), earliest), kind, body);
        plan.needsWrite = outcome == ImportOutcome.MISSING && !tooOld;
        plan.outcome = outcome == ImportOutcome.MISSING && tooOld
                ? ImportOutcome.TOO_OLD
                : authorErased ? ImportOutcome.ERASED : outcome;
    }

    /**
     * Returns whether the post's settings are newer than an author line. Each author has a separate register and "no
     * author" has none, so this also checks the hide-count register, which every update of the settings writes.
     */
    private boolean hasNewerAuthor(BackdatedWrite line) {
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
                || reads.elementsAfter(authors, "", AUTHORS_MAX).stream()
                        .anyMatch(other -> other.register().since().compareTo(line.date()) > 0);
    }

    private static ImportOutcome compare(BackdatedWrite line, LwwRegister current) {
        if (line.body().rank() != current.body().rank()) {
            return line.body().rank() > current.body().rank() ? ImportOutcome.MISSING : ImportOutcome.SUPERSEDED;
        }
        if (current.weight() != line.weight() || !hasSameContent(line, current)) {
            return line.isSupersededBy(current) ? ImportOutcome.SUPERSEDED : ImportOutcome.MISSING;
        }
        // An id can be erased twice, in which case the later proof covers more.
        if (line.key().subject().equals(Erasure.PROOFS) && !line.isSupersededBy(current)) {
            return ImportOutcome.MISSING;
        }
        boolean isLike = line.key().subject().relation().isLike() && !line.key().isBase() && line.weight() > 0;
        return isLike && current.since().micros() != line.date().micros()
                ? ImportOutcome.OTHER_DATE
                : ImportOutcome.UNCHANGED;
    }

    private static boolean hasSameContent(BackdatedWrite line, LwwRegister current) {
        return (isComment(line) && current.present())
                ? Comment.of(line.kind(), line.body()).equalsIgnoringTextKey(Comment.of(current.kind(), current.body()))
                : current.body().equals(line.body());
    }

    /**
     * Durably writes the missing lines and updates their outcomes, because a user may have written since the
     * comparison.
     *
     * @throws BackdatedWrites.NotWrittenException if the node is overloaded or is not accepting writes
     */
    void write(Writes writes) throws InterruptedException {
        for (List<Plan> batch : planBatches()) {
            write(writes, batch);
        }
    }

    /**
     * Waits until the registers of the lines that need no write have their second copy, because an earlier attempt may
     * have written them without one. Throws like {@link #write}.
     */
    void confirmSkipped(Writes writes) throws InterruptedException {
        BackdatedWrites.submit(
                writes,
                plans.stream()
                        .filter(plan -> !plan.needsWrite)
                        .limit(1)
                        .map(plan -> PendingWrite.of(plan.write).asBarrier().afterAllWrites())
                        .toList());
    }

    /** Returns what {@link #write} would write. Each batch must be durable before the next one is submitted. */
    public List<List<BackdatedWrite>> batches() {
        return planBatches().stream()
                .map(batch -> batch.stream().map(plan -> plan.write).toList())
                .toList();
    }

    private List<List<Plan>> planBatches() {
        List<Plan> lines = new ArrayList<>();
        List<Plan> erasureRequests = new ArrayList<>();
        plans.stream()
                .filter(plan -> plan.needsWrite)
                .forEach(plan -> (isErasureRequest(plan.write) ? erasureRequests : lines).add(plan));
        // Erasure requests go last, so that they also erase the other lines of this batch.
        return List.of(lines, erasureRequests);
    }

    private static boolean isErasureRequest(BackdatedWrite write) {
        Subject subject = write.key().subject();
        return subject.relation() == Relation.ERASURE && !subject.equals(Erasure.PROOFS);
    }

    private static void write(Writes writes, List<Plan> plans) throws InterruptedException {
        List<WriteResult> results = BackdatedWrites.write(
                writes, plans.stream().map(plan -> plan.write).toList());
        for (int i = 0; i < plans.size(); i++) {
            Plan plan = plans.get(i);
            WriteResult result = results.get(i);
            if (plan.outcome == ImportOutcome.MISSING) {
                boolean changed = result.kind() == WriteResult.Kind.CHANGED
                        || !result.register().body().equals(result.before().body());
                plan.outcome = changed ? ImportOutcome.ADDED : compare(plan.write, result.register());
            }
        }
    }
}

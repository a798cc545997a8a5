package dev.likewise.node.http.admin;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.admin.CommentPlaces.Place;
import dev.likewise.node.http.admin.DumpLine.Outcome;
import dev.likewise.node.http.comments.CommentIds;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One batch of an import (ADR 0027). It compares each line with what the node has, and can then write the missing lines.
 * For one thread; it blocks for the disk.
 */
final class Importer {
    /** How far the clock of the source may be ahead. */
    private static final long SKEW_MILLIS = 1_000;
    /** One change of a post's settings writes its author first, and its hidden count within this time. */
    private static final long SAME_CHANGE_MILLIS = 60_000;
    /** A post has several authors only after concurrent changes. */
    private static final int AUTHORS_MAX = 100;

    /** What becomes of one line. */
    private static final class Plan {
        Dated tap;
        Outcome outcome;
        boolean writes;

        Plan(Dated tap) {
            this.tap = tap;
        }
    }

    private final Reads reads;
    private final CommentPlaces comments;
    private final List<Plan> plans;
    private final long nowMillis;
    private final HybridTimestamp horizon;
    private final boolean tooOld;
    private final boolean anyForgotten;

    /** @param dumpedMicros when the source was read */
    Importer(List<DumpLine> lines, long dumpedMicros, Reads reads, NodeView view, long nowMillis) {
        this.reads = reads;
        this.nowMillis = nowMillis;
        comments = new CommentPlaces(reads);
        plans = lines.stream().map(line -> new Plan(line.tap())).toList();
        List<StoredRegister> held =
                reads.registers(plans.stream().map(plan -> plan.tap.key()).toList());
        // After the registers: a tombstone that they lack has moved the horizon before.
        horizon =
                view.shards().stream().map(shard -> shard.horizon()).reduce(HybridTimestamp.ZERO, HybridTimestamp::max);
        tooOld = horizon.micros() > dumpedMicros;
        anyForgotten = Erasure.isAnyIn(reads);
        for (int i = 0; i < lines.size(); i++) {
            plan(lines.get(i), plans.get(i), held.get(i).register());
        }
    }

    /** One for each line. Before {@link #write}, they are those of a dry run. */
    List<Outcome> outcomes() {
        return plans.stream().map(plan -> plan.outcome).toList();
    }

    private void plan(DumpLine line, Plan plan, Register stored) {
        Optional<String> required = line.requiredComment();
        Optional<Place> place = required.flatMap(id -> comments.find(line.post(), id));
        Register held = stored;
        if (line.isComment() && place.isPresent() && !place.get().top().equals(required.get())) {
            plan.tap = attached(plan.tap, place.get());
            held = reads.registers(List.of(plan.tap.key())).get(0).register();
        }
        judge(line, plan, held);
        if (plan.writes && required.isPresent() && place.isEmpty()) {
            plan.writes = false;
            plan.outcome = Outcome.ORPHAN;
        } else if (plan.writes && line.isComment()) {
            comments.add(line.post(), plan.tap.key(), Comment.of(plan.tap.kind(), plan.tap.body()));
        }
    }

    /** As in the API, a reply to a reply is stored under the top-level comment and mentions the parent's author. */
    private static Dated attached(Dated reply, Place parent) {
        Comment comment = Comment.of(reply.kind(), reply.body());
        if (comment.status() != Comment.Status.DELETED && comment.mention().isEmpty()) {
            comment = new Comment(
                    comment.status(),
                    comment.author(),
                    comment.text(),
                    parent.author(),
                    comment.editedMillis(),
                    comment.locked());
        }
        RegisterKey key =
                new RegisterKey(Subject.replies(parent.top()), reply.key().member());
        return new Dated(
                key, 1, reply.date(), reply.kind(), comment.body(reply.body().rank()));
    }

    private void judge(DumpLine line, Plan plan, Register held) {
        plan.outcome = compare(plan.tap, held);
        // A base count that is there is written again, because its date must win over older lines with other numbers.
        boolean confirmsBase = plan.outcome == Outcome.THERE && plan.tap.key().isBase();
        boolean differs = plan.outcome == Outcome.MISSING || plan.outcome == Outcome.OVERRULED;
        if (isInTheFuture(plan.tap)) {
            plan.outcome = Outcome.FUTURE;
        } else if ((differs || confirmsBase) && anyForgotten && isForgotten(line, plan.tap)) {
            plan.outcome = differs ? Outcome.FORGOTTEN : plan.outcome;
        } else if (differs && isComment(plan.tap)) {
            judgeComment(plan, held);
        } else if (differs && plan.tap.key().isBase() && hasSameDate(plan.tap, held)) {
            plan.outcome = Outcome.CONFLICT;
        } else if (plan.outcome == Outcome.MISSING && hasNewerAuthor(plan.tap)) {
            plan.outcome = Outcome.OVERRULED;
        } else if (plan.outcome == Outcome.MISSING && tooOld) {
            plan.outcome = Outcome.TOO_OLD;
        } else {
            plan.writes = plan.outcome == Outcome.MISSING || confirmsBase;
        }
    }

    private static boolean hasSameDate(Dated line, Register held) {
        return !held.isNever()
                && CountingRule.lastTime(held).micros() == line.date().micros();
    }

    private boolean isInTheFuture(Dated tap) {
        long latest = nowMillis + SKEW_MILLIS;
        return tap.date().millis() > latest
                || (isComment(tap)
                        && Comment.timeIn(tap.key().member()).millis() > latest + CommentIds.AHEAD_MAX_MILLIS);
    }

    private static boolean isComment(Dated tap) {
        return Relation.holdsComments(tap.key().subject().relation());
    }

    private boolean isForgotten(DumpLine line, Dated tap) {
        List<Erasure> named = Erasure.namedBy(tap.key());
        named.addAll(Erasure.authorOfCopy(tap.key(), tap.body()));
        if (line.isAboutComment()) {
            named.add(new Erasure(Erasure.Kind.POST, line.post()));
        }
        return named.stream().anyMatch(erasure -> erasure.covers(reads, made(tap)));
    }

    private boolean isForgotten(String user, Dated tap) {
        return anyForgotten && !user.isEmpty() && new Erasure(Erasure.Kind.USER, user).covers(reads, made(tap));
    }

    /** The date of a comment's line is its last change. An erasure covers the comment if it was written before. */
    private static HybridTimestamp made(Dated tap) {
        return isComment(tap)
                ? HybridTimestamp.min(tap.date(), Comment.timeIn(tap.key().member()))
                : tap.date();
    }

    /** Leaves of a comment what an erasure would have left. The marker keeps the way from the post to the replies. */
    private void judgeComment(Plan plan, Register held) {
        Dated tap = plan.tap;
        Comment comment = Comment.of(tap.kind(), tap.body());
        boolean authorGone = isForgotten(comment.author(), tap);
        if (authorGone) {
            comment = Comment.DELETED;
        } else if (isForgotten(comment.mention(), tap)) {
            comment = comment.withoutMention();
        }
        int kind = comment.status().kind();
        Body body = comment.body(tap.body().rank());
        Outcome outcome = compare(new Dated(tap.key(), 1, tap.date(), kind, body), held);
        // A higher rank wins although its date is older, so the date must not stop the tap. A replica also refuses a
        // comment from before its horizon, because its post may be forgotten (ADR 0034). That is checked already.
        HybridTimestamp least =
                HybridTimestamp.max(horizon, CountingRule.lastTime(held)).next();
        plan.tap = new Dated(tap.key(), 1, HybridTimestamp.max(tap.date(), least), kind, body);
        plan.writes = outcome == Outcome.MISSING && !tooOld;
        plan.outcome =
                outcome == Outcome.MISSING && tooOld ? Outcome.TOO_OLD : authorGone ? Outcome.FORGOTTEN : outcome;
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
        if (line.body().rank() != held.body().rank()) {
            return line.body().rank() > held.body().rank() ? Outcome.MISSING : Outcome.OVERRULED;
        }
        if (held.weight() != line.weight()
                || !held.body().equals(line.body())
                || (isComment(line) && held.kind() != line.kind())) {
            return line.isSupersededBy(held) ? Outcome.OVERRULED : Outcome.MISSING;
        }
        // A name can be forgotten twice, and the later receipt covers more.
        if (line.key().subject().equals(Erasure.RECEIPTS) && !line.isSupersededBy(held)) {
            return Outcome.MISSING;
        }
        boolean isLike =
                line.key().subject().relation() == Relation.LIKE && !line.key().isBase() && line.weight() > 0;
        return isLike && held.since().micros() != line.date().micros() ? Outcome.OTHER_DATE : Outcome.THERE;
    }

    /**
     * Writes the missing lines durably, and replaces their outcomes. A user may have tapped since they were compared.
     *
     * @throws DatedTaps.NotWrittenException if the node is full or takes no taps
     */
    void write(Taps taps) throws InterruptedException {
        List<Plan> lines = new ArrayList<>();
        List<Plan> orders = new ArrayList<>();
        plans.stream().filter(plan -> plan.writes).forEach(plan -> (isOrder(plan.tap) ? orders : lines).add(plan));
        // First, so that no comment exists that an erasure cannot find, whatever else the file has.
        DatedTaps.write(taps, lines.stream().flatMap(plan -> pointers(plan.tap)).toList());
        write(taps, lines);
        // Last, so that the erasure finds the other lines of this batch.
        write(taps, orders);
    }

    private static boolean isOrder(Dated tap) {
        Subject subject = tap.key().subject();
        return subject.relation() == Relation.ERASURE && !subject.equals(Erasure.RECEIPTS);
    }

    /** The rows that lead from the users whom a comment names to the comment. */
    private static Stream<Dated> pointers(Dated tap) {
        if (!isComment(tap)) {
            return Stream.empty();
        }
        Comment comment = Comment.of(tap.kind(), tap.body());
        return Stream.of(comment.author(), comment.mention())
                .filter(user -> !user.isEmpty())
                .map(user -> new Dated(
                        new RegisterKey(Subject.writtenBy(user), tap.key().member()), 1, made(tap)));
    }

    private static void write(Taps taps, List<Plan> plans) throws InterruptedException {
        List<TapResult> results =
                DatedTaps.write(taps, plans.stream().map(plan -> plan.tap).toList());
        for (int i = 0; i < plans.size(); i++) {
            Plan plan = plans.get(i);
            TapResult result = results.get(i);
            if (plan.outcome == Outcome.MISSING) {
                boolean changed = result.kind() == TapResult.Kind.CHANGED
                        || !result.register().body().equals(result.before().body());
                plan.outcome = changed ? Outcome.ADDED : compare(plan.tap, result.register());
            }
        }
    }
}

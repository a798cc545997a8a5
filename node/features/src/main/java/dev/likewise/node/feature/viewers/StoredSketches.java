package dev.likewise.node.feature.viewers;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Writes;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stores viewer sketches in registers. All methods block. Any thread may read, but only one may write.
 *
 * <p>A register keeps only its last write, so two replicas must never write their sketches to the same one. Each
 * replica has its own register for a post, and the post's viewers are the union of all of them. A write <i>folds</i>:
 * it merges all visible sketches into this replica's register and then removes the others. Three rules ensure that no
 * viewer is lost (ADR 0036):
 *
 * <ol>
 *   <li>A removal follows the sketch that replaces it in the same log, so a replica with the removal also has that
 *       sketch.
 *   <li>A removal is timestamped just after the sketch that it observed, not with the current time.
 *   <li>The owner's next sketch is timestamped later still, so it wins over a removal that did not observe it.
 * </ol>
 */
public final class StoredSketches {
    private static final int PAGE = 1_000;

    private final Writes writes;
    private final Reads reads;
    private final NodeView view;
    private final ViewCounters counters;

    /**
     * The views of one post that are not written yet.
     *
     * @param since when the first of them arrived
     */
    record PendingSketch(String post, ViewerSketch sketch, HybridTimestamp since) {}

    private record SketchRegister(RegisterKey key, LwwRegister register, ViewerSketch sketch) {
        /** Returns the removal that wins over this version of the register but over no later one. */
        BackdatedWrite removal() {
            return new BackdatedWrite(key, 0, register.stamp().time().next());
        }
    }

    /** This replica's new sketch for a post, and the other replicas' sketches that were merged into it. */
    private record Fold(RegisterKey key, Body body, HybridTimestamp since, List<SketchRegister> replaced) {
        Optional<LwwRegister> apply(LwwRegister old, Stamp stamp) {
            // A removal of the old register uses the next timestamp, and settling it uses the one after that.
            HybridTimestamp earliest = old.stamp().time().next().next().next();
            Stamp safe = new Stamp(HybridTimestamp.max(stamp.time(), earliest), stamp.replica());
            return Optional.of(CountingRule.tap(old, 1, 0, body, HybridTimestamp.min(since, safe.time()), safe));
        }
    }

    StoredSketches(Writes writes, Reads reads, NodeView view, ViewCounters counters) {
        this.writes = writes;
        this.reads = reads;
        this.view = view;
        this.counters = counters;
    }

    /**
     * Returns whether a sketch adds nothing to the union of a post's sketches.
     *
     * @param sketch untrusted bytes; the result is false if they are not a valid sketch
     */
    public static boolean covers(Reads reads, String post, Body sketch) {
        return ViewerSketch.of(sketch, true)
                .map(other -> union(reads, post).covers(other))
                .orElse(false);
    }

    /** Returns the union of a post's sketches. Nodes with the same registers produce the same estimate. */
    ViewerSketch union(String post) {
        return union(reads, post);
    }

    private static ViewerSketch union(Reads reads, String post) {
        BiPredicate<RegisterKey, HybridTimestamp> erased = Erasure.erasedPredicate(reads);
        return ViewerSketch.union(stored(reads, post).stream()
                .filter(stored -> !erased.test(stored.key(), stored.register().since()))
                .map(SketchRegister::sketch)
                .toList());
    }

    /**
     * Durably adds views to their posts. Idempotent.
     *
     * @param views one entry per post
     * @return the posts whose sketch changed
     * @throws BackdatedWrites.NotWrittenException if not all views were written
     */
    List<String> add(List<PendingSketch> views) throws InterruptedException {
        BiPredicate<RegisterKey, HybridTimestamp> erased = Erasure.erasedPredicate(reads);
        List<Fold> folds = new ArrayList<>();
        for (PendingSketch pending : views) {
            RegisterKey own = ownKey(pending.post());
            List<SketchRegister> stored = foldable(own, erased);
            boolean alreadyCounted = ViewerSketch.union(
                            stored.stream().map(SketchRegister::sketch).toList())
                    .covers(pending.sketch());
            if (!alreadyCounted && !erased.test(own, pending.since())) {
                fold(own, stored, List.of(pending)).ifPresent(folds::add);
            }
        }
        write(folds);
        return folds.stream().map(fold -> fold.key().subject().id()).toList();
    }

    /**
     * Folds sketches that replicas wrote concurrently, so that an idle post converges to one sketch. Only the replica
     * with the newest sketch folds, because otherwise all would write concurrently again.
     *
     * @throws BackdatedWrites.NotWrittenException see {@link #add}
     */
    void compact(Collection<String> posts) throws InterruptedException {
        BiPredicate<RegisterKey, HybridTimestamp> erased = Erasure.erasedPredicate(reads);
        List<Fold> folds = new ArrayList<>();
        for (String post : posts) {
            RegisterKey own = ownKey(post);
            List<SketchRegister> stored = foldable(own, erased);
            Optional<RegisterKey> newest = stored.stream()
                    .max(Comparator.comparing(one -> one.register().stamp()))
                    .map(SketchRegister::key);
            if (stored.size() > 1 && newest.equals(Optional.of(own))) {
                fold(own, stored, List.of()).ifPresent(folds::add);
            }
        }
        write(folds);
    }

    /**
     * Returns the sketches that may be folded into this replica's: those in the same shard, because each shard has its
     * own log.
     *
     * <p>Also removes the sketches of an erased post, which a replica may have written just before it received the
     * erasure request. They are recognized by their date, because a sketch keeps the date of its oldest part.
     */
    private List<SketchRegister> foldable(RegisterKey own, BiPredicate<RegisterKey, HybridTimestamp> erased)
            throws InterruptedException {
        ShardPlacement placement = view.placement();
        List<SketchRegister> foldable = new ArrayList<>();
        for (SketchRegister stored : stored(reads, own.subject().id())) {
            if (erased.test(stored.key(), stored.register().since())) {
                BackdatedWrites.write(writes, List.of(stored.removal()));
            } else if (placement.shardOf(stored.key()) == placement.shardOf(own)) {
                foldable.add(stored);
            }
        }
        return foldable;
    }

    private Optional<Fold> fold(RegisterKey own, List<SketchRegister> stored, List<PendingSketch> pending) {
        Optional<Body> body = ViewerSketch.union(Stream.concat(
                                stored.stream().map(SketchRegister::sketch),
                                pending.stream().map(PendingSketch::sketch))
                        .toList())
                .body();
        if (body.isEmpty()) {
            pending.forEach(views -> counters.dropped().add(views.sketch().estimate()));
            return Optional.empty();
        }
        HybridTimestamp since = Stream.concat(
                        stored.stream().map(one -> one.register().since()),
                        pending.stream().map(PendingSketch::since))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        List<SketchRegister> others =
                stored.stream().filter(one -> !one.key().equals(own)).toList();
        return Optional.of(new Fold(own, body.get(), since, others));
    }

    private void write(List<Fold> folds) throws InterruptedException {
        Map<RegisterKey, RegisterMutator> changes = new LinkedHashMap<>();
        folds.forEach(fold -> changes.put(fold.key(), fold::apply));
        if (BackdatedWrites.change(writes, changes).stream()
                .anyMatch(result -> result.kind() == WriteResult.Kind.SUPERSEDED)) {
            throw new BackdatedWrites.NotWrittenException("a peer removed a sketch while its update was queued");
        }
        folds.forEach(fold -> counters.writtenBytes().add(fold.body().size()));
        BackdatedWrites.write(
                writes,
                folds.stream()
                        .flatMap(fold -> fold.replaced().stream())
                        .map(SketchRegister::removal)
                        .toList());
    }

    /**
     * Chooses the numeric suffix so that all replicas' sketches are in one shard, even if posts are spread over
     * several.
     */
    private RegisterKey ownKey(String post) {
        Subject subject = Subject.viewers(post);
        ShardPlacement placement = view.placement();
        int first = placement.shardsOf(subject)[0];
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> new RegisterKey(subject, view.self() + "/" + number))
                .filter(key -> placement.shardOf(key) == first)
                .findFirst()
                .orElseThrow();
    }

    /** Reads a post's sketches. An unreadable sketch is neither counted nor removed. */
    private static List<SketchRegister> stored(Reads reads, String post) {
        Subject subject = Subject.viewers(post);
        List<SketchRegister> stored = new ArrayList<>();
        for (PresentElement element : reads.elementsAfter(subject, "", PAGE)) {
            RegisterKey key = new RegisterKey(subject, element.element());
            ViewerSketch.of(element.register().body(), key.isImportedSketch())
                    .ifPresent(sketch -> stored.add(new SketchRegister(key, element.register(), sketch)));
        }
        return stored;
    }
}

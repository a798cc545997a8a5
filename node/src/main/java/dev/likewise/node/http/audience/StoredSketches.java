package dev.likewise.node.http.audience;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.server.HttpCounters.ViewCounters;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.ShardReader.PresentMember;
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
 * The sketches of viewers in the registers. All methods block. Any thread may read; only one may write.
 *
 * <p>A register keeps its last write only, so two replicas must never write their sketches into the same one. Each
 * replica has its own register for a post, and the post's viewers are the union of all. A write <i>folds</i>: it puts
 * all sketches that it sees into the own register, and then removes the others. Three rules keep every viewer
 * (ADR 0036):
 *
 * <ol>
 *   <li>A removal comes after the sketch that replaces it, in the same log. So whoever has the removal has that sketch.
 *   <li>A removal is stamped just after the sketch that it has seen, and not with the time of day.
 *   <li>The owner's next sketch is stamped after that. So it wins over a removal that has not seen it.
 * </ol>
 */
final class StoredSketches {
    private static final int PAGE = 1_000;

    private final Taps taps;
    private final Reads reads;
    private final NodeView view;
    private final ViewCounters counters;

    /**
     * Views of one post that are not written yet.
     *
     * @param since when the first of them came
     */
    record Fresh(String post, ViewerSketch sketch, HybridTimestamp since) {}

    private record Held(RegisterKey key, Register register, ViewerSketch sketch) {
        /** The removal that wins over this version of the register, and over no later one. */
        Dated removal() {
            return new Dated(key, 0, register.stamp().time().next());
        }
    }

    /** The new own sketch of a post, and the sketches of others that are in it. */
    private record Fold(RegisterKey key, Body body, HybridTimestamp since, List<Held> replaced) {
        Optional<Register> apply(Register old, Stamp stamp) {
            // A removal of the old register takes the next time, and its settling takes the one after that.
            HybridTimestamp least = old.stamp().time().next().next().next();
            Stamp safe = new Stamp(HybridTimestamp.max(stamp.time(), least), stamp.replica());
            return Optional.of(CountingRule.tap(old, 1, 0, body, HybridTimestamp.min(since, safe.time()), safe));
        }
    }

    StoredSketches(Taps taps, Reads reads, NodeView view, ViewCounters counters) {
        this.taps = taps;
        this.reads = reads;
        this.view = view;
        this.counters = counters;
    }

    /** All viewers of a post. Nodes with the same registers estimate the same number. */
    ViewerSketch union(String post) {
        BiPredicate<RegisterKey, HybridTimestamp> forgotten = Erasure.forgotten(reads);
        return ViewerSketch.union(held(post).stream()
                .filter(held -> !forgotten.test(held.key(), held.register().since()))
                .map(Held::sketch)
                .toList());
    }

    /**
     * Adds views to their posts, durably. The caller may repeat a call.
     *
     * @param views one entry a post
     * @return the posts that have a new sketch
     * @throws DatedTaps.NotWrittenException if the node has not written all
     */
    List<String> add(List<Fresh> views) throws InterruptedException {
        BiPredicate<RegisterKey, HybridTimestamp> forgotten = Erasure.forgotten(reads);
        List<Fold> folds = new ArrayList<>();
        for (Fresh fresh : views) {
            RegisterKey own = ownKey(fresh.post());
            List<Held> held = foldable(own, forgotten);
            boolean known =
                    ViewerSketch.union(held.stream().map(Held::sketch).toList()).covers(fresh.sketch());
            if (!known && !forgotten.test(own, fresh.since())) {
                fold(own, held, List.of(fresh)).ifPresent(folds::add);
            }
        }
        write(folds);
        return folds.stream().map(fold -> fold.key().subject().id()).toList();
    }

    /**
     * Folds the sketches that replicas wrote at the same time, so that a post at rest keeps one. Only the replica with
     * the newest sketch does it. Otherwise all would fold at the same time again.
     *
     * @throws DatedTaps.NotWrittenException as {@link #add}
     */
    void tidy(Collection<String> posts) throws InterruptedException {
        BiPredicate<RegisterKey, HybridTimestamp> forgotten = Erasure.forgotten(reads);
        List<Fold> folds = new ArrayList<>();
        for (String post : posts) {
            RegisterKey own = ownKey(post);
            List<Held> held = foldable(own, forgotten);
            Optional<RegisterKey> newest = held.stream()
                    .max(Comparator.comparing(one -> one.register().stamp()))
                    .map(Held::key);
            if (held.size() > 1 && newest.equals(Optional.of(own))) {
                fold(own, held, List.of()).ifPresent(folds::add);
            }
        }
        write(folds);
    }

    /**
     * The sketches that may go into the own one: those in the same shard, because each shard has its own log.
     *
     * <p>Removes the sketches of a forgotten post. A replica may have written one just before it heard of the order.
     * Such a sketch is as old as its oldest part, so it is known by its date.
     */
    private List<Held> foldable(RegisterKey own, BiPredicate<RegisterKey, HybridTimestamp> forgotten)
            throws InterruptedException {
        ShardPlacement placement = view.placement();
        List<Held> foldable = new ArrayList<>();
        for (Held held : held(own.subject().id())) {
            if (forgotten.test(held.key(), held.register().since())) {
                DatedTaps.write(taps, List.of(held.removal()));
            } else if (placement.shardOf(held.key()) == placement.shardOf(own)) {
                foldable.add(held);
            }
        }
        return foldable;
    }

    private Optional<Fold> fold(RegisterKey own, List<Held> held, List<Fresh> fresh) {
        Optional<Body> body = ViewerSketch.union(Stream.concat(
                                held.stream().map(Held::sketch), fresh.stream().map(Fresh::sketch))
                        .toList())
                .body();
        if (body.isEmpty()) {
            fresh.forEach(views -> counters.dropped().add(views.sketch().estimate()));
            return Optional.empty();
        }
        HybridTimestamp since = Stream.concat(
                        held.stream().map(one -> one.register().since()),
                        fresh.stream().map(Fresh::since))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        List<Held> others = held.stream().filter(one -> !one.key().equals(own)).toList();
        return Optional.of(new Fold(own, body.get(), since, others));
    }

    private void write(List<Fold> folds) throws InterruptedException {
        Map<RegisterKey, Change> changes = new LinkedHashMap<>();
        folds.forEach(fold -> changes.put(fold.key(), fold::apply));
        if (DatedTaps.change(taps, changes).stream().anyMatch(result -> result.kind() == TapResult.Kind.SUPERSEDED)) {
            throw new DatedTaps.NotWrittenException("a peer has removed a sketch while the next one waited");
        }
        folds.forEach(fold -> counters.writtenBytes().add(fold.body().size()));
        DatedTaps.write(
                taps,
                folds.stream()
                        .flatMap(fold -> fold.replaced().stream())
                        .map(Held::removal)
                        .toList());
    }

    /** The number at the end puts the sketches of all replicas into one shard, also if posts are spread over several. */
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

    /** A sketch that this node cannot read is neither counted nor removed. */
    private List<Held> held(String post) {
        Subject subject = Subject.viewers(post);
        List<Held> held = new ArrayList<>();
        for (PresentMember member : reads.members(subject, "", PAGE)) {
            RegisterKey key = new RegisterKey(subject, member.member());
            ViewerSketch.of(member.register().body(), key.isImportedSketch())
                    .ifPresent(sketch -> held.add(new Held(key, member.register(), sketch)));
        }
        return held;
    }
}

package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Visits the present registers of this node's cell, a page at a time, so that a visitor may write. A scan that returns
 * a number returns how many items it has visited. Thread-safe; blocks on disk reads.
 */
record RegisterScan(NodeStore store, ShardPlacement placement, UserRange range) {
    private static final int PAGE = 1_000;

    /** Returns empty if the register is unreadable, which the store has then already reported. */
    Optional<LwwRegister> register(RegisterKey key) {
        try {
            return Optional.of(store.shard(placement.shardOf(key)).register(key).register());
        } catch (UnreadableRowException e) {
            return Optional.empty();
        }
    }

    /** Whether a register holds a text of this user, or is unreadable. A damaged index can have stray rows. */
    boolean mayHaveTextOf(RegisterKey key, String user) {
        return register(key)
                .map(held -> held.present()
                        && DerivedEntry.authorOf(key, held.kind(), held.body()).equals(Optional.of(user)))
                .orElse(true);
    }

    /** Returns the named relations in the store, which includes those that this node does not declare. */
    List<Relation> namedRelations() {
        return IntStream.range(0, placement.shards())
                .mapToObj(store::shard)
                .flatMap(shard -> shard.namedRelations().stream())
                .distinct()
                .toList();
    }

    /** Visits the keys that have this element in a relation, or from which such an entry is derived. */
    long forEachRow(String element, Relation relation, Consumer<RegisterKey> visitor) {
        long visited = 0;
        Optional<ElementRow> after = Optional.empty();
        do {
            List<ElementRow> rows = store.elementRows(element, relation, after, PAGE);
            for (ElementRow row : rows) {
                if (range.contains(row.key())) {
                    visitor.accept(row.key());
                    visited++;
                }
            }
            after = rows.size() < PAGE ? Optional.empty() : Optional.of(rows.get(PAGE - 1));
        } while (after.isPresent());
        return visited;
    }

    /** Visits the keys of a subject, including those whose registers are unreadable. */
    void forEachKey(Subject subject, Consumer<RegisterKey> visitor) {
        List<RegisterKey> unreadable = new ArrayList<>();
        forEachElement(
                subject,
                row -> row.key().filter(range::contains).ifPresent(unreadable::add),
                present -> visitor.accept(new RegisterKey(subject, present.element())));
        unreadable.forEach(visitor);
    }

    /** Like {@link #forEachKey}, for all subjects of a relation that {@linkplain Subject#ofComment belong to} a post. */
    void forEachKeyUnder(String post, Relation relation, Consumer<RegisterKey> visitor) {
        Subject first = Subject.ofComment(relation, post, Ids.FIRST);
        if (!range.hasPartOf(first)) {
            return;
        }
        Predicate<RegisterKey> isUnder = key ->
                key.subject().relation() == relation && key.subject().ownerId().equals(post);
        List<RegisterKey> unreadable = new ArrayList<>();
        for (int number : placement.shardsOf(first)) {
            ShardReader shard = store.shard(number)
                    .skipping(row -> row.key().filter(isUnder).ifPresent(unreadable::add));
            // Most posts have none, so the first page has one row.
            List<KeyedRegister> page = pageAfter(shard, new RegisterKey(first, ""), 1);
            while (!page.isEmpty()) {
                page.stream()
                        .filter(row -> isUnder.test(row.key())
                                && row.stored().register().present())
                        .forEach(row -> visitor.accept(row.key()));
                RegisterKey last = page.get(page.size() - 1).key();
                page = isUnder.test(last) ? pageAfter(shard, last, PAGE) : List.of();
            }
        }
        unreadable.forEach(visitor);
    }

    private static List<KeyedRegister> pageAfter(ShardReader shard, RegisterKey after, int limit) {
        try (ShardReadSnapshot snapshot = shard.readSnapshot()) {
            return snapshot.registers(Optional.of(after), limit);
        }
    }

    void forEachElement(Subject subject, Consumer<PresentElement> visitor) {
        forEachElement(subject, row -> {}, visitor);
    }

    private void forEachElement(Subject subject, Consumer<UnreadableRow> skipped, Consumer<PresentElement> visitor) {
        for (int number : placement.shardsOf(subject)) {
            ShardReader shard = store.shard(number).skipping(skipped);
            String after = "";
            do {
                List<PresentElement> elements = shard.presentElements(subject, after, PAGE);
                for (PresentElement element : elements) {
                    if (range.contains(new RegisterKey(subject, element.element()))) {
                        visitor.accept(element);
                    }
                }
                after = elements.size() < PAGE ? "" : elements.get(PAGE - 1).element();
            } while (!after.isEmpty());
        }
    }
}

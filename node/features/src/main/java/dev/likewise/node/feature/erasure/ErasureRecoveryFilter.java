package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.node.runtime.disk.WriteRecovery;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Filters erased users and posts out of the writes that are recovered from a quarantined store, and repeats the
 * erasures that only that store has completed.
 *
 * @param reads the current store
 * @param quarantined the quarantined store
 */
public record ErasureRecoveryFilter(Reads reads, NodeStore quarantined) implements WriteRecovery.Screen {
    private static final int PAGE = 1_000;

    @Override
    public Function<LostWrites.LostWrite, Optional<LostWrites.LostWrite>> forNextBatch() {
        return Erasure.anyRequested(reads) ? this::withoutErased : Optional::of;
    }

    /**
     * Reopens each erasure that was completed without the cluster, if the cluster has data of its id. As after a
     * partition, that includes what was written before the request arrived. Only the proof remains of the erasure, so
     * this searches the whole store for the id.
     */
    @Override
    public List<LostWrites.LostWrite> firstWrites(NodeStore current) {
        Map<String, LwwRegister> proofs = missing(Erasure.PROOFS);
        List<LostWrites.LostWrite> requests = missingRequests();
        for (int shard = 0; shard < current.shards() && !proofs.isEmpty(); shard++) {
            readable(current, shard).forEachRegister((key, stored) -> {
                LwwRegister held = stored.register();
                for (Erasure erasure : held.present() ? Erasure.namedBy(key, held) : List.<Erasure>of()) {
                    LwwRegister proof = proofs.remove(erasure.proof());
                    if (proof != null) {
                        requests.add(new LostWrites.LostWrite(erasure.requestKey(), proof, LostWrites.Finding.NEWER));
                    }
                }
            });
        }
        return requests;
    }

    /** An open erasure precedes its own removals, which would otherwise orphan what only the cluster has. */
    private List<LostWrites.LostWrite> missingRequests() {
        List<LostWrites.LostWrite> requests = new ArrayList<>();
        for (Erasure.Kind kind : Erasure.Kind.values()) {
            missing(kind.requests()).forEach((id, request) -> {
                Erasure erasure = new Erasure(kind, id);
                if (!erasure.covers(reads, request.stamp().time())) {
                    requests.add(new LostWrites.LostWrite(erasure.requestKey(), request, LostWrites.Finding.NEWER));
                }
            });
        }
        return requests;
    }

    /** Returns the present elements of a subject that are newer in the quarantined store. */
    private Map<String, LwwRegister> missing(Subject subject) {
        Map<String, LwwRegister> missing = new TreeMap<>();
        for (int shard = 0; shard < quarantined.shards(); shard++) {
            List<PresentElement> page;
            String after = "";
            do {
                page = readable(quarantined, shard).presentElements(subject, after, PAGE);
                for (PresentElement found : page) {
                    after = found.element();
                    LwwRegister held = reads.registers(List.of(new RegisterKey(subject, after)))
                            .get(0)
                            .register();
                    if (found.register().stamp().time().compareTo(held.stamp().time()) > 0) {
                        missing.put(after, found.register());
                    }
                }
            } while (page.size() == PAGE);
        }
        return missing;
    }

    /** The stores report their unreadable rows themselves. */
    private static ShardReader readable(NodeStore store, int shard) {
        return store.shard(shard).skipping(row -> {});
    }

    /** Returns the write without erased users, or empty if none of it may be recovered. */
    private Optional<LostWrites.LostWrite> withoutErased(LostWrites.LostWrite write) {
        RegisterKey key = write.key();
        boolean isComment = key.subject().relation().holdsComments();
        // Use a comment's creation time, so that a later moderation decision does not make it look new.
        HybridTimestamp time =
                isComment ? write.register().since() : write.stamp().time();
        if (Erasure.namedBy(key).stream().anyMatch(name -> name.covers(reads, time)) || isUnderPostBeingErased(key)) {
            return Optional.empty();
        }
        if (!Erasure.coversText(
                reads, key, write.register().kind(), write.register().body(), time)) {
            return Optional.of(write);
        }
        // An erased user's comment is recovered as deleted, because other users' replies are attached to it.
        Stamp next = new Stamp(write.stamp().time().next(), write.stamp().replica());
        return isComment
                ? Comment.delete()
                        .apply(write.register(), next)
                        .map(deleted -> new LostWrites.LostWrite(key, deleted, write.finding()))
                : Optional.empty();
    }

    /** A reply may be newer than the cluster's proof, although the quarantined store has already removed its comment. */
    private boolean isUnderPostBeingErased(RegisterKey key) {
        RegisterKey request = new Erasure(Erasure.Kind.POST, key.subject().ownerId()).requestKey();
        return key.subject().isOfComment()
                && IntStream.range(0, quarantined.shards())
                        .anyMatch(shard -> readable(quarantined, shard)
                                .registers(List.of(request))
                                .get(0)
                                .register()
                                .present());
    }
}

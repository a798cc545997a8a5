package dev.likewise.node.service;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Writes;
import dev.likewise.node.host.Services;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps blocked users out of the followers of a user, and out of every other relation between users that
 * {@linkplain Visibility#obeysBlocks obeys blocks}, so that its count and its list agree (ADR 0053).
 *
 * <p>A block removes the entries, and every way of adding one asks this class first. An entry can still get past a
 * block that has not replicated yet, or whose cell is unavailable, so it is checked again in the background.
 * Thread-safe.
 */
public final class Followers implements Reads.CountWatch, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Followers.class);
    private static final Duration RECHECK_INTERVAL = Duration.ofMillis(200);
    private static final long SECOND_MICROS = 1_000_000;

    /** A region that is not {@linkplain Freshness#behind behind} has delivered all writes of this age, with a margin. */
    private static final long CATCH_UP_MICROS = 6 * SECOND_MICROS;

    /** About 20 MB of heap. An entry that finds no room is checked when a list skips it. */
    private static final int RECHECKS_MAX = 100_000;

    private final Services services;
    private final RegisterReader reader;
    private final List<Relation> guarded;
    private final Worker worker;
    private final Runnable startRechecks;

    /** The entries to check again, each once the replication of all regions has reached this time. */
    private final Map<RegisterKey, HybridTimestamp> rechecks = new ConcurrentHashMap<>();

    // While as_of stands still, the worker checks each entry early: once, and again whenever other regions are behind.
    private Set<String> lastBehind = Set.of();
    private long checkedEarlyMicros;

    Followers(Services services, RegisterReader reader, Relations relations, Visibility visibility) {
        this.services = services;
        this.reader = reader;
        this.guarded = relations.about(Relation.IdType.USER).stream()
                .filter(visibility::obeysBlocks)
                .toList();
        this.worker = services.supervisor().worker("followers");
        this.startRechecks = worker.repeatOnDemand(RECHECK_INTERVAL, this::removeBlocked);
    }

    static boolean isReflexive(RegisterKey key) {
        Relation relation = key.subject().relation();
        return relation.subject() == Relation.IdType.USER
                && relation.element() == Relation.IdType.USER
                && key.subject().id().equals(key.element());
    }

    /** Returns whether blocks keep users out of a subject. */
    public boolean guards(Subject subject) {
        return guarded.contains(subject.relation());
    }

    /** Returns the registers by which one user follows another, as far as this process can write them. */
    public List<RegisterKey> entries(String follower, String followed) {
        return guarded.stream()
                .map(relation -> new RegisterKey(new Subject(relation, followed), follower))
                .filter(services.writes().delegate().range()::contains)
                .toList();
    }

    /** Returns whether any register may be added, as far as the rules between users are concerned. Blocks. */
    public boolean mayAdd(RegisterKey key) {
        boolean allowed = !isReflexive(key)
                && !(guards(key.subject())
                        && Blocks.exists(reader, key.subject().id(), key.element()));
        if (allowed) {
            recheckLater(key);
        }
        return allowed;
    }

    /**
     * Finds the entries of users who are not blocked. If the blocks cannot be read, all of them are admitted for now, so
     * that an outage does not stop follows. Never blocks.
     *
     * @param keys at least one, all in the same {@linkplain #guards guarded} subject
     * @param admitted runs on the calling thread, or later on the requester's executor
     */
    public void admit(List<RegisterKey> keys, Requester requester, Consumer<List<RegisterKey>> admitted) {
        Function<RegisterReader, List<RegisterKey>> read = from ->
                new Blocks(from, Optional.of(keys.get(0).subject().id()), null).visible(keys, RegisterKey::element);
        Consumer<List<RegisterKey>> done = found -> {
            found.forEach(this::recheckLater);
            admitted.accept(found);
        };
        List<RegisterKey> known = reader.inMemory(read);
        if (known != null) {
            done.accept(known);
            return;
        }
        reader.offer(requester.chargedTo(), requester.executor(), read)
                .orElseGet(() -> CompletableFuture.completedFuture(keys))
                .exceptionally(failure -> keys)
                .thenAcceptAsync(found -> requester.guard(() -> done.accept(found)), requester.executor());
    }

    /** On a node, this finds every pair of a block and an entry within its cell, whichever of them arrives last. */
    @Override
    public void changed(RegisterKey key, boolean present) {
        if (present && key.subject().relation() == Relation.BLOCKS) {
            entries(key.element(), key.subject().id()).forEach(entry -> recheck(entry, HybridTimestamp.ZERO));
        } else if (present) {
            recheck(key, HybridTimestamp.ZERO);
        }
    }

    @Override
    public void changedAll() {}

    /**
     * Checks an entry once all writes so far have replicated. It waits a second longer, so that it does not precede a
     * write that has just been admitted. Never blocks.
     */
    public void recheckLater(RegisterKey key) {
        recheck(key, HybridTimestamp.ofMicros(1_000 * services.clock().millis() + SECOND_MICROS));
    }

    /** Removes a register if it is the entry of a blocked user, once {@code as_of} has reached a time. Never blocks. */
    void recheck(RegisterKey key, HybridTimestamp due) {
        if (guards(key.subject()) && rechecks.size() < RECHECKS_MAX) {
            rechecks.put(key, due);
            startRechecks.run();
        }
    }

    /**
     * Returns the write that removes an entry, if its user is blocked. It is dated {@code as_of}, because the block may
     * have ended since then in another region, and a follow after that must win. Blocks.
     *
     * <p>An outage anywhere stops {@code as_of}. The region that admitted the entry therefore waits only for itself and
     * for the region of the block, and then dates the removal directly after the entry.
     *
     * @param region the local region
     */
    public static Optional<BackdatedWrite> removal(
            RegisterReader reader, RegisterKey entry, String region, Freshness freshness, long nowMicros) {
        LwwRegister block = reader.register(Blocks.key(entry.subject().id(), entry.element()));
        LwwRegister follow = block.present() ? reader.register(entry) : LwwRegister.NEVER;
        if (!follow.present()) {
            return Optional.empty();
        }
        HybridTimestamp asOf = freshness.asOfTimestamp();
        HybridTimestamp afterFollow = follow.stamp().time().next();
        boolean isDecided = follow.stamp().replica().region().equals(region)
                && afterFollow.micros() <= nowMicros - CATCH_UP_MICROS
                && !freshness.behind().contains(region)
                && !freshness.behind().contains(block.stamp().replica().region());
        return Optional.of(new BackdatedWrite(entry, 0, isDecided ? HybridTimestamp.max(asOf, afterFollow) : asOf));
    }

    private boolean removeBlocked() throws InterruptedException {
        long nowMicros = 1_000 * services.clock().millis();
        Freshness freshness = services.view().freshness();
        HybridTimestamp asOf = freshness.asOfTimestamp();
        long fromMicros = freshness.behind().equals(lastBehind) ? checkedEarlyMicros : 0;
        lastBehind = freshness.behind();
        checkedEarlyMicros = nowMicros - CATCH_UP_MICROS;
        Writes writes = services.writes().delegate();
        for (RegisterKey key : List.copyOf(rechecks.keySet())) {
            HybridTimestamp due = rechecks.get(key);
            if (due.compareTo(asOf) <= 0) {
                rechecks.remove(key);
            } else if (due.micros() <= fromMicros || due.micros() > checkedEarlyMicros) {
                continue;
            }
            if (!writes.range().contains(key)) {
                continue;
            }
            try {
                Optional<BackdatedWrite> removal =
                        removal(reader, key, services.view().regionName(), freshness, nowMicros);
                for (WriteResult result :
                        BackdatedWrites.write(writes, removal.stream().toList())) {
                    if (result.register().present()) {
                        recheck(key, result.register().stamp().time().next());
                    }
                }
            } catch (ServiceException | StoreException e) {
                LOG.debug("Could not check a follower against the blocks; will retry", e);
                recheck(key, HybridTimestamp.max(due, HybridTimestamp.ofMicros(asOf.micros() + SECOND_MICROS)));
            }
        }
        return !rechecks.isEmpty();
    }

    @Override
    public void close() {
        worker.close();
    }
}

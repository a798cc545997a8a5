package dev.likewise.node.service;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.host.Services;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.UnreadableRowException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Enforces {@linkplain Ban bans} on likes and named relations, on every protocol. These registers are stored in their
 * user's cell, as the ban is, so the node that executes a tap checks it. That node keeps its bans in memory, and a tap
 * costs one lookup in a map. Thread-safe.
 *
 * <p>Until {@link #start} is called, which a gateway never does, no tap is rejected.
 */
public final class Bans implements Reads.CountWatch, AutoCloseable {
    private static final int ROWS_PER_READ = 1_000;

    private final Services services;
    private final RegisterReader reader;
    private final Visibility visibility;
    private final Worker worker;

    private volatile Map<String, LwwRegister> byUser = new ConcurrentHashMap<>();
    private volatile boolean isLoaded;

    /** The map that {@link #load} is filling, or {@code null}. Guarded by {@code this}. */
    private Map<String, LwwRegister> loading;

    Bans(Services services, RegisterReader reader, Visibility visibility) {
        this.services = services;
        this.reader = reader;
        this.visibility = visibility;
        this.worker = services.supervisor().worker("bans");
    }

    /** Loads the bans in the background, and makes readiness wait for that. This must already be watching the store. */
    public void start() {
        services.startup().require(() -> isLoaded ? Optional.empty() : Optional.of("the bans are loading"));
        changedAll();
    }

    /** Returns whether a ban stops additions to a relation, which it does if others can see them. */
    public boolean covers(Relation relation) {
        return visibility.hasPublicCount(relation) || visibility.obeysBlocks(relation);
    }

    /**
     * Reads the ban of a user of any cell. There are none while comments are disabled, because nobody could lift them.
     * May block as the reader does.
     */
    public Optional<Ban> read(RegisterReader from, String user) {
        return services.isEnabled(FeatureName.COMMENTS)
                ? Ban.inEffect(from.register(Ban.key(user)), services.clock().instant())
                : Optional.empty();
    }

    /** Returns the ban of a user of this node's cell. Never blocks. */
    public Optional<Ban> of(String user) {
        LwwRegister register = byUser.get(user);
        return register == null
                ? Optional.empty()
                : Ban.inEffect(register, services.clock().instant());
    }

    /** Returns the error for a tap that a ban stops. Removals always pass. Never blocks. */
    public Optional<ServiceException> rejection(TapRequest tap) {
        Optional<Ban> ban = tap.like() ? of(tap.key().element()) : Optional.empty();
        Relation relation = tap.key().subject().relation();
        // The like of a comment is stored in the cell of its post, so its route reads the ban.
        return ban.isPresent() && relation.placement() == Relation.Placement.BY_ELEMENT && covers(relation)
                ? ban.map(Ban::rejection)
                : Optional.empty();
    }

    /** @throws ServiceException 403 if a tap has a {@link #rejection} */
    void requireAllowed(TapRequest tap) {
        rejection(tap).ifPresent(problem -> {
            throw problem;
        });
    }

    @Override
    public void replaced(RegisterKey key, LwwRegister before, LwwRegister after) {
        if (key.subject().relation() == Relation.BAN) {
            replaced(key.subject().id(), after);
        }
    }

    private synchronized void replaced(String user, LwwRegister register) {
        byUser.compute(user, (same, old) -> register.present() ? register : null);
        if (loading != null) {
            // Even an absent register is kept, so that it displaces the older one that the scan may have read.
            loading.put(user, register);
        }
    }

    @Override
    public void changedAll() {
        worker.retry(this::load);
    }

    /** Runs on the worker. Blocks. */
    private void load() {
        Map<String, LwwRegister> loaded = new ConcurrentHashMap<>();
        synchronized (this) {
            loading = loaded;
        }
        Optional<ElementRow> last = Optional.empty();
        do {
            List<ElementRow> rows = reader.rowsOf(Relation.FLAG, Relation.BAN, last, ROWS_PER_READ);
            rows.forEach(row -> loaded.putIfAbsent(row.subject().id(), readable(row.key())));
            last = rows.size() < ROWS_PER_READ ? Optional.empty() : Optional.of(rows.get(ROWS_PER_READ - 1));
        } while (last.isPresent());
        synchronized (this) {
            loaded.values()
                    .removeIf(register ->
                            Ban.inEffect(register, services.clock().instant()).isEmpty());
            byUser = loaded;
            loading = null;
        }
        isLoaded = true;
    }

    /** One damaged row must not lift all other bans. The store has reported it, and its repair replaces it. */
    private LwwRegister readable(RegisterKey key) {
        try {
            return reader.register(key);
        } catch (UnreadableRowException reported) {
            return LwwRegister.NEVER;
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}

package dev.likewise.node.service;

import dev.likewise.node.api.ReadRunner;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Requester;
import dev.likewise.node.http.server.ReadPool;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a node's reads against memory first, and repeats them on a read thread if they need the disk. */
final class LocalReadRunner implements ReadRunner {
    private final Reads store;
    private final Reads memory;
    private final ReadPool pool;

    LocalReadRunner(Reads store, ReadPool pool) {
        this.store = store;
        this.memory = new MemoryOnlyReads(store);
        this.pool = pool;
    }

    @Override
    public void run(Requester requester, Consumer<Reads> read) {
        try {
            read.accept(memory);
        } catch (MemoryOnlyReads.NotInMemory e) {
            runCold(requester, read);
        }
    }

    @Override
    public void runCold(Requester requester, Consumer<Reads> read) {
        pool.run(requester, () -> read.accept(store));
    }

    @Override
    public boolean offer(Requester requester, Consumer<Reads> read) {
        return pool.offer(requester.chargedTo(), () -> requester.guard(() -> read.accept(store)));
    }

    @Override
    public <T> T runBlocking(Function<Reads, T> read) {
        return read.apply(store);
    }
}

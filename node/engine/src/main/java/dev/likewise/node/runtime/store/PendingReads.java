package dev.likewise.node.runtime.store;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The calls into RocksDB that may be waiting for the disk, on any thread. They reveal a stall. Thread-safe. */
final class PendingReads {
    private final Set<Reader> readers = ConcurrentHashMap.newKeySet();

    /** A lookup, or a cursor with all its moves. Used by one thread, which must close it. */
    final class Reader implements AutoCloseable {
        /** When the current call began; 0 between calls. */
        private volatile long sinceNanos;

        void begin() {
            sinceNanos = System.nanoTime() | 1;
        }

        void end() {
            sinceNanos = 0;
        }

        @Override
        public void close() {
            readers.remove(this);
        }
    }

    Reader open() {
        Reader reader = new Reader();
        readers.add(reader);
        return reader;
    }

    /** Returns the age of the oldest call that has not returned, or zero. */
    Duration oldest() {
        long now = System.nanoTime();
        long oldest = 0;
        for (Reader reader : readers) {
            long since = reader.sinceNanos;
            oldest = Math.max(oldest, since == 0 ? 0 : now - since);
        }
        return Duration.ofNanos(oldest);
    }
}

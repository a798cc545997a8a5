package dev.likewise.node.engine;

/** Measures the write path. Called by writers and the sync stage, so it must not block. */
public interface TurnObserver {
    /** Measures nothing. */
    TurnObserver NONE = new TurnObserver() {
        @Override
        public void committed(long nanos, int taps) {}

        @Override
        public void synced(long nanos) {}
    };

    /**
     * A writer committed a step to the store.
     *
     * @param nanos the duration
     * @param taps the number of taps in the step, 0 or more
     */
    void committed(long nanos, int taps);

    /**
     * The sync stage made commits durable.
     *
     * @param nanos the duration
     */
    void synced(long nanos);
}

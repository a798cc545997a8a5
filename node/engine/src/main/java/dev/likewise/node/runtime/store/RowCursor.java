package dev.likewise.node.runtime.store;

/** Moves over the rows of a {@link Range}, in its direction. Not thread-safe. */
interface RowCursor {

    /** Moves to the first row at or after a key or, in a descending range, to the last row before it. */
    void seek(byte[] key);

    /** Moves to the following row. There must be a current row. */
    void next();

    /** Returns the key of the current row, or {@code null} at the end. */
    byte[] key();

    /** Returns the value of the current row. */
    byte[] value();

    /**
     * A range of keys.
     *
     * @param from the first key, inclusive
     * @param to the end key, exclusive
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Range(byte[] from, byte[] to, boolean descending) {

        /** Returns the key to {@link #seek} at the beginning. */
        byte[] start() {
            return descending ? to : from;
        }
    }
}

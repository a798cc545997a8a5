package dev.likewise.node.runtime.store;

/**
 * What one layer of the store knows about a row.
 *
 * @param isKnown false if the next layer must be asked
 * @param value the row's value, or {@code null} if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Lookup(boolean isKnown, byte[] value) {

    static final Lookup ABSENT = new Lookup(true, null);
    static final Lookup UNKNOWN = new Lookup(false, null);

    /** @param value {@code null} if the row is known not to exist */
    static Lookup of(byte[] value) {
        return value == null ? ABSENT : new Lookup(true, value);
    }

    /** Returns this lookup, or {@code null} if it is not known. */
    Lookup orNull() {
        return isKnown ? this : null;
    }
}

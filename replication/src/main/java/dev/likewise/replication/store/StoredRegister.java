package dev.likewise.replication.store;

import dev.likewise.crdt.Register;

/**
 * A register as a store keeps it.
 *
 * @param register the register, {@link Register#NEVER} if the key has none
 * @param tombstoneSeq for a tombstone, the number of the record that carried it, in the log of its stamp's replica;
 *     otherwise 0
 */
public record StoredRegister(Register register, long tombstoneSeq) {
    /** The value of an unwritten key. Writing it erases the key. */
    public static final StoredRegister NONE = new StoredRegister(Register.NEVER, 0);

    public StoredRegister {
        if ((tombstoneSeq > 0) != register.isTombstone()) {
            throw new IllegalArgumentException("tombstone seq " + tombstoneSeq + " with " + register);
        }
    }

    /** A register that came with the record {@code seq}. */
    public static StoredRegister of(Register register, long seq) {
        return new StoredRegister(register, register.isTombstone() ? seq : 0);
    }

    public boolean isNone() {
        return register.isNever();
    }
}

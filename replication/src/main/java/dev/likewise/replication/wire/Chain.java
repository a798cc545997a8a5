package dev.likewise.replication.wire;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The hash chain of a log: the first 8 bytes of SHA-256 over the previous chain and the record. If two disks with the
 * same replica id write different records, their chains differ from then on.
 */
public final class Chain {
    private Chain() {}

    /**
     * The chain after a record.
     *
     * @param previous the chain before the record; 0 for the first record
     * @param bytes holds the record from {@code offset} to the end
     */
    public static long next(long previous, byte[] bytes, int offset) {
        MessageDigest sha = sha256();
        sha.update(ByteBuffer.allocate(Long.BYTES).putLong(0, previous));
        sha.update(bytes, offset, bytes.length - offset);
        return ByteBuffer.wrap(sha.digest()).getLong();
    }

    /** A new SHA-256 digest. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}

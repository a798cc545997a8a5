package dev.likewise.node.runtime.store;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Reads what {@link ByteWriter} wrote. Corrupt input causes an {@link IllegalArgumentException}, which
 * {@link Keys.Family#decode} turns into an error for operators.
 */
final class ByteReader {
    private final ByteBuffer bytes;

    ByteReader(byte[] bytes) {
        this(bytes, 0);
    }

    ByteReader(byte[] bytes, int offset) {
        this.bytes = ByteBuffer.wrap(bytes).position(offset);
    }

    int u8() {
        require(1);
        return bytes.get() & 0xff;
    }

    int u16() {
        require(Short.BYTES);
        return bytes.getShort() & 0xffff;
    }

    int u32() {
        require(Integer.BYTES);
        return bytes.getInt();
    }

    long u64() {
        require(Long.BYTES);
        return bytes.getLong();
    }

    long varint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int b = u8();
            value |= (long) (b & 0x7f) << shift;
            if (b < 0x80) {
                return value;
            }
        }
        throw new IllegalArgumentException("unterminated varint before byte " + bytes.position());
    }

    /** Reads a varint that must fit a non-negative {@code int}. */
    int smallVarint() {
        long value = varint();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("number too large before byte " + bytes.position());
        }
        return (int) value;
    }

    long zigzag() {
        long value = varint();
        return (value >>> 1) ^ -(value & 1);
    }

    /** Reads an item count. Each item occupies at least one byte, so the count cannot exceed the remaining bytes. */
    int count() {
        int n = smallVarint();
        require(n);
        return n;
    }

    byte[] raw(int length) {
        require(length);
        byte[] raw = new byte[length];
        bytes.get(raw);
        return raw;
    }

    boolean hasMore() {
        return bytes.hasRemaining();
    }

    String text() {
        return utf8(count());
    }

    /** Reads a zero-terminated ID and skips the terminator. */
    String terminatedId() {
        String id = utf8(idLength());
        if (u8() != 0) {
            throw new IllegalArgumentException("unterminated id before byte " + bytes.position());
        }
        return id;
    }

    /** Whether the next ID is terminated by a zero byte rather than by the end. */
    boolean hasTerminatedId() {
        return idLength() < bytes.remaining();
    }

    private int idLength() {
        byte[] array = bytes.array();
        int end = bytes.position();
        while (end < array.length && array[end] != 0) {
            end++;
        }
        return end - bytes.position();
    }

    /** Reads all remaining bytes as an ID. */
    String lastId() {
        return utf8(bytes.remaining());
    }

    private String utf8(int length) {
        require(length);
        int start = bytes.position();
        bytes.position(start + length);
        if (isAscii(bytes.array(), start, start + length)) {
            return new String(bytes.array(), start, length, StandardCharsets.ISO_8859_1);
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(bytes.slice(start, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("not UTF-8 before byte " + bytes.position(), e);
        }
    }

    private static boolean isAscii(byte[] array, int from, int to) {
        for (int i = from; i < to; i++) {
            if (array[i] < 0) {
                return false;
            }
        }
        return true;
    }

    /** Checks that all input was consumed. */
    void end() {
        if (bytes.hasRemaining()) {
            throw new IllegalArgumentException("trailing bytes after byte " + bytes.position());
        }
    }

    private void require(int n) {
        if (bytes.remaining() < n) {
            throw new IllegalArgumentException("unexpected end of input after byte " + bytes.position());
        }
    }
}

package dev.likewise.crdt;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Reads what {@link ByteWriter} wrote, and rejects any bytes that it would not write, so that each value has exactly one
 * encoding. Errors are {@link IllegalArgumentException}s that name the problem and its position. Not thread-safe.
 */
public class ByteReader {
    private final ByteBuffer bytes;

    public ByteReader(byte[] bytes) {
        this(bytes, 0);
    }

    public ByteReader(byte[] bytes, int offset) {
        this.bytes = ByteBuffer.wrap(bytes).position(offset);
    }

    public int u8() {
        requireBytes(1);
        return bytes.get() & 0xff;
    }

    public int u16() {
        requireBytes(Short.BYTES);
        return bytes.getShort() & 0xffff;
    }

    public int u32() {
        requireBytes(Integer.BYTES);
        return bytes.getInt();
    }

    public long u64() {
        requireBytes(Long.BYTES);
        return bytes.getLong();
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int b = u8();
            require(shift < Long.SIZE - 1 || b <= 1, "a number above 64 bits");
            value |= (long) (b & 0x7f) << shift;
            if (b < 0x80) {
                require(b != 0 || shift == 0, "a number with leading zeros");
                return value;
            }
        }
    }

    /** Reads a varint that must fit a non-negative {@code int}. */
    public int smallVarint() {
        long value = varint();
        require(value >= 0 && value <= Integer.MAX_VALUE, "a number that is too large");
        return (int) value;
    }

    public long zigzag() {
        long value = varint();
        return (value >>> 1) ^ -(value & 1);
    }

    /** Reads an item count. Each item occupies at least one byte, so the count cannot exceed the remaining bytes. */
    public int count() {
        int n = smallVarint();
        requireBytes(n);
        return n;
    }

    public byte[] raw(int length) {
        requireBytes(length);
        byte[] raw = new byte[length];
        bytes.get(raw);
        return raw;
    }

    public boolean hasMore() {
        return bytes.hasRemaining();
    }

    public String text() {
        return utf8(count());
    }

    /** Reads a zero-terminated ID and skips the terminator. */
    public String terminatedId() {
        String id = utf8(idLength());
        require(u8() == 0, "an unterminated id");
        return id;
    }

    /** Whether the next ID is terminated by a zero byte rather than by the end. */
    public boolean hasTerminatedId() {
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
    public String lastId() {
        return utf8(bytes.remaining());
    }

    private String utf8(int length) {
        requireBytes(length);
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
    public void end() {
        require(!bytes.hasRemaining(), "trailing bytes");
    }

    /** Rejects the input at the current position, unless what was read is valid. */
    public void require(boolean valid, String problem) {
        if (!valid) {
            throw new IllegalArgumentException(problem + " at byte " + bytes.position());
        }
    }

    private void requireBytes(int n) {
        require(bytes.remaining() >= n, "unexpected end of input");
    }
}

package dev.likewise.crdt;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growable, reusable byte buffer, for {@link Canonical} encodings and the formats on disk. Not thread-safe. */
public class ByteWriter {
    private byte[] bytes;
    private int size;

    /**
     * @param capacity the initial size in bytes
     */
    public ByteWriter(int capacity) {
        bytes = new byte[capacity];
    }

    /** Empties the buffer. */
    public ByteWriter clear() {
        size = 0;
        return this;
    }

    public ByteWriter u8(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    /** Two bytes, big-endian. */
    public ByteWriter u16(int value) {
        return u8(value >>> 8).u8(value);
    }

    /** Four bytes, big-endian. */
    public ByteWriter u32(int value) {
        return u16(value >>> 16).u16(value);
    }

    /** Eight bytes, big-endian. */
    public ByteWriter u64(long value) {
        reserve(Long.BYTES);
        ByteBuffer.wrap(bytes).putLong(size, value);
        size += Long.BYTES;
        return this;
    }

    /** An unsigned LEB128 number, 1 to 10 bytes. */
    public ByteWriter varint(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            u8((int) rest | 0x80);
            rest >>>= 7;
        }
        return u8((int) rest);
    }

    /** A signed number as a zigzag varint. */
    public ByteWriter zigzag(long value) {
        return varint((value << 1) ^ (value >> 63));
    }

    public ByteWriter raw(byte[] value) {
        return raw(value, 0, value.length);
    }

    public ByteWriter raw(ByteWriter other) {
        return raw(other.bytes, 0, other.size);
    }

    public ByteWriter raw(byte[] value, int offset, int length) {
        reserve(length);
        System.arraycopy(value, offset, bytes, size, length);
        size += length;
        return this;
    }

    /** Writes a length-prefixed UTF-8 string. */
    public ByteWriter text(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return varint(utf8.length).raw(utf8);
    }

    /**
     * Writes an ID in UTF-8, without a length prefix.
     *
     * @throws IllegalArgumentException if the ID violates the rules of {@link Ids}: a control character could be
     *     mistaken for the terminator, and an unpaired surrogate would be encoded as a different ID
     */
    public ByteWriter id(String id) {
        int length = id.length();
        if (length == 0 || length > Ids.MAX_BYTES) {
            Ids.check("id", id);
        }
        reserve(length);
        for (int i = 0; i < length; i++) {
            char c = id.charAt(i);
            if (c < 0x20 || c >= 0x7f) {
                size -= i;
                return raw(Ids.utf8(Ids.check("id", id)));
            }
            bytes[size++] = (byte) c;
        }
        return this;
    }

    /** Writes the id of a subject, and throws, as {@link #id} does. */
    public ByteWriter subjectId(Subject subject) {
        return subject.isOfComment()
                ? id(subject.ownerId()).u8(Subject.SEPARATOR).id(subject.localId())
                : id(subject.id());
    }

    public int size() {
        return size;
    }

    /** Returns the buffer itself, whose first {@link #size} bytes are valid. Growing replaces it. */
    public byte[] array() {
        return bytes;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, more), bytes.length * 2));
        }
    }
}

package dev.likewise.node.http.server;

import dev.likewise.node.api.ServiceException;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntConsumer;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Inflates a body (RFC 1952). Netty's decoder accepts a truncated body, so half a batch would be applied, and
 * {@link java.util.zip.GZIPInputStream} ignores trailing bytes and overflows the stack on many empty members.
 */
final class Gzip {
    private static final int FIXED_HEADER_BYTES = 10;
    private static final short MAGIC = (short) 0x8b1f;
    private static final byte DEFLATE = 8;
    private static final int HEADER_CRC = 2;
    private static final int EXTRA = 4;
    private static final int NAME = 8;
    private static final int COMMENT = 16;
    private static final int RESERVED = 0xe0;
    private static final int CHUNK_BYTES = 8 << 10;

    private final ByteBuffer in;
    private final IntConsumer reserve;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final byte[] chunk = new byte[CHUNK_BYTES];

    private Gzip(byte[] body, IntConsumer reserve) {
        this.in = ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
        this.reserve = reserve;
    }

    /**
     * Inflates a whole body, of one member or several.
     *
     * @param reserve gets the total size before the result grows to it, and throws to stop the decompression
     * @throws ServiceException 400 if the body is not gzip
     */
    static byte[] inflate(byte[] body, IntConsumer reserve) {
        Gzip gzip = new Gzip(body, reserve);
        Inflater inflater = new Inflater(true);
        try {
            do {
                gzip.header();
                gzip.member(inflater);
                inflater.reset();
            } while (gzip.in.hasRemaining());
            return gzip.out.toByteArray();
        } catch (DataFormatException | BufferUnderflowException e) {
            throw ServiceException.field("body", "body: not gzip, as Content-Encoding says");
        } finally {
            inflater.end();
        }
    }

    private void header() throws DataFormatException {
        int start = in.position();
        require(in.getShort() == MAGIC && in.get() == DEFLATE);
        int flags = in.get();
        require((flags & RESERVED) == 0);
        in.position(checked(start + FIXED_HEADER_BYTES));
        if ((flags & EXTRA) != 0) {
            int length = Short.toUnsignedInt(in.getShort());
            in.position(checked(in.position() + length));
        }
        skipText((flags & NAME) != 0);
        skipText((flags & COMMENT) != 0);
        if ((flags & HEADER_CRC) != 0) {
            in.getShort();
        }
    }

    private int checked(int position) throws DataFormatException {
        require(position <= in.limit());
        return position;
    }

    private void skipText(boolean present) {
        while (present && in.get() != 0) {
            // up to the zero byte
        }
    }

    private void member(Inflater inflater) throws DataFormatException {
        CRC32 crc = new CRC32();
        inflater.setInput(in.array(), in.position(), in.remaining());
        while (!inflater.finished()) {
            int length = inflater.inflate(chunk);
            require(length > 0 || inflater.finished());
            reserve.accept(out.size() + length);
            crc.update(chunk, 0, length);
            out.write(chunk, 0, length);
        }
        in.position(in.limit() - inflater.getRemaining());
        require(in.getInt() == (int) crc.getValue());
        require(in.getInt() == (int) inflater.getBytesWritten());
    }

    private static void require(boolean valid) throws DataFormatException {
        if (!valid) {
            throw new DataFormatException();
        }
    }
}

package dev.likewise.cli.dump;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/**
 * Decompresses a whole file. After a complete member, {@link GZIPInputStream} silently ignores everything that is not
 * another one, so a damaged concatenation of files would lose rows.
 */
final class GzipFile extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    private final Path file;
    private int lastChecksum;

    /** @param compressed the content of the file */
    GzipFile(Path file, InputStream compressed, int bufferBytes) throws IOException {
        super(compressed, bufferBytes);
        this.file = file;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count;
        try {
            count = super.read(into, offset, length);
        } catch (EOFException e) {
            throw new IOException("the gzip data is truncated: copy the file again", e);
        }
        if (count >= 0) {
            lastChecksum = (int) crc.getValue();
        } else if (!endsWithLastTrailer()) {
            throw new IOException("the file continues with damaged gzip data: copy it again");
        }
        return count;
    }

    /** A member ends with its checksum and its length (RFC 1952, section 2.3). */
    private boolean endsWithLastTrailer() throws IOException {
        long length = inf.getBytesWritten();
        try (RandomAccessFile end = new RandomAccessFile(file.toFile(), "r")) {
            end.seek(end.length() - TRAILER_BYTES);
            return Integer.reverseBytes(end.readInt()) == (length == 0 ? 0 : lastChecksum)
                    && Integer.reverseBytes(end.readInt()) == (int) length;
        }
    }
}

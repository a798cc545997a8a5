package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/** Reads a UTF-8 file, which may be gzipped and may begin with a byte order mark. Not thread-safe. */
final class TextFile extends BufferedReader {
    static final int END = -1;
    static final int ROW_CHARS_MAX = 1 << 20;
    static final char BYTE_ORDER_MARK = '\uFEFF';

    private static final int BUFFER = 1 << 16;

    /** Replaces bytes that are not UTF-8. Valid text never has this half of a surrogate pair alone. */
    static final String UNDECODABLE = "\uDC00";

    private boolean endsWithLineBreak;

    private TextFile(InputStream in) {
        super(new InputStreamReader(
                in,
                StandardCharsets.UTF_8
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(UNDECODABLE)));
    }

    static TextFile open(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER);
        try {
            in.mark(2);
            boolean gzipped = (in.read() | (in.read() << 8)) == GZIPInputStream.GZIP_MAGIC;
            in.reset();
            TextFile text = new TextFile(gzipped ? new GzipFile(file, in) : in);
            text.consume(BYTE_ORDER_MARK);
            return text;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** Returns whether a string was read from bytes that are not UTF-8. */
    static boolean isUndecodable(String text) {
        return text.contains(UNDECODABLE)
                && !StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }

    /** Returns the next characters without consuming them. There are fewer only at the end of the file. */
    String peek(int count) throws IOException {
        StringBuilder text = new StringBuilder();
        mark(count + 1);
        for (int c = read(); c != END; c = text.length() < count ? read() : END) {
            text.append((char) c);
        }
        reset();
        return text.toString();
    }

    /** Consumes the next character if it is the expected one. */
    boolean consume(char expected) throws IOException {
        return peek(1).indexOf(expected) == 0 && read() == expected;
    }

    /** Also drops trailing white space, and throws a {@link Failure} beyond {@link #ROW_CHARS_MAX}. */
    @Override
    public String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        int c = read();
        for (; c != END && c != '\n'; c = read()) {
            if (line.append((char) c).length() > ROW_CHARS_MAX) {
                throw Failure.usage(
                        "a line has more than " + Text.grouped(ROW_CHARS_MAX) + " characters: " + Format.RECIPES);
            }
        }
        return c == END && line.isEmpty() ? null : line.toString().stripTrailing();
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        int count = super.read(into, offset, length);
        if (count > 0) {
            endsWithLineBreak = "\r\n".indexOf(into[offset + count - 1]) >= 0;
        }
        return count;
    }

    /** Returns whether the last block from {@link #read(char[], int, int)} ended with a line break. */
    boolean endsWithLineBreak() {
        return endsWithLineBreak;
    }

    /**
     * Decompresses a whole file. After a complete member, {@link GZIPInputStream} silently ignores everything that is not
     * another one, so a damaged concatenation of files would lose rows.
     */
    private static final class GzipFile extends GZIPInputStream {
        private static final int TRAILER_BYTES = 8;

        private final Path file;
        private int lastChecksum;

        /** @param compressed the content of the file */
        GzipFile(Path file, InputStream compressed) throws IOException {
            super(compressed, BUFFER);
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
}

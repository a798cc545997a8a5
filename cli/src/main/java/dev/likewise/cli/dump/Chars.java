package dev.likewise.cli.dump;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/** The characters of a file in UTF-8, which may be gzipped. It counts lines, and keeps no line. For one thread. */
final class Chars implements Closeable {
    static final int END = -1;

    /** The longest line or field that is read. A longer one is a bad line. */
    static final int TEXT_CHARS_MAX = 1 << 20;

    private static final int BUFFER = 1 << 16;

    /** Stands for bytes that are not UTF-8. No id may have this half of a pair, so such an id is refused. */
    static final String NOT_UTF8 = "\uDC00";

    private final Reader reader;
    private final char[] buffer = new char[BUFFER];
    private int at;
    private int end;
    private long line = 1;

    private Chars(Reader reader) {
        this.reader = reader;
    }

    static Chars open(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER);
        try {
            in.mark(2);
            boolean gzipped = (in.read() | in.read() << 8) == GZIPInputStream.GZIP_MAGIC;
            in.reset();
            Chars chars = new Chars(new InputStreamReader(
                    gzipped ? new GZIPInputStream(in, BUFFER) : in,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .onMalformedInput(CodingErrorAction.REPLACE)
                            .replaceWith(NOT_UTF8)));
            // Spreadsheets begin with a byte order mark.
            chars.skip('\uFEFF');
            return chars;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** The number of the line of the next character, from 1. */
    long line() {
        return line;
    }

    /** The next character or {@link #END}, without taking it. */
    int peek() throws IOException {
        return at < end || fill() ? buffer[at] : END;
    }

    private boolean fill() throws IOException {
        at = 0;
        end = reader.read(buffer);
        return end > 0;
    }

    /** Takes the next character; {@link #END} at the end. */
    int next() throws IOException {
        int c = peek();
        at += c == END ? 0 : 1;
        line += c == '\n' ? 1 : 0;
        return c;
    }

    /** Takes the next character if it is this one. */
    boolean skip(char c) throws IOException {
        return peek() == c && next() == c;
    }

    /**
     * Takes the text before a character or the end of the line, and leaves that character. It drops the carriage return
     * at the end of a line. It keeps one character more than {@link #TEXT_CHARS_MAX}, so the caller sees a longer text.
     */
    String until(char stop) throws IOException {
        String text = "";
        while (peek() != END) {
            int from = at;
            while (at < end && buffer[at] != stop && buffer[at] != '\n') {
                at++;
            }
            String piece = new String(buffer, from, Math.min(at - from, TEXT_CHARS_MAX + 1 - text.length()));
            text = text.isEmpty() ? piece : text.concat(piece);
            if (at < end) {
                break;
            }
        }
        return text.endsWith("\r") && (peek() == '\n' || peek() == END) ? text.substring(0, text.length() - 1) : text;
    }

    /** Takes the rest of the line with its end, and returns it without. */
    String restOfLine() throws IOException {
        String text = until('\n');
        next();
        return text;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}

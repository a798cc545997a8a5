package dev.likewise.node.http.server;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.stream.Stream;

/** Headers that many answers share. They are checked and encoded once. Immutable. */
public final class HeaderBlock {
    /** No headers. */
    public static final HeaderBlock EMPTY = new HeaderBlock(Stream.empty());

    /** Makes Netty's headers for values that were checked before. */
    static final HttpHeadersFactory UNCHECKED =
            DefaultHttpHeadersFactory.headersFactory().withValidation(false);

    private final AsciiString[] namesAndValues;

    private HeaderBlock(Stream<AsciiString> namesAndValues) {
        this.namesAndValues = namesAndValues.toArray(AsciiString[]::new);
    }

    /** @param namesAndValues name, value, name, value; all in printable ASCII */
    public static HeaderBlock of(String... namesAndValues) {
        if (namesAndValues.length % 2 != 0) {
            throw new IllegalArgumentException("a header without a value");
        }
        Stream.of(namesAndValues).forEach(HeaderBlock::requireOneLine);
        return new HeaderBlock(Stream.of(namesAndValues).map(AsciiString::cached));
    }

    /** These headers, followed by more. */
    public HeaderBlock and(String... more) {
        return and(of(more));
    }

    HeaderBlock and(HeaderBlock more) {
        return new HeaderBlock(Stream.concat(Stream.of(namesAndValues), Stream.of(more.namesAndValues)));
    }

    /** Name, value, name, value. */
    List<String> texts() {
        return Stream.of(namesAndValues).map(AsciiString::toString).toList();
    }

    void addTo(HttpHeaders headers) {
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.add(namesAndValues[i], namesAndValues[i + 1]);
        }
    }

    /** @throws IllegalArgumentException if the value is not printable ASCII; a line end would split the answer */
    static void requireOneLine(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < ' ' || c > '~') {
                throw new IllegalArgumentException("header value: character " + (int) c + " (expected: 32 to 126)");
            }
        }
    }
}

package dev.likewise.node.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.feature.changes.FeedCursor;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.testkit.Allocations;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The input is the text of a cursor, and also the content of a cursor with a correct MAC, which any client can forge.
 * Whatever is accepted survives a round trip, and belongs to one list only. {@code ApiFuzzer} sends forged cursors to
 * the routes.
 */
public final class CursorFuzzer {
    private static final Cursor CURSORS = new Cursor("gateway");
    private static final String FEED = "changes";
    private static final int SHARDS = 2;

    private CursorFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        String text = new String(input, ISO_8859_1);
        assertThat(CURSORS.open("no saved input has this list", text)).isEmpty();
        checkGatewayCursor(text);
        Allocations.requireProportionalTo(input, () -> checkFeedPosition(input));

        int dot = text.indexOf('.');
        if (dot > 0) {
            String parts = text.substring(dot);
            byte[] numbers = Arrays.copyOf(input, dot);
            String sealed = CURSORS.encode(FEED + parts, numbers);
            assertThat(CURSORS.open(FEED + parts, sealed).orElseThrow()).isEqualTo(numbers);
            checkGatewayCursor(sealed + parts);
        }
    }

    private static void checkGatewayCursor(String text) {
        FeedCursor.parse(FEED, text).ifPresent(cursor -> {
            // The parts go into the queries that a gateway sends to its cells.
            cursor.parts().values().forEach(part -> assertThat(part).doesNotContainPattern("[^\\w~-]"));
            assertThat(FeedCursor.parse(FEED, cursor.text(FEED))).isEqualTo(Optional.of(cursor));
            assertThat(FeedCursor.parse("export", text)).isEmpty();
        });
    }

    private static void checkFeedPosition(byte[] input) {
        ClusterPosition position;
        try {
            position = ClusterPosition.readFrom(ByteBuffer.wrap(input), SHARDS);
        } catch (IllegalArgumentException malformed) {
            return;
        }
        ByteBuffer encoded = ByteBuffer.wrap(position.toBytes());
        assertThat(ClusterPosition.readFrom(encoded, SHARDS)).isEqualTo(position);
        assertThat(encoded.remaining()).isZero();
        assertThat(position.isAheadOf(position)).isFalse();
    }
}

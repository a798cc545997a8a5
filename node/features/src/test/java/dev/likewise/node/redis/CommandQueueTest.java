package dev.likewise.node.redis;

import static dev.likewise.node.redis.CommandParser.Limit.AUTHENTICATED;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandQueueTest {
    private final RedisError full = new RedisError("TRYAGAIN full");
    private final CommandQueue queue = new CommandQueue();

    private void add(String text) {
        queue.add(Unpooled.copiedBuffer(text.replace("|", "\r\n"), StandardCharsets.ISO_8859_1), null, AUTHENTICATED);
    }

    /** The verb of each command, after a minus sign if it was rejected. */
    private List<String> drain() {
        List<String> verbs = new ArrayList<>();
        for (Command next = queue.peek(AUTHENTICATED); next != null; next = queue.peek(AUTHENTICATED)) {
            verbs.add((next.rejection() == null ? "" : "-") + next.word(0));
            queue.remove();
        }
        return verbs;
    }

    @Test
    void rejectedCommandsUseNoMemoryAndRejectionLastsUntilTheyAreConsumed() {
        add("A|B|");
        queue.rejectAll(full, AUTHENTICATED);
        add("C|");
        assertThat(queue.bytesInMemory()).isZero();
        assertThat(drain()).containsExactly("-", "-", "-");
        add("D|");
        assertThat(drain()).containsExactly("D");
    }

    @Test
    void lastRejectedCommandCarriesTheLastBoundaryOfATransaction() {
        add("MULTI|A|EXEC|*1|$5|MUL");
        queue.rejectAll(full, AUTHENTICATED);
        add("TI|B|");
        assertThat(drain()).containsExactly("-", "-", "-", "-", "-MULTI");
        add("C|");
        queue.rejectAll(full, AUTHENTICATED);
        assertThat(drain()).containsExactly("-");
    }

    @Test
    void largeIncompleteCommandIsRejectedOnce() {
        add("*2|$2000|" + "x".repeat(2_000) + "|$2|y");
        queue.rejectAll(full, AUTHENTICATED);
        assertThat(queue.bytesInMemory()).isZero();
        assertThat(drain()).containsExactly("-");
        add("y|PING|");
        assertThat(drain()).containsExactly("PING");
    }
}

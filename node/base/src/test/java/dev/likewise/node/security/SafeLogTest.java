package dev.likewise.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import org.junit.jupiter.api.Test;

class SafeLogTest {
    private static String printed(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text, true));
        return text.toString();
    }

    private static RuntimeException failure() {
        try {
            return new IllegalStateException("" + Long.parseLong("ann-7"));
        } catch (NumberFormatException e) {
            RuntimeException outer = new IllegalArgumentException("no number: ann-7", e);
            outer.addSuppressed(new IllegalStateException("beside ann-7"));
            return outer;
        }
    }

    @Test
    void logsClassAndStackTraceButNotTheMessage() {
        assertThat(printed(failure())).contains("ann-7");
        assertThat(String.join("\n", SafeLog.stackTrace(failure())))
                .doesNotContain("ann-7")
                .contains("java.lang.IllegalArgumentException", "java.lang.NumberFormatException")
                .contains("at " + SafeLogTest.class.getName() + ".failure(", "at java.base/java.lang.Long.parseLong");
    }

    @Test
    void keepsOnlyTheMessagesThatDescribeTheMachine() {
        IOException full = new IOException("No space left on device");
        IOException parser = new ProtocolException("Invalid status line: ann-7");

        assertThat(SafeLog.stackTrace(new StoreException("cannot sync", new UncheckedIOException(full))))
                .contains(
                        StoreException.class.getName() + ": cannot sync",
                        "Caused by: java.io.IOException: No space left on device");
        assertThat(SafeLog.stackTrace(new UncheckedIOException(parser))).noneMatch(line -> line.contains("ann-7"));
    }

    @Test
    void cyclicCausesAreTruncated() {
        Exception one = new IllegalStateException("ann-7");
        Exception other = new IllegalStateException("ann-7", one);
        one.initCause(other);

        assertThat(String.join("\n", SafeLog.stackTrace(one)))
                .doesNotContain("ann-7")
                .contains("Caused by: ");
    }
}

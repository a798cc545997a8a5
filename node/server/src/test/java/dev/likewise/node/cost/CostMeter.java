package dev.likewise.node.cost;

import com.sun.management.ThreadMXBean;
import dev.likewise.node.Node;
import dev.likewise.node.prometheus.Scrape;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Counts what the threads of a node in this process do for one request. The process must run under strace. */
final class CostMeter {
    /**
     * Matches all threads of the node except those that are driven only by a timer here. Linux truncates thread names
     * to 15 characters.
     */
    private static final Pattern NODE_THREAD =
            Pattern.compile("likewise-(?!pauses|live|events|gossip|warn|data-|publis)");

    /** A line of the trace where a call begins. Other lines show a signal, or the end of a call. */
    private static final Pattern CALL = Pattern.compile("^\\d+ +\\w+\\(");

    /** A call that waits for work. A thread that sleeps before and after a request makes one for each wake-up. */
    private static final Pattern WAIT = Pattern.compile("FUTEX_WAIT_BITSET|epoll_p?wait");

    private static final Path TASKS = Path.of("/proc/self/task");

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final Node node;
    private final InputStream trace;

    /** @param trace the file that strace is writing */
    CostMeter(Node node, InputStream trace) {
        this.node = node;
        this.trace = trace;
    }

    /** Returns the counts between two idle states of the node, keyed by their names in {@link CostLimits}. */
    Map<String, Number> measure(Runnable exchange) throws IOException {
        Scrape before = Scrape.of(node.adminAddress());
        List<Path> tasks = tasks();
        callsUntilIdle(tasks);
        long bytesBefore = allocatedBytes();

        exchange.run();

        List<String> calls = callsUntilIdle(tasks);
        long bytes = allocatedBytes() - bytesBefore;
        Scrape after = Scrape.of(node.adminAddress());
        return Map.of(
                "bytes", bytes,
                "reads", growth(before, after, "likewise_rocksdb_reads_total"),
                "rows", growth(before, after, "likewise_rocksdb_written_rows_total"),
                "syncs", calls.stream().filter(call -> call.contains("sync(")).count(),
                "calls", calls.size(),
                "wake-ups", calls.stream().filter(WAIT.asPredicate()).count());
    }

    private static double growth(Scrape before, Scrape after, String metric) {
        return after.sum(metric) - before.sum(metric);
    }

    private long allocatedBytes() {
        return Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(thread -> thread != null
                        && NODE_THREAD.matcher(thread.getThreadName()).find())
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.getThreadId()))
                .sum();
    }

    /** Waits until all threads of the node sleep, and returns their system calls since the node was last idle. */
    private List<String> callsUntilIdle(List<Path> tasks) throws IOException {
        // One poll is not enough, because a thread may wake another one that was just seen asleep.
        for (int quietPolls = 0; quietPolls < 2; ) {
            boolean quiet =
                    tasks.stream().map(CostMeter::stat).allMatch(stat -> stat.isEmpty() || stat.contains(") S "));
            quietPolls = quiet ? quietPolls + 1 : 0;
        }
        // The trace has no end, because each read adds a line.
        return new String(trace.readNBytes(trace.available()), StandardCharsets.ISO_8859_1)
                .lines()
                .filter(CALL.asPredicate())
                .filter(call -> tasks.contains(TASKS.resolve(call.substring(0, call.indexOf(' ')))))
                .toList();
    }

    /** The directories in which Linux describes the node's threads. */
    private static List<Path> tasks() throws IOException {
        try (Stream<Path> tasks = Files.list(TASKS)) {
            return tasks.filter(task -> NODE_THREAD.matcher(stat(task)).find()).toList();
        }
    }

    /** The line "id (name) state …" of a thread; empty if the thread has ended. */
    private static String stat(Path task) {
        try {
            return Files.readString(task.resolve("stat"));
        } catch (IOException ended) {
            return "";
        }
    }
}

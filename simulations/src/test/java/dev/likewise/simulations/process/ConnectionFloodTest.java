package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens ten thousand idle connections, a thousand that send their requests a byte at a time, and one that keeps sending
 * requests and never reads. The node's memory must stay bounded, the slow connections must be closed, and taps must
 * continue.
 */
@Slow
class ConnectionFloodTest {
    private static final int IDLE = 10_000;
    private static final int SLOW = 1_000;
    private static final int CLIENTS = 4;
    private static final int TAPS = Integer.getInteger("crowd.taps", 500);
    private static final long GROWTH_MAX_KIB = 512L << 10;

    @TempDir
    Path home;

    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final AtomicInteger users = new AtomicInteger();
    private Process crowd;

    @AfterEach
    void stop() {
        threads.shutdownNow();
        if (crowd != null) {
            crowd.destroyForcibly();
        }
    }

    @Test
    void memoryStaysBoundedAndTapsContinue() throws Exception {
        try (NodeProcess node = new NodeProcess(home, "us").with(LenientSettings.forNode())) {
            // The idle connections must outlast the test, although a crowded node shortens this timeout.
            node.with("--http-idle-timeout=1h").start(List.of());
            node.awaitReady();
            tap(node.url());

            long memory = residentKib(node.pid());
            BufferedReader output = gather(node.url());
            assertThat(output.readLine()).isEqualTo("open " + (IDLE + SLOW + 1));

            tap(node.url());
            // Until the slow connections have been closed, after http-request-timeout.
            await().until(() -> connections(node.pid()) < IDLE + SLOW / 2);
            tap(node.url());
            long grown = residentKib(node.pid()) - memory;
            crowd.getOutputStream().write('\n');
            crowd.getOutputStream().flush();
            await().until(output::ready);
            List<String> end = List.of(output.readLine(), output.readLine(), output.readLine());

            assertThat(end).contains("slow 0").contains("idle " + IDLE);
            assertThat(grown).isLessThan(GROWTH_MAX_KIB);
            assertThat(new LikeClient().count(node.url(), "p")).hasValue((long) users.get());
        }
    }

    private BufferedReader gather(String url) throws IOException {
        List<String> command = Jvm.command(ConnectionFlood.class.getName(), "-Xmx256m");
        Stream.of(URI.create(url).getPort(), IDLE, SLOW).map(String::valueOf).forEach(command::add);
        crowd = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return crowd.inputReader(StandardCharsets.UTF_8);
    }

    /** Likes as new users from several threads. */
    private void tap(String url) throws Exception {
        LikeClient client = new LikeClient();
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            running.add(threads.submit(() -> {
                for (int n = 0; n < TAPS; n++) {
                    assertThat(client.like(url, "p", "u" + users.incrementAndGet()))
                            .isTrue();
                }
                return null;
            }));
        }
        for (Future<?> one : running) {
            one.get();
        }
    }

    private static long residentKib(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the number of open file descriptors of a process, nearly all of which are connections here. */
    private static int connections(long pid) throws IOException {
        try (var descriptors = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
            return (int) descriptors.count();
        }
    }
}

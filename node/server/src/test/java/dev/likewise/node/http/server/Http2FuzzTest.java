package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Limits;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.testing.BatchingThread;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Sends randomly mutated frames and random bytes. No input may cause a server error, every connection must end, and the
 * next client must be served. Set the seed with {@code -Dseed=…} and the number of inputs with
 * {@code -Dfuzz.inputs=…}.
 */
@Slow
class Http2FuzzTest {
    private static final long SEED = Long.getLong("seed", 20_260_201);
    private static final int INPUTS = Integer.getInteger("fuzz.inputs", 20_000);
    private static final int CHECK_EVERY = 50;
    private static final int INTERNAL_ERROR = 2;

    @Test
    void noInputCausesAServerErrorOrHang() {
        Random random = new Random(SEED);
        Timeouts shortly = new Timeouts(5_000, 5_000, 300, 300);
        try (RunningNode running = new RunningNode(TestSettings.with(Limits.DEFAULT, shortly, List.of("https://a")));
                BatchingThread sync = new BatchingThread()) {
            running.node.deliverBy(sync);
            running.startTimers();
            for (int i = 0; i < INPUTS; i++) {
                byte[] input = Http2Inputs.next(random);
                String description =
                        "seed " + SEED + ", input " + i + ": " + HexFormat.of().formatHex(input);
                boolean admin = random.nextInt(4) == 0;
                assertTolerated(admin ? running.http.adminAddress() : running.http.httpAddress(), input, description);
                if (i % CHECK_EVERY == 0) {
                    try (Http2Client next = running.http2()) {
                        assertThat(next.response(next.request("GET", "/v1/ping"))
                                        .status())
                                .as(description)
                                .isEqualTo(204);
                    }
                }
            }
            await().until(() -> running.used(Resource.BODY_BYTES) == 0);
        }
    }

    private static void assertTolerated(InetSocketAddress server, byte[] input, String description) {
        try (Http2Client client = Http2Client.silent(server)) {
            Http2Client.Frame goAway;
            try {
                goAway = client.send(input).endOutput().untilEnd();
            } catch (UncheckedIOException e) {
                // A reset means that the server closed before everything was sent, which is fine. A timeout is not.
                assertThat(e.getCause()).as(description).isNotInstanceOf(SocketTimeoutException.class);
                return;
            }
            assertThat(goAway == null ? 0 : goAway.error()).as(description).isNotEqualTo(INTERNAL_ERROR);
            assertThat(client.statuses()).as(description).allMatch(status -> status < 500);
            assertThat(client.resets()).as(description).doesNotContain(INTERNAL_ERROR);
        }
    }

    /** Generates successive inputs. */
    private static final class Http2Inputs {
        private static final int FRAMES_MAX = 6;

        private Http2Inputs() {}

        static byte[] next(Random random) {
            List<byte[]> frames = new ArrayList<>();
            frames.add(Http2Client.PREFACE);
            if (random.nextInt(20) == 0) {
                frames.add(bytes(random, random.nextInt(200)));
                return joined(frames);
            }
            frames.add(Http2Client.bytes(Http2Client.SETTINGS, 0, 0));
            int count = 1 + random.nextInt(FRAMES_MAX);
            for (int i = 0; i < count; i++) {
                frames.addAll(Http2Samples.some(random, 2 * i + 1));
            }
            int changes = random.nextInt(5);
            for (int i = 0; i < changes; i++) {
                mutate(frames, random);
            }
            byte[] whole = joined(frames);
            int end = random.nextInt(8) == 0 ? random.nextInt(whole.length) : whole.length;
            return Arrays.copyOf(whole, end);
        }

        private static void mutate(List<byte[]> frames, Random random) {
            int at = 1 + random.nextInt(frames.size() - 1);
            byte[] frame = frames.get(at).clone();
            switch (random.nextInt(8)) {
                // Mutates the frame header: length, type, flags, stream.
                case 0 -> frame[2] = (byte) random.nextInt(256);
                case 1 -> frame[3] = (byte) random.nextInt(12);
                case 2 -> frame[4] ^= (byte) (1 << random.nextInt(8));
                case 3 -> frame[8] = (byte) random.nextInt(16);
                // Mutates the rest of the frame.
                case 4 -> frame[random.nextInt(frame.length)] = (byte) random.nextInt(256);
                case 5 -> frame[frame.length - 1 - random.nextInt(frame.length / 2)] ^= (byte) (1 << random.nextInt(8));
                case 6 -> frames.add(at, frame);
                default ->
                    frame = Http2Client.bytes(
                            random.nextInt(12),
                            random.nextInt(256),
                            random.nextInt(16),
                            bytes(random, random.nextInt(40)));
            }
            frames.set(at, frame);
        }

        private static byte[] bytes(Random random, int length) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            return bytes;
        }

        private static byte[] joined(List<byte[]> parts) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            parts.forEach(all::writeBytes);
            return all.toByteArray();
        }
    }
}

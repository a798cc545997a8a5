package dev.likewise.node.http.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class GzipTest {
    private static final int MAX = 1 << 20;

    private static byte[] packed(byte[] plain) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(plain);
        }
        return bytes.toByteArray();
    }

    private static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    private static byte[] inflate(byte[] body, int max) {
        return Gzip.inflate(body, size -> {
            if (size > max) {
                throw new ServiceException(ErrorCode.CONTENT_TOO_LARGE, "more than " + max + " bytes when inflated");
            }
        });
    }

    private static void assertRejected(byte[] body) {
        assertThatThrownBy(() -> inflate(body, MAX))
                .isInstanceOf(ServiceException.class)
                .hasMessage("body: not gzip, as Content-Encoding says");
    }

    @Test
    void inflatesWhateverWasDeflated() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int length : new int[] {0, 1, 100, 8 << 10, 100_000, MAX}) {
            byte[] plain = new byte[length];
            random.nextBytes(plain);
            Arrays.fill(plain, 0, length / 2, (byte) 'x');
            assertThat(inflate(packed(plain), MAX)).isEqualTo(plain);
        }
    }

    @Test
    void membersAreJoinedHoweverManyThereAre() throws IOException {
        byte[] two = joined(packed("like".getBytes(US_ASCII)), packed("wise".getBytes(US_ASCII)));
        assertThat(inflate(two, MAX)).asString().isEqualTo("likewise");
        byte[] empty = packed(new byte[0]);
        byte[] many = new byte[empty.length * 45_000];
        for (int at = 0; at < many.length; at += empty.length) {
            System.arraycopy(empty, 0, many, at, empty.length);
        }
        assertThat(inflate(many, MAX)).isEmpty();
    }

    @Test
    void optionalHeaderFieldsAreSkipped() throws IOException {
        byte[] plain = packed("like".getBytes(US_ASCII));
        byte[] deflated = Arrays.copyOfRange(plain, 10, plain.length);
        byte[] head = {0x1f, (byte) 0x8b, 8, 2 + 4 + 8 + 16, 1, 2, 3, 4, 0, 3};
        byte[] fields = {2, 0, 9, 9, 'n', 0, 'c', 'c', 0, 7, 7};
        assertThat(inflate(joined(head, fields, deflated), MAX)).asString().isEqualTo("like");
        head[3] = 32;
        assertRejected(joined(head, deflated));
    }

    @Test
    void invalidGzipIsRejected() throws IOException {
        byte[] valid = packed("a body that is long enough to be cut in many places".getBytes(US_ASCII));
        for (int length = 0; length < valid.length; length++) {
            assertRejected(Arrays.copyOf(valid, length));
        }
        assertRejected(joined(valid, new byte[] {0}));
        assertRejected(joined(valid, "and more".getBytes(US_ASCII)));
        for (int at = valid.length - 8; at < valid.length; at++) {
            byte[] wrong = valid.clone();
            wrong[at] ^= 1;
            assertRejected(wrong);
        }
    }

    @Test
    void arbitraryInputNeitherCrashesNorExceedsTheLimit() throws IOException {
        SplittableRandom random = new SplittableRandom(2);
        byte[] valid = packed("a body, and another, and another, and another".getBytes(US_ASCII));
        for (int i = 0; i < 20_000; i++) {
            byte[] mutant = valid.clone();
            for (int flips = random.nextInt(1, 4); flips > 0; flips--) {
                mutant[random.nextInt(mutant.length)] = (byte) random.nextInt();
            }
            try {
                assertThat(inflate(mutant, 64)).hasSizeLessThanOrEqualTo(64);
            } catch (ServiceException rejected) {
                assertThat(rejected.code()).isIn(ErrorCode.BAD_REQUEST, ErrorCode.CONTENT_TOO_LARGE);
            }
        }
        assertThatThrownBy(() -> inflate(packed(new byte[MAX + 1]), MAX))
                .hasMessage("more than 1048576 bytes when inflated");
    }
}

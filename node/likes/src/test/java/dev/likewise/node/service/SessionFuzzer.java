package dev.likewise.node.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * The input is a session token, and also the content of a token with a correct checksum, which any client can forge. A
 * token is either rejected as damaged or survives a round trip, and it never gives another user a session.
 */
public final class SessionFuzzer {
    private static final String USER = "ann";

    private SessionFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        check(new String(input, ISO_8859_1));
        check(forge(USER, input));
    }

    /** Returns a user's token whose format is the first byte and whose taps are the rest. */
    public static String forge(String user, byte[] content) {
        int format = Math.min(1, content.length);
        ByteBuffer token = ByteBuffer.allocate(content.length + Long.BYTES + Integer.BYTES)
                .put(content, 0, format)
                .putLong(SubjectHash.of(user))
                .put(content, format, content.length - format);
        CRC32C checksum = new CRC32C();
        checksum.update(token.array(), 0, token.position());
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(token.putInt((int) checksum.getValue()).array());
    }

    private static void check(String token) {
        Session session;
        try {
            session = SessionToken.decode("session", token, USER);
        } catch (ServiceException rejected) {
            assertThat(rejected.code()).isEqualTo(ErrorCode.DAMAGED_SESSION);
            return;
        }
        String encoded = SessionToken.encode(USER, session);
        assertThat(encoded.length()).isLessThanOrEqualTo(380);
        assertThat(SessionToken.decode("session", encoded, USER)).isEqualTo(session);
        assertThat(SessionToken.decode("session", encoded, "bob")).isEqualTo(Session.EMPTY);
        assertThat(SessionToken.decode("session", encoded, null)).isEqualTo(Session.EMPTY);
    }
}

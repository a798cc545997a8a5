package dev.likewise.node.service;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes a {@link Session} as a token of at most 380 characters. The token is the base64url encoding of a format byte,
 * the user's hash, 16 bytes per tap (the post's hash, then the time and the liked flag in one number), and the CRC-32C
 * of all those bytes. If any tap has a reaction, the format is 2 and each tap has one more byte for it.
 *
 * <p>The checksum detects corruption, not forgery, because a forged token misleads only the user who forged it. Another
 * user's token is treated as an empty session.
 */
public final class SessionToken {
    private static final byte FORMAT = 1;
    private static final byte WITH_REACTIONS = 2;
    private static final int HEADER_BYTES = 1 + Long.BYTES;
    private static final int TAP_BYTES = 2 * Long.BYTES;
    private static final int BYTES_MAX = HEADER_BYTES + Session.TAPS_MAX * (TAP_BYTES + 1) + Integer.BYTES;
    private static final int CHARACTERS_MAX = 512;
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
    private static final Base64.Decoder DECODER = Base64.getUrlDecoder();

    private SessionToken() {}

    /** Returns the token for a user's session. */
    public static String encode(String user, Session session) {
        byte format = FORMAT;
        for (Session.Tap tap : session.taps()) {
            format = tap.reaction() == 0 ? format : WITH_REACTIONS;
        }
        byte[] bytes = new byte[HEADER_BYTES + session.taps().size() * tapBytes(format) + Integer.BYTES];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        out.put(format).putLong(SubjectHash.of(user));
        for (Session.Tap tap : session.taps()) {
            // The sign bit of a time is always 0, which leaves one bit for the liked flag.
            out.putLong(tap.postHash()).putLong(tap.time().packed() << 1 | (tap.liked() ? 1 : 0));
            if (format == WITH_REACTIONS) {
                out.put((byte) tap.reaction());
            }
        }
        out.putInt(checksum(bytes));
        return ENCODER.encodeToString(bytes);
    }

    /**
     * Returns the session of a request, which is empty if the token is missing or belongs to another user.
     *
     * @param user {@code null} for an anonymous request
     * @throws ServiceException 400 if the token is corrupt
     */
    public static Session of(Request request, String user) {
        String token = request.header(HeaderNames.SESSION);
        return token == null || token.isEmpty() ? Session.EMPTY : decode("Likewise-Session", token, user);
    }

    /**
     * Decodes a token. The session is empty if the token belongs to another user.
     *
     * @param name the header or field, for the error message
     * @throws ServiceException 400 if the token is corrupt
     */
    public static Session decode(String name, String token, String user) {
        try {
            return decode(token, user);
        } catch (IllegalArgumentException e) {
            throw ServiceException.field(
                    ErrorCode.DAMAGED_SESSION,
                    name,
                    name + ": damaged (expected: the most recently received token, or none)");
        }
    }

    private static Session decode(String token, String user) {
        ByteBuffer in = ByteBuffer.wrap(bytes(token));
        byte format = in.get();
        if (format != FORMAT && format != WITH_REACTIONS) {
            throw damaged();
        }
        boolean isOwner = user != null && in.getLong(1) == SubjectHash.of(user);
        return isOwner ? new Session(taps(in.position(HEADER_BYTES), format)) : Session.EMPTY;
    }

    private static List<Session.Tap> taps(ByteBuffer in, byte format) {
        List<Session.Tap> taps = new ArrayList<>(Session.TAPS_MAX);
        while (in.remaining() >= TAP_BYTES) {
            long postHash = in.getLong();
            long timeAndLiked = in.getLong();
            taps.add(new Session.Tap(
                    postHash,
                    new HybridTimestamp(timeAndLiked >>> 1),
                    (timeAndLiked & 1) != 0,
                    format == WITH_REACTIONS ? in.get() : 0));
        }
        return taps;
    }

    private static int tapBytes(byte format) {
        return format == WITH_REACTIONS ? TAP_BYTES + 1 : TAP_BYTES;
    }

    private static byte[] bytes(String token) {
        byte[] bytes = decoded(token);
        int taps = bytes.length - HEADER_BYTES - Integer.BYTES;
        if (taps < 0 || taps % tapBytes(bytes[0]) != 0 || bytes.length > BYTES_MAX) {
            throw damaged();
        }
        if (ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES) != checksum(bytes)) {
            throw damaged();
        }
        return bytes;
    }

    private static byte[] decoded(String token) {
        if (token.length() > CHARACTERS_MAX) {
            throw damaged();
        }
        return DECODER.decode(token);
    }

    /** Returns the checksum of all but the last four bytes. */
    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    private static IllegalArgumentException damaged() {
        return new IllegalArgumentException("not a session token");
    }
}

package dev.likewise.node.http.server;

import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ServiceException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encodes a position in a list for clients: base64url of a format byte, the position, and eight bytes of an HMAC-SHA256
 * over both and the list's name. A position is a place in the sort order, so changes between two pages neither repeat
 * nor hide other rows. Every node of the cluster accepts the cursor. Safe for all threads.
 *
 * <p>The key comes from the cluster's name, so regions share no secret. The MAC detects damage, and cursors of another
 * list, cluster or user. A forged cursor shows no more than reading the list does.
 */
public final class Cursor {
    /** The most rows on a page. */
    public static final int LIMIT_MAX = 1_000;

    private static final String PARAMETER = "cursor";
    private static final String ALGORITHM = "HmacSHA256";
    private static final byte FORMAT = 1;
    private static final int MAC_BYTES = 8;
    private static final int CHARACTERS_MAX = 512;
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
    private static final Base64.Decoder DECODER = Base64.getUrlDecoder();

    private final SecretKeySpec key;

    public Cursor(String cluster) {
        key = new SecretKeySpec(("likewise cursor " + cluster).getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /**
     * The text for a position.
     *
     * @param list names the list and its owner; the cursor is valid for no other list
     */
    public String encode(String list, byte[] position) {
        byte[] bytes = ByteBuffer.allocate(1 + position.length + MAC_BYTES)
                .put(FORMAT)
                .put(position)
                .put(mac(list, position))
                .array();
        return ENCODER.encodeToString(bytes);
    }

    /**
     * The position in a request's cursor; empty for the first page.
     *
     * @param reading decodes a position; may throw IllegalArgumentException or BufferUnderflowException
     * @throws ServiceException 400 if the cursor does not belong to this list
     */
    public <T> Optional<T> of(Request request, String list, Function<ByteBuffer, T> reading) {
        String text = request.query().text(PARAMETER);
        if (text == null || text.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer position = ByteBuffer.wrap(position(text, list));
        try {
            return Optional.of(reading.apply(position));
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw unknown();
        }
    }

    /** Reads the id at the end of a position. */
    public static String id(ByteBuffer position) {
        return Ids.check(PARAMETER, StandardCharsets.UTF_8.decode(position).toString());
    }

    private byte[] position(String text, String list) {
        if (text.length() > CHARACTERS_MAX) {
            throw unknown();
        }
        return open(list, text).orElseThrow(Cursor::unknown);
    }

    /** The position in a string from {@link #encode}; empty if the string does not belong to this list. */
    public Optional<byte[]> open(String list, String text) {
        byte[] bytes;
        try {
            bytes = DECODER.decode(text);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        if (bytes.length <= 1 + MAC_BYTES || bytes[0] != FORMAT) {
            return Optional.empty();
        }
        byte[] position = Arrays.copyOfRange(bytes, 1, bytes.length - MAC_BYTES);
        byte[] mac = Arrays.copyOfRange(bytes, bytes.length - MAC_BYTES, bytes.length);
        return MessageDigest.isEqual(mac, mac(list, position)) ? Optional.of(position) : Optional.empty();
    }

    private byte[] mac(String list, byte[] position) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(list.getBytes(StandardCharsets.UTF_8));
            // UTF-8 never contains this byte, so it separates the name from the position.
            mac.update((byte) -1);
            mac.update(FORMAT);
            return Arrays.copyOf(mac.doFinal(position), MAC_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC-SHA256 is a part of every Java", e);
        }
    }

    private static ServiceException unknown() {
        return ServiceException.field(
                PARAMETER, "cursor: does not belong to this list (expected: the next_cursor of a response, or none)");
    }

    /**
     * The page size that a request asks for, from 1 to {@link #LIMIT_MAX}.
     *
     * @throws ServiceException 400 if {@code limit} is not in that range
     */
    public static int limit(Request request, int byDefault) {
        return limit(request, byDefault, LIMIT_MAX);
    }

    /** As {@link #limit(Request, int)}, with a lower maximum. */
    public static int limit(Request request, int byDefault, int max) {
        String text = request.query().text("limit");
        if (text == null) {
            return byDefault;
        }
        int limit = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
        if (limit < 1 || limit > max) {
            throw ServiceException.field("limit", "limit: not a valid page size (expected: 1 to " + max + ")");
        }
        return limit;
    }
}

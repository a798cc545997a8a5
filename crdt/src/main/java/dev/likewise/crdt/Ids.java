package dev.likewise.crdt;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Validation and sort order of subject and element ids.
 *
 * <p>Some ids have a special meaning, so clients must not choose them. These <i>reserved</i> ids are
 * {@link Relation#UNKNOWN_LIKERS} and all ids that begin with a tilde, lowercase ASCII letters and a colon, such as
 * {@link Relation#VISITOR_PREFIX}.
 */
public final class Ids {
    /** The maximum length of an id, in bytes of UTF-8. */
    public static final int MAX_BYTES = 128;

    /**
     * Orders ids by their unsigned UTF-8 bytes, which is the key order of the store. {@link String#compareTo} gives a
     * different result when it compares a surrogate pair with a character above U+E000.
     */
    public static final Comparator<String> UTF8_ORDER = Ids::compareUtf8;

    /** The smallest id in {@link #UTF8_ORDER}. */
    public static final String FIRST = " ";

    /** The greatest id in {@link #UTF8_ORDER}. */
    public static final String LAST =
            Character.toString(Character.MAX_CODE_POINT).repeat(MAX_BYTES / 4);

    /** The greatest id that is reserved for visitors: the highest possible 128 bytes of UTF-8 with their prefix. */
    public static final String LAST_VISITOR = Relation.VISITOR_PREFIX
            + Character.toString(Character.MAX_CODE_POINT).repeat(29)
            + Character.MAX_VALUE;

    private static final Pattern RESERVED_PREFIX = Pattern.compile("~[a-z]+:");
    private static final Pattern VISITOR = Pattern.compile(Relation.VISITOR_PREFIX + "[!-~]+");

    private Ids() {}

    /** Returns whether an id is reserved for visitors. {@code null} is not. */
    public static boolean isVisitor(String user) {
        return user != null && user.startsWith(Relation.VISITOR_PREFIX);
    }

    /**
     * Validates a post or account id supplied by a client.
     *
     * @param what the name of the id in the error message, for example {@code "post"}
     * @return the id itself
     * @throws IllegalArgumentException if it fails {@link #check} or is reserved
     */
    public static String checkUnreserved(String what, String id) {
        check(what, id);
        if (id.equals(Relation.UNKNOWN_LIKERS)) {
            throw new IllegalArgumentException(what + ": U+10FFFF is reserved (expected: another id)");
        }
        if (id.charAt(0) == '~' && RESERVED_PREFIX.matcher(id).lookingAt()) {
            throw new IllegalArgumentException(
                    what + ": a reserved id (expected: one that does not begin with ~, lowercase letters and a colon)");
        }
        return id;
    }

    /**
     * Like {@link #checkUnreserved}, but also accepts a visitor id. Intended for operators and back ends, which may
     * refer to any user.
     */
    public static String checkAccountOrVisitor(String what, String id) {
        return isVisitor(id) && VISITOR.matcher(id).matches() ? check(what, id) : checkUnreserved(what, id);
    }

    /**
     * Checks that an id can be stored. Reserved ids are accepted, so this is not sufficient for client input.
     *
     * @param what the name of the id in the error message, for example {@code "post"}
     * @return the id itself
     * @throws IllegalArgumentException if it is empty, is longer than {@link #MAX_BYTES}, or contains a control
     *     character or an unpaired surrogate
     */
    public static String check(String what, String id) {
        int bytes = 0;
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            if (Character.isISOControl(c)) {
                throw new IllegalArgumentException(what + ": contains a control character at index " + i);
            }
            if (Character.isSurrogate(c)) {
                if (!Character.isHighSurrogate(c)
                        || i + 1 == id.length()
                        || !Character.isLowSurrogate(id.charAt(i + 1))) {
                    throw new IllegalArgumentException(what + ": is not valid Unicode at index " + i);
                }
                i++;
                bytes += 4;
            } else {
                bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
            }
        }
        if (bytes == 0 || bytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    what + ": " + bytes + " bytes of UTF-8 (expected: 1 to " + MAX_BYTES + ")");
        }
        return id;
    }

    /** The UTF-8 bytes of an id. */
    public static byte[] utf8(String id) {
        return id.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the prefix, a hyphen and the id's {@link #hash}, for reports and proofs that must not contain personal
     * data. The hash is not keyed, so it can confirm a guess of the id.
     */
    public static String pseudonym(String prefix, String id) {
        return prefix + "-" + hash(id);
    }

    /** Returns the first 128 bits of a text's SHA-256, in hexadecimal. */
    public static String hash(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(utf8(text)), 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime provides SHA-256", e);
        }
    }

    private static int compareUtf8(String a, String b) {
        int n = Math.min(a.length(), b.length());
        for (int i = 0; i < n; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                // A surrogate is part of a character above U+FFFF, so it sorts after all other chars.
                boolean surrogateX = Character.isSurrogate(x);
                boolean surrogateY = Character.isSurrogate(y);
                return surrogateX == surrogateY ? Character.compare(x, y) : surrogateX ? 1 : -1;
            }
        }
        return Integer.compare(a.length(), b.length());
    }
}

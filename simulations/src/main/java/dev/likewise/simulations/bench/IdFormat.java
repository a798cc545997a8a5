package dev.likewise.simulations.bench;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * How the numbers of posts and users become ids. All ids of a kind have the same length, and a {@link Protocol} marks
 * their places in a request with placeholders of that length. Consecutive numbers are scattered, because sorted ids
 * would favor a store.
 */
enum IdFormat {
    /** A letter and twelve digits, which is the form of redis-benchmark's {@code __rand_int__}. */
    SHORT("p{ post     }", "u{ user     }"),

    /** Posts have 19 digits, as Snowflake ids do, and users are random UUIDs, which do not compress. */
    REALISTIC("{ post            }", "{ user                             }");

    private static final int SHORT_DIGITS = 12;
    private static final int SNOWFLAKE_DIGITS = 19;
    private static final String UUID = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx";

    /** The four ASCII digits of each number below 10,000. */
    private static final int[] DIGITS = IntStream.range(0, 10_000)
            .map(n -> 0x30303030 + ((n / 1_000) << 24) + ((n / 100 % 10) << 16) + ((n / 10 % 10) << 8) + (n % 10))
            .toArray();

    final String post;
    final String user;

    IdFormat(String post, String user) {
        this.post = post;
        this.user = user;
    }

    String postId(int number) {
        return id(post, number);
    }

    String userId(int number) {
        return id(user, number);
    }

    private static String id(String template, int number) {
        ByteBuf id = Unpooled.wrappedBuffer(template.getBytes(StandardCharsets.US_ASCII));
        int start = template.indexOf('{');
        fill(id, start, template.length() - start, number);
        return id.toString(StandardCharsets.US_ASCII);
    }

    /** Overwrites a placeholder with the id of a number. Its length selects the format. */
    static void fill(ByteBuf out, int index, int length, int number) {
        switch (length) {
            case SHORT_DIGITS -> setDigits(out, index, number);
            case SNOWFLAKE_DIGITS -> setSnowflake(out, index, number);
            default -> setUuid(out, index, number);
        }
    }

    /** Sets twelve digits that are unique to the number. The first two are zeros. */
    private static void setDigits(ByteBuf out, int index, int number) {
        int mixed = number * 0x9E3779B1;
        long value = Integer.toUnsignedLong((mixed ^ (mixed >>> 15)) * 0x9E3779B1);
        out.setInt(index, DIGITS[(int) (value / 100_000_000)]);
        out.setInt(index + 4, DIGITS[(int) (value / 10_000 % 10_000)]);
        out.setInt(index + 8, DIGITS[(int) (value % 10_000)]);
    }

    /** Sets a 1, ten unique digits and eight arbitrary ones. */
    private static void setSnowflake(ByteBuf out, int index, int number) {
        setDigits(out, index + SNOWFLAKE_DIGITS - SHORT_DIGITS, number);
        out.setLong(index + 1, out.getLong(index + 9));
        out.setShort(index + 9, out.getShort(index + 17));
        long arbitrary = mix(number) >>> 1;
        out.setByte(index, '1');
        out.setInt(index + 11, DIGITS[(int) (arbitrary % 10_000)]);
        out.setInt(index + 15, DIGITS[(int) (arbitrary / 10_000 % 10_000)]);
    }

    private static void setUuid(ByteBuf out, int index, int number) {
        long bits = mix(number);
        int digits = 0;
        for (int i = 0; i < UUID.length(); i++) {
            char next = UUID.charAt(i);
            if (next == 'x') {
                next = Character.forDigit((int) (bits & 15), 16);
                bits = ++digits == 16 ? mix(~number) : bits >>> 4;
            }
            out.setByte(index + i, next);
        }
    }

    /** A bijection, so that the first 16 digits of a UUID are unique. */
    private static long mix(long number) {
        long mixed = (number + 1) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 32);
    }
}

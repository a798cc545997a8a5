package dev.likewise.node.config;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A block of IP addresses, like {@code 10.0.0.0/8}.
 *
 * @param first its first address
 * @param bits the length of its prefix
 */
public record AddressBlock(InetAddress first, int bits) {
    private static final Pattern FORM = Pattern.compile("([0-9A-Fa-f:.]{2,45})(?:/([0-9]{1,3}))?");

    /**
     * Reads one address, or a block.
     *
     * @throws IllegalArgumentException if the text is neither, or the address has bits after the prefix
     */
    public static AddressBlock parse(String text) {
        Matcher form = FORM.matcher(text);
        InetAddress first = form.matches() ? address(form.group(1)) : null;
        if (first == null) {
            throw new IllegalArgumentException("no address");
        }
        int most = first.getAddress().length * Byte.SIZE;
        int bits = form.group(2) == null ? most : Integer.parseInt(form.group(2));
        int lowest = number(first).getLowestSetBit();
        if (bits > most || (lowest >= 0 && lowest < most - bits)) {
            throw new IllegalArgumentException("no prefix of the address");
        }
        if (bits == most && first.isAnyLocalAddress()) {
            throw new IllegalArgumentException("no client has the wildcard address");
        }
        return new AddressBlock(first, bits);
    }

    /**
     * Parses an address and never looks up a name. An IPv4 address written as IPv6 becomes IPv4. {@code null} if the
     * text is no address.
     */
    public static InetAddress address(String text) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(text);
        try {
            return bytes == null ? null : InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }

    /** Whether the block has this address. */
    public boolean contains(InetAddress address) {
        int most = first.getAddress().length * Byte.SIZE;
        return address.getAddress().length * Byte.SIZE == most
                && number(address).xor(number(first)).shiftRight(most - bits).signum() == 0;
    }

    private static BigInteger number(InetAddress address) {
        return new BigInteger(1, address.getAddress());
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        boolean one = bits == first.getAddress().length * Byte.SIZE;
        return first.getHostAddress() + (one ? "" : "/" + bits);
    }
}

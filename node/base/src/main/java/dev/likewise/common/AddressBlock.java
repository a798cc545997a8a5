package dev.likewise.common;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A CIDR block of IP addresses, such as {@code 10.0.0.0/8}.
 *
 * @param first the lowest address
 * @param prefixLength the prefix length
 */
public record AddressBlock(InetAddress first, int prefixLength) {
    private static final Pattern SYNTAX = Pattern.compile("([0-9A-Fa-f:.]{2,45})(?:/([0-9]{1,3}))?");

    /**
     * Parses a single address or a block.
     *
     * @throws IllegalArgumentException if the string is neither, or if the address has bits set after the prefix
     */
    public static AddressBlock parse(String text) {
        Matcher matcher = SYNTAX.matcher(text);
        InetAddress first = matcher.matches() ? address(matcher.group(1)) : null;
        if (first == null) {
            throw new IllegalArgumentException("not an IP address");
        }
        int addressBits = first.getAddress().length * Byte.SIZE;
        int prefixLength = matcher.group(2) == null ? addressBits : Integer.parseInt(matcher.group(2));
        int lowest = toBigInteger(first).getLowestSetBit();
        if (prefixLength > addressBits || (lowest >= 0 && lowest < addressBits - prefixLength)) {
            throw new IllegalArgumentException("invalid prefix length");
        }
        if (prefixLength == addressBits && first.isAnyLocalAddress()) {
            throw new IllegalArgumentException("the wildcard address matches no client");
        }
        return new AddressBlock(first, prefixLength);
    }

    /**
     * Parses an address literal without a DNS lookup, and returns {@code null} if it is invalid. An IPv4-mapped IPv6
     * address becomes an IPv4 address.
     */
    public static InetAddress address(String text) {
        try {
            // Brackets rule out a lookup. Netty cannot parse all IPv6 literals, such as 64:ff9b::192.0.2.1.
            return NetUtil.isValidIpV4Address(text)
                    ? NetUtil.createInetAddressFromIpAddressString(text)
                    : InetAddress.getByName("[" + text + "]");
        } catch (UnknownHostException e) {
            return null;
        }
    }

    public boolean contains(InetAddress address) {
        int addressBits = first.getAddress().length * Byte.SIZE;
        return address.getAddress().length * Byte.SIZE == addressBits
                && toBigInteger(address)
                                .xor(toBigInteger(first))
                                .shiftRight(addressBits - prefixLength)
                                .signum()
                        == 0;
    }

    private static BigInteger toBigInteger(InetAddress address) {
        return new BigInteger(1, address.getAddress());
    }

    /** Returns the format that {@link #parse} accepts. */
    @Override
    public String toString() {
        boolean isSingleAddress = prefixLength == first.getAddress().length * Byte.SIZE;
        return first.getHostAddress() + (isSingleAddress ? "" : "/" + prefixLength);
    }
}

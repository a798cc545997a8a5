package dev.likewise.node.budget;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * The party that a limit applies to: an IPv4 address, or an IPv6 /64, because one subscriber owns a whole /64.
 * An IPv6 address that stands for an IPv4 client counts as that client's address.
 *
 * @param addressBytes 4 for IPv4, 16 for IPv6, and 0 for {@link #TRUSTED}
 * @param prefix the IPv4 address, or the upper half of the IPv6 address
 */
public record Client(int addressBytes, long prefix) {
    /** Operators, proxies, other nodes and authenticated back ends. Only the global limits apply to them. */
    public static final Client TRUSTED = new Client(0, 0);

    public static Client of(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        if (bytes.capacity() == Integer.BYTES) {
            return new Client(Integer.BYTES, bytes.getInt());
        }
        long high = bytes.getLong();
        int ipv4 = embeddedIpv4(high, bytes.getLong());
        // No client is in 0.0.0.0/8, whereas ::1 would be.
        return ipv4 >>> 24 == 0 ? new Client(bytes.capacity(), high) : new Client(Integer.BYTES, ipv4);
    }

    /**
     * Returns the IPv4 address within an IPv6 address, or 0. Only reserved prefixes count, because the owner of any
     * other prefix could embed a different address in each request.
     */
    private static int embeddedIpv4(long high, long low) {
        if (high >>> 48 == 0x2002) { // 6to4, RFC 3056
            return (int) (high >>> 16);
        }
        if (high >>> 32 == 0x2001_0000) { // Teredo, RFC 4380
            return ~(int) low;
        }
        if (high >>> 16 == 0x64_ff9b_0001L) { // NAT64 for local use, RFC 8215
            // The address follows a prefix of 48, 56, 64 or 96 bits, skips bits 64 to 71, and is padded with zeros.
            long middle = high << 48 | (low << 8) >>> 16;
            return (int) (low << 40 != 0 ? low : middle >>> (low << 32 != 0 ? 16 : low << 24 != 0 ? 24 : 32));
        }
        // NAT64 (RFC 6052), and the mapped, translated and compatible forms.
        return high == 0 || (high == 0x64_ff9b_0000_0000L && low >>> 32 == 0) ? (int) low : 0;
    }

    /** Returns the first address of this client; empty for {@link #TRUSTED}. */
    public byte[] address() {
        ByteBuffer bytes = ByteBuffer.allocate(addressBytes);
        return (isTrusted()
                        ? bytes
                        : addressBytes == Integer.BYTES ? bytes.putInt((int) prefix) : bytes.putLong(prefix))
                .array();
    }

    public boolean isTrusted() {
        return addressBytes == 0;
    }

    /** Returns the surrounding /24 or /48, which one customer of a hosting provider often controls. */
    public Client network() {
        return new Client(addressBytes, prefix & (addressBytes == Integer.BYTES ? -1L << 8 : -1L << 16));
    }

    @Override
    public String toString() {
        if (isTrusted()) {
            return "a trusted client";
        }
        return NetUtil.bytesToIpAddress(address()) + (addressBytes == Integer.BYTES ? "" : "/64");
    }
}

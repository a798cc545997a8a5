package dev.likewise.node.budget;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * The party that a limit applies to: an IPv4 address, or an IPv6 /64, because one subscriber owns a whole /64.
 *
 * @param addressBytes 4 for IPv4, 16 for IPv6, and 0 for {@link #TRUSTED}
 * @param prefix the IPv4 address, or the upper half of the IPv6 address
 */
public record Client(int addressBytes, long prefix) {
    /** Operators, proxies, other nodes and authenticated back ends. Only the global limits apply to them. */
    public static final Client TRUSTED = new Client(0, 0);

    public static Client of(InetAddress address) {
        byte[] bytes = address.getAddress();
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new Client(bytes.length, bytes.length == Integer.BYTES ? buffer.getInt() : buffer.getLong());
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

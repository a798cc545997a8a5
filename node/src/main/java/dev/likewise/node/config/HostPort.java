package dev.likewise.node.config;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host and a port. The host is a name, which is not looked up, or an address.
 *
 * @param host without brackets
 * @param port 0 to 65535
 */
public record HostPort(String host, int port) {
    private static final int PORT_MAX = 65_535;
    // The scheme is allowed because client commands read a URL from LIKEWISE_ADMIN, and a node its address.
    private static final Pattern FORM =
            Pattern.compile("(?:http://)?(?:\\[([0-9A-Fa-f:.%]+)]|([A-Za-z0-9._-]+)):([0-9]{1,5})/?");

    /**
     * Reads {@code host:port}, with an IPv6 address in brackets.
     *
     * @param portMin the smallest port allowed
     * @throws IllegalArgumentException if the text has another form
     */
    static HostPort parse(String text, int portMin) {
        Matcher form = FORM.matcher(text);
        if (form.matches()) {
            int port = Integer.parseInt(form.group(3));
            if (port >= portMin && port <= PORT_MAX) {
                return new HostPort(form.group(1) != null ? form.group(1) : form.group(2), port);
            }
        }
        throw new IllegalArgumentException("not host:port");
    }

    /** Looks the host up. Blocks. */
    InetSocketAddress resolve() {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("unknown host");
        }
        return address;
    }

    static String text(InetSocketAddress address) {
        return new HostPort(address.getHostString(), address.getPort()).toString();
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}

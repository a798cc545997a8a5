package dev.likewise.common;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host and a port. The host is an unresolved name or an IP address.
 *
 * @param host without brackets
 * @param port 0 to 65535
 */
public record HostPort(String host, int port) {
    /** A regular expression for the port of a URL: a colon and 1 to 65535, or nothing. */
    public static final String OPTIONAL_PORT =
            "(?::(?:[1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?";

    /** A regular expression for an HTTP or HTTPS URL without a path. */
    public static final String BASE_URL = "https?://(?:[A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}])" + OPTIONAL_PORT;

    public static final String LISTEN_EXPECTED = "host:port, with a resolvable host and a port from 0 to 65535";
    public static final String REMOTE_EXPECTED = "host:port, with a port from 1 to 65535";

    private static final int PORT_MAX = 65_535;
    // A scheme is allowed because LIKEWISE_ADMIN is a URL for client commands, and a listen address for a node.
    private static final Pattern SYNTAX =
            Pattern.compile("(?:http://)?(?:\\[([0-9A-Fa-f:.%]+)]|([A-Za-z0-9._-]+)):([0-9]{1,5})/?");

    private static final Pattern LOOPBACK = Pattern.compile(
            "(?i)(?:(?:\\w[\\w.-]*\\.)?localhost\\.?|127(?:\\.(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}\\.?"
                    + "|\\[(?:::1|(?:0:){7}1|::ffff:(?:127(?:\\.\\d{1,3}){3}|7f\\p{XDigit}{2}:\\p{XDigit}{1,4}))])(?::\\d{1,5})?");

    /**
     * Whether the host of a URL, with or without a port, names this machine and cannot name another. That includes all
     * names under {@code localhost} (RFC 6761), which nobody can register.
     */
    public static boolean isLoopback(String authority) {
        return LOOPBACK.matcher(authority).matches();
    }

    /**
     * Parses {@code host:port}, where an IPv6 address is in brackets.
     *
     * @param portMin the lowest allowed port
     * @throws IllegalArgumentException if the string has another format
     */
    public static HostPort parse(String text, int portMin) {
        Matcher matcher = SYNTAX.matcher(text);
        if (matcher.matches()) {
            int port = Integer.parseInt(matcher.group(3));
            if (port >= portMin && port <= PORT_MAX) {
                return new HostPort(matcher.group(1) != null ? matcher.group(1) : matcher.group(2), port);
            }
        }
        throw new IllegalArgumentException("not host:port");
    }

    /** Resolves the host. Blocks. */
    public InetSocketAddress resolve() {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("unknown host", new UnknownHostException(host));
        }
        return address;
    }

    public static String text(InetSocketAddress address) {
        return new HostPort(address.getHostString(), address.getPort()).toString();
    }

    /** Returns the IP address and port of a socket, even if its host name is known. */
    public static String numeric(SocketAddress address) {
        return address instanceof InetSocketAddress inet && !inet.isUnresolved()
                ? new HostPort(inet.getAddress().getHostAddress(), inet.getPort()).toString()
                : String.valueOf(address);
    }

    /** Returns the address to advertise to other machines. A wildcard is replaced by the host name as a best guess. */
    public static String advertised(InetSocketAddress address) {
        try {
            return address.getAddress().isAnyLocalAddress()
                    ? new HostPort(InetAddress.getLocalHost().getHostName(), address.getPort()).toString()
                    : numeric(address);
        } catch (UnknownHostException e) {
            return numeric(new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort()));
        }
    }

    /** Returns the format that {@link #parse} accepts. */
    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    /** Thrown if an address cannot be bound. The message names the setting and a remedy. */
    public static final class ListenException extends IOException {
        private static final long serialVersionUID = 1L;

        private final boolean inUse;

        /**
         * @param setting the name of the setting that holds the address
         */
        public ListenException(String setting, InetSocketAddress address, Throwable cause) {
            super(message(setting, HostPort.text(address), lowerCase(cause)), cause);
            this.inUse = isInUse(lowerCase(cause));
        }

        /** Whether another program listens on the address. */
        public boolean isInUse() {
            return inUse;
        }

        private static boolean isInUse(String cause) {
            return cause.contains("address already in use");
        }

        private static String message(String setting, String address, String cause) {
            return isInUse(cause)
                    ? setting + ": " + address
                            + " is in use (expected: a free address; stop what listens there, or choose another"
                            + " with --" + setting + " HOST:PORT)"
                    : setting + ": cannot listen on " + address + " (" + reason(cause)
                            + "): choose another address with --" + setting + " HOST:PORT";
        }

        private static String reason(String cause) {
            if (cause.contains("permission denied")) {
                return "permission denied: ports below 1024 need privileges";
            }
            if (cause.contains("cannot assign requested address")) {
                return "not an address of this machine";
            }
            return cause.replaceFirst("^.*failed with error\\(-?[0-9]+\\): ", "");
        }

        private static String lowerCase(Throwable cause) {
            return String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        }
    }
}

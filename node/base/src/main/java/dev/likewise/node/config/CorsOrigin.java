package dev.likewise.node.config;

import dev.likewise.common.AddressBlock;
import dev.likewise.common.HostPort;
import io.netty.util.NetUtil;
import java.net.IDN;
import java.net.Inet6Address;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One value of {@code cors-origins}. The server compares it with the {@code Origin} header as a string, so it must be
 * spelled as browsers serialize it (RFC 6454, section 6.2).
 *
 * @param text {@code *}, {@code localhost}, or an origin in that spelling, in lower case
 */
public record CorsOrigin(String text) {
    private static final Pattern SYNTAX = Pattern.compile(
            "(?i)([a-z][a-z0-9+.-]*)://(\\[[0-9a-f:.]+]|[^:/\\[\\]]+)(" + HostPort.OPTIONAL_PORT + ")/?");
    private static final Pattern NAME = Pattern.compile("[a-z0-9_.-]{1,254}");

    /** No page has such an origin. A file's origin is {@code null}, which any site can also send. */
    private static final Set<String> NOT_PAGES = Set.of("file", "ws", "wss");

    /** Browsers read such a host as an IPv4 address, and rewrite short, octal and hexadecimal forms. */
    private static final Pattern ENDS_IN_NUMBER = Pattern.compile("(.*\\.)?([0-9]+|0x[0-9a-f]*)\\.?");

    /** Sharp s, final sigma and the joiners. {@link IDN} implements IDNA2003, which maps them; browsers keep them. */
    private static final Pattern DEVIATIONS = Pattern.compile("[\\u00DF\\u03C2\\u200C\\u200D]");

    /**
     * Normalizes case, a default port, a trailing slash, an international name and an IPv6 address.
     *
     * @throws IllegalArgumentException if no browser would send this origin, or its spelling is uncertain
     */
    static CorsOrigin parse(String text) {
        if (text.matches("(?i)\\*|localhost")) {
            return new CorsOrigin(text.toLowerCase(Locale.ROOT));
        }
        Matcher matcher = SYNTAX.matcher(text);
        require(matcher.matches());
        String scheme = matcher.group(1).toLowerCase(Locale.ROOT);
        String host = matcher.group(2);
        if (!scheme.matches("https?")) {
            // An app's own scheme, as in capacitor://localhost, has no default port, and its host is not a DNS name.
            String name = host.toLowerCase(Locale.ROOT);
            require(!NOT_PAGES.contains(scheme) && NAME.matcher(name).matches());
            return new CorsOrigin(scheme + "://" + name + matcher.group(3));
        }
        String port = matcher.group(3).equals(scheme.equals("https") ? ":443" : ":80") ? "" : matcher.group(3);
        return new CorsOrigin(scheme + "://" + (host.startsWith("[") ? ipv6(host) : name(host)) + port);
    }

    private static String ipv6(String inBrackets) {
        require(NetUtil.isValidIpV6Address(inBrackets));
        Inet6Address address = NetUtil.getByName(inBrackets.substring(1, inBrackets.length() - 1));
        require(address != null);
        return "[" + NetUtil.toAddressString(address) + "]";
    }

    private static String name(String host) {
        require(!DEVIATIONS.matcher(host).find());
        String ascii = IDN.toASCII(host).toLowerCase(Locale.ROOT);
        require(NAME.matcher(ascii).matches());
        if (ENDS_IN_NUMBER.matcher(ascii).matches()) {
            require(NetUtil.isValidIpV4Address(ascii)
                    && ascii.equals(AddressBlock.address(ascii).getHostAddress()));
        }
        return ascii;
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("not an origin");
        }
    }

    /** Returns the format that {@link #parse} accepts. */
    @Override
    public String toString() {
        return text;
    }
}

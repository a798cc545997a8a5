package dev.likewise.node.http.limit;

import dev.likewise.common.AddressBlock;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.server.HeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a request's client. Each proxy appends its own client to {@code X-Forwarded-For}, so the list is read
 * from the end up to the first untrusted address. Earlier entries may be forged.
 *
 * @param isProxy whether this is a trusted proxy, because its client is unknown
 * @param unreadable what that proxy has written instead of an address
 */
record ClientAddress(InetAddress address, boolean isProxy, Optional<String> unreadable) {
    /** No real request passes through more proxies, so further entries are ignored. */
    private static final int HOPS_MAX = 16;

    /** What proxies write around an address: brackets, a zone, a port, or the syntax of {@code Forwarded}. */
    private static final Pattern ENTRY = Pattern.compile(
            "(?i)(?:for=)?\"?(\\[)?([0-9a-f:.]{2,51})(%[\\w.-]+)?(?:](?::[0-9]+)?|:[0-9]+)?\"?(?:;.*)?");

    private static final Pattern WITH_PORT = Pattern.compile("(.+):[0-9]{1,5}");
    private static final int SHOWN_CHARS_MAX = 64;

    /** Returns the peer of the connection, unless that is a trusted proxy. */
    static ClientAddress of(InetAddress peer, HttpHeaders headers, List<AddressBlock> trusted) {
        InetAddress known = peer;
        String list = isTrusted(peer, trusted) ? String.join(",", headers.getAll(HeaderNames.FORWARDED_FOR)) : "";
        int end = list.length();
        for (int hops = 0; isTrusted(known, trusted); hops++) {
            if (end <= 0 || hops == HOPS_MAX) {
                return new ClientAddress(known, true, Optional.empty());
            }
            int comma = list.lastIndexOf(',', end - 1);
            String entry = list.substring(comma + 1, end).trim();
            InetAddress next = NetUtil.isValidIpV4Address(entry) ? AddressBlock.address(entry) : parse(entry);
            if (next == null) {
                return new ClientAddress(known, true, Optional.of(entry));
            }
            known = next;
            end = comma;
        }
        return new ClientAddress(known, false, Optional.empty());
    }

    private static boolean isTrusted(InetAddress address, List<AddressBlock> trusted) {
        for (AddressBlock block : trusted) {
            if (block.contains(address)) {
                return true;
            }
        }
        return false;
    }

    /** Returns {@code null} if the entry is not an address. */
    private static InetAddress parse(String entry) {
        Matcher form = ENTRY.matcher(entry);
        if (!form.matches()) {
            return null;
        }
        String text = form.group(2);
        InetAddress whole = AddressBlock.address(text);
        Matcher port = WITH_PORT.matcher(text);
        boolean mayEndInPort = form.group(1) == null && form.group(3) == null && port.matches();
        InetAddress shorter = mayEndInPort ? AddressBlock.address(port.group(1)) : null;
        if (whole == null || shorter == null) {
            return whole == null ? shorter : whole;
        }
        // A port of up to four digits looks like a last group. That changes the client only if the address embeds an
        // IPv4 address, or if "::" would stand for a single group, which the standard form (RFC 5952) forbids.
        boolean isPort = Client.of(shorter).addressBytes() == Integer.BYTES || text.split(":").length == 8;
        return isPort ? shorter : whole;
    }

    Client client() {
        return Client.of(address);
    }

    /**
     * Tells the operator what to do if many users share this address.
     *
     * @param setting the limit that they exceed
     */
    String advice(String setting) {
        String remedy;
        if (unreadable.isPresent()) {
            String entry = unreadable.get().replaceAll("[^ -~]", "?");
            remedy = "that trusted proxy writes \"" + entry.substring(0, Math.min(entry.length(), SHOWN_CHARS_MAX))
                    + "\" into X-Forwarded-For, which is not an IP address; have it append its client's address";
        } else if (isProxy) {
            remedy = "have that trusted proxy append its client's address to X-Forwarded-For, because no other"
                    + " header is read; if it cannot, raise " + setting;
        } else {
            remedy = "if that is your proxy or CDN, set trusted-proxies to its addresses, and have it send"
                    + " X-Forwarded-For; if they share a network, raise " + setting;
        }
        // The address is as trusted-proxies must list it, even if it embeds an IPv4 address.
        return "many users connect from " + NetUtil.toAddressString(address)
                + ", and some get 429 from a per-address rate limit: " + remedy;
    }
}

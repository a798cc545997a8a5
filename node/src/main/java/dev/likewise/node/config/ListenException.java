package dev.likewise.node.config;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;

/** A node cannot listen on an address. The message is one sentence that names the setting and a remedy. */
public final class ListenException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean inUse;

    /** @param setting the name of the setting with the address */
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
                ? setting + ": " + address + " is in use (expected: a free address; stop what listens there, or choose another"
                        + " with --" + setting + " HOST:PORT)"
                : setting + ": cannot listen on " + address + " (" + reason(cause) + "): choose another address with --"
                        + setting + " HOST:PORT";
    }

    private static String reason(String cause) {
        if (cause.contains("permission denied")) {
            return "this user may not: ports below 1024 are the system's";
        }
        if (cause.contains("cannot assign requested address")) {
            return "no address of this machine";
        }
        return cause.replaceFirst("^.*failed with error\\(-?[0-9]+\\): ", "");
    }

    private static String lowerCase(Throwable cause) {
        return String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
    }
}

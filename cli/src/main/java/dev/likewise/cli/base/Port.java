package dev.likewise.cli.base;

import dev.likewise.cli.shell.Failure;
import dev.likewise.common.HttpUrl;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The two HTTP ports of a node, and the rule by which a command finds their addresses. */
enum Port {
    PUBLIC("--url", "LIKEWISE_URL", "http://127.0.0.1:8080"),
    ADMIN("--admin", "LIKEWISE_ADMIN", "http://127.0.0.1:7080");

    /** A node reads its listen address from {@code LIKEWISE_ADMIN} too, and the container image sets one like this. */
    private static final Pattern WILDCARD = Pattern.compile("(0\\.0\\.0\\.0|\\[::]):[0-9]+");

    private final String option;
    private final String variable;
    private final String fallback;

    Port(String option, String variable, String fallback) {
        this.option = option;
        this.variable = variable;
        this.fallback = fallback;
    }

    /** Whether the user has chosen a node through the environment. A wildcard address only means this machine. */
    boolean isSetIn(Map<String, String> environment) {
        String value = environment.getOrDefault(variable, "").trim();
        return !value.isEmpty() && !WILDCARD.matcher(value).matches();
    }

    /**
     * The addresses from the option, else from the environment, else the port on this machine.
     *
     * @param given the values of the option
     * @throws Failure if an address is malformed, or if the environment names only the other port: the node on this
     *     machine may then belong to a different cluster than the one that the user has in mind
     */
    List<URI> resolve(List<String> given, Map<String, String> environment) {
        if (!given.isEmpty()) {
            return given.stream().map(text -> uri(option, text)).toList();
        }
        Port other = this == PUBLIC ? ADMIN : PUBLIC;
        if (!isSetIn(environment) && other.isSetIn(environment)) {
            throw Failure.usage(other.variable + " is set, but this command uses the "
                    + name().toLowerCase(Locale.ROOT) + " port, and the default address may belong to another cluster:"
                    + " specify " + option + ", or set " + variable + " too");
        }
        String value = environment.getOrDefault(variable, "");
        return Stream.of((value.isBlank() ? fallback : value).split(",", -1))
                .map(text -> uri(variable, text.trim()))
                .toList();
    }

    private static URI uri(String source, String text) {
        try {
            URI uri = HttpUrl.parse(text.contains("://") ? text : "http://" + text)
                    .uri();
            if (uri.getRawQuery() != null
                    || uri.getRawFragment() != null
                    || uri.getRawAuthority().contains("@")
                    || (uri.getHost() == null && !text.contains("_"))) {
                throw new IllegalArgumentException(HttpUrl.EXPECTED);
            }
            return URI.create(uri.getScheme().toLowerCase(Locale.ROOT) + ":" + uri.getRawSchemeSpecificPart());
        } catch (IllegalArgumentException e) {
            throw Failure.usage(source + ": '" + text.replaceFirst("(://|^)[^/]*@", "$1***@") + "' (expected: "
                    + e.getMessage() + ")");
        }
    }
}

package dev.likewise.testkit;

import java.util.Map;
import java.util.stream.Stream;

/**
 * Settings that make a real node or gateway independent of the machine that runs the test. With the production
 * defaults, a busy machine looks like a paused process or a failed peer, and a well-filled disk raises an alert. A test
 * of one of these settings overrides it. They also enable all features.
 */
public final class LenientSettings {
    public static final Map<String, String> NODE = Map.of(
            "features", "all",
            "pause-threshold", "30s",
            "link-timeout", "30s",
            "forward-timeout", "30s",
            "acks-timeout", "30s",
            "disk-free-percent-min", "0");

    public static final Map<String, String> GATEWAY =
            Map.of("features", "all", "pause-threshold", "30s", "link-timeout", "30s");

    private LenientSettings() {}

    /** Returns the given arguments of {@code likewise node}, followed by the settings that they do not mention. */
    public static String[] forNode(String... arguments) {
        return append(arguments, "--", NODE);
    }

    /** As {@link #forNode}, for {@code likewise gateway}. */
    public static String[] forGateway(String... arguments) {
        return append(arguments, "--", GATEWAY);
    }

    /** As {@link #forNode}, for {@code likewise dev}. */
    public static String[] forDev(String... arguments) {
        return append(arguments, "--set=", NODE);
    }

    private static String[] append(String[] arguments, String prefix, Map<String, String> settings) {
        Stream<String> flags = settings.keySet().stream()
                .filter(name -> Stream.of(arguments).noneMatch(argument -> argument.startsWith(prefix + name)))
                .sorted()
                .map(name -> prefix + name + "=" + settings.get(name));
        return Stream.concat(Stream.of(arguments), flags).toArray(String[]::new);
    }
}

package dev.likewise.node.http.auth;

import dev.likewise.common.CheckedText;
import dev.likewise.common.PrivateFiles;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.ClaimSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.CorsOrigin;
import dev.likewise.node.http.server.Cors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values of settings that accepted tokens have needed (ADR 0076). They reveal a mistyped audience, claim or source
 * of keys before any token is rejected. Only valid tokens and allowed origins add values, and no value identifies a user.
 * Thread-safe.
 */
public final class TokenHistory {
    /** The name of the file in a node's data directory. */
    static final String FILE = "token-history";

    /** The oldest values are dropped beyond this number. Normally only key rotations add new ones. */
    private static final int VALUES_MAX = 256;

    static final String ORIGINS = "cors-origins";

    private static final String KEY = "key ";

    private final Set<Value> values = new CopyOnWriteArraySet<>();
    private volatile Runnable listener = () -> {};

    /** @param text a single line; empty if a token needs the setting to be unset */
    public record Value(String setting, String text) {
        /** A setting that names keys may change if the keys stay, and its keys may change if the setting stays. */
        static Value ofKey(String setting, String fingerprint) {
            return new Value(setting, KEY + Integer.toHexString(fingerprint.hashCode()));
        }

        static Value ofOrigin(String origin) {
            return new Value(ORIGINS, origin);
        }
    }

    /** Adds values. Cheap if all are known. */
    public void add(Collection<Value> needed) {
        if (values.containsAll(needed)) {
            return;
        }
        synchronized (this) {
            values.addAll(needed);
            values().subList(0, Math.max(0, values.size() - VALUES_MAX)).forEach(values::remove);
        }
        listener.run();
    }

    /** Returns the values, oldest first. */
    public List<Value> values() {
        return List.copyOf(values);
    }

    /** Sets the one listener, which must not block. */
    public void onChange(Runnable listener) {
        this.listener = listener;
    }

    /** Returns the value of each setting that names a source of keys in use. */
    static Map<String, Value> keySources(AuthSettings settings) {
        JwtSettings jwt = settings.jwtSettings();
        return Stream.of(
                        jwt.secretFile().map(file -> new Value("jwt-secret-file", file.toString())),
                        jwt.jwksFile().map(file -> new Value("jwt-jwks-file", file.toString())),
                        jwt.providerSetting()
                                .map(name ->
                                        new Value("jwt-jwks-url", jwt.jwksUrl().orElse(""))),
                        settings.visitors()
                                .map(visitors -> new Value(
                                        "visitor-key-file",
                                        visitors.configuredKeyFile()
                                                .map(Path::toString)
                                                .orElse(""))))
                .flatMap(Optional::stream)
                .collect(Collectors.toUnmodifiableMap(Value::setting, value -> value));
    }

    /**
     * Returns the reason why settings would reject the tokens of a history: one of them has none of the values that
     * those tokens have needed. A check that is turned off, or a source of keys that is removed, is no conflict.
     *
     * @param keys the {@linkplain Value#ofKey keys} to which the settings lead
     */
    static Optional<String> conflict(Collection<Value> history, ApiSettings api, Stream<Value> keys) {
        AuthSettings settings = api.auth();
        List<Value> current = new ArrayList<>(keySources(settings).values());
        keys.forEach(current::add);
        settings.jwt().map(JwtSettings::claims).ifPresent(claims -> current.addAll(valuesOf(claims)));
        List<String> origins =
                api.ports().corsOrigins().stream().map(CorsOrigin::text).toList();
        if (!origins.contains("*") && !origins.contains(Cors.THIS_MACHINE)) {
            origins.forEach(origin -> current.add(Value.ofOrigin(origin)));
        }
        return current.stream()
                .map(Value::setting)
                .filter(setting -> of(setting, history).findAny().isPresent()
                        && of(setting, history).noneMatch(current::contains))
                .sorted()
                .findFirst()
                .map(setting -> setting + " is " + describe(setting, current)
                        + ", but the requests that were accepted so far need " + describe(setting, history)
                        + ": correct it. If the change is deliberate, start the process and send one request to its"
                        + " public port with a token, or an Origin header, that has the new value");
    }

    private static List<Value> valuesOf(ClaimSettings claims) {
        List<String> audiences = claims.audiences().isEmpty() ? List.of("") : claims.audiences();
        return Stream.of(
                        claims.issuer().stream().map(text -> new Value("jwt-issuer", text)),
                        audiences.stream().map(text -> new Value("jwt-audience", text)),
                        claims.userClaims().stream().map(text -> new Value("jwt-user-claim", text)),
                        claims.scopeClaims().stream().map(text -> new Value("jwt-scope-claim", text)))
                .flatMap(each -> each)
                .toList();
    }

    private static Stream<Value> of(String setting, Collection<Value> values) {
        return values.stream().filter(value -> value.setting().equals(setting));
    }

    private static String describe(String setting, Collection<Value> values) {
        return of(setting, values)
                .map(Value::text)
                .filter(text -> !text.startsWith(KEY))
                .distinct()
                .map(text -> text.isEmpty() ? "(unset)" : "'" + text + "'")
                .collect(Collectors.joining(" or "));
    }

    /** Reads the file of a data directory. A node that has lost it is only less protected. Blocks. */
    static List<Value> read(Path data) {
        try {
            return CheckedText.read(data.resolve(FILE)).orElse(List.of()).stream()
                    .map(line -> line.split("=", 2))
                    .filter(parts -> parts.length == 2)
                    .map(parts -> new Value(parts[0], parts[1]))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Replaces the file of a data directory. Blocks. */
    void write(Path data) throws IOException {
        PrivateFiles.replace(
                data.resolve(FILE),
                CheckedText.encode(values.stream()
                        .map(value -> value.setting() + "=" + value.text())
                        .toList()));
    }
}

package dev.likewise.node.http.auth;

import dev.likewise.common.PrivateFiles;
import dev.likewise.node.http.server.Role;
import dev.likewise.replication.wire.Chain;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The credentials of an admin port, from a file with lines of the form {@code NAME ROLE sha256:HEX}. The file has only
 * the digests of tokens, so a gateway can share it with the nodes without learning an administrator's token.
 * Thread-safe.
 */
public final class AdminCredentials {
    /** The labels of all roles, for messages. */
    public static final String ROLES =
            Role.ofCredentials().stream().map(Role::label).collect(Collectors.joining(", "));

    private static final String SETTING = "admin-credentials-file";
    private static final String HEADER = "# NAME ROLE DIGEST. To revoke a token, delete its line.\n";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    private static final String NAME_EXPECTED = "1 to 64 letters, digits and ._@-";
    private static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");
    private static final int TOKEN_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A shorter token could be found from its digest, so it matches no line. */
    private static final int LENGTH_MIN = 16;

    private final SecretFile file;
    private volatile Map<String, Credential> byDigest = Map.of();

    /** The name of each digest that the file has had since this process started. */
    private final Map<String, String> names = new ConcurrentHashMap<>();

    /** One line of the file. */
    record Credential(String name, Role role, String digest) {
        private String line() {
            return name + " " + role.label() + " " + digest;
        }
    }

    /** Creates an instance that has no credentials until it is {@linkplain #reload loaded}. */
    AdminCredentials(Path path) {
        file = new SecretFile(
                SETTING,
                path,
                "lines of NAME ROLE sha256:HEX, as 'likewise credential NAME --role ROLE --file FILE' writes them");
    }

    /**
     * Generates a token and appends its line to a file, which is created if necessary. Blocks.
     *
     * @param now is noted in the line, so that an operator can tell the older line of a rotation
     * @return the token, which cannot be recovered from the file
     * @throws IllegalArgumentException if the name is invalid
     * @throws IOException if the file cannot be written, or has other content
     */
    public static String add(Path path, String name, Role role, Instant now) throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("name: '" + name + "' (expected: " + NAME_EXPECTED + ")");
        }
        String old = Files.exists(path) ? Files.readString(path, StandardCharsets.ISO_8859_1) : "";
        SecretFile.requireProtected(SETTING, path);
        if (!old.isBlank()) {
            for (Credential other : new AdminCredentials(path).reload().all()) {
                if (other.name().equals(name) && other.role() != role) {
                    throw new IllegalArgumentException(
                            name + " has the role " + other.role().label() + " in " + path
                                    + ": choose another name, or delete that line first");
                }
            }
        }
        byte[] random = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(random);
        String token = HexFormat.of().formatHex(random);
        String start = old.isBlank() ? HEADER : old.endsWith("\n") ? "" : "\n";
        if (!Files.exists(path)) {
            PrivateFiles.createReadOnlyForOthers(path);
        }
        Files.writeString(
                path,
                start + new Credential(name, role, digestOf(token)).line() + " # added "
                        + now.truncatedTo(ChronoUnit.SECONDS) + "\n",
                StandardOpenOption.APPEND);
        return token;
    }

    /**
     * Reads the file that holds a client's token. Blocks.
     *
     * @param setting the setting that names the file, for messages
     */
    public static String readToken(String setting, Path path) throws KeyFileException {
        SecretFile tokenFile = new SecretFile(setting, path, "the one line that 'likewise credential' prints");
        List<String> lines = tokenFile.lines();
        if (lines.size() != 1 || !lines.get(0).matches("[!-~]{" + LENGTH_MIN + ",1024}")) {
            throw tokenFile.invalid("does not hold a token", null);
        }
        return lines.get(0);
    }

    /** Returns the digest of a token as the file has it. */
    public static String digestOf(String token) {
        return "sha256:" + HexFormat.of().formatHex(Chain.sha256().digest(token.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /**
     * Reads the file. Blocks.
     *
     * @throws KeyFileException if it is unusable. Only the credentials whose lines are unchanged then remain, so that a
     *     mistake neither locks everyone out nor undoes a revocation or a demotion.
     */
    synchronized AdminCredentials reload() throws KeyFileException {
        String text = new String(file.readUnprotected(), StandardCharsets.ISO_8859_1);
        if (text.isEmpty()) {
            // A shell empties a file before it writes the new content.
            throw file.invalid("is empty; to revoke all tokens, leave a line with only #", null);
        }
        List<String> lines = text.lines()
                .map(line -> line.replaceFirst("#.*", "").strip().replaceAll("\\s+", " "))
                .toList();
        try {
            SecretFile.requireProtected(SETTING, file.path());
            byDigest = parse(lines);
            byDigest.forEach((digest, credential) -> names.put(digest, credential.name()));
            return this;
        } catch (KeyFileException e) {
            if (!text.contains("sha256:")) {
                // Another file has taken its place, and no operator has meant to revoke anything.
                throw e;
            }
            byDigest = byDigest.values().stream()
                    .filter(old -> lines.contains(old.line()))
                    .collect(Collectors.toUnmodifiableMap(Credential::digest, old -> old));
            throw e;
        }
    }

    /** The messages quote nothing, because a line may be a token that was pasted by mistake. */
    private Map<String, Credential> parse(List<String> lines) throws KeyFileException {
        Map<String, Credential> parsed = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).isEmpty()) {
                continue;
            }
            String[] words = lines.get(i).split(" ", -1);
            String issue = null;
            if (words.length != 3) {
                issue = words.length + (words.length == 1 ? " word" : " words");
            } else if (!NAME.matcher(words[0]).matches()) {
                issue = "a name that is not " + NAME_EXPECTED;
            } else if (Role.of(words[1]).isEmpty()) {
                issue = "a role that is not one of " + ROLES;
            } else if (!DIGEST.matcher(words[2]).matches()) {
                issue = "no digest of a token";
            } else if (parsed.containsKey(words[2])) {
                issue = "the digest of an earlier line";
            }
            if (issue != null) {
                throw file.invalid(
                        "has " + issue + " in line " + (i + 1) + ", so only the unchanged lines remain valid", null);
            }
            parsed.put(words[2], new Credential(words[0], Role.of(words[1]).orElseThrow(), words[2]));
        }
        return Map.copyOf(parsed);
    }

    /** The time that this takes depends only on the digest, which reveals nothing about a valid token. */
    Optional<Credential> find(String token) {
        return token.length() < LENGTH_MIN ? Optional.empty() : Optional.ofNullable(byDigest.get(digestOf(token)));
    }

    /** Returns the name that a token has or had. */
    Optional<String> nameOf(String token) {
        return Optional.ofNullable(names.get(digestOf(token)));
    }

    Set<Credential> all() {
        return Set.copyOf(byDigest.values());
    }

    /** Whether the line of a credential has been removed or changed since it was found. Never blocks. */
    boolean isRevoked(Credential credential) {
        return !credential.equals(byDigest.get(credential.digest()));
    }
}

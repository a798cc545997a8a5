package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.CONTENT;
import static dev.likewise.node.config.Agreement.LOCAL;
import static dev.likewise.node.config.Agreement.VALUE;

import dev.likewise.common.AddressBlock;
import dev.likewise.common.HostPort;
import dev.likewise.common.HttpUrl;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How callers are authenticated, and what they may see.
 *
 * @param mode the value of the setting {@code auth}
 */
public record AuthSettings(
        @Setting(
                name = "auth",
                agree = VALUE,
                lax = "none",
                value = "none",
                pattern = "none|jwt|visitor|(none|jwt),visitor|visitor,(none|jwt)",
                expected = "none or jwt or visitor or jwt,visitor or none,visitor",
                help = "How users are authenticated. none trusts the user id that the client sends, and is"
                        + " meant for development. jwt accepts only signed tokens. visitor issues tokens to"
                        + " browsers without an account. The default is jwt if a jwt setting is given.")
        String mode,

        @Setting(
                name = "private-reads",
                agree = VALUE,
                lax = "false",
                value = "false",
                help = "Require a token for every read of likes, comments and other data, including live counts."
                        + " Requires auth jwt without visitors. Set it on all gateways, and then on all nodes.")
        boolean privateReads,

        @Setting(
                name = "likers-visibility",
                agree = VALUE,
                lax = {"everyone", "users"},
                value = "users",
                pattern = "everyone|users|scope",
                help = "Who may list the likers of a post: everyone, users with an account, or tokens with"
                        + " the scope likers:read. Only scope also hides the sample of likers.")
        LikersVisibility likersVisibility,

        @Setting(
                name = "admin-credentials-file",
                agree = LOCAL,
                help = "A file with the names, roles and token digests that the admin port accepts, as"
                        + " 'likewise credential' writes it. Reloaded when it changes.")
        Optional<Path> adminCredentialsFile,

        JwtSettings jwtSettings,

        VisitorSettings visitorSettings) {

    public AuthSettings {
        mode = mode.replaceFirst("visitor,(.+)", "$1,visitor");
    }

    /** The default, {@code auth none}. */
    public static final AuthSettings NONE = SettingValues.defaults(AuthSettings.class);

    /** Returns how the tokens of accounts are verified, or empty without {@code auth jwt}. */
    public Optional<JwtSettings> jwt() {
        return mode.contains("jwt") ? Optional.of(jwtSettings) : Optional.empty();
    }

    /** Returns how visitor tokens are issued, or empty without {@code auth visitor}. */
    public Optional<VisitorSettings> visitors() {
        return mode.contains("visitor") ? Optional.of(visitorSettings) : Optional.empty();
    }

    /** Whether only a signed token identifies a user. Otherwise every caller is trusted, as in {@code auth none}. */
    public boolean needsTokens() {
        return !mode.contains("none");
    }

    /** The callers that may list the likers of a post. */
    public enum LikersVisibility {
        /** All callers, including anonymous ones. */
        EVERYONE,
        /** Users with an account. Visitors and anonymous callers still see the sample of likers. */
        USERS,
        /** Callers with the scope {@code likers:read}, which the sample then requires too. */
        SCOPE
    }

    /**
     * How the tokens of {@code auth jwt} are verified. That mode requires at least one source of keys.
     *
     * @param refreshMillis how often the identity provider's keys are fetched
     */
    public record JwtSettings(
            ClaimSettings claims,

            @Setting(
                    name = "jwt-jwks-url",
                    agree = LOCAL,
                    pattern = "https?://[!-~&&[^@#]]{1,1000}|disabled",
                    expected = "an https URL without a password, or disabled",
                    help = "The URL of the identity provider's JWK set, if it has no discovery document. disabled turns"
                            + " discovery off. A URL requires jwt-issuer and jwt-audience, and may use http inside a private"
                            + " network.")
            Optional<String> jwksUrl,

            @Setting(
                    name = "jwt-ca-file",
                    agree = LOCAL,
                    help = "The PEM certificates of the CAs that sign the identity provider's certificate. Without"
                            + " it, Java's default trust store is used.")
            Optional<Path> caFile,

            @Setting(
                    name = "jwt-cache-file",
                    agree = LOCAL,
                    help = "Where the identity provider's keys are saved, for a restart during its outage. A node"
                            + " uses " + JwtSettings.OWN_CACHE + " in its data directory; a gateway has no default.")
            Optional<Path> cacheFile,

            @Setting(name = "jwt-refresh-interval", agree = LOCAL, value = "1min", range = "10ms to 1h", fixed = true)
            long refreshMillis,

            @Setting(
                    name = "jwt-jwks-file",
                    agree = LOCAL,
                    help = "A JWK set with the verification keys, instead of discovery: RSA of at least 2048 bits,"
                            + " EC, Ed25519, or oct for HS256. Requires jwt-audience. Reloaded when it changes.")
            Optional<Path> jwksFile,

            @Setting(
                    name = "jwt-secret-file",
                    agree = CONTENT,
                    help = "A file with the secret for HS256 tokens: at least 32 bytes, not counting trailing"
                            + " whitespace. Reloaded when it changes.")
            Optional<Path> secretFile) {

        /** The name of the cache file in a node's data directory. */
        public static final String OWN_CACHE = "provider-keys";

        /** Names that public DNS does not resolve. */
        private static final Pattern PRIVATE_NAME =
                Pattern.compile("(?i)[a-z][a-z0-9-]*|.+\\.(svc|local|internal)\\.?");

        private static final List<AddressBlock> PRIVATE_BLOCKS = Stream.of(
                        "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7")
                .map(AddressBlock::parse)
                .toList();

        /** Whether keys from this URL either have TLS or do not cross the internet. Makes no DNS lookup. */
        public static boolean isProtected(URI uri) {
            HttpUrl url = HttpUrl.parse(uri.toString());
            InetAddress address = AddressBlock.address(url.host());
            return url.tls()
                    || HostPort.isLoopback(uri.getHost())
                    || (address == null
                            ? PRIVATE_NAME.matcher(url.host()).matches()
                            : PRIVATE_BLOCKS.stream().anyMatch(block -> block.contains(address)));
        }

        /** Returns the name of the setting that leads to the identity provider's keys; empty if none are fetched. */
        public Optional<String> providerSetting() {
            if (jwksUrl.isPresent()) {
                return jwksUrl.filter(url -> !url.equals("disabled")).map(url -> "jwt-jwks-url");
            }
            return claims.issuer()
                    .filter(issuer -> issuer.matches("https?://.*"))
                    .filter(issuer -> jwksFile.isEmpty() && !claims.audiences().isEmpty())
                    .map(issuer -> "jwt-issuer");
        }
    }

    /** What the claims of an account's token must be, and what they mean. */
    public record ClaimSettings(
            @Setting(
                    name = "jwt-issuer",
                    agree = VALUE,
                    pattern = "\\S{1,255}",
                    expected = "1 to 255 characters without spaces",
                    help = "The required value of the iss claim. If it is a URL and jwt-audience is set, the"
                            + " provider's keys are found by OpenID Connect discovery.")
            Optional<String> issuer,

            @Setting(
                    name = "jwt-audience",
                    agree = VALUE,
                    pattern = "\\S{1,255}",
                    expected = "names of 1 to 255 characters without spaces",
                    help = "The accepted values of the aud claim, or of client_id in a token without aud. Without"
                            + " it, tokens that have an aud claim are rejected.")
            List<String> audiences,

            @Setting(
                    name = "jwt-user-claim",
                    agree = VALUE,
                    value = "sub",
                    pattern = ClaimSettings.PATH,
                    expected = "names like oid or app_metadata.user_id",
                    help = "The claim with the user's id; dots lead into nested claims. Of several, the first that"
                            + " a token has is used. Users must not be able to change it.")
            List<String> userClaims,

            @Setting(
                    name = "jwt-scope-claim",
                    agree = VALUE,
                    pattern = ClaimSettings.PATH,
                    expected = "names like permissions or realm_access.roles",
                    help = "The claims that grant scopes, each a space-separated string or an array; dots lead"
                            + " into nested claims. List only those that users cannot choose themselves. Without it, an"
                            + " identity provider's tokens grant no scope, and the HS256 tokens that you sign yourself"
                            + " grant those in scope.")
            List<String> scopeClaims,

            @Setting(
                    name = "jwt-allow-anonymous",
                    agree = VALUE,
                    lax = "true",
                    value = "false",
                    help = "Treat the anonymous users of Firebase or Supabase as accounts, although anyone"
                            + " can create any number of them.")
            boolean allowsAnonymous) {

        /** Names appear in a quoted string of a header, so they have no quotes or backslashes. */
        static final String PATH = "[!-~&&[^\"\\\\]]{1,200}";
    }

    /**
     * How browsers without an account get an identity with {@code auth visitor}.
     *
     * @param generatedKeyFile where a node generates a key if none is configured; empty on a gateway
     */
    public record VisitorSettings(
            @Setting(
                    name = "visitor-key-file",
                    agree = CONTENT,
                    help = "A file with the keys for visitor tokens: 1 to 4 lines of at least 32 characters, of"
                            + " which the first is the signing key. Must be the same on all nodes. Reloaded when it"
                            + " changes. Without it, a node that has no peers generates visitor.key in its data"
                            + " directory.")
            Optional<Path> configuredKeyFile,

            @Setting(name = "visitor-generated-key-file", agree = LOCAL, fixed = true, nodeOnly = true)
            Optional<Path> generatedKeyFile,

            @Setting(
                    name = "visitor-work-bits",
                    agree = VALUE,
                    value = "0",
                    range = "0 to 24",
                    help = "The proof of work required of a new visitor, in leading zero bits of a SHA-256 hash;"
                            + " 0 disables it. Each additional bit doubles the work.")
            int workBits) {

        /** The name of the key file that a node generates in its data directory. */
        public static final String OWN_KEY = "visitor.key";

        public Path keyFile() {
            return configuredKeyFile.or(this::generatedKeyFile).orElseThrow();
        }

        /** Whether the node creates {@link #keyFile} if it does not exist. */
        public boolean generatesKey() {
            return configuredKeyFile.isEmpty();
        }
    }
}

package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.http.auth.TokenCache.TokenDigest;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.security.WatchedFiles;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenCacheTest {
    private static final String OTHER_SECRET = "another secret, which is as long as it has to be";

    @TempDir
    Path dir;

    private final TestClock clock = new TestClock();
    private Path secretFile;
    private Path jwksFile;
    private WatchedFiles<?> files;
    private TokenCache cache;

    @BeforeEach
    void writeKeys() throws IOException {
        secretFile = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        jwksFile = dir.resolve("jwks.json");
        JwtSettings settings = TestSettings.jwt(Optional.of(secretFile), Optional.empty());
        watch(TestSettings.auth(settings));
    }

    private void watch(AuthSettings settings) throws IOException {
        TokenVerifier verifier = new TokenVerifier(settings, () -> KeySet.EMPTY);
        files = verifier.files();
        cache = new TokenCache(verifier, clock, clock);
    }

    private Caller recall(String token) throws RejectedToken {
        return cache.lookup(TokenDigest.of(token));
    }

    private Caller check(String token) throws RejectedToken {
        return cache.check(TokenDigest.of(token), token);
    }

    /** Writes a file so that the change is detected, however coarse the file system's timestamps are. */
    private void rewrite(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setLastModifiedTime(file, FileTime.from(clock.instant()));
        clock.advance(Duration.ofSeconds(1));
    }

    @Test
    void tokenIsVerifiedOnceAndCachedUntilItExpires() throws Exception {
        String token = TestTokens.hs256(TestTokens.claims("u1"));

        assertThat(recall(token)).isNull();
        assertThat(check(token)).isSameAs(recall(token));
        for (int minute = 0; minute < 59; minute++) {
            clock.advance(Duration.ofMinutes(1));
            assertThat(recall(token).user()).isEqualTo("u1");
        }
        clock.advance(Duration.ofSeconds(59 + TestTokens.LEEWAY_SECONDS));
        assertThat(recall(token).user()).isEqualTo("u1");
        clock.advance(Duration.ofSeconds(1));
        assertThatThrownBy(() -> recall(token)).hasMessage("the token has expired (claim exp)");
    }

    @Test
    void cachedTokenIsRejectedBeforeItsValidityPeriod() throws Exception {
        String token = TestTokens.hs256(TestTokens.with("nbf", TestTokens.NOW_SECONDS + TestTokens.LEEWAY_SECONDS));
        check(token);
        clock.advance(Duration.ofSeconds(-1));

        assertThatThrownBy(() -> recall(token)).hasMessage("the token is not valid yet (claim nbf)");
    }

    @Test
    void invalidTokenIsNotCached() throws Exception {
        String bad = TestTokens.hs256(TestTokens.claims(""));
        assertThatThrownBy(() -> check(bad)).isInstanceOf(RejectedToken.class);

        assertThat(recall(bad)).isNull();
        assertThat(cache.size()).isZero();
    }

    @Test
    void notYetValidTokenIsNotCachedAsInvalid() throws Exception {
        String early = TestTokens.hs256(TestTokens.with("nbf", TestTokens.NOW_SECONDS + TestTokens.LEEWAY_SECONDS + 1));
        assertThatThrownBy(() -> check(early)).hasMessage("the token is not valid yet (claim nbf)");
        clock.advance(Duration.ofSeconds(1));

        assertThat(recall(early)).isNull();
        assertThat(check(early).user()).isEqualTo("u1");
    }

    @Test
    @Slow
    void cacheSizeIsBounded() throws Exception {
        String scope = "s".repeat(5_000);
        for (int i = 0; i < 10_000; i++) {
            check(TestTokens.longLived("u" + i, scope));
        }
        assertThat(cache.size()).isBetween(100L, (32L << 20) / (2L * scope.length()));
    }

    @Test
    void tokenSignedWithARemovedKeyIsRejected() throws Exception {
        String old = TestTokens.hs256(TestTokens.claims("u1"));
        String newer =
                TestTokens.signed(JWSAlgorithm.HS256, null, TestTokens.claims("u2"), TestTokens.mac(OTHER_SECRET));
        check(old);
        assertThatThrownBy(() -> check(newer)).hasMessage("the signature is invalid");
        rewrite(secretFile, OTHER_SECRET);
        files.poll();

        assertThat(recall(old)).isNull();
        assertThatThrownBy(() -> check(old)).hasMessage("the signature is invalid");
        assertThat(recall(newer)).isNull();
        assertThat(check(newer).user()).isEqualTo("u2");
    }

    @Test
    void unchangedFileIsNotReloaded() throws Exception {
        Object before = files.current();
        files.poll();

        assertThat(files.current()).isSameAs(before);

        rewrite(secretFile, OTHER_SECRET);
        files.poll();
        Object after = files.current();
        files.poll();
        assertThat(after).isNotSameAs(before);
        assertThat(files.current()).isSameAs(after);
    }

    @Test
    void changedFileWithTheSameTimeAndSizeIsReloaded() throws Exception {
        String old = TestTokens.hs256(TestTokens.claims("u1"));
        check(old);
        FileTime before = Files.getLastModifiedTime(secretFile);
        Files.writeString(secretFile, "x" + TestTokens.SECRET.substring(1));
        Files.setLastModifiedTime(secretFile, before);
        files.poll();
        assertThatThrownBy(() -> check(old)).hasMessage("the signature is invalid");
    }

    @Test
    void oldKeysRemainInUseWhileTheFileIsInvalid() throws Exception {
        String old = TestTokens.hs256(TestTokens.claims("u1"));
        check(old);
        rewrite(secretFile, "half a secr");
        files.poll();
        assertThat(recall(old).user()).isEqualTo("u1");
        Files.delete(secretFile);
        files.poll();
        files.poll();
        assertThat(recall(old).user()).isEqualTo("u1");

        rewrite(secretFile, OTHER_SECRET);
        files.poll();
        assertThatThrownBy(() -> check(old)).hasMessage("the signature is invalid");
    }

    @Test
    void keysCanBeRotated() throws Exception {
        JwtSettings settings = TestSettings.jwt(Optional.empty(), Optional.of(jwksFile));
        Files.writeString(jwksFile, new JWKSet(TestTokens.rsa()).toString());
        watch(TestSettings.auth(settings));
        String old = TestTokens.rs256("r1", TestTokens.claims("u1"));
        String newer = TestTokens.es256("e1", TestTokens.claims("u1"));
        check(old);

        rewrite(jwksFile, new JWKSet(List.of(TestTokens.rsa(), TestTokens.EC)).toString());
        files.poll();
        assertThat(recall(old).user())
                .as("a new key evicts no tokens")
                .isEqualTo(check(newer).user());
        rewrite(jwksFile, new JWKSet(TestTokens.EC).toString());
        files.poll();
        assertThatThrownBy(() -> check(old)).hasMessage("no key of jwt-jwks-file has the kid and the alg of the token");
        assertThat(check(newer).user()).isEqualTo("u1");
    }

    @Test
    void callerIsRevokedOnlyWhenItsOwnKeyIsRemoved() throws Exception {
        JwtSettings settings = TestSettings.jwt(Optional.empty(), Optional.of(jwksFile));
        Files.writeString(jwksFile, new JWKSet(TestTokens.rsa()).toString());
        watch(TestSettings.auth(settings));
        Caller old = check(TestTokens.rs256("r1", TestTokens.claims("u1")));

        rewrite(jwksFile, new JWKSet(List.of(TestTokens.EC, TestTokens.rsa())).toString());
        files.poll();
        Caller newer = check(TestTokens.es256("e1", TestTokens.claims("u2")));
        assertThat(old.whyInvalid(clock.millis())).isEmpty();

        rewrite(jwksFile, new JWKSet(TestTokens.EC).toString());
        files.poll();
        assertThat(old.whyInvalid(clock.millis())).contains("the token has been revoked");
        assertThat(newer.whyInvalid(clock.millis())).isEmpty();

        rewrite(jwksFile, new JWKSet(TestTokens.ec("e1")).toString());
        files.poll();
        assertThat(newer.whyInvalid(clock.millis()))
                .as("another key with the same id")
                .isPresent();
    }

    @Test
    void visitorIsRevokedOnlyWhenItsOwnKeyIsRemoved() throws Exception {
        watch(TestSettings.authWithVisitors(Optional.empty(), secretFile, 0));
        String token = cache.visitors()
                .orElseThrow()
                .issue(VisitorTokens.newVisitor(), clock.instant())
                .token();

        rewrite(secretFile, OTHER_SECRET + "\n" + TestTokens.SECRET);
        files.poll();
        Caller visitor = check(token);
        assertThat(visitor.whyInvalid(clock.millis())).isEmpty();

        rewrite(secretFile, OTHER_SECRET);
        files.poll();
        assertThat(visitor.whyInvalid(clock.millis())).contains("the token has been revoked");
    }

    @Test
    void rawTokensAreNotCached() throws Exception {
        String token = TestTokens.hs256(TestTokens.claims("u1"));
        check(token);

        assertThat(TokenDigest.of(token)).isEqualTo(TokenDigest.of(new String(token.toCharArray())));
        assertThat(TokenDigest.of(token).toString()).doesNotContain(token.substring(0, 8));
        assertThat(Map.of(TokenDigest.of(token), 1)).doesNotContainKey(TokenDigest.of(token + "x"));
    }
}

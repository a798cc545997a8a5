package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.util.JSONObjectUtils;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.server.Caller;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tokens as each provider's documentation describes them, verified with the settings of that provider's recipe in the
 * guide. JSON is written with single quotes.
 */
class ProviderTokensTest {
    private static final Path GUIDE = Repository.ROOT.resolve("docs/how-to/integrate/identity-providers.md");
    private static final String RS256 = "{'alg':'RS256','kid':'r1','typ':'JWT'}";
    private static final String ENTRA_TENANT = "11111111-1111-1111-1111-111111111111";
    private static final String ENTRA_API = "22222222-2222-2222-2222-222222222222";

    private static final Shape KEYCLOAK = new Shape("Keycloak", RS256, """
            {'iss':'https://login.example/realms/shop','aud':['likewise','account'],'typ':'Bearer','azp':'web',
             'sub':'f3a1c9de-0b7e-4d52-9a11-5c0e8d7b6a41','scope':'openid profile email','preferred_username':'ann',
             'realm_access':{'roles':['default-roles-shop','posts:write']},
             'resource_access':{'likewise':{'roles':['moderate']},'forum':{'roles':['users:act']}}}""");
    private static final Shape AUTH0 = new Shape("Auth0", RS256, """
            {'iss':'https://shop.eu.auth0.com/','sub':'google-oauth2|104259399496893983560','azp':'web',
             'aud':['https://likes.example','https://shop.eu.auth0.com/userinfo'],
             'scope':'openid profile users:act','permissions':['moderate']}""");
    private static final Shape OKTA = new Shape("Okta", "{'alg':'RS256','kid':'r1'}", """
            {'ver':1,'jti':'AT.0mP4JKAZX1iACIT4','iss':'https://shop.okta.com/oauth2/SERVER_ID','aud':'api://likewise',
             'cid':'0oa1web','uid':'00ujmkLgagxeRrAg20g3','scp':['openid','moderate'],'sub':'ann@shop.example'}""");
    private static final Shape ENTRA = new Shape("Microsoft Entra ID", RS256, """
            {'aud':'%s','iss':'https://login.microsoftonline.com/%s/v2.0','azp':'web','nbf':1799999000,'ver':'2.0',
             'oid':'690222be-ff1a-4d56-abd1-7e4f7d38e474','sub':'HKZpfaHyWadeOouYlitjrI-KffTm222X5rrV3xDqfKQ',
             'scp':'access_as_user','roles':['moderate']}""".formatted(ENTRA_API, ENTRA_TENANT));
    private static final Shape COGNITO = new Shape("Amazon Cognito", "{'kid':'r1','alg':'RS256'}", """
            {'sub':'aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee','cognito:groups':['moderate'],'version':2,
             'iss':'https://cognito-idp.eu-west-1.amazonaws.com/eu-west-1_EXAMPLE','client_id':'WEB_CLIENT_ID',
             'token_use':'access','scope':'aws.cognito.signin.user.admin','username':'ann'}""");
    private static final Shape FIREBASE = new Shape("Firebase Authentication", RS256, """
            {'iss':'https://securetoken.google.com/PROJECT_ID','aud':'PROJECT_ID','auth_time':1799999000,
             'user_id':'Hx7tYq2LmZcR','sub':'Hx7tYq2LmZcR','roles':['moderate'],
             'firebase':{'identities':{'email':['ann@shop.example']},'sign_in_provider':'password'}}""");
    private static final Shape SUPABASE = new Shape("Supabase", "{'alg':'ES256','kid':'e1','typ':'JWT'}", """
            {'iss':'https://PROJECT.supabase.co/auth/v1','sub':'123e4567-e89b-12d3-a456-426614174000',
             'aud':'authenticated','role':'authenticated','aal':'aal1','is_anonymous':false,'phone':'',
             'amr':[{'method':'password','timestamp':1799999000}],
             'app_metadata':{'provider':'email','roles':['moderate']},'user_metadata':{'roles':['users:act']}}""");

    @TempDir
    Path dir;

    /** @param provider the heading of the recipe */
    private record Shape(String provider, String header, String claims, Map<String, Object> changes) {
        Shape(String provider, String header, String claims) {
            this(provider, header, claims, Map.of());
        }

        /** Replaces claims, and removes those that are null. */
        Shape with(String json) {
            return new Shape(provider, header, claims, parse(json));
        }

        Shape withHeader(String json) {
            return new Shape(provider, json, claims, changes);
        }

        String token() throws ParseException, JOSEException {
            Map<String, Object> all = new HashMap<>(parse(claims));
            all.put("exp", TestTokens.NOW_SECONDS + 300);
            all.putAll(changes);
            all.values().removeIf(value -> value == null);
            JWSHeader parsed = JWSHeader.parse(parse(header));
            JWSSigner signer = parsed.getAlgorithm().equals(JWSAlgorithm.HS256)
                    ? TestTokens.mac(TestTokens.SECRET)
                    : parsed.getAlgorithm().equals(JWSAlgorithm.ES256)
                            ? new ECDSASigner(TestTokens.EC)
                            : new RSASSASigner(TestTokens.rsa());
            return TestTokens.signed(parsed, all, signer);
        }

        @Override
        public String toString() {
            return provider + " " + changes;
        }
    }

    private record Accepted(Shape shape, String user, List<String> scopes) {
        Accepted(Shape shape, String user, String... scopes) {
            this(shape, user, List.of(scopes));
        }
    }

    private record Rejected(Shape shape, String reason) {}

    static Stream<Accepted> accepted() {
        String cognitoUser = "aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee";
        return Stream.of(
                new Accepted(KEYCLOAK, "f3a1c9de-0b7e-4d52-9a11-5c0e8d7b6a41", "moderate"),
                new Accepted(AUTH0, "google-oauth2|104259399496893983560", "moderate"),
                new Accepted(
                        AUTH0.with("{'sub':'m2m@clients','gty':'client-credentials','permissions':['users:act']}")
                                .withHeader("{'alg':'PS256','kid':'r1','typ':'at+jwt'}"),
                        "m2m@clients",
                        "users:act"),
                new Accepted(OKTA, "00ujmkLgagxeRrAg20g3", "openid", "moderate"),
                new Accepted(OKTA.with("{'uid':null,'sub':'0oa1shop','scp':['users:act']}"), "0oa1shop", "users:act"),
                new Accepted(ENTRA, "690222be-ff1a-4d56-abd1-7e4f7d38e474", "moderate"),
                new Accepted(ENTRA.with("{'oid':'app','scp':null,'roles':['users:act']}"), "app", "users:act"),
                new Accepted(COGNITO, cognitoUser, "aws.cognito.signin.user.admin", "moderate"),
                new Accepted(
                        COGNITO.with("{'sub':'BACKEND_CLIENT_ID','client_id':'BACKEND_CLIENT_ID',"
                                + "'cognito:groups':null,'scope':'likewise/users:act forum/moderate'}"),
                        "BACKEND_CLIENT_ID",
                        "users:act",
                        "forum/moderate"),
                new Accepted(FIREBASE, "Hx7tYq2LmZcR", "moderate"),
                new Accepted(FIREBASE.with("{'roles':{'moderate':true},'permissions':7}"), "Hx7tYq2LmZcR"),
                new Accepted(FIREBASE.with("{'roles':['may not moderate']}"), "Hx7tYq2LmZcR", "may not moderate"),
                new Accepted(SUPABASE, "123e4567-e89b-12d3-a456-426614174000", "moderate"));
    }

    static Stream<Rejected> rejected() {
        String audience = "the claim aud does not match jwt-audience";
        String issuer = "the claim iss does not match jwt-issuer";
        String anonymous = " shows an anonymous sign-in, but jwt-allow-anonymous is false";
        return Stream.of(
                new Rejected(KEYCLOAK.with("{'aud':'account'}"), audience),
                new Rejected(
                        KEYCLOAK.with("{'typ':'ID','aud':'web'}"),
                        "the claim typ shows that this is not an access token"),
                new Rejected(KEYCLOAK.with("{'sub':null}"), "the token has no claim sub, which jwt-user-claim names"),
                new Rejected(AUTH0.with("{'iss':'https://shop.eu.auth0.com'}"), issuer),
                new Rejected(
                        AUTH0.with("{'aud':'https://other.example','client_id':'https://likes.example'}"), audience),
                new Rejected(
                        OKTA.with("{'uid':null,'sub':null}"),
                        "the token has no claim uid or sub, which jwt-user-claim names"),
                new Rejected(
                        ENTRA.with("{'iss':'https://sts.windows.net/" + ENTRA_TENANT + "/'}")
                                .withHeader("{'alg':'RS256','kid':'unknown'}"),
                        issuer),
                new Rejected(
                        COGNITO.with("{'client_id':'another-app'}"),
                        "the claim client_id does not match jwt-audience (the token has another-app)"),
                new Rejected(
                        COGNITO.with("{'token_use':'id','aud':'WEB_CLIENT_ID'}"),
                        "the claim token_use shows that this is not an access token"),
                new Rejected(COGNITO.with("{'amr':['unauthenticated']}"), "the claim amr" + anonymous),
                new Rejected(
                        FIREBASE.with("{'firebase':{'identities':{},'sign_in_provider':'anonymous'}}"),
                        "the claim firebase.sign_in_provider" + anonymous),
                new Rejected(SUPABASE.with("{'is_anonymous':true}"), "the claim is_anonymous" + anonymous),
                new Rejected(SUPABASE.with("{'iss':'supabase','role':'anon','sub':null,'aud':null}"), issuer));
    }

    @ParameterizedTest
    @MethodSource("accepted")
    void recipeAcceptsTheProvidersToken(Accepted expected) throws Exception {
        Caller caller = verify(expected.shape(), Map.of());

        assertThat(caller.user()).isEqualTo(expected.user());
        assertThat(caller.scopes()).containsExactlyInAnyOrderElementsOf(expected.scopes());
    }

    @ParameterizedTest
    @MethodSource("rejected")
    void rejectionNamesTheClaimAndTheSetting(Rejected expected) {
        assertThatThrownBy(() -> verify(expected.shape(), Map.of()))
                .isInstanceOf(RejectedToken.class)
                .hasMessageStartingWith(expected.reason());
    }

    @Test
    void issuerAndAudienceSufficeForEveryProvider() throws Exception {
        Map<String, String> defaults = Map.of("jwt-user-claim", "sub", "jwt-scope-claim", "");

        for (Shape shape : List.of(KEYCLOAK, AUTH0, OKTA, ENTRA, COGNITO, FIREBASE, SUPABASE)) {
            assertThat(verify(shape, defaults).user())
                    .isEqualTo(parse(shape.claims()).get("sub"));
        }
    }

    @Test
    void providersTokenGrantsNoScopeUntilItsClaimIsNamed() throws Exception {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        Map<String, String> unnamed = Map.of("jwt-scope-claim", "", "jwt-secret-file", secret.toString());
        Shape sharedSecret = AUTH0.withHeader("{'alg':'HS256'}");

        for (Shape shape : List.of(KEYCLOAK, AUTH0, OKTA, ENTRA, COGNITO, FIREBASE, SUPABASE, sharedSecret)) {
            assertThat(verify(shape.with("{'scope':'openid users:act'}"), unnamed)
                            .scopes())
                    .as(shape.toString())
                    .isEmpty();
        }
        Shape ofOwnBackEnd = sharedSecret.with("{'azp':null,'scope':'users:act'}");
        assertThat(verify(ofOwnBackEnd, unnamed).scopes()).containsExactly("users:act");
    }

    @Test
    void anonymousUsersCanBeAllowed() throws Exception {
        assertThat(verify(SUPABASE.with("{'is_anonymous':true}"), Map.of("jwt-allow-anonymous", "true"))
                        .user())
                .startsWith("123e4567");
    }

    @Test
    void supabaseSharedSecretIsAccepted() throws Exception {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);

        assertThat(verify(
                                SUPABASE.withHeader("{'alg':'HS256','kid':'UqYbOyxT0Qh','typ':'JWT'}"),
                                Map.of("jwt-secret-file", secret.toString(), "jwt-jwks-url", "disabled"))
                        .user())
                .startsWith("123e4567");
    }

    @Test
    void claimNamesMayContainDots() throws Exception {
        Caller caller = verify(
                AUTH0.with("{'https://shop.example/app':{'user.id':42,'roles':'inspect'},"
                        + "'access':{'likes':{},'likes.example':{'roles':['moderate']}}}"),
                Map.of(
                        "jwt-user-claim", "https://shop.example/app.user.id",
                        "jwt-scope-claim", "https://shop.example/app.roles,access.likes.example.roles"));

        assertThat(caller.user()).isEqualTo("42");
        assertThat(caller.scopes()).containsExactlyInAnyOrder("inspect", "moderate");
    }

    private Caller verify(Shape shape, Map<String, String> overrides) throws Exception {
        Map<String, String> settings = recipe(shape.provider());
        settings.putAll(overrides);
        settings.values().removeIf(String::isEmpty);
        NodeConfig config = NodeConfig.of("c", "eu", "eu-1", dir).with(settings);
        KeySet keys = KeySet.of("test", List.of(TestTokens.rsa().toPublicJWK(), TestTokens.EC.toPublicJWK()));
        return new TokenVerifier(config.api().auth(), () -> keys)
                .verify(shape.token(), 1_000 * TestTokens.NOW_SECONDS)
                .caller();
    }

    /** Returns the first block of settings below a heading of the guide. */
    private static Map<String, String> recipe(String provider) throws IOException {
        Matcher block = Pattern.compile("(?s)## " + provider + "\n.*?```properties\n(.*?)```")
                .matcher(Files.readString(GUIDE));
        assertThat(block.find()).as("a recipe for " + provider).isTrue();
        Properties properties = new Properties();
        properties.load(new StringReader(
                block.group(1).replace("TENANT_ID", ENTRA_TENANT).replace("API_CLIENT_ID", ENTRA_API)));
        Map<String, String> settings = new HashMap<>();
        properties.stringPropertyNames().forEach(name -> settings.put(name, properties.getProperty(name)));
        return settings;
    }

    private static Map<String, Object> parse(String json) {
        try {
            return JSONObjectUtils.parse(json.replace('\'', '"'));
        } catch (ParseException e) {
            throw new AssertionError(json, e);
        }
    }
}

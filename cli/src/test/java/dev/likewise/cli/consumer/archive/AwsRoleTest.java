package dev.likewise.cli.consumer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.likewise.cli.Main;
import dev.likewise.cli.TlsServer;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.Slow;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Roles from MinIO's token service. Each command is a process, because the SDK reads the real environment. */
@Slow
class AwsRoleTest {
    /** MinIO names the role after the SHA-1 of the client id. */
    private static final String ROLE = "arn:minio:iam:::role/yN3HVm1v9Bn8k4Qgjs_NRmoDHqY";

    private static final String SUCCESS = "no backups in s3://cold\n";

    @TempDir
    static Path dir;

    private static KeyPair key;
    private static HttpServer provider;
    private static S3Server s3;

    @BeforeAll
    static void start() throws Exception {
        key = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String url = "http://127.0.0.1:" + provider.getAddress().getPort();
        // One document is both the discovery document and the key set.
        byte[] document = """
                {"issuer":"%s","jwks_uri":"%s","keys":[{"kty":"RSA","kid":"k","alg":"RS256","e":"AQAB","n":"%s"}]}
                """.formatted(
                        url,
                        url,
                        base64(((RSAPublicKey) key.getPublic()).getModulus().toByteArray()))
                .getBytes(UTF_8);
        provider.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, document.length);
                exchange.getResponseBody().write(document);
            }
        });
        provider.start();
        s3 = new S3Server(
                dir.resolve("s3"),
                Map.of(
                        "MINIO_IDENTITY_OPENID_CONFIG_URL",
                        url,
                        "MINIO_IDENTITY_OPENID_CLIENT_ID",
                        "sts",
                        "MINIO_IDENTITY_OPENID_ROLE_POLICY",
                        "readwrite"));
    }

    @AfterAll
    static void stop() {
        provider.stop(0);
        if (s3 != null) {
            s3.close();
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String tokenFile(String audience) throws Exception {
        String claims = """
                {"sub":"job","aud":"%s","exp":%d}""".formatted(audience, Instant.now().getEpochSecond() + 3_600);
        String text =
                base64("{\"alg\":\"RS256\",\"kid\":\"k\"}".getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(key.getPrivate());
        signature.update(text.getBytes(UTF_8));
        return Files.writeString(dir.resolve(audience), text + "." + base64(signature.sign()))
                .toString();
    }

    /** Lists the bucket with these variables, given as names and values, and returns all output. */
    private static String list(Object tokenService, String... variables) throws Exception {
        List<String> line = Jvm.command(Main.class.getName());
        line.addAll(List.of("backup", "list", "s3://cold"));
        line.addAll(s3.options());
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("HOME", dir.toString());
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        environment.put("AWS_ENDPOINT_URL_STS", tokenService.toString());
        for (int i = 0; i < variables.length; i += 2) {
            environment.put(variables[i], variables[i + 1]);
        }
        try (InputStream out = builder.start().getInputStream()) {
            return new String(out.readAllBytes(), UTF_8);
        }
    }

    @Test
    void webIdentityUsesTheCaFile() throws Exception {
        try (TlsServer relay = new TlsServer(dir, TlsServer.Certificate.VALID, exchange -> {
            try (exchange) {
                HttpURLConnection call =
                        (HttpURLConnection) s3.endpoint().resolve("/").toURL().openConnection();
                call.setDoOutput(true);
                exchange.getRequestBody().transferTo(call.getOutputStream());
                exchange.sendResponseHeaders(call.getResponseCode(), 0);
                call.getInputStream().transferTo(exchange.getResponseBody());
            }
        })) {
            assertThat(list(
                            relay.url(),
                            "AWS_ROLE_ARN",
                            ROLE,
                            "AWS_WEB_IDENTITY_TOKEN_FILE",
                            tokenFile("sts"),
                            "LIKEWISE_CA_FILE",
                            relay.caFile().toString()))
                    .endsWith(SUCCESS);
        }
    }

    @Test
    void profileAssumesItsRole() throws Exception {
        Path config = Files.writeString(dir.resolve("config"), """
                [profile backup]
                role_arn = %s
                source_profile = user
                [profile user]
                aws_access_key_id = %s
                aws_secret_access_key = %s
                """.formatted(
                        ROLE,
                        S3Server.CREDENTIALS.get("AWS_ACCESS_KEY_ID"),
                        S3Server.CREDENTIALS.get("AWS_SECRET_ACCESS_KEY")));

        assertThat(list(s3.endpoint(), "AWS_CONFIG_FILE", config.toString(), "AWS_PROFILE", "backup"))
                .endsWith(SUCCESS);
    }

    @Test
    void failureNamesItsCause() throws Exception {
        String closed = "127.0.0.1:" + FreePorts.next();

        assertThat(list(s3.endpoint(), "AWS_ROLE_ARN", ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile("other")))
                .contains(
                        "the role could not be assumed (",
                        "must match configured OpenID Client ID",
                        "check AWS_ROLE_ARN");
        assertThat(list(s3.endpoint(), "AWS_ROLE_ARN", ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE", dir + "/missing"))
                .contains("the role could not be assumed (", dir + "/missing");
        assertThat(list(
                        "https://sts.invalid",
                        "AWS_ROLE_ARN",
                        ROLE,
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                        tokenFile("sts"),
                        "HTTPS_PROXY",
                        closed))
                .contains("could not reach the proxy " + closed);
    }
}

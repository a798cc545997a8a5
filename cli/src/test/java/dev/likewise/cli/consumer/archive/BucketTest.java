package dev.likewise.cli.consumer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.TlsServer;
import dev.likewise.cli.TlsServer.Certificate;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code archive} against an S3 endpoint with a private CA. */
@Slow
class BucketTest {
    @TempDir
    Path dir;

    @BeforeEach
    void setCredentials() {
        System.setProperty("aws.accessKeyId", "tester");
        System.setProperty("aws.secretAccessKey", "only-for-tests");
        System.setProperty("aws.maxAttempts", "1");
    }

    @AfterEach
    void clearCredentials() {
        Stream.of("aws.accessKeyId", "aws.secretAccessKey", "aws.maxAttempts").forEach(System::clearProperty);
    }

    private static String errorOf(Object endpoint, Map<String, String> environment) {
        CommandRun run = CommandRun.with(
                environment,
                ("archive --to s3://cold/likes --s3-region us-east-1 --s3-path-style --s3-endpoint " + endpoint)
                        .split(" "));
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.TEMPORARY);
        return run.err();
    }

    private static Map<String, String> trusting(TlsServer server) {
        return Map.of("LIKEWISE_CA_FILE", server.caFile().toString());
    }

    @ParameterizedTest
    @CsvSource({
        "403, AccessDenied, the credentials need s3:GetObject",
        "403, InvalidAccessKeyId, check the AWS credentials",
        "301, PermanentRedirect, specify --s3-region eu-west-1",
        "400, AuthorizationHeaderMalformed, specify --s3-region eu-west-1",
        "404, NoSuchBucket, create the bucket cold"
    })
    void theCaFileIsUsedAndARejectionNamesItsRemedy(int status, String code, String remedy) throws Exception {
        byte[] body = ("<Error><Code>" + code + "</Code><Message>no</Message></Error>").getBytes(UTF_8);
        try (TlsServer s3 = new TlsServer(dir, Certificate.VALID, exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("x-amz-bucket-region", "eu-west-1");
                exchange.sendResponseHeaders(status, body.length);
                exchange.getResponseBody().write(body);
            }
        })) {
            assertThat(errorOf(s3.url(), trusting(s3))).contains("status " + status + " (" + code, remedy);
        }
    }

    @Test
    void aFailedConnectionNamesItsCause() throws Exception {
        String closed = "127.0.0.1:" + FreePorts.next();
        try (TlsServer valid = new TlsServer(dir, Certificate.VALID);
                TlsServer expired = new TlsServer(dir, Certificate.EXPIRED);
                TlsServer other = new TlsServer(dir, Certificate.FOR_ANOTHER_HOST)) {
            assertThat(errorOf(valid.url(), Map.of())).contains("is not trusted", "--ca-file");
            assertThat(errorOf(expired.url(), trusting(expired))).contains("has expired");
            assertThat(errorOf(other.url(), trusting(other))).contains("is for another host name");
            assertThat(errorOf("http://" + closed, Map.of())).contains(closed + " (connection refused)");
            assertThat(errorOf("https://s3.invalid", Map.of("HTTPS_PROXY", closed)))
                    .contains("could not reach the proxy " + closed + " (connection refused)");
        }
    }
}

package dev.likewise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.Slow;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Behavior that a JVM fixes when it starts, so that each test needs a process of its own. */
@Slow
class ProcessEnvironmentTest {
    private static Process start(String arguments, Map<String, String> environment) throws IOException {
        List<String> command = Jvm.command(Main.class.getName());
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy"));
        builder.environment().putAll(environment);
        return builder.start();
    }

    @Test
    void closedPipeIsNotAnErrorIfTheSystemTranslatesItsMessages() throws Exception {
        Process process = start("version", Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));
        process.getInputStream().close();

        String err = new String(process.getErrorStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(err).isZero();
    }

    @Test
    void tunnelToS3UsesTheCredentialsOfTheProxy() throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            proxy.setSoTimeout(60_000);
            Process process = start(
                    "archive --to s3://cold/likes --s3-region us-east-1",
                    Map.of(
                            "HTTPS_PROXY", "http://ann:s3cret@127.0.0.1:" + proxy.getLocalPort(),
                            "AWS_ACCESS_KEY_ID", "tester",
                            "AWS_SECRET_ACCESS_KEY", "only-for-tests"));
            try {
                challenge(proxy);

                assertThat(challenge(proxy))
                        .anyMatch(line -> line.matches("(?i:proxy-authorization): Basic YW5uOnMzY3JldA=="));
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"SSL_CERT_FILE, certs/bundle", "SSL_CERT_DIR, certs"})
    void authoritiesOfTheSystemAreTrusted(String variable, String path, @TempDir Path dir) throws Exception {
        try (TlsServer server = new TlsServer(dir, TlsServer.Certificate.VALID)) {
            Files.writeString(
                    Files.createDirectory(dir.resolve("certs")).resolve("bundle"),
                    "# Fő\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
                            + Files.readString(server.caFile()));
            Map<String, String> system = Map.of(variable, dir.resolve(path).toString());
            String check = "gateway --check --region us --cell-url a=http://127.0.0.1:1 --jwt-audience a --jwt-issuer "
                    + server.url();

            assertThat(output(start(check, Map.of()))).contains("certificate").doesNotContain("status 204");
            assertThat(output(start(check, system))).contains("status 204");
        }
    }

    @Test
    void launcherKeepsTheJavaOptionsOfAPlatformUnlessJavaCannotStartWithThem() throws Exception {
        assertThat(launch("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC -Dplatform=kept"))
                .contains("platform = kept")
                .doesNotContain("ignoring");
        for (String options : List.of("-javaagent:/missing.jar", "-Xms1g", "-XX:+UseConcMarkSweepGC")) {
            assertThat(launch("JAVA_TOOL_OPTIONS", options)).contains("ignoring JAVA_TOOL_OPTIONS");
        }
    }

    @Test
    void launcherDecodesArgumentsAsUtf8IfTheLocaleIsNotInstalled() throws Exception {
        assertThat(launch("LC_ALL", "xx_XX.UTF-8")).contains("sun.jnu.encoding = UTF-8");
    }

    /** Returns the properties of a JVM that the launcher has started. */
    private static String launch(String variable, String value) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                "sh", "-uc", ". ../packaging/launcher/run.sh; run count -XshowSettings:properties -version");
        builder.environment()
                .putAll(Map.of("root", ".", "java", Jvm.command("").get(0), "java_version", "17", variable, value));
        Process process = builder.start();
        String output = output(process);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static String output(Process process) throws IOException {
        return new String(process.getErrorStream().readAllBytes(), UTF_8)
                + new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    /** Demands credentials from the next request, and returns its header lines. */
    private static List<String> challenge(ServerSocket proxy) throws IOException {
        try (Socket socket = proxy.accept()) {
            List<String> lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            String response =
                    "HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm=\"proxy\"\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(response.getBytes(UTF_8));
            return lines;
        }
    }
}

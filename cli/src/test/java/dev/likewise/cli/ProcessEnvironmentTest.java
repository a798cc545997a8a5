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
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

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

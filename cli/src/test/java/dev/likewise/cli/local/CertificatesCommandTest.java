package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Slow because each certificate starts a JVM. */
@Slow
class CertificatesCommandTest {
    @TempDir
    Path dir;

    @Test
    void nodesFromSeparateRunsFormOneClusterWithTlsOnAllPorts() throws IOException {
        succeed("certificates --cluster prod --dir DIR/keys eu/eu-1=127.0.0.1");
        succeed("certificates --cluster prod --dir DIR/keys us/us-1=localhost");
        Path credentials = dir.resolve("keys/eu/eu-1/admin.credentials");
        Files.writeString(dir.resolve("token"), succeed("credential ann --role admin --file " + credentials));
        Files.copy(credentials, dir.resolve("keys/us/us-1/admin.credentials"));
        int gossip = FreePorts.next();
        String eu = node("eu") + " --gossip 127.0.0.1:" + gossip;
        succeed(eu + " --init");

        try (RunningCommand first = new RunningCommand(words(eu + " --json"));
                RunningCommand second = new RunningCommand(
                        words(node("us") + " --gossip 127.0.0.1:0 --json --peer 127.0.0.1:" + gossip))) {
            String euUrl = first.json().text("http");
            String usUrl = second.json().text("http").replace("127.0.0.1", "localhost");
            Map<String, String> trust = Map.of("LIKEWISE_CA_FILE", dir + "/keys/ca.pem");
            String members = "cluster members --json --admin " + first.json().text("admin");

            assertThat(euUrl).startsWith("https://");
            CommandRun.with(trust, words("like p --user ann --url " + euUrl));
            await().until(() -> CommandRun.with(trust, words("count p --json --url " + usUrl))
                    .out()
                    .contains("\"count\":1"));
            assertThat(CommandRun.with(trust, words(members)).err()).contains("token");
            assertThat(CommandRun.with(trust, words(members + " --admin-token-file DIR/token"))
                            .out())
                    .as("clients are sent to the host that the certificate names")
                    .contains(euUrl, usUrl);
        }
    }

    @Test
    void keyInTheFileOfTheAuthorityDoesNotReachTheNodes() throws IOException {
        succeed("certificates --cluster prod --dir DIR/keys eu/a=127.0.0.1");
        String authority = Files.readString(dir.resolve("keys/ca.pem"));
        Files.writeString(dir.resolve("keys/ca.pem"), Files.readString(dir.resolve("keys/ca.key")) + authority);

        succeed("certificates --cluster prod --dir DIR/keys eu/b=127.0.0.1");

        assertThat(dir.resolve("keys/eu/b/ca.pem")).hasContent(authority);
    }

    @Test
    void renewalKeepsTheAuthorityAndKeysArePrivate() throws IOException, GeneralSecurityException {
        String issue = "certificates --cluster prod --dir DIR/keys eu/a=*.eu.example,1st.example,fd00::1";
        succeed(issue);
        X509Certificate authority = certificate("keys/ca.pem");
        X509Certificate old = certificate("keys/eu/a/node.pem");

        succeed(issue + " --days 30");

        X509Certificate renewed = certificate("keys/eu/a/node.pem");
        renewed.verify(authority.getPublicKey());
        assertThat(certificate("keys/eu/a/ca.pem")).isEqualTo(authority);
        assertThat(renewed.getPublicKey()).isNotEqualTo(old.getPublicKey());
        assertThat(renewed.getBasicConstraints()).as("a node is no authority").isEqualTo(-1);
        assertThat(Duration.between(
                        renewed.getNotBefore().toInstant(),
                        renewed.getNotAfter().toInstant()))
                .hasDays(30);
        assertThat(renewed.getSubjectAlternativeNames())
                .<Object>extracting(name -> name.get(1))
                .containsExactly("spiffe://prod/eu", "*.eu.example", "1st.example", "fd00:0:0:0:0:0:0:1");
        try (Stream<Path> files = Files.walk(dir.resolve("keys"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .isEqualTo("rw-------"))
                    .extracting(file -> dir.resolve("keys").relativize(file).toString())
                    .containsExactlyInAnyOrder("ca.pem", "ca.key", "eu/a/ca.pem", "eu/a/node.pem", "eu/a/node.key");
        }
    }

    @Test
    void anUnusableAuthorityIsNeitherUsedNorReplaced() throws IOException {
        succeed("certificates --cluster prod --dir DIR eu/a=a");
        X509Certificate authority = certificate("ca.pem");
        Files.delete(dir.resolve("ca.key"));

        CommandRun run = CommandRun.of(words("certificates --cluster prod --dir DIR eu/b=b"));

        assertThat(run.err()).contains("ca.key does not exist");
        assertThat(certificate("ca.pem")).isEqualTo(authority);
        Files.delete(dir.resolve("ca.pem"));
        assertThat(CommandRun.of(words("certificates --cluster prod --dir DIR eu/b=b"))
                        .err())
                .contains("but no ca.pem");
        Files.copy(dir.resolve("eu/a/node.pem"), dir.resolve("ca.pem"));
        Files.copy(dir.resolve("eu/a/node.key"), dir.resolve("ca.key"));
        assertThat(CommandRun.of(words("certificates --cluster prod --dir DIR eu/b=b"))
                        .err())
                .contains("is not a CA's");
        assertThat(dir.resolve("eu/b")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "prod eu/a=a eu/b | is not a node",
                "prod eu/a= | is not a node",
                "prod eu/a=a:7080 | without a port",
                "prod eu/a=10.1.0.256 | is not a node",
                "prod eu/a=a,uri:spiffe://prod/us | is not a node",
                "prod ../a=a | is not a node",
                "prod eu/a=a eu/a=b | given twice",
                "prod eu/a=a --days 0 | --days",
                "Prod eu/a=a | --cluster"
            })
    void invalidArgumentsCreateNothing(String arguments, String message) {
        CommandRun run = CommandRun.of(words("certificates --dir DIR/keys --cluster " + arguments));

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(message);
        assertThat(dir).isEmptyDirectory();
    }

    private static String node(String region) {
        return "node --cluster prod --region R --name R-1 --data DIR/R --keys-dir DIR/keys/R/R-1"
                        .replaceAll("\\bR\\b", region)
                + " --http 127.0.0.1:0 --admin 127.0.0.1:0 " + String.join(" ", LenientSettings.forNode());
    }

    private X509Certificate certificate(String file) throws IOException {
        return new PemFile("test", dir.resolve(file)).certificates("a certificate")[0];
    }

    private String succeed(String line) {
        CommandRun run = CommandRun.of(words(line));
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        return run.out();
    }

    private String[] words(String line) {
        return line.replace("DIR", dir.toString()).split(" ");
    }
}

package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code node --check} and {@code gateway --check}, compared with a real start. */
@Slow
class CheckOptionTest {
    private static final String PORTS = " --admin 127.0.0.1:0 --http 127.0.0.1:0";
    private static final String NODE =
            "node --cluster c --region us --name us-1 --data DIR/data --gossip 127.0.0.1:0" + PORTS;
    private static final String PEER = " --peer 127.0.0.1:1";
    private static final String GATEWAY = "gateway --region us --cell-url a=http://127.0.0.1:1" + PORTS;

    @TempDir
    Path dir;

    @Test
    void validSettingsPassAndCreateNothing() {
        assertPasses(NODE + PEER + " --backup-age-limit 36h");
        assertPasses(GATEWAY);

        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void checkPassesWhileTheNodeRunsAndRepairsNothing() throws IOException {
        String node = NODE + " --auth visitor";
        try (RunningCommand running = RunningCommand.founder(words(node + " --json"))) {
            String http = running.json().text("http").replace("http://", "");
            assertPasses(node.replace("--http 127.0.0.1:0", "--http " + http));
        }
        Files.delete(dir.resolve("data/visitor.key.copy"));
        List<String> before = files();

        assertPasses(node);

        assertThat(files()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--auth jwt --jwt-secret-file DIR/empty",
                "--auth jwt --jwt-audience a --jwt-jwks-file DIR/empty",
                "--jwt-audience a --jwt-issuer http://127.0.0.1:1 --jwt-cache-file DIR/empty/keys",
                "--jwt-audience a --jwt-issuer http://127.0.0.1:1 --jwt-cache-file DIR",
                "--jwt-secret-file DIR/secret --jwt-cache-file DIR/secret",
                "--auth visitor --visitor-key-file DIR/empty",
                "--admin-credentials-file DIR/missing",
                "--filter-url http://127.0.0.1:1 --filter-token-file DIR/empty",
                "--tls-cert-file DIR/empty --tls-key-file DIR/empty",
                "--admin-tls-cert-file DIR/empty --admin-tls-key-file DIR/empty",
                "--gossip-tls-cert-file DIR/empty --gossip-tls-key-file DIR/empty --gossip-tls-ca-file DIR/empty",
                "--cell-token-file DIR/empty",
                "--cell-ca-file DIR/empty",
                "--insecure --redis 192.0.2.77:0"
            })
    void unusableFilesAndAddressesAreRejected(String settings) throws IOException {
        Files.createFile(dir.resolve("empty"));
        Files.writeString(dir.resolve("secret"), "s".repeat(32));
        RunningCommand.init(words(NODE));

        assertFailsLikeStartup(NODE + " " + settings);
        assertFailsLikeStartup(GATEWAY + " " + settings);
    }

    @ParameterizedTest
    @CsvSource({
        "settings, --config KEYS/settings",
        "secret, --jwt-secret-file KEYS/secret",
        "jwks, --jwt-audience a --jwt-jwks-file KEYS/jwks",
        "ca, --jwt-audience a --jwt-issuer https://127.0.0.1:1 --jwt-ca-file KEYS/ca",
        "secret, --jwt-audience a --jwt-issuer https://127.0.0.1:1 --jwt-cache-file KEYS/secret",
        "secret, --auth visitor --visitor-key-file KEYS/secret",
        "credentials, --admin-credentials-file KEYS/credentials",
        "secret, --filter-url http://127.0.0.1:1 --filter-token-file KEYS/secret",
        "key, --tls-cert-file KEYS/cert --tls-key-file KEYS/key",
        "cert, --admin-tls-cert-file KEYS/cert --admin-tls-key-file KEYS/key",
        "ca, --gossip-tls-cert-file KEYS/cert --gossip-tls-key-file KEYS/key --gossip-tls-ca-file KEYS/ca",
        "secret, --cell-token-file KEYS/secret",
        "ca, --cell-ca-file KEYS/ca"
    })
    void fileOrDirectoryThatEveryUserCanModifyIsRejected(String file, String settings) throws IOException {
        Path keys = writeKeys();
        RunningCommand.init(words(NODE));
        List<String> servers = settings.startsWith("--cell")
                ? List.of(GATEWAY)
                : settings.startsWith("--gossip") ? List.of(NODE) : List.of(NODE, GATEWAY);

        for (Path open : List.of(keys.resolve(file), keys)) {
            for (String server : servers) {
                String line = server + " " + settings.replace("KEYS", "DIR/keys");
                Files.setAttribute(open, "unix:mode", 0777);
                assertThat(CommandRun.of(words(line + " --check")).err()).contains("run: chmod o-w " + open);
                assertFailsLikeStartup(line);

                Files.setAttribute(open, "unix:mode", 0775);
                assertThat(CommandRun.of(words(line + " --check")).toString()).doesNotContain("every user");
            }
        }
    }

    @Test
    void secretThatEveryUserCanReadPassesWithAWarning() throws IOException {
        Path secret = writeKeys().resolve("secret");
        Stream.of(dir, secret.getParent())
                .forEach(directory -> directory.toFile().setExecutable(true, false));
        for (String server : List.of(NODE + PEER, GATEWAY)) {
            String line = server + " --jwt-secret-file " + secret;
            Files.setAttribute(secret, "unix:mode", 0644);
            assertThat(assertPasses(line).out()).contains("run: chmod o-r " + secret);

            Files.setAttribute(secret, "unix:mode", 0640);
            assertThat(assertPasses(line).out()).doesNotContain("every user");
        }
    }

    @Test
    void publicKeyIsNotASecret() throws IOException {
        writeKeys();

        assertFailsLikeStartup(GATEWAY + " --jwt-secret-file DIR/keys/cert");
    }

    private Path writeKeys() throws IOException {
        Path keys = Files.createDirectory(dir.resolve("keys"));
        TestAuthority authority = new TestAuthority("ca");
        TestAuthority.Issued issued = authority.issue("spiffe://c/us");
        Map.of(
                        "settings", "",
                        "secret", "s".repeat(44),
                        "jwks", "{\"keys\":[{\"kty\":\"oct\",\"k\":\"" + "s".repeat(44) + "\"}]}",
                        "credentials", "#",
                        "ca", authority.certificate(),
                        "cert", issued.certificate(),
                        "key", issued.key())
                .forEach((name, text) -> TestAuthority.write(keys.resolve(name), text));
        return keys;
    }

    @Test
    void providerWithoutKeysFailsTheCheckButNotInit() {
        String provider = " --jwt-audience a --jwt-issuer http://127.0.0.1:1";
        CommandRun init = CommandRun.of(words(NODE + provider + " --init"));
        assertThat(init.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(init.out()).contains("warning: jwt-issuer");

        for (String command : List.of(NODE, GATEWAY)) {
            CommandRun check = CommandRun.of(words(command + provider + " --check"));
            assertThat(check.exitCode()).isEqualTo(ExitCode.TEMPORARY);
            assertThat(check.err()).contains("jwt-issuer", "connection refused");
        }
    }

    @Test
    void incompleteOrConflictingSettingsAreRejected() throws IOException {
        assertFailsLikeStartup("gateway --region us");
        assertFailsLikeStartup(NODE);
        assertFailsLikeStartup(NODE.replace(PORTS, " --insecure --http 0.0.0.0:7080"));
        Files.createFile(dir.resolve("data"));
        assertFailsLikeStartup(NODE + PEER);
        Files.createSymbolicLink(dir.resolve("link"), dir.resolve("unmounted/data"));
        assertFailsLikeStartup(NODE.replace("DIR/data", "DIR/link") + PEER);
    }

    @Test
    void settingsThatContradictTheDataAreRejected() throws IOException {
        RunningCommand.init(words(NODE));

        assertFailsLikeStartup(NODE + " --shards 3");
        assertFailsLikeStartup(NODE.replace("us-1", "us-2"));
        assertFailsLikeStartup(NODE.replace("--cluster c", "--cluster d"));
        Files.writeString(dir.resolve("data/visitor.key"), "damaged");
        assertFailsLikeStartup(NODE + " --auth visitor");
    }

    @Test
    void initFoundsAClusterOnce() throws IOException {
        String node = NODE + PEER;
        assertThat(CommandRun.of(words(node + " --init --keys-dir DIR")).err()).contains("admin.credentials");
        assertThat(dir).isEmptyDirectory();

        assertThat(CommandRun.of(words(node + " --init")).exitCode()).isEqualTo(ExitCode.OK);
        try (RunningCommand running = new RunningCommand(words(node))) {
            assertThat(running.out()).contains("ready");
        }

        List<String> before = files();
        CommandRun again = CommandRun.of(words(node + " --init"));
        assertThat(again.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(again.err()).contains("already belongs to a cluster");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void anExpiredCertificatePassesWithAWarning() throws IOException {
        String node = servingWith(new TestAuthority("ca").issueExpired());

        assertThat(assertPasses(node).out()).contains("expired at").doesNotContain("advertise-http");
    }

    @Test
    void aWildcardCertificateAsksForTheAdvertisedUrl() throws IOException {
        String node = servingWith(new TestAuthority("ca").issueForHosts("likes.example", "*.likes.example"));

        assertThat(assertPasses(node).out()).contains("set advertise-http");
        assertThat(assertPasses(node + " --advertise-http https://us.example").out())
                .doesNotContain("advertise-http");
    }

    private String servingWith(TestAuthority.Issued issued) throws IOException {
        RunningCommand.init(words(NODE));
        Files.writeString(dir.resolve("cert"), issued.certificate());
        Files.writeString(dir.resolve("key"), issued.key());
        return NODE.replace("--http 127.0.0.1:0", "--http 0.0.0.0:0")
                + " --auth visitor --tls-cert-file DIR/cert --tls-key-file DIR/key";
    }

    @Test
    void dataInMemoryPassesWithAWarning() {
        assumeTrue(Files.isWritable(Path.of("/dev/shm")));

        CommandRun run = assertPasses(NODE.replace("DIR", "/dev/shm/likewise-check") + PEER + " --json");

        assertThat(run.out()).contains("a reboot loses");
    }

    private CommandRun assertPasses(String line) {
        CommandRun run = CommandRun.of(words(line + " --check"));
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        return run;
    }

    private void assertFailsLikeStartup(String line) {
        CommandRun check = CommandRun.of(words(line + " --check"));
        assertThat(check.exitCode()).as(line).isIn(ExitCode.USAGE, ExitCode.TEMPORARY);

        CommandRun start = CommandRun.of(words(line));
        assertThat(check.err()).isEqualTo(start.err());
        assertThat(check.exitCode()).isEqualTo(start.exitCode());
    }

    private String[] words(String line) {
        return line.replace("DIR", dir.toString()).split(" ");
    }

    private List<String> files() throws IOException {
        try (Stream<Path> paths = Files.walk(dir)) {
            return paths.map(path -> path + " " + path.toFile().lastModified())
                    .sorted()
                    .toList();
        }
    }
}

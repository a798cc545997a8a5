package dev.likewise.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node serves TLS with keys and certificates as OpenSSL writes them. */
@Slow
class KeyFormatsTest {
    private static final String EC = "openssl ecparam -genkey -name prime256v1";
    private static final String CERTIFY = "openssl req -x509 -key key -passin pass:secret -subj /CN=node"
            + " -addext subjectAltName=IP:127.0.0.1,URI:spiffe://c/us -out cert";

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                EC,
                EC + " -noout",
                "openssl ecparam -genkey -name secp384r1",
                "openssl ecparam -genkey -name secp521r1 -noout",
                "openssl genrsa -traditional 2048",
                "openssl genpkey -algorithm RSA -text",
                "openssl genpkey -algorithm ED25519"
            })
    void keyInAnyEncodingIsServed(String generate) throws IOException {
        shell(generate + " > key && " + CERTIFY);

        assertServes("cert", "key");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cat key cert",
                "cat cert cert key",
                "printf '\\357\\273\\277'; cat cert key | sed 's/$/\\r/'",
                "openssl x509 -in cert -text; cat key",
                "openssl x509 -in cert -addtrust serverAuth; cat key",
                "openssl pkcs12 -export -in cert -inkey key -passout pass: | openssl pkcs12 -nodes -passin pass:"
            })
    void keyAndCertificateCanShareAFileWithOtherText(String combine) throws IOException {
        shell(EC + " > key && " + CERTIFY + " && (" + combine + ") > both");

        assertServes("both", "both");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ec", "pkey"})
    void adviceForAnEncryptedKeyWorks(String tool) throws IOException {
        shell(EC + " | openssl " + tool + " -aes256 -passout pass:secret > key && " + CERTIFY);
        String error = CommandRun.of(node("cert", "key", "--init")).err().replaceAll("\\s+", " ");
        assertThat(error).contains("is encrypted");

        shell(error.substring(error.indexOf("openssl"), error.indexOf(" (expected")) + " -passin pass:secret");

        assertServes("cert", "key.plain");
    }

    @Test
    void halfWrittenChainIsRejected() throws IOException {
        shell(EC + " > key && " + CERTIFY + " && (cat cert; head -n 3 cert) > chain");

        assertThat(CommandRun.of(node("chain", "key", "--init")).err()).contains("cannot be parsed");
    }

    private void assertServes(String certificate, String key) {
        try (RunningCommand node = RunningCommand.founder(node(certificate, key, "--json"))) {
            CommandRun like = CommandRun.withNodes(
                    "like",
                    "p",
                    "--user",
                    "ann",
                    "--url",
                    node.json().text("http"),
                    "--ca-file",
                    dir + "/" + certificate);
            assertThat(like.exitCode()).as(like.toString()).isEqualTo(ExitCode.OK);
        }
    }

    private String[] node(String certificate, String key, String option) {
        return ("node --cluster c --region us --name us-1 --data DIR/data --gossip 127.0.0.1:0 --admin 127.0.0.1:0"
                        + " --http 127.0.0.1:0 --tls-cert-file CERT --tls-key-file KEY --gossip-tls-cert-file CERT"
                        + " --gossip-tls-key-file KEY --gossip-tls-ca-file CERT " + option)
                .replace("CERT", "DIR/" + certificate)
                .replace("KEY", "DIR/" + key)
                .replace("DIR", dir.toString())
                .split(" ");
    }

    private void shell(String command) throws IOException {
        Prerequisites.program("openssl", "openssl");
        Process process = new ProcessBuilder("sh", "-c", command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }
}

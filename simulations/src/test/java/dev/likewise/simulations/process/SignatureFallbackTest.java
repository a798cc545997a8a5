package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A JVM loads the native library for signatures only once, so each case needs a process of its own. */
@Slow
class SignatureFallbackTest {
    @ParameterizedTest
    @CsvSource({"/proc, 1", "'', 0"})
    void metricShowsWhetherTheLibraryCouldBeUnpacked(String directory, int expected, @TempDir Path home)
            throws Exception {
        Path keys = Files.writeString(
                home.resolve("keys"), new JWKSet(new ECKeyGenerator(Curve.P_256).generate()).toString());
        try (NodeProcess node = new NodeProcess(home, "us")
                .wrappedIn("env", "JAVA_TOOL_OPTIONS=-Dorg.conscrypt.native.workdir=" + home.resolve(directory))
                .with("--jwt-audience=likes", "--jwt-jwks-file=" + keys)) {
            node.start(List.of());
            node.awaitReady();
            HttpRequest scrape = HttpRequest.newBuilder(URI.create(node.adminUrl() + "/metrics"))
                    .build();

            assertThat(HttpClient.newHttpClient()
                            .send(scrape, BodyHandlers.ofString())
                            .body())
                    .containsPattern("\nlikewise_signature_fallback " + expected + "(\\.0)?\n");
        }
    }
}

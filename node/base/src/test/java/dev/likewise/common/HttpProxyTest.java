package dev.likewise.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpProxyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://app.example/hook | ''                    | secure:3128",
                "http://app.example/hook  | ''                    | plain:80",
                "https://app.example      | other.example,.example | direct",
                "https://app.example      | APP.example           | direct",
                "https://myapp.example    | app.example           | secure:3128",
                "https://app.example      | app.example:443       | direct",
                "https://app.example      | app.example:8443      | secure:3128",
                "http://10.1.2.3:8080     | .svc,10.0.0.0/8       | direct",
                "http://11.1.2.3:8080     | .svc,10.0.0.0/8       | plain:80",
                "http://[fd00::1]:8080    | fd00::/8              | direct",
                "https://app.example      | *                     | direct",
                "http://127.0.0.1:3001    | ''                    | direct",
                "http://localhost:3001    | ''                    | direct"
            })
    void theSchemeAndNoProxySelectTheProxy(URI server, String exempt, String expected) {
        Map<String, String> environment =
                Map.of("HTTPS_PROXY", "http://ann:secret@secure:3128", "http_proxy", "plain", "NO_PROXY", exempt);

        assertThat(HttpProxy.forServer(server, environment, IllegalStateException::new)
                        .map(HttpProxy::toString)
                        .orElse("direct"))
                .isEqualTo(expected);
    }

    @Test
    void anUnusableProxyIsRejectedWithoutShowingItsPassword() {
        assertThatThrownBy(() -> HttpProxy.forServer(
                        URI.create("https://app.example"),
                        Map.of("https_proxy", "socks5://ann:secret@proxy:1080"),
                        IllegalStateException::new))
                .hasMessageStartingWith("HTTPS_PROXY: invalid")
                .hasMessageNotContaining("secret");
    }
}

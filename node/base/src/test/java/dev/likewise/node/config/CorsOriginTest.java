package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.common.HostPort;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CorsOriginTest {
    private static String effective(String origin) {
        return NodeConfig.of("c", "eu", "eu-1", Path.of("data"))
                .with("cors-origins", origin)
                .effective()
                .get("cors-origins");
    }

    @ParameterizedTest
    @CsvSource({
        "*, *",
        "LocalHost, localhost",
        "https://App.Example:443, https://app.example",
        "HTTP://app.example:80/, http://app.example",
        "http://app.example:443, http://app.example:443",
        "https://app.example:80, https://app.example:80",
        "capacitor://localhost, capacitor://localhost",
        "Ionic://LocalHost/, ionic://localhost",
        "tauri://localhost:80, tauri://localhost:80",
        "com.shop.app+beta://1, com.shop.app+beta://1",
        "app://., app://.",
        "app://-, app://-",
        "chrome-extension://abcdefghijklmnop, chrome-extension://abcdefghijklmnop",
        "http://my_app:3000, http://my_app:3000",
        "https://BÜCHER.example, https://xn--bcher-kva.example",
        "https://xn--strae-oqa.example, https://xn--strae-oqa.example",
        "http://10.0.0.1:8080, http://10.0.0.1:8080",
        "http://[2001:DB8:0:0:0:0:0:1]:80, http://[2001:db8::1]",
        "http://[::ffff:10.0.0.1], http://[::ffff:a00:1]"
    })
    void originIsNormalizedToWhatBrowsersSend(String given, String expected) {
        assertThat(effective(given)).isEqualTo(expected);
        assertThat(effective(expected)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "app.example",
                "null",
                "file://",
                "file://localhost",
                "wss://app.example",
                "capacitor://",
                "capacitor://*",
                "capacitor://localhost/page",
                "localhost:3000",
                "https://*.example",
                "https://app.example/page",
                "https://app.example?a",
                "https://ann@app.example",
                "https://app.example:",
                "https://app.example:65536",
                "https://app..example",
                "https://a\r\nb",
                "https://straße.example",
                "http://127.1",
                "http://010.0.0.1",
                "http://[1:2]"
            })
    void originThatCouldNeverMatchIsRejectedWithARemedy(String given) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> effective(given))
                .withMessageContainingAll("cors-origins: ", "like https://app.example", "Punycode");
    }

    @Test
    void urlsAcceptExactlyTheValidPorts() {
        assertThat(IntStream.range(0, 100_000)
                        .mapToObj(port -> ":" + port)
                        .filter(Pattern.compile(HostPort.OPTIONAL_PORT).asMatchPredicate()))
                .hasSize(65_535)
                .startsWith(":1")
                .endsWith(":65535");
    }
}

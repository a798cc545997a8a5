package dev.likewise.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpUrlTest {
    @ParameterizedTest
    @CsvSource({
        "http://shop_web, false, shop_web, 80",
        "http://ann:pass@shop_web_1:8080/a@b, false, shop_web_1, 8080",
        "HTTPS://shop.example, true, shop.example, 443",
        "https://[::1]:7080/, true, ::1, 7080"
    })
    void findsTheHostAndThePort(String text, boolean tls, String host, int port) {
        assertThat(HttpUrl.parse(text)).isEqualTo(new HttpUrl(URI.create(text), tls, host, port));
    }

    @Test
    void underscoreOutsideTheHostIsAllowed() {
        assertThat(HttpUrl.forLibrary("https://a_b:c_d@shop/e_f?g_h", "a URL")).hasHost("shop");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"shop", "ftp://shop", "http://", "http://a:65536", "http://a..b", "http://[x]", "http://a/ b"})
    void malformedUrlIsRejectedWithoutBeingQuoted(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpUrl.forLibrary(text, "a URL"))
                .withMessage("a URL")
                .withNoCause();
    }
}

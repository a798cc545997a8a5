package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.http.server.OutgoingResponse.Framing;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutgoingResponseTest {
    private static OutgoingResponse outgoing(HttpResponseStatus status, boolean withBody) {
        Response response = Response.of(status, HeaderBlock.of("Fixed", "3"), new JsonBytes(64).plain("{}"))
                .with("Upgrade", "websocket");
        return new OutgoingResponse(
                response, HeaderBlock.of("Common", "1"), HeaderBlock.of("Cors", "2"), "", Framing.CLOSE, withBody);
    }

    private static String http1(OutgoingResponse response) {
        ByteBuf bytes = response.toHttp1(UnpooledByteBufAllocator.DEFAULT, true);
        try {
            return bytes.toString(StandardCharsets.US_ASCII).replace("\r\n", "|");
        } finally {
            bytes.release();
        }
    }

    @Test
    void http1HasAllHeadersAndOnlyTheUsedPartOfTheBody() {
        assertThat(http1(outgoing(HttpResponseStatus.OK, true)))
                .isEqualTo("HTTP/1.1 200 OK|Common: 1|Cors: 2|Connection: close|Fixed: 3|Upgrade: websocket"
                        + "|Content-Length: 2||{}");
    }

    @Test
    void responseToHeadHasALengthButNoBody() {
        assertThat(http1(outgoing(HttpResponseStatus.OK, false))).endsWith("|Content-Length: 2||");
    }

    @Test
    void notModifiedHasNeitherLengthNorBody() {
        assertThat(http1(outgoing(HttpResponseStatus.NOT_MODIFIED, true))).endsWith("|Upgrade: websocket||");
    }

    @Test
    void http2HasLowerCaseNamesAndNoConnectionHeaders() {
        List<String> headers = new ArrayList<>();
        outgoing(HttpResponseStatus.OK, true)
                .toHttp2()
                .forEach(header -> headers.add(header.getKey() + "=" + header.getValue()));

        assertThat(headers).containsExactly(":status=200", "common=1", "cors=2", "fixed=3", "content-length=2");
    }
}

package dev.likewise.node.http.server;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.server.Problems.ProtocolError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.Utf8FrameValidator;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.flow.FlowControlHandler;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A WebSocket for either text or binary messages (RFC 6455). Netty handles the handshake and framing. This class adds
 * backpressure: it stops reading while the client is not reading, so that a client that only sends cannot exhaust the
 * node's memory. Runs on the event loop.
 */
public final class WebSocket extends SimpleChannelInboundHandler<WebSocketFrame> implements Sink {
    private static final Logger LOG = LoggerFactory.getLogger(WebSocket.class);
    private static final String KEY = "Sec-WebSocket-Key";
    private static final String VERSION = "13";
    private static final int KEY_BYTES = 16;
    private static final int UNACKNOWLEDGED_PINGS_MAX = 3;
    private static final int REASON_BYTES_MAX = 123;

    /** The client has no valid token any more. Like 401. */
    public static final WebSocketCloseStatus UNAUTHORIZED = new WebSocketCloseStatus(4401, "Unauthorized");

    /** The client sent another user's token. Like 403. */
    public static final WebSocketCloseStatus FORBIDDEN = new WebSocketCloseStatus(4403, "Forbidden");

    /** The application's side of a WebSocket. All calls are made on the event loop. */
    public interface Handler {
        /** Not called if the client left before the handshake. */
        void opened(WebSocket socket);

        /** Whether the messages in both directions are binary. */
        default boolean isBinary() {
            return false;
        }

        /** @param text a whole message; valid UTF-8, unless it is binary */
        void message(byte[] text);

        /** Called when the client is reading again, see {@link WebSocket#isWritable}. */
        void writable();

        /** Called when the server is shutting down. The handler must close the socket soon. */
        void draining();

        /** Called when the socket has closed. Called exactly once if {@link #opened} was called. */
        void ended();
    }

    /** The objects around each frame's bytes. */
    private static final int FRAME_OVERHEAD_BYTES = 256;

    private final Request request;
    private final Handler handler;
    private final Handshaker handshaker;
    private Decoder decoder;
    private Connection connection;
    private ChannelHandlerContext context;
    private boolean wantsMessages = true;
    private boolean ended;
    private int unacknowledgedPings;

    private WebSocket(Request request, Handler handler, Handshaker handshaker) {
        this.request = request;
        this.handler = handler;
        this.handshaker = handshaker;
    }

    /** The subprotocols that the client offers, in its order. */
    public static List<String> offered(Request request) {
        return request.headers(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL).stream()
                .flatMap(field -> Stream.of(field.split(",", -1)))
                .map(String::trim)
                .toList();
    }

    /** @throws ServiceException 426 if the request does not ask for a WebSocket, 400 if its key is wrong */
    public static void requireHandshake(Request request) {
        if (!request.method().equals(HttpMethod.GET)
                || !request.headers().containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                || !request.headers().containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)) {
            throw upgradeRequired("not a WebSocket handshake (expected: GET by HTTP/1.1 with Upgrade: websocket)");
        }
        if (!VERSION.equals(request.header(HttpHeaderNames.SEC_WEBSOCKET_VERSION))) {
            throw upgradeRequired("Sec-WebSocket-Version: not supported (expected: " + VERSION + ")");
        }
        if (!isKey(request.onlyHeader(KEY, KEY))) {
            throw ServiceException.field(KEY, KEY + ": missing or not a key (expected: 16 bytes in base64)");
        }
    }

    private static ServiceException upgradeRequired(String detail) {
        return new HttpException(ProtocolError.UPGRADE_REQUIRED, detail)
                .withHeader("Sec-WebSocket-Version", VERSION)
                .withHeader("Upgrade", "websocket")
                .withHeader("Connection", "Upgrade");
    }

    private static boolean isKey(String base64) {
        try {
            return base64 != null && Base64.getDecoder().decode(base64).length == KEY_BYTES;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * The 101 for a request that passed {@link #requireHandshake}.
     *
     * @param protocol the chosen subprotocol; empty if the client offered none
     * @param messageBytesMax the largest message of the client; a larger one closes the socket with 1009
     */
    public static Response accept(Request request, Optional<String> protocol, Handler handler, int messageBytesMax) {
        Handshaker handshaker = new Handshaker(messageBytesMax);
        Response response = Response.upgrade(new WebSocket(request, handler, handshaker));
        handshaker.response(request).forEach(header -> response.with(header.getKey(), header.getValue()));
        protocol.ifPresent(name -> response.with("Sec-WebSocket-Protocol", name));
        return response;
    }

    void open(ChannelPipeline pipeline, Connection upgraded) {
        connection = upgraded;
        connection.dedicateTo(request.chargedTo());
        decoder = new Decoder(handshaker.decoderConfig());
        handshaker.addCodecTo(pipeline, decoder);
        context = pipeline.addLast(new FlowControlHandler(), this).context(this);
        try {
            handler.opened(this);
        } catch (RuntimeException e) {
            connection.fail(e);
            return;
        }
        updateReading();
        if (connection.hasInputEnded()) {
            connection.close();
        } else if (connection.isEnding()) {
            handler.draining();
        }
        flush();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, WebSocketFrame frame) {
        unacknowledgedPings = 0;
        decoder.delivered();
        if (frame instanceof CloseWebSocketFrame) {
            close(WebSocketCloseStatus.NORMAL_CLOSURE, "");
            ctx.close();
        } else if (frame instanceof BinaryWebSocketFrame && !handler.isBinary()) {
            close(WebSocketCloseStatus.POLICY_VIOLATION, "a binary message (expected: text)");
        } else if ((frame instanceof TextWebSocketFrame || frame instanceof BinaryWebSocketFrame) && !ended) {
            // A queued message is delivered outside a read, so it must be metered here.
            connection.socket().run(() -> handler.message(ByteBufUtil.getBytes(frame.content())));
        } else if (frame instanceof PingWebSocketFrame && !ended && isWritable()) {
            // A client that does not read gets no pong, or pongs would pile up.
            ctx.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
        }
    }

    @Override
    public ScheduledExecutorService loop() {
        return context.executor();
    }

    @Override
    public boolean isWritable() {
        return context.channel().isWritable();
    }

    /** Writes one message. */
    @Override
    public void write(byte[] text) {
        if (!ended) {
            ByteBuf bytes = Unpooled.wrappedBuffer(text);
            context.write(
                    handler.isBinary() ? new BinaryWebSocketFrame(bytes) : new TextWebSocketFrame(bytes),
                    context.voidPromise());
        }
    }

    @Override
    public void flush() {
        context.flush();
    }

    /** Exempts this socket from the shares of its address, because a back end has authenticated in a message. */
    public void trust() {
        request.chargeTo(Client.TRUSTED);
        connection.dedicateTo(Client.TRUSTED);
    }

    /** Pauses or resumes the client's messages. Messages that have arrived already are kept. */
    public void read(boolean wanted) {
        wantsMessages = wanted;
        updateReading();
    }

    private void updateReading() {
        connection.socket().setReading(ended || (wantsMessages && isWritable()));
    }

    /** A {@link System#nanoTime} before the arrival of the message that is read now. */
    public long readAfter() {
        return connection.readAfter();
    }

    /** Sends a ping, or closes the connection if three pings have gone unacknowledged. */
    public void ping() {
        if (unacknowledgedPings >= UNACKNOWLEDGED_PINGS_MAX) {
            context.close();
        } else if (!ended && isWritable()) {
            unacknowledgedPings++;
            context.writeAndFlush(new PingWebSocketFrame());
        }
    }

    /**
     * Sends a close frame and gives the client the linger timeout to send its own.
     *
     * @param reason human-readable; truncated to 123 bytes
     */
    public void close(WebSocketCloseStatus status, String reason) {
        if (!ended) {
            ended = true;
            context.writeAndFlush(new CloseWebSocketFrame(status, shortened(reason)));
            handler.ended();
            connection.linger();
        }
    }

    /** Truncates at a character boundary, because a client must reject a reason that is not valid UTF-8. */
    private static String shortened(String reason) {
        CharBuffer text = CharBuffer.wrap(reason);
        StandardCharsets.UTF_8.newEncoder().encode(text, ByteBuffer.allocate(REASON_BYTES_MAX), true);
        return reason.substring(0, text.position());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (!ended) {
            ended = true;
            handler.ended();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        updateReading();
        if (!ended && isWritable()) {
            handler.writable();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == Connection.Event.INPUT_ENDED) {
            ctx.close();
        } else if (event == Connection.Event.DRAIN && !ended) {
            handler.draining();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof TooLongFrameException) {
            close(WebSocketCloseStatus.MESSAGE_TOO_BIG, "the message is too large");
        } else if (cause instanceof CorruptedWebSocketFrameException corrupted) {
            close(corrupted.closeStatus(), corrupted.closeStatus().reasonText());
        } else if (Connection.isClientsFault(cause)) {
            ctx.close();
        } else {
            LOG.error("A WebSocket failed", cause);
            close(WebSocketCloseStatus.INTERNAL_SERVER_ERROR, "internal error; see the node's log");
        }
    }

    /** Netty's decoder, which also reports the memory of the messages that are incomplete or wait for the handler. */
    private final class Decoder extends WebSocket13FrameDecoder {
        private long fragmentBytes;
        private long waitingBytes;
        private int waitingMessages;

        Decoder(WebSocketDecoderConfig config) {
            super(config);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) throws Exception {
            super.channelRead(ctx, bytes);
            report();
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
            int known = out.size();
            super.decode(ctx, in, out);
            for (int i = known; i < out.size(); i++) {
                count((WebSocketFrame) out.get(i));
            }
        }

        private void count(WebSocketFrame frame) {
            long bytes = FRAME_OVERHEAD_BYTES + (long) frame.content().readableBytes();
            if (!frame.isFinalFragment()) {
                fragmentBytes += bytes;
                return;
            }
            waitingMessages++;
            waitingBytes += bytes;
            if (frame instanceof ContinuationWebSocketFrame) {
                waitingBytes += fragmentBytes;
                fragmentBytes = 0;
            }
        }

        void delivered() {
            if (--waitingMessages == 0) {
                waitingBytes = 0;
                report();
            }
        }

        private void report() {
            // An operator's socket is a gateway's link, which must not end because of one large message.
            if (!request.caller().trusted()) {
                int undecoded =
                        actualReadableBytes() == 0 ? 0 : internalBuffer().capacity();
                connection.holdsInput(fragmentBytes + waitingBytes + undecoded);
            }
        }
    }

    /** Netty's handshake in two steps, because the 101 has to wait for the responses to earlier requests. */
    private static final class Handshaker extends WebSocketServerHandshaker13 {
        Handshaker(int messageBytesMax) {
            // After a bad frame Netty would close before the client has read why.
            super(
                    null,
                    null,
                    WebSocketDecoderConfig.newBuilder()
                            .maxFramePayloadLength(messageBytesMax)
                            .closeOnProtocolViolation(false)
                            .build());
        }

        HttpHeaders response(Request request) {
            FullHttpRequest handshake =
                    new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/", Unpooled.EMPTY_BUFFER);
            handshake
                    .headers()
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
                    .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
                    .set(KEY, request.header(KEY));
            FullHttpResponse response = newHandshakeResponse(handshake, null);
            response.release();
            // Some clients compare this value case-sensitively.
            return response.headers().set("Connection", "Upgrade");
        }

        void addCodecTo(ChannelPipeline pipeline, Decoder decoder) {
            pipeline.addLast(
                    decoder,
                    newWebSocketEncoder(),
                    new Utf8FrameValidator(false),
                    new WebSocketFrameAggregator(maxFramePayloadLength()));
        }
    }
}

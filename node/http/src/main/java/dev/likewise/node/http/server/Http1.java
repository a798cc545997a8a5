package dev.likewise.node.http.server;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.Limits;
import dev.likewise.node.http.server.OutgoingResponse.Framing;
import dev.likewise.node.http.server.Problems.ProtocolError;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * HTTP/1.1 on one connection: Netty's decoder with stricter validation, an encoder, and the rules for closing. A
 * malformed request head reaches the {@link RequestHandler} with a {@link ServiceException} as its decoder result. Runs
 * on the event loop.
 */
final class Http1 extends HttpRequestDecoder {
    private static final String TRANSFER_ENCODING = "Transfer-Encoding";
    private static final String CONTENT_LENGTH = "Content-Length";
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

    /** A header field of four bytes becomes objects of about 128 bytes. */
    private static final int HEAD_EXPANSION = 32;

    /** A larger body is passed on as it is, because copying it behind the head would gain little. */
    private static final int COPIED_BODY_BYTES_MAX = 16 << 10;

    private static final byte[] LINE_END = {'\r', '\n'};

    private final Connection connection;
    private ChannelHandlerContext context;
    private int pendingRequests;
    private boolean inBody;
    private boolean folded;

    /** The bytes of an incomplete head or trailer that have already become objects. */
    private int partialBytes;

    /** Bounds the decoder's buffer for lines, which never shrinks. */
    private int longestHeadBytes;

    private Http1(Connection connection) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(Limits.REQUEST_LINE_BYTES_MAX)
                .setMaxHeaderSize(Limits.HEADER_BYTES_MAX)
                .setAllowDuplicateContentLengths(false)
                .setStrictLineParsing(true)
                .setUseRfc9112TransferEncoding(true));
        this.connection = connection;
    }

    static Http1 addTo(ChannelPipeline pipeline, Connection connection) {
        Http1 decoder = new Http1(connection);
        pipeline.addLast(decoder, decoder.new Encoder(), new RequestHandler(connection, () -> true));
        return decoder;
    }

    /** Replaces HTTP by a WebSocket. */
    static void upgrade(ChannelPipeline pipeline, Connection connection, WebSocket socket) {
        pipeline.remove(RequestHandler.class);
        pipeline.remove(Encoder.class);
        connection.holdsInput(0);
        socket.open(pipeline, connection);
        // Remove the decoder last, because it passes the bytes after the handshake to the next handler.
        pipeline.remove(Http1.class);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) throws Exception {
        super.channelRead(ctx, bytes);
        if (!ctx.isRemoved()) {
            int undecoded = actualReadableBytes() == 0 ? 0 : internalBuffer().capacity();
            connection.holdsInput((long) HEAD_EXPANSION * partialBytes + longestHeadBytes + undecoded);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
        int from = in.readerIndex();
        int known = out.size();
        super.decode(ctx, in, out);
        folded |= !inBody && hasIndentedLine(in, from, in.readerIndex());
        partialBytes += in.readerIndex() - from;
        if (out.size() > known) {
            int contentBytes =
                    out.get(known) instanceof HttpContent part ? part.content().readableBytes() : 0;
            longestHeadBytes = Math.max(longestHeadBytes, partialBytes - contentBytes);
            partialBytes = 0;
        }
        for (int i = known; i < out.size(); i++) {
            if (out.get(i) instanceof HttpRequest head) {
                opened();
                check(head);
            }
            if (out.get(i) instanceof LastHttpContent) {
                inBody = false;
                // Further bytes are the beginning of a pipelined request.
                connection.receiving.restartIf(in.isReadable());
            }
        }
    }

    @Override
    protected void decodeLast(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
        super.decodeLast(ctx, in, out);
        if (out.stream().anyMatch(HttpRequest.class::isInstance)) {
            // The input ended inside a request head. That request gets a response too.
            opened();
        }
    }

    private void opened() {
        inBody = true;
        pendingRequests++;
        connection.idle.stop();
    }

    /** Responds with a problem when no request head could be read, and then closes the connection. */
    void reject(ServiceException problem) {
        HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        head.setDecoderResult(DecoderResult.failure(problem));
        opened();
        context.fireChannelRead(head);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event == Connection.Event.REQUEST_TIMEOUT && !inBody) {
            reject(RequestHandler.requestTimeout());
        } else if (event instanceof Connection.Event && pendingRequests == 0) {
            if (event == Connection.Event.INPUT_ENDED || !connection.receiving.isRunning()) {
                connection.close();
            }
        } else {
            super.userEventTriggered(ctx, event);
        }
    }

    /**
     * Netty joins a folded header silently, but a proxy may have read a second header there (RFC 9112, section 5.2).
     * Netty consumes a head in whole lines, so {@code from} is the start of a line.
     */
    private static boolean hasIndentedLine(ByteBuf bytes, int from, int to) {
        for (int at = from; at < to; ) {
            byte first = bytes.getByte(at);
            if (first == ' ' || first == '\t') {
                return true;
            }
            int newline = bytes.indexOf(at, to, (byte) '\n');
            at = newline < 0 ? to : newline + 1;
        }
        return false;
    }

    private void check(HttpRequest head) {
        try {
            requireParsed(head);
            HttpHeaders headers = head.headers();
            boolean http10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
            if (http10) {
                // HTTP/1.0 cannot switch protocols: RFC 9110, section 7.8.
                headers.remove(HttpHeaderNames.UPGRADE);
            } else if (!head.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
                throw new HttpException(ProtocolError.VERSION_NOT_SUPPORTED, "the request line (expected: HTTP/1.1)");
            }
            if (headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
                requireOneFraming(headers);
            }
            int hosts = headers.getAll(HttpHeaderNames.HOST).size();
            if (hosts > 1 || (hosts == 0 && !http10)) {
                throw ServiceException.field("Host", "Host: missing or given twice");
            }
        } catch (ServiceException problem) {
            head.setDecoderResult(DecoderResult.failure(problem));
        }
    }

    private void requireParsed(HttpRequest head) {
        Throwable cause = head.decoderResult().cause();
        if (cause instanceof TooLongHttpLineException) {
            throw new HttpException(ProtocolError.URI_TOO_LONG, "the request line");
        }
        if (cause instanceof TooLongHttpHeaderException) {
            throw new HttpException(ProtocolError.HEADERS_TOO_LARGE, "all headers together");
        }
        if (cause != null) {
            requireOneFraming(head.headers());
            throw RequestHandler.malformed("request");
        }
        if (folded) {
            throw ServiceException.field("headers", "headers: obsolete line folding (expected: one line each)");
        }
    }

    /** A proxy and this server must agree on where a body ends, to prevent request smuggling. */
    private static void requireOneFraming(HttpHeaders headers) {
        List<String> codings = headers.getAll(TRANSFER_ENCODING);
        List<String> lengths = headers.getAll(CONTENT_LENGTH);
        if (!codings.isEmpty() && !(codings.size() == 1 && codings.get(0).equalsIgnoreCase("chunked"))) {
            throw framing(TRANSFER_ENCODING, "not supported (expected: chunked alone)");
        }
        if (!codings.isEmpty() && !lengths.isEmpty()) {
            throw framing(TRANSFER_ENCODING, "sent together with Content-Length (expected: one of them)");
        }
        if (lengths.size() > 1) {
            throw framing(CONTENT_LENGTH, "given more than once (expected: once)");
        }
        if (lengths.size() == 1 && !LENGTH.matcher(lengths.get(0)).matches()) {
            throw framing(CONTENT_LENGTH, "not a length (expected: a number of bytes)");
        }
    }

    private static ServiceException framing(String header, String fault) {
        return ServiceException.field(header, header + ": " + fault);
    }

    /**
     * Encodes responses and the chunks of a streamed body. It closes the connection after a response with
     * {@code Connection: close}, and otherwise starts the idle timer.
     */
    private final class Encoder extends ChannelOutboundHandlerAdapter {
        private Framing framing;
        private boolean streaming;
        private boolean flushQueued;

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (message instanceof OutgoingResponse response) {
                writeResponse(ctx, response, promise);
            } else if (message instanceof HttpContent part) {
                ctx.write(framing == Framing.CHUNKED ? chunk(ctx, part.content()) : part.content(), promise);
                if (part instanceof LastHttpContent) {
                    responseEnded();
                }
            } else {
                ctx.write(message, promise);
            }
        }

        /**
         * Sends whole responses once the event loop has served its other ready connections. Pipelined responses then
         * share a system call, and a client with many connections, such as a proxy, is woken less often.
         * Netty's {@code FlushConsolidationHandler} waits only for the end of this connection's read.
         */
        @Override
        public void flush(ChannelHandlerContext ctx) {
            if (streaming) {
                ctx.flush();
            } else if (!flushQueued) {
                flushQueued = true;
                connection.executeMetered(() -> {
                    flushQueued = false;
                    ctx.flush();
                });
            }
        }

        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            ctx.flush().close(promise);
        }

        private void writeResponse(ChannelHandlerContext ctx, OutgoingResponse response, ChannelPromise promise) {
            framing = response.framing();
            streaming = response.isStreamed();
            if (response.contentBytes() <= COPIED_BODY_BYTES_MAX) {
                ctx.write(response.toHttp1(ctx.alloc(), true), promise);
            } else {
                ctx.write(response.toHttp1(ctx.alloc(), false), ctx.voidPromise());
                ctx.write(response.content(), promise);
            }
            if (!response.isInterim() && !response.isStreamed()) {
                responseEnded();
            }
        }

        /** An empty chunk ends the body (RFC 9112, section 7.1). */
        private ByteBuf chunk(ChannelHandlerContext ctx, ByteBuf content) {
            byte[] size = Integer.toHexString(content.readableBytes()).getBytes(StandardCharsets.US_ASCII);
            ByteBuf chunk = ctx.alloc().ioBuffer(size.length + content.readableBytes() + 2 * LINE_END.length);
            chunk.writeBytes(size).writeBytes(LINE_END).writeBytes(content).writeBytes(LINE_END);
            content.release();
            return chunk;
        }

        private void responseEnded() {
            if (framing.closes()) {
                connection.closeOutput();
            } else if (--pendingRequests == 0) {
                connection.idle.start();
            }
        }
    }
}

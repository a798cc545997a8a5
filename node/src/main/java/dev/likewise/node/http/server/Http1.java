package dev.likewise.node.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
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
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.util.List;
import java.util.regex.Pattern;

/**
 * HTTP/1.1 on one connection: Netty's decoder and encoder, with stricter checks and the rules for closing. A bad head
 * reaches the {@link RequestHandler} with a {@link ProblemException} as its decoder result. Runs on the event loop.
 */
final class Http1 extends HttpRequestDecoder {
    private static final String TRANSFER_ENCODING = "Transfer-Encoding";
    private static final String CONTENT_LENGTH = "Content-Length";
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

    /** A header field of four bytes becomes objects of about 128 bytes. */
    private static final int HEAD_EXPANSION = 32;

    private final Connection connection;
    private ChannelHandlerContext context;
    private int unanswered;
    private boolean inBody;
    private boolean folded;

    /** The bytes of an incomplete head or trailer that have already become objects. */
    private int partialBytes;

    /** Bounds the decoder's buffer for lines, which never shrinks. */
    private int longestHeadBytes;

    private Http1(Connection connection, Limits limits) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(limits.requestLineBytesMax())
                .setMaxHeaderSize(limits.headerBytesMax())
                .setAllowDuplicateContentLengths(false)
                .setStrictLineParsing(true)
                .setUseRfc9112TransferEncoding(true));
        this.connection = connection;
    }

    static Http1 addTo(ChannelPipeline pipeline, Connection connection) {
        Http1 decoder = new Http1(connection, connection.server().limits());
        pipeline.addLast(
                new FlushConsolidationHandler(),
                decoder,
                decoder.new Encoder(),
                new RequestHandler(connection, () -> true));
        return decoder;
    }

    /** Replaces HTTP by a WebSocket. */
    static void upgrade(ChannelPipeline pipeline, Connection connection, WebSocket socket) {
        pipeline.remove(RequestHandler.class);
        pipeline.remove(Encoder.class);
        pipeline.remove(FlushConsolidationHandler.class);
        connection.holdsInput(0);
        socket.open(pipeline, connection);
        // The decoder goes last, because it passes the bytes behind the handshake to the next handler.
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
            // The input ended within a head. That request gets an answer, too.
            opened();
        }
    }

    private void opened() {
        inBody = true;
        unanswered++;
        connection.idle.stop();
    }

    /** Answers with a problem where no head could be read. The connection ends with that answer. */
    void refuse(ProblemException problem) {
        HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        head.setDecoderResult(DecoderResult.failure(problem));
        opened();
        context.fireChannelRead(head);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event == Connection.Event.REQUEST_LATE && !inBody) {
            refuse(RequestHandler.late());
        } else if (event instanceof Connection.Event && unanswered == 0) {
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
                throw new ProblemException(ProblemType.VERSION_NOT_SUPPORTED, "the request line (expected: HTTP/1.1)");
            }
            if (headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
                requireOneFraming(headers);
            }
            int hosts = headers.getAll(HttpHeaderNames.HOST).size();
            if (hosts > 1 || (hosts == 0 && !http10)) {
                throw ProblemException.field("Host", "Host: missing or given twice");
            }
        } catch (ProblemException problem) {
            head.setDecoderResult(DecoderResult.failure(problem));
        }
    }

    private void requireParsed(HttpRequest head) {
        Throwable cause = head.decoderResult().cause();
        if (cause instanceof TooLongHttpLineException) {
            throw new ProblemException(ProblemType.URI_TOO_LONG, "the request line");
        }
        if (cause instanceof TooLongHttpHeaderException) {
            throw new ProblemException(ProblemType.HEADERS_TOO_LARGE, "all headers together");
        }
        if (cause != null) {
            requireOneFraming(head.headers());
            throw RequestHandler.malformed("request");
        }
        if (folded) {
            throw ProblemException.field("headers", "headers: one goes on in the next line (expected: one line each)");
        }
    }

    /** A proxy and this server must agree where a body ends. Else the proxy's body would be a request here. */
    private static void requireOneFraming(HttpHeaders headers) {
        List<String> codings = headers.getAll(TRANSFER_ENCODING);
        List<String> lengths = headers.getAll(CONTENT_LENGTH);
        if (!codings.isEmpty() && !(codings.size() == 1 && codings.get(0).equalsIgnoreCase("chunked"))) {
            throw framing(TRANSFER_ENCODING, "not supported (expected: chunked alone)");
        }
        if (!codings.isEmpty() && !lengths.isEmpty()) {
            throw framing(TRANSFER_ENCODING, "beside a Content-Length (expected: one of them)");
        }
        if (lengths.size() > 1) {
            throw framing(CONTENT_LENGTH, "given more than once (expected: once)");
        }
        if (lengths.size() == 1 && !LENGTH.matcher(lengths.get(0)).matches()) {
            throw framing(CONTENT_LENGTH, "not a length (expected: a number of bytes)");
        }
    }

    private static ProblemException framing(String header, String fault) {
        return ProblemException.field(header, header + ": " + fault);
    }

    /** Ends the connection behind an answer with {@code Connection: close}, and starts the idle time behind others. */
    private final class Encoder extends HttpResponseEncoder {
        private boolean informational;
        private boolean keepAlive;

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
            if (message instanceof HttpResponse head) {
                informational = head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
                keepAlive = HttpUtil.isKeepAlive(head);
            }
            super.write(ctx, message, promise);
            if (informational || !(message instanceof LastHttpContent)) {
                return;
            }
            if (!keepAlive) {
                connection.closeOutput();
            } else if (--unanswered == 0) {
                connection.idle.start();
            }
        }
    }
}

package dev.likewise.node.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2FrameStreamException;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * HTTP/2 on one connection. Netty makes a channel of each stream and turns its frames into the objects of HTTP/1.1, so
 * the same {@link RequestHandler} serves both versions. This class adds the limits, the deadlines and the end by GOAWAY.
 * Runs on the event loop.
 */
final class Http2 extends ChannelDuplexHandler {
    /**
     * A body of 1 MiB needs no round trip for a window update. Netty gives the connection about twice this window. The
     * window costs no memory, because {@link Body} takes all bytes at once.
     */
    private static final int WINDOW_BYTES = (1 << 20) + (64 << 10);

    /** Resets cost the server more than the client, in both directions (CVE-2023-44487, CVE-2025-8671). */
    private static final int RESETS_MAX = 200;

    private static final int RESETS_SECONDS = 30;
    private static final int QUEUED_CONTROL_FRAMES_MAX = 1_000;
    private static final int EMPTY_DATA_FRAMES_MAX = 2;
    private static final int SMALL_CONTINUATIONS_MAX = 16;

    /** A body leaves in pieces of this size. Each piece that has left shows that the client still reads. */
    private static final int PIECE_BYTES = 16 << 10;

    private final Connection connection;
    private final Http2FrameCodec codec;
    private final Map<Http2Stream, Channel> streams = new HashMap<>();
    private final ChannelFutureListener onPieceSent = sent -> pieceSent();
    private ChannelHandlerContext context;
    private Http2FrameStream resetByClient;
    private int unsentPieces;
    private boolean goneAway;

    private Http2(Connection connection) {
        this.connection = connection;
        this.codec = codec(connection.server().limits());
    }

    static void addTo(ChannelPipeline pipeline, Connection connection) {
        Http2 http2 = new Http2(connection);
        pipeline.addLast(
                new FlushConsolidationHandler(FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true),
                new FrameTracker(connection),
                http2.codec,
                http2,
                new Http2MultiplexHandler(new ChannelInitializer<Http2StreamChannel>() {
                    @Override
                    protected void initChannel(Http2StreamChannel stream) {
                        http2.open(stream);
                    }
                }));
    }

    private static Http2FrameCodec codec(Limits limits) {
        // Twice our own limits: Netty's 431 has no body, so our check should come first.
        long headBytesMax = 2L * (limits.requestLineBytesMax() + limits.headerBytesMax());
        return Http2FrameCodecBuilder.forServer()
                .initialSettings(Http2Settings.defaultSettings()
                        .maxConcurrentStreams(limits.http2StreamsMax())
                        .maxHeaderListSize(headBytesMax)
                        .initialWindowSize(WINDOW_BYTES))
                .validateHeaders(true)
                .validateRequiredPseudoHeaders(true)
                .decoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .encoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .encoderEnforceMaxQueuedControlFrames(QUEUED_CONTROL_FRAMES_MAX)
                .decoderEnforceMaxConsecutiveEmptyDataFrames(EMPTY_DATA_FRAMES_MAX)
                .decoderEnforceMaxSmallContinuationFrames(SMALL_CONTINUATIONS_MAX)
                // A session belongs to one user. It stays out of the table that compresses other users' answers.
                .headerSensitivityDetector((name, value) -> HeaderNames.SESSION.contentEquals(name))
                .decoupleCloseAndGoAway(true)
                .build();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) throws Http2Exception {
        context = ctx;
        // Netty would open the window only when the client has acknowledged the settings.
        codec.decoder().flowController().initialWindowSize(WINDOW_BYTES);
        // A stream's channel knows nothing of the client's window, and would queue 64 KiB of outdated counts.
        codec.encoder().flowController().listener(stream -> {
            Channel channel = streams.get(stream);
            if (channel != null) {
                channel.pipeline().fireChannelWritabilityChanged();
            }
        });
    }

    private void open(Http2StreamChannel channel) {
        Http2Stream stream = codec.connection().stream(channel.stream().id());
        BooleanSupplier hasWindow = () -> codec.encoder().flowController().isWritable(stream);
        channel.pipeline().addLast(new StreamCodec(channel), new RequestHandler(connection, hasWindow));
        streams.put(stream, channel);
        connection.idle.stop();
        channel.closeFuture().addListener(closed -> {
            streams.remove(stream);
            connection.idle.restartIf(streams.isEmpty());
            closeIfDone();
        });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == Connection.Event.INPUT_ENDED) {
            // The rest of a body cannot come any more.
            tellStreams(Connection.Event.REQUEST_LATE);
        }
        if (event instanceof Connection.Event) {
            goAway(event == Connection.Event.REQUEST_LATE ? Http2Error.ENHANCE_YOUR_CALM : Http2Error.NO_ERROR);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    /** Takes no more requests. The connection ends when the open ones are answered. */
    private void goAway(Http2Error reason) {
        if (!goneAway) {
            goneAway = true;
            context.writeAndFlush(new DefaultHttp2GoAwayFrame(reason));
            closeIfDone();
            tellStreams(Connection.Event.DRAIN);
        }
    }

    private void tellStreams(Connection.Event event) {
        List.copyOf(streams.values()).forEach(stream -> stream.pipeline().fireUserEventTriggered(event));
    }

    private void closeIfDone() {
        if (goneAway && streams.isEmpty()) {
            // Later, because Netty may still write for the last stream.
            context.executor().execute(connection::closeOutput);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        if (frame instanceof Http2ResetFrame reset) {
            resetByClient = reset.stream();
        }
        ctx.fireChannelRead(frame);
    }

    /** Watches data that waits for the client's window or its socket. */
    @Override
    public void write(ChannelHandlerContext ctx, Object frame, ChannelPromise promise) {
        if (frame instanceof Http2ResetFrame reset && reset.stream() == resetByClient) {
            // Netty cancels a stream whose queued data fails. A reset must not answer a reset: RFC 9113, section 5.4.2.
            promise.setSuccess();
            return;
        }
        if (!(frame instanceof Http2DataFrame data)) {
            ctx.write(frame, promise);
            return;
        }
        while (data.content().readableBytes() > PIECE_BYTES) {
            ByteBuf piece = data.content().readRetainedSlice(PIECE_BYTES);
            writePiece(new DefaultHttp2DataFrame(piece).stream(data.stream()), ctx.newPromise());
        }
        writePiece(data, promise);
    }

    private void writePiece(Http2DataFrame piece, ChannelPromise promise) {
        unsentPieces++;
        connection.sending.start();
        context.write(piece, promise.addListener(onPieceSent));
    }

    private void pieceSent() {
        unsentPieces--;
        connection.sending.restartIf(unsentPieces > 0);
    }

    /** Netty answers errors of the protocol itself, with a reset or GOAWAY. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof Http2FrameStreamException) {
            ctx.fireExceptionCaught(cause);
        } else if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
            connection.fail(cause);
        }
    }

    /** Netty's codec for one stream. Here a bad head gets an answer that explains it, instead of a reset. */
    private final class StreamCodec extends Http2StreamFrameToHttpObjectCodec {
        private final Http2StreamChannel channel;
        private boolean hasHead;

        StreamCodec(Http2StreamChannel channel) {
            super(true, false);
            this.channel = channel;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, Http2StreamFrame frame, List<Object> out) throws Exception {
            if (!(frame instanceof Http2HeadersFrame headers)) {
                super.decode(ctx, frame, out);
                return;
            }
            // Trailers only end the body.
            if (!hasHead) {
                hasHead = true;
                out.add(head(headers.headers()));
            }
            if (headers.isEndStream()) {
                out.add(LastHttpContent.EMPTY_LAST_CONTENT);
            } else {
                Runnable late = () -> ctx.fireUserEventTriggered(Connection.Event.REQUEST_LATE);
                long millis = connection.server().timeouts().requestMillis();
                Future<?> deadline = ctx.executor().schedule(late, millis, TimeUnit.MILLISECONDS);
                channel.closeFuture().addListener(closed -> deadline.cancel(false));
            }
        }

        private HttpRequest head(Http2Headers fields) {
            try {
                requireShort(fields, connection.server().limits());
                requireTarget(fields);
                return HttpConversionUtil.toHttpRequest(channel.stream().id(), fields, false);
            } catch (ProblemException problem) {
                return refused(fields, problem);
            } catch (Http2Exception | IllegalArgumentException e) {
                return refused(fields, ProblemException.field("request", "request: a bad :method, :path or header"));
            }
        }

        /** After an early answer, tells the client to stop sending the body (RFC 9113, section 8.1). */
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
            boolean interim =
                    message instanceof HttpResponse head && head.status().equals(HttpResponseStatus.CONTINUE);
            if (interim || !isClientSending()) {
                super.write(ctx, message, promise);
                return;
            }
            super.write(ctx, message, promise.unvoid().addListener(sent -> {
                if (sent.isSuccess() && message instanceof LastHttpContent && isClientSending()) {
                    context.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR).stream(channel.stream()));
                }
            }));
        }

        private boolean isClientSending() {
            return channel.stream().state().remoteSideOpen();
        }

        /** A broken or closed stream is Netty's to reset. The other streams go on. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (!(cause instanceof IOException) && Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
                ctx.fireExceptionCaught(cause);
            }
        }
    }

    /** Keeps only what the answer depends on: whether it has a body, and which page may read it. */
    private static HttpRequest refused(Http2Headers fields, ProblemException problem) {
        HttpMethod method =
                HttpMethod.HEAD.asciiName().contentEquals(fields.method()) ? HttpMethod.HEAD : HttpMethod.GET;
        HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, "/", HeaderBlock.UNCHECKED);
        head.headers().add(HttpHeaderNames.ORIGIN, fields.getAll(HttpHeaderNames.ORIGIN));
        head.setDecoderResult(DecoderResult.failure(problem));
        return head;
    }

    /** Counts bytes as HTTP/1.1 does, so that both versions accept the same requests. */
    private static void requireShort(Http2Headers fields, Limits limits) {
        int pathBytes = fields.path() == null ? 0 : fields.path().length();
        if (fields.method().length() + pathBytes + "  HTTP/1.1".length() > limits.requestLineBytesMax()) {
            throw new ProblemException(ProblemType.URI_TOO_LONG, "the path");
        }
        int bytes = 0;
        for (Map.Entry<CharSequence, CharSequence> field : fields) {
            if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(field.getKey())) {
                bytes += field.getKey().length()
                        + ": ".length()
                        + field.getValue().length();
            }
        }
        if (bytes > limits.headerBytesMax()) {
            throw new ProblemException(ProblemType.HEADERS_TOO_LARGE, "all headers together");
        }
    }

    private static void requireTarget(Http2Headers fields) {
        List<CharSequence> hosts = fields.getAll(HttpHeaderNames.HOST);
        CharSequence authority = fields.authority();
        if (hosts.size() > 1 || (authority == null && hosts.isEmpty())) {
            throw ProblemException.field("Host", "Host: missing or given twice");
        }
        if (authority != null && !hosts.isEmpty() && !AsciiString.contentEqualsIgnoreCase(authority, hosts.get(0))) {
            // A proxy may have used either one.
            throw ProblemException.field("Host", "Host: differs from :authority (expected: the same)");
        }
        boolean tunnel = HttpMethod.CONNECT.asciiName().contentEqualsIgnoreCase(fields.method());
        String path = tunnel || fields.path() == null ? "" : fields.path().toString();
        boolean wholeServer = path.equals("*") && HttpMethod.OPTIONS.asciiName().contentEquals(fields.method());
        if (!path.startsWith("/") && !wholeServer) {
            throw ProblemException.field(":path", ":path: not a path (expected: one that begins with a slash)");
        }
    }

    /**
     * Keeps a timer running while the client owes the rest of the preface, of a frame, or of a header block. Netty's
     * decoder knows that, but does not tell. So this handler follows the heads of the frames, and checks nothing. It also
     * reports the memory that the decoder holds meanwhile.
     */
    private static final class FrameTracker extends ChannelInboundHandlerAdapter {
        /** The codec's objects and its two tables for header compression. */
        private static final int CODEC_BYTES = 16 << 10;

        private final Connection connection;
        private final Connection.Timer receiving;
        private final byte[] head = new byte[Http2CodecUtil.FRAME_HEADER_LENGTH];
        private int headLength;
        private int toSkip = Http2CodecUtil.connectionPrefaceBuf().readableBytes();
        private boolean inHeaders;
        private long partialBytes;

        FrameTracker(Connection connection) {
            this.connection = connection;
            this.receiving = connection.receiving;
            receiving.start();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            for (int at = bytes.readerIndex(), end = bytes.writerIndex(); at < end; ) {
                if (toSkip > 0) {
                    int skipped = Math.min(toSkip, end - at);
                    toSkip -= skipped;
                    at += skipped;
                } else {
                    addToHead(bytes.getByte(at++));
                }
                if (toSkip == 0 && headLength == 0 && !inHeaders) {
                    receiving.restartIf(at < end);
                    partialBytes = 0;
                }
            }
            if (toSkip > 0 || headLength > 0 || inHeaders) {
                // A single undecoded byte retains its whole buffer.
                partialBytes += bytes.capacity();
            }
            ctx.fireChannelRead(bytes);
            connection.holdsInput(CODEC_BYTES + partialBytes);
        }

        private void addToHead(byte next) {
            head[headLength++] = next;
            if (headLength == head.length) {
                headLength = 0;
                toSkip = ((head[0] & 0xff) << 16) | ((head[1] & 0xff) << 8) | (head[2] & 0xff);
                if (head[3] == Http2FrameTypes.HEADERS || head[3] == Http2FrameTypes.CONTINUATION) {
                    inHeaders = (head[4] & Http2Flags.END_HEADERS) == 0;
                }
            }
        }
    }
}

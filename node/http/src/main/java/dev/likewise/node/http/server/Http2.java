package dev.likewise.node.http.server;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.Limits;
import dev.likewise.node.http.server.Problems.ProtocolError;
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
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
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
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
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
 * HTTP/2 on one connection. Netty creates a channel for each stream, whose frames become the same messages as those of
 * HTTP/1.1, so one {@link RequestHandler} serves both versions. This class adds the limits, the timeouts and shutdown by
 * GOAWAY. Runs on the event loop.
 */
final class Http2 extends ChannelDuplexHandler {
    /**
     * A 1 MiB body needs no round trip for a window update. Netty gives the connection about twice this window. The
     * window costs no memory, because {@link Body} consumes all bytes immediately.
     */
    private static final int WINDOW_BYTES = (1 << 20) + (64 << 10);

    /** Resets cost the server more than the client, in both directions (CVE-2023-44487, CVE-2025-8671). */
    private static final int RESETS_MAX = 200;

    private static final int RESETS_SECONDS = 30;
    private static final int QUEUED_CONTROL_FRAMES_MAX = 1_000;
    private static final int EMPTY_DATA_FRAMES_MAX = 2;
    private static final int SMALL_CONTINUATIONS_MAX = 16;

    /** Bodies are sent in chunks of this size. Each completed chunk shows that the client is still reading. */
    private static final int CHUNK_BYTES = 16 << 10;

    private final Connection connection;
    private final Http2FrameCodec codec;
    private final Map<Http2Stream, Channel> streams = new HashMap<>();
    private final ChannelFutureListener onChunkSent = sent -> chunkSent();
    private ChannelHandlerContext context;
    private Http2FrameStream resetByClient;
    private int unsentChunks;
    private boolean goneAway;

    private Http2(Connection connection) {
        this.connection = connection;
        this.codec = codec();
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

    private static Http2FrameCodec codec() {
        // Twice our own limits: Netty's 431 has no body, so our check should come first.
        long headBytesMax = 2L * (Limits.REQUEST_LINE_BYTES_MAX + Limits.HEADER_BYTES_MAX);
        return new CodecBuilder()
                .initialSettings(Http2Settings.defaultSettings()
                        .maxConcurrentStreams(Limits.HTTP2_STREAMS_MAX)
                        .maxHeaderListSize(headBytesMax)
                        .initialWindowSize(WINDOW_BYTES))
                .validateHeaders(true)
                .validateRequiredPseudoHeaders(true)
                .decoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .encoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .encoderEnforceMaxQueuedControlFrames(QUEUED_CONTROL_FRAMES_MAX)
                .decoderEnforceMaxConsecutiveEmptyDataFrames(EMPTY_DATA_FRAMES_MAX)
                .decoderEnforceMaxSmallContinuationFrames(SMALL_CONTINUATIONS_MAX)
                // A session token belongs to one user, so keep it out of the HPACK table shared with other users'
                // responses.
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
            // The rest of a body can no longer arrive.
            notifyStreams(Connection.Event.REQUEST_TIMEOUT);
            connection.onEachSweep(this::cancelStalledStreams);
        }
        if (event instanceof Connection.Event) {
            goAway(event == Connection.Event.REQUEST_TIMEOUT ? Http2Error.ENHANCE_YOUR_CALM : Http2Error.NO_ERROR);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    /**
     * Cancels each response that runs out of window, because the client can no longer send a WINDOW_UPDATE. Otherwise a
     * client that has left would hold its memory until the write timeout.
     */
    private void cancelStalledStreams() {
        Http2RemoteFlowController flow = codec.encoder().flowController();
        int sharedWindow = flow.windowSize(codec.connection().connectionStream());
        Map.copyOf(streams).forEach((stream, channel) -> {
            if (flow.hasFlowControlled(stream) && Math.min(sharedWindow, flow.windowSize(stream)) <= 0) {
                channel.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
            }
        });
    }

    /** Stops accepting requests. The connection closes once the pending ones have responses. */
    private void goAway(Http2Error reason) {
        if (!goneAway) {
            goneAway = true;
            context.writeAndFlush(new DefaultHttp2GoAwayFrame(reason));
            closeIfDone();
            notifyStreams(Connection.Event.DRAIN);
        }
    }

    private void notifyStreams(Connection.Event event) {
        List.copyOf(streams.values()).forEach(stream -> stream.pipeline().fireUserEventTriggered(event));
    }

    private void closeIfDone() {
        if (goneAway && streams.isEmpty()) {
            // Deferred, because Netty may still write for the last stream.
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
            // Netty cancels a stream whose queued data fails, but a reset must not trigger a reset: RFC 9113, section
            // 5.4.2.
            promise.setSuccess();
            return;
        }
        if (!(frame instanceof Http2DataFrame data)) {
            ctx.write(frame, promise);
            return;
        }
        while (data.content().readableBytes() > CHUNK_BYTES) {
            ByteBuf chunk = data.content().readRetainedSlice(CHUNK_BYTES);
            writeChunk(new DefaultHttp2DataFrame(chunk).stream(data.stream()), ctx.newPromise());
        }
        writeChunk(data, promise);
    }

    private void writeChunk(Http2DataFrame chunk, ChannelPromise promise) {
        unsentChunks++;
        connection.sending.start();
        context.write(chunk, promise.addListener(onChunkSent));
    }

    private void chunkSent() {
        unsentChunks--;
        connection.sending.restartIf(unsentChunks > 0);
    }

    /** Netty handles protocol errors itself, with a reset or GOAWAY. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof Http2FrameStreamException) {
            ctx.fireExceptionCaught(cause);
        } else if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
            connection.fail(cause);
        }
    }

    /**
     * Configures Netty to share the connection's window evenly among its streams. The default maintains a tree of
     * priorities for every stream, which RFC 9113 has deprecated.
     */
    private static final class CodecBuilder extends Http2FrameCodecBuilder {
        CodecBuilder() {
            Http2Connection state = new DefaultHttp2Connection(true);
            state.remote()
                    .flowController(
                            new DefaultHttp2RemoteFlowController(state, new UniformStreamByteDistributor(state)));
            connection(state).gracefulShutdownTimeoutMillis(0);
        }
    }

    /** Converts between one stream's frames and messages. Invalid headers get an error response instead of a reset. */
    private final class StreamCodec extends ChannelDuplexHandler {
        private final Http2StreamChannel channel;
        private boolean hasHead;

        StreamCodec(Http2StreamChannel channel) {
            this.channel = channel;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object frame) {
            if (frame instanceof Http2HeadersFrame headers) {
                readHeaders(ctx, headers);
            } else if (frame instanceof Http2DataFrame data) {
                ctx.fireChannelRead(
                        data.isEndStream()
                                ? new DefaultLastHttpContent(data.content(), EmptyHttpHeaders.INSTANCE)
                                : new DefaultHttpContent(data.content()));
            } else {
                ctx.fireChannelRead(frame);
            }
        }

        private void readHeaders(ChannelHandlerContext ctx, Http2HeadersFrame headers) {
            if (!headers.isEndStream()) {
                Runnable late = () -> ctx.fireUserEventTriggered(Connection.Event.REQUEST_TIMEOUT);
                long millis = connection.server().timeouts().requestMillis();
                Future<?> deadline = ctx.executor().schedule(late, millis, TimeUnit.MILLISECONDS);
                channel.closeFuture().addListener(closed -> deadline.cancel(false));
            }
            // Trailers only end the body.
            if (!hasHead) {
                hasHead = true;
                ctx.fireChannelRead(head(headers.headers()));
            }
            if (headers.isEndStream()) {
                ctx.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
            }
        }

        private HttpRequest head(Http2Headers fields) {
            try {
                requireWithinLimits(fields);
                requireTarget(fields);
                return HttpConversionUtil.toHttpRequest(channel.stream().id(), fields, false);
            } catch (ServiceException problem) {
                return rejected(fields, problem);
            } catch (Http2Exception | IllegalArgumentException e) {
                return rejected(fields, ServiceException.field("request", "request: a bad :method, :path or header"));
            }
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (message instanceof OutgoingResponse response) {
                writeResponse(ctx, response, promise);
            } else if (message instanceof HttpContent part) {
                boolean last = part instanceof LastHttpContent;
                ctx.write(new DefaultHttp2DataFrame(part.content(), last), last ? forLastFrame(promise) : promise);
            } else {
                ctx.write(message, promise);
            }
        }

        private void writeResponse(ChannelHandlerContext ctx, OutgoingResponse response, ChannelPromise promise) {
            if (response.isInterim() || response.isStreamed()) {
                ctx.write(new DefaultHttp2HeadersFrame(response.toHttp2(), false), promise);
            } else if (response.contentBytes() == 0) {
                ctx.write(new DefaultHttp2HeadersFrame(response.toHttp2(), true), forLastFrame(promise));
            } else {
                ctx.write(new DefaultHttp2HeadersFrame(response.toHttp2(), false), ctx.voidPromise());
                ctx.write(new DefaultHttp2DataFrame(response.content(), true), forLastFrame(promise));
            }
        }

        /** After an early response, signals the client to stop sending the body (RFC 9113, section 8.1). */
        private ChannelPromise forLastFrame(ChannelPromise promise) {
            if (!isClientSending()) {
                return promise;
            }
            return promise.unvoid().addListener(sent -> {
                if (sent.isSuccess() && isClientSending()) {
                    context.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR).stream(channel.stream()));
                }
            });
        }

        private boolean isClientSending() {
            return channel.stream().state().remoteSideOpen();
        }

        /** Netty resets a broken or closed stream itself. The other streams continue. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (!(cause instanceof IOException) && Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
                ctx.fireExceptionCaught(cause);
            }
        }
    }

    /** Keeps only what the response depends on: whether it has a body, and which origin may read it. */
    private static HttpRequest rejected(Http2Headers fields, ServiceException problem) {
        HttpMethod method =
                HttpMethod.HEAD.asciiName().contentEquals(fields.method()) ? HttpMethod.HEAD : HttpMethod.GET;
        HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, "/", Request.UNCHECKED_HEADERS);
        head.headers().add(HttpHeaderNames.ORIGIN, fields.getAll(HttpHeaderNames.ORIGIN));
        head.setDecoderResult(DecoderResult.failure(problem));
        return head;
    }

    /** Counts bytes as HTTP/1.1 does, so that both versions accept the same requests. */
    private static void requireWithinLimits(Http2Headers fields) {
        int pathBytes = fields.path() == null ? 0 : fields.path().length();
        if (fields.method().length() + pathBytes + "  HTTP/1.1".length() > Limits.REQUEST_LINE_BYTES_MAX) {
            throw new HttpException(ProtocolError.URI_TOO_LONG, "the path");
        }
        int bytes = 0;
        for (Map.Entry<CharSequence, CharSequence> field : fields) {
            if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(field.getKey())) {
                bytes += field.getKey().length()
                        + ": ".length()
                        + field.getValue().length();
            }
        }
        if (bytes > Limits.HEADER_BYTES_MAX) {
            throw new HttpException(ProtocolError.HEADERS_TOO_LARGE, "all headers together");
        }
    }

    private static void requireTarget(Http2Headers fields) {
        List<CharSequence> hosts = fields.getAll(HttpHeaderNames.HOST);
        CharSequence authority = fields.authority();
        if (hosts.size() > 1 || (authority == null && hosts.isEmpty())) {
            throw ServiceException.field("Host", "Host: missing or given twice");
        }
        if (authority != null && !hosts.isEmpty() && !AsciiString.contentEqualsIgnoreCase(authority, hosts.get(0))) {
            // A proxy may have used either one.
            throw ServiceException.field("Host", "Host: differs from :authority (expected: the same)");
        }
        boolean tunnel = HttpMethod.CONNECT.asciiName().contentEqualsIgnoreCase(fields.method());
        String path = tunnel || fields.path() == null ? "" : fields.path().toString();
        boolean wholeServer = path.equals("*") && HttpMethod.OPTIONS.asciiName().contentEquals(fields.method());
        if (!path.startsWith("/") && !wholeServer) {
            throw ServiceException.field(":path", ":path: not a path (expected: one that begins with a slash)");
        }
    }

    /**
     * Keeps a timer running while the preface, a frame or a header block is incomplete. Netty's decoder tracks this but
     * does not expose it, so this handler follows the frame headers without validating them. It also reports the memory
     * that the decoder holds in the meantime.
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

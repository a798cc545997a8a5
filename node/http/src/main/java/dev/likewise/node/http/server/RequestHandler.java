package dev.likewise.node.http.server;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Evictable;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.http.server.OutgoingResponse.Framing;
import dev.likewise.node.http.server.Problems.ProtocolError;
import dev.likewise.node.telemetry.RequestContext;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one channel, which is an HTTP/1.1 connection or one HTTP/2 stream. It assembles each request,
 * passes it to the {@link Dispatcher}, and writes the responses in request order. Runs on the event loop.
 */
final class RequestHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    /** Estimated heap usage of a request, of each of its headers, and of an HTTP/2 stream. */
    private static final int REQUEST_BYTES = 1_536;

    private static final int HEADER_BYTES = 96;
    private static final int STREAM_BYTES = 2_048;

    /** The charge for a request covers a response of this size. */
    private static final int SMALL_RESPONSE_BYTES = 1_024;

    private final Connection connection;
    private final HttpServer server;
    private final BooleanSupplier hasWindow;

    /** The requests whose responses have not been written yet, oldest first. */
    private final ArrayDeque<Exchange> open = new ArrayDeque<>(2);

    private ChannelHandlerContext context;

    /** The request whose body is currently arriving, or {@code null}. */
    private Exchange receiving;

    /** The streamed response that is being written, or {@code null}. */
    private StreamOutput stream;

    private boolean acceptsRequests = true;
    private boolean draining;
    private boolean advancing;

    /** @param hasWindow whether the client's flow control has room for more of a streamed body */
    RequestHandler(Connection connection, BooleanSupplier hasWindow) {
        this.hasWindow = hasWindow;
        this.connection = connection;
        this.server = connection.server();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (acceptsRequests && message instanceof HttpRequest head) {
                readHead(head);
            }
            if (receiving != null && message instanceof HttpContent content) {
                readBody(content);
            }
        } catch (ServiceException problem) {
            rejectEarly(problem);
        } finally {
            ReferenceCountUtil.release(message);
        }
        advance();
    }

    /** @throws ServiceException if the body is not to be read */
    private void readHead(HttpRequest head) {
        Exchange exchange = new Exchange(head);
        open.add(exchange);
        receiving = exchange;
        acceptsRequests = !exchange.last;
        Optional<Rejection> rejection = exchange.headLease.grow(bytesOf(head));
        if (rejection.isPresent() && isHttp2()) {
            // A response would keep the stream's memory for as long as the client declines to read it.
            finish();
            context.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.REFUSED_STREAM));
            return;
        }
        ServiceException.throwIfPresent(rejection);
        if (head.decoderResult().isFailure()) {
            throw head.decoderResult().cause() instanceof ServiceException problem ? problem : malformed("request");
        }
        String expect = head.headers().get(HttpHeaderNames.EXPECT);
        if (expect != null && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expect)) {
            throw new HttpException(ProtocolError.EXPECTATION_FAILED, "Expect: not supported (expected: 100-continue)");
        }
        exchange.expectsContinue = expect != null && HttpUtil.is100ContinueExpected(head);
        try {
            exchange.request = server.dispatcher().open(head, connection, exchange.requestContext);
            ServiceException.throwIfPresent(exchange.headLease.transferTo(exchange.request.chargedTo()));
        } catch (ServiceException problem) {
            exchange.rejectAfterBody(problem);
            return;
        }
        exchange.body = new Body(
                exchange.request,
                HttpUtil.getContentLength(head, 0L),
                exchange.owner().limits(),
                server.budgets().of(Resource.BODY_BYTES),
                exchange);
        exchange.owner().dispatcher().identify(exchange.request, exchange.new Authentication(), exchange::identified);
    }

    private long bytesOf(HttpRequest head) {
        long bytes = REQUEST_BYTES
                + (isHttp2() ? STREAM_BYTES : 0)
                + (long) head.uri().length();
        for (var headers = head.headers().iteratorCharSequence(); headers.hasNext(); ) {
            var header = headers.next();
            bytes += HEADER_BYTES
                    + header.getKey().length()
                    + (long) header.getValue().length();
        }
        return bytes;
    }

    private boolean isHttp2() {
        return context.channel() instanceof Http2StreamChannel;
    }

    private void setReading(boolean wanted) {
        if (isHttp2()) {
            context.channel().config().setAutoRead(wanted);
        } else {
            connection.socket().setReading(wanted);
        }
    }

    private void readBody(HttpContent content) {
        if (content.decoderResult().isFailure()) {
            throw malformed("body");
        }
        receiving.add(content.content());
        if (content instanceof LastHttpContent) {
            receiving = null;
        }
    }

    /**
     * Responds before the request is complete. The channel is closed, since the unread rest could look like a request.
     */
    private void rejectEarly(ServiceException problem) {
        Exchange rejected = receiving;
        receiving = null;
        acceptsRequests = false;
        rejected.started = true;
        rejected.last = true;
        rejected.reject(problem);
    }

    static ServiceException malformed(String part) {
        return ServiceException.field(part, part + ": not HTTP/1.1");
    }

    static ServiceException requestTimeout() {
        return new ServiceException(ErrorCode.REQUEST_TIMEOUT, "the rest of the request");
    }

    /**
     * Writes the responses and starts the requests that are ready. A route that responds synchronously re-enters this.
     */
    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            do {
                while (!open.isEmpty() && open.peek().response != null) {
                    write(open.poll());
                }
            } while (startNext());
        } finally {
            advancing = false;
        }
        // The 100 must immediately precede the response that it belongs to.
        if (receiving != null && receiving.expectsContinue && receiving.headChecked && receiving == open.peek()) {
            receiving.expectsContinue = false;
            send(OutgoingResponse.CONTINUE);
        }
        if (acceptsRequests || !open.isEmpty()) {
            // The oldest request must be able to complete, even where only one may be open.
            boolean hasRoom = open.size() < server.limits().pipelinedMax() || receiving == open.peek();
            setReading(hasRoom && context.channel().isWritable());
        }
    }

    /**
     * Starts one request, if any may start. Safe requests run concurrently, while a write runs alone so that writes
     * keep their order (RFC 9112, section 9.3.2). Nothing starts while the client is not reading, because responses use
     * memory.
     */
    private boolean startNext() {
        boolean othersRun = false;
        for (Exchange exchange : open) {
            if (!exchange.started) {
                boolean due = exchange != receiving
                        && exchange.headChecked
                        && (exchange.isSafe() || !othersRun)
                        && context.channel().isWritable();
                if (due) {
                    exchange.start();
                }
                return due;
            }
            if (exchange.response == null) {
                if (!exchange.isSafe()) {
                    return false;
                }
                othersRun = true;
            }
        }
        return false;
    }

    private void write(Exchange exchange) {
        Response response = exchange.response;
        boolean http10 = exchange.head.protocolVersion().equals(HttpVersion.HTTP_1_0);
        boolean ending = draining || connection.isEnding();
        if (response.socket() != null) {
            finish();
            releaseOnClose(exchange);
            send(exchange.outgoing(Framing.PERSISTENT));
            Http1.upgrade(context.pipeline(), connection, response.socket());
        } else if (response.streamed() != null && exchange.wantsBody()) {
            finish();
            releaseOnClose(exchange);
            if (!isHttp2()) {
                connection.dedicateTo(exchange.chargedTo());
            }
            context.write(exchange.outgoing(http10 ? Framing.CLOSE : Framing.CHUNKED), context.voidPromise());
            stream = new StreamOutput(response.streamed());
            stream.body.started(stream);
            stream.flush();
            if (ending) {
                stream.end();
            }
        } else if (exchange.last || ((ending || server.isShutdownAnnounced()) && open.isEmpty())) {
            finish();
            sendWhole(exchange, Framing.CLOSE);
        } else {
            sendWhole(exchange, http10 ? Framing.KEEP_ALIVE : Framing.PERSISTENT);
        }
    }

    private void sendWhole(Exchange exchange, Framing framing) {
        OutgoingResponse response = exchange.outgoing(framing);
        if (isHttp2()) {
            releaseOnClose(exchange);
            send(response);
        } else if (exchange.response.bodyBytes() > SMALL_RESPONSE_BYTES) {
            context.writeAndFlush(response).addListener(sent -> exchange.release());
        } else {
            exchange.release();
            send(response);
        }
    }

    private void releaseOnClose(Exchange exchange) {
        context.channel().closeFuture().addListener(closed -> exchange.release());
    }

    private void send(OutgoingResponse message) {
        context.writeAndFlush(message, context.voidPromise());
    }

    /** Drops all open requests. The channel is still read, because only a read shows that the client has left. */
    private void finish() {
        acceptsRequests = false;
        receiving = null;
        for (Exchange exchange : open) {
            exchange.dropped = true;
            // A running request stays charged, or resetting streams would start unlimited work.
            if (!exchange.started || exchange.response != null) {
                exchange.release();
            }
        }
        open.clear();
        setReading(true);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        // Deferred, because this event can fire from within a write and Netty's encoder is not reentrant.
        ctx.executor().execute(() -> {
            advance();
            if (stream != null && !stream.ended && stream.isWritable()) {
                stream.body.writable();
            }
        });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        draining |= event == Connection.Event.DRAIN;
        if (receiving != null && event == Connection.Event.REQUEST_TIMEOUT) {
            rejectEarly(requestTimeout());
        } else if (receiving != null && event == Connection.Event.INPUT_ENDED) {
            rejectEarly(malformed("body"));
        } else if (stream != null && (draining || event == Connection.Event.INPUT_ENDED)) {
            stream.end();
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        finish();
        if (stream != null) {
            stream.end();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        connection.fail(cause);
    }

    /** One request and its response. */
    private final class Exchange implements Responder, Evictable {
        private final HttpRequest head;
        private final Lease headLease =
                server.budgets().of(Resource.REQUEST_BYTES).lease(connection.chargedTo(), this);
        private final Lease responseLease =
                server.budgets().of(Resource.RESPONSE_BYTES).lease(connection.chargedTo(), this);
        private RequestContext requestContext;

        /** {@code null} if the request is not reported, or has been. */
        private RequestReporter.Report report;

        /** {@code null} if the request reaches no route. */
        private Request request;

        /** Why the request was rejected before its body had arrived, or {@code null}. */
        private ServiceException problem;

        /** {@code null} if the request was rejected. */
        private Body body;

        private long skippedBytes;

        /** Whether the caller is identified or the request is rejected, so that only the body is missing. */
        private boolean headChecked;

        private Response response;
        private boolean expectsContinue;
        private boolean started;
        private boolean dropped;
        private volatile boolean working;

        /** Whether the channel closes after the response. */
        private boolean last;

        Exchange(HttpRequest head) {
            this.head = head;
            this.last = !HttpUtil.isKeepAlive(head);
            this.requestContext = RequestContext.accepting(head.headers().get(HeaderNames.REQUEST_ID));
            this.report = server.reporter().open(head, connection);
        }

        /** The server whose rules apply, see {@link Dispatcher.Mount}. */
        HttpServer owner() {
            return request == null ? server : request.server();
        }

        boolean isSafe() {
            return problem != null || request == null || request.isSafe();
        }

        private boolean hasEffects() {
            return !isSafe() && request.hasEffects();
        }

        boolean wantsBody() {
            return !head.method().equals(HttpMethod.HEAD);
        }

        OutgoingResponse outgoing(Framing framing) {
            HeaderBlock cors = server.dispatcher().cors().forRequest(head.headers());
            // A shared cache would show one caller's text to all others, and that caller knows its own id anyway.
            boolean omitsId = response.fixed().isPubliclyCacheable()
                    && requestContext.id().equals(head.headers().get(HeaderNames.REQUEST_ID));
            HeaderBlock common = response.common(owner().commonHeaders());
            return new OutgoingResponse(
                    response,
                    request == null ? common : request.withCallerHeader(common),
                    cors,
                    omitsId ? "" : requestContext.id(),
                    framing,
                    wantsBody());
        }

        void add(ByteBuf part) {
            if (body != null) {
                body.add(part);
                return;
            }
            skippedBytes += part.readableBytes();
            if (skippedBytes > server.limits().bodyBytesMax()) {
                // Closing the connection is cheaper than continuing to read.
                throw problem;
            }
        }

        void identified() {
            if (dropped || started) {
                return;
            }
            headChecked = true;
            if (request.isFromBackEnd()) {
                headLease.transferTo(Client.TRUSTED);
                connection.dedicateTo(Client.TRUSTED);
            }
            try {
                body.admit();
            } catch (ServiceException tooLarge) {
                if (this == receiving) {
                    rejectEarly(tooLarge);
                } else {
                    rejectAfterBody(tooLarge);
                }
            }
            advance();
        }

        /** Rejects the request. Usually its body is skipped first, so that the connection remains usable. */
        void rejectAfterBody(ServiceException why) {
            // A client that expects 100 may or may not send its body now, so the next request cannot be found.
            // On a stream, an early response costs no connection, and spares an overloaded node the body.
            boolean early = head.headers().contains(HttpHeaderNames.EXPECT)
                    || (isHttp2() && why.code() == ErrorCode.OVERLOADED);
            if (early && this == receiving) {
                rejectEarly(why);
                return;
            }
            problem = why;
            headChecked = true;
            releaseBody();
        }

        /** Waits for the identification of the caller. */
        final class Authentication implements Requester {
            @Override
            public Executor executor() {
                return context.executor();
            }

            @Override
            public Client chargedTo() {
                return request.chargedTo();
            }

            @Override
            public RequestContext context() {
                return requestContext;
            }

            @Override
            public void reject(ServiceException why) {
                if (!dropped && !started) {
                    rejectAfterBody(why);
                    advance();
                }
            }
        }

        void start() {
            started = true;
            setWorking(true);
            if (report != null && problem == null) {
                requestContext = report.start(requestContext, request);
                request.setContext(requestContext);
            }
            if (problem != null) {
                reject(problem);
            } else if (request.isSafe()) {
                connection.socket().run(this::run);
            } else {
                connection.executeMetered(this::runUnlessAbandoned);
            }
        }

        private void setWorking(boolean now) {
            if (working != now) {
                working = now;
                connection.runningRequests.addAndGet(now ? 1 : -1);
            }
        }

        private void run() {
            owner().dispatcher().run(request, body, this, connection::executeMetered);
        }

        /**
         * Runs a write after the loop has read everything that has arrived. A client that timed out has sent a close or
         * a reset after its request, and may since have tapped at another node (ADR 0015).
         */
        private void runUnlessAbandoned() {
            if (dropped || !context.channel().isActive()) {
                release();
            } else if (connection.isAbandoned()) {
                reject(new ServiceException(
                        ErrorCode.REQUEST_TIMEOUT, "the client disconnected before the node processed this request"));
            } else {
                run();
            }
        }

        private void releaseBody() {
            if (body != null) {
                body.release();
                body = null;
                // The request lives until its client has read the response.
                request.dropBody();
            }
        }

        @Override
        public Activity activity() {
            return working ? Activity.WORKING : Activity.OPEN;
        }

        /** A reset frees no memory while the client is not reading, but a proxy's other streams must survive. */
        @Override
        public void evict() {
            if (connection.chargedTo().isTrusted()) {
                context.executor().execute(() -> context.close());
            } else {
                connection.socket().evict();
            }
        }

        /** Returns everything to the budgets. May be called again. */
        void release() {
            finishReport(RequestReporter.ABANDONED, 0);
            setWorking(false);
            releaseBody();
            headLease.release();
            responseLease.release();
        }

        private void finishReport(int status, int bodyBytes) {
            if (report != null) {
                report.finish(requestContext, request, status, bodyBytes);
                report = null;
            }
        }

        @Override
        public RequestContext context() {
            return requestContext;
        }

        @Override
        public Executor executor() {
            return context.executor();
        }

        @Override
        public Client chargedTo() {
            return request == null ? connection.chargedTo() : request.chargedTo();
        }

        /** Charges the response before it is queued for the event loop, because that queue has no limit. */
        @Override
        public void respond(Response wanted) {
            Response affordable = wanted.bodyBytes() <= SMALL_RESPONSE_BYTES
                    ? wanted
                    : charge(wanted.bodyBytes()).map(this::unsent).orElse(wanted);
            if (context.executor().inEventLoop()) {
                deliver(affordable);
            } else {
                context.executor().execute(() -> deliver(affordable));
            }
        }

        private Optional<Rejection> charge(int bytes) {
            responseLease.transferTo(chargedTo());
            return chargedTo().isTrusted() || hasEffects()
                    ? responseLease.growIfNotExhausted(bytes)
                    : responseLease.grow(bytes);
        }

        /** A 429 and most 503s guarantee that nothing has happened, which is not true after a write. */
        private Response unsent(Rejection rejection) {
            ServiceException why = ServiceException.of(rejection);
            return Problems.response(
                    hasEffects() ? new ServiceException(ErrorCode.OUTCOME_UNKNOWN, why.getMessage()) : why,
                    requestContext);
        }

        private void deliver(Response given) {
            if (response != null) {
                requestContext
                        .addTo(LOG.atWarn())
                        .log("A request got two responses: {}, then {}", response.status(), given.status());
                responseLease.release();
                return;
            }
            response = given;
            setWorking(false);
            releaseBody();
            owner().dispatcher().responded(request, given);
            finishReport(given.status().code(), wantsBody() ? given.length() : 0);
            if (dropped) {
                release();
            }
            advance();
        }
    }

    /** Writes a streamed body, which becomes HTTP/1.1 chunks or DATA frames. */
    private final class StreamOutput implements StreamedBody.Output {
        private final StreamedBody body;
        private boolean ended;

        StreamOutput(StreamedBody body) {
            this.body = body;
        }

        @Override
        public ScheduledExecutorService loop() {
            return context.executor();
        }

        @Override
        public boolean isWritable() {
            return context.channel().isWritable() && hasWindow.getAsBoolean();
        }

        @Override
        public void write(byte[] chunk) {
            if (!ended && chunk.length > 0) {
                context.write(new DefaultHttpContent(Unpooled.wrappedBuffer(chunk)), context.voidPromise());
            }
        }

        @Override
        public void flush() {
            context.flush();
        }

        @Override
        public void end() {
            if (!ended) {
                ended = true;
                body.ended();
                context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
            }
        }
    }
}

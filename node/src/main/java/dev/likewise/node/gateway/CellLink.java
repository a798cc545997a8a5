package dev.likewise.node.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.net.ConnectionFailure;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.CellStatus;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.wire.CellFrames;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One connection to one node: a WebSocket to its admin port, with the messages of {@code cell.proto}. A link that has
 * ended stays ended; {@link Links} makes a new one. Safe for all threads; futures complete on the link's event loop.
 */
final class CellLink extends SimpleChannelInboundHandler<BinaryWebSocketFrame> {
    /** With this many unanswered calls, further ones are shed. */
    static final int CALLS_MAX = 16_384;

    /** A node that says its status but leaves a call unanswered for this long is taken for broken. */
    private static final long CALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** A node says its status four times in this time. If it is silent for longer, other nodes come first. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int HANDSHAKE_BYTES_MAX = 8 << 10;

    /** Is told what a node says without being asked. Runs on the link's event loop. */
    interface Listener {
        /** The node has said its status. */
        void heard(CellLink link);

        void pushed(CellLink link, Push push);
    }

    /** What a node has said last. */
    record Heard(CellStatus status, ReplicaId replica, CellMap map, MemberTable members) {}

    private record Asked(Call.Builder call, CompletableFuture<CallReply> reply, long atNanos) {}

    private final String url;
    private final long timeoutNanos;
    private final Listener listener;
    private final Queue<Asked> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushPlanned = new AtomicBoolean();
    private final AtomicInteger open = new AtomicInteger();

    /** By id, the oldest first. Event loop only. */
    private final Map<Long, Asked> unanswered = new LinkedHashMap<>();

    private long lastId;
    private volatile Channel channel;
    private volatile Heard heard;
    private volatile long heardNanos = System.nanoTime();

    /** {@code null} until the link has ended. */
    private volatile String whyEnded;

    /** @param timeoutMillis the link ends if the node says nothing for this long */
    CellLink(String url, long timeoutMillis, Listener listener) {
        this.url = url;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.listener = listener;
    }

    /** Makes this the link of a channel that has just connected. */
    void attach(Channel connecting, HttpHeaders handshake) {
        heardNanos = System.nanoTime();
        channel = connecting;
        if (whyEnded != null) {
            connecting.close();
            return;
        }
        WebSocketClientProtocolConfig config = WebSocketClientProtocolConfig.newBuilder()
                .webSocketUri(URI.create(url.replaceFirst("^http", "ws") + CellFrames.PATH))
                .customHeaders(handshake)
                .generateOriginHeader(false)
                .maxFramePayloadLength(CellFrames.MESSAGE_BYTES_MAX)
                .forceCloseTimeoutMillis(0)
                .build();
        connecting
                .pipeline()
                .addLast(
                        new HttpClientCodec(),
                        new HttpObjectAggregator(HANDSHAKE_BYTES_MAX),
                        new WebSocketClientProtocolHandler(config),
                        new WebSocketFrameAggregator(CellFrames.MESSAGE_BYTES_MAX),
                        this);
    }

    String url() {
        return url;
    }

    /** {@code null} before the first status. */
    Heard heard() {
        return heard;
    }

    boolean isUp() {
        return heard != null && whyEnded == null;
    }

    /** The cell of the node. The link must have been up. */
    String cell() {
        return heard.status().getCell();
    }

    /** Whether the node answers reads now, and also writes if that is asked. */
    boolean serves(boolean writes) {
        return isUp()
                && heard.status().getNotReadable().isEmpty()
                && (!writes || heard.status().getNotReady().isEmpty());
    }

    /** Why the link has ended; {@code null} while it has not. */
    String whyEnded() {
        return whyEnded;
    }

    /** The {@link System#nanoTime} of the node's last message. */
    long heardNanos() {
        return heardNanos;
    }

    boolean isQuiet(long nowNanos) {
        return nowNanos - heardNanos > QUIET_NANOS;
    }

    /** The number of unanswered calls. */
    int calls() {
        return open.get();
    }

    /**
     * Sends a call. Calls leave in the order of these calls. The link must have been up.
     *
     * @param call belongs to the link from now on
     * @return fails with a {@link ProblemException}: the node's own; {@code OUTCOME_UNKNOWN} if the link has ended after
     *     the call has left; {@code NOT_WRITABLE} if it has ended before; {@code OVERLOADED} if it has too many calls
     */
    CompletableFuture<CallReply> call(Call.Builder call) {
        if (open.incrementAndGet() > CALLS_MAX) {
            open.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new ProblemException(ProblemType.OVERLOADED, "too many calls wait for a cell").retryAfter(1));
        }
        Asked asked = new Asked(call, new CompletableFuture<>(), System.nanoTime());
        unsent.add(asked);
        if (flushPlanned.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::flush);
            } catch (RejectedExecutionException stopped) {
                flushPlanned.set(false);
                failUnsent();
            }
        }
        return asked.reply();
    }

    /** All calls of one turn of the event loop share a message. */
    private void flush() {
        flushPlanned.set(false);
        if (whyEnded != null) {
            failUnsent();
            return;
        }
        while (!unsent.isEmpty()) {
            Calls.Builder message =
                    Calls.newBuilder().setUntilNanos(heard.status().getNanos() + timeoutNanos);
            int bytes = 0;
            while (bytes < CellFrames.MESSAGE_BYTES && !unsent.isEmpty()) {
                Asked asked = unsent.remove();
                Call call = asked.call().setId(++lastId).build();
                unanswered.put(call.getId(), asked);
                message.addCalls(call);
                bytes += call.getSerializedSize();
            }
            channel.write(new BinaryWebSocketFrame(
                    Unpooled.wrappedBuffer(message.build().toByteArray())));
        }
        channel.flush();
    }

    private void failUnsent() {
        for (Asked asked = unsent.poll(); asked != null; asked = unsent.poll()) {
            fail(asked, ProblemType.NOT_WRITABLE);
        }
    }

    private void fail(Asked asked, ProblemType type) {
        open.decrementAndGet();
        asked.reply().completeExceptionally(new ProblemException(type, "the link to a node has ended").retryAfter(1));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, BinaryWebSocketFrame frame)
            throws InvalidProtocolBufferException {
        if (whyEnded != null) {
            return;
        }
        Replies message = Replies.parseFrom(frame.content().nioBuffer());
        heardNanos = System.nanoTime();
        if (message.hasStatus()) {
            take(message.getStatus());
        }
        for (CallReply reply : message.getRepliesList()) {
            Asked asked = unanswered.remove(reply.getId());
            open.decrementAndGet();
            if (reply.hasProblem()) {
                asked.reply().completeExceptionally(ProblemException.of(reply.getProblem()));
            } else {
                asked.reply().complete(reply);
            }
        }
        message.getPushesList().forEach(push -> listener.pushed(this, push));
    }

    private void take(CellStatus status) {
        Heard before = heard;
        heard = new Heard(
                status,
                before == null ? ReplicaId.parse(status.getReplica()) : before.replica(),
                status.hasMap() ? CellFrames.map(status.getMap()) : before.map(),
                status.hasMembers()
                        ? Canonical.MEMBER_TABLE.decode(status.getMembers().toByteArray())
                        : before.members());
        listener.heard(this);
    }

    /** Ends the link if the node is silent or stuck. Call it several times a second. */
    void check() {
        Channel attached = channel;
        if (attached == null || whyEnded != null) {
            return;
        }
        // On the event loop, which reads first: after a pause of this process, the node's messages wait in the socket.
        attached.eventLoop().execute(() -> {
            long now = System.nanoTime();
            if (now - heardNanos > timeoutNanos) {
                end(silence(attached) + " " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms");
            } else if (!unanswered.isEmpty()
                    && now - unanswered.values().iterator().next().atNanos() > CALL_NANOS_MAX) {
                end("a call had no answer for " + TimeUnit.NANOSECONDS.toSeconds(CALL_NANOS_MAX) + " s");
            }
        });
    }

    private String silence(Channel attached) {
        SslHandler tls = attached.pipeline().get(SslHandler.class);
        if (tls != null && !tls.handshakeFuture().isDone()) {
            return "the TLS handshake timed out after";
        }
        return heard == null ? "the node accepted the connection, but did not respond within" : "nothing heard for";
    }

    /** Ends the link, and fails its calls. The first reason counts. */
    void end(String why) {
        Channel attached = channel;
        if (attached != null && !attached.eventLoop().inEventLoop()) {
            attached.eventLoop().execute(() -> end(why));
        } else if (whyEnded == null) {
            whyEnded = why;
            if (attached != null) {
                attached.close();
            }
            List<Asked> lost = new ArrayList<>(unanswered.values());
            unanswered.clear();
            lost.forEach(asked -> fail(asked, ProblemType.OUTCOME_UNKNOWN));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end("the node has closed the connection");
    }

    /** Netty's own handshake timeouts close the channel without an exception. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            exceptionCaught(context, handshake.cause());
        } else if (event == ClientHandshakeStateEvent.HANDSHAKE_TIMEOUT) {
            end("the WebSocket handshake timed out");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof WebSocketClientHandshakeException refused && refused.response() != null) {
            int status = refused.response().status().code();
            end(
                    status == 503
                            ? "the node starts"
                            : "the answer is " + status + " (expected: "
                                    + (status == 401
                                            ? "the token of this admin port in cell-token-file)"
                                            : "the admin port of a node that knows gateways, and https if it has TLS)"));
        } else {
            ConnectionFailure failure = ConnectionFailure.of(cause);
            end(failure.reason()
                    + switch (failure.kind()) {
                        case UNTRUSTED, HOST_NAME ->
                            " (expected: a certificate for this host, from an authority in cell-ca-file)";
                        case NOT_TLS -> " (expected: http in the URL, or TLS on that admin port)";
                        default -> "";
                    });
        }
    }
}

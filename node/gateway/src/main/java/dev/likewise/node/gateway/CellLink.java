package dev.likewise.node.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.common.ConnectionFailure;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.Problems;
import dev.likewise.replication.cells.CellNode;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.CellNodeStatus;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.wire.Build;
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
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A connection from a gateway to one node: a WebSocket to its admin port that carries the messages of
 * {@code cell.proto}. A closed link is never reopened; {@link LinkPool} creates a new one instead. Thread-safe. Futures
 * complete on the link's event loop.
 *
 * <p>Sending a message costs both ends more than reading a feed page does, so the link combines the reads of
 * concurrent requests, as Nagle's algorithm combines segments. A read on an idle link is sent immediately. Further
 * reads wait until the node has replied to one, and then share a message. Any other call is sent immediately, together
 * with the reads that are waiting.
 */
public final class CellLink extends SimpleChannelInboundHandler<BinaryWebSocketFrame> {
    /** The maximum number of calls in flight. Further calls are shed. */
    static final int CALLS_MAX = 16_384;

    /** A node that sends its status but does not reply to a call within this time is considered broken. */
    private static final long CALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** A node sends its status four times in this period. If it is silent for longer, other nodes are preferred. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The longest time for which reads wait to be combined, so that a distant node or a slow disk does not add more.
     */
    static final long COMBINE_MILLIS = 2;

    private static final int HANDSHAKE_BYTES_MAX = 8 << 10;
    private static final Build BUILD = Build.current(ServerView.version());

    /** Receives the messages that a node sends unprompted. Runs on the link's event loop. */
    interface Listener {
        /** Returns why a node with this status must not be used, in which case the link is closed. */
        default Optional<String> rejection(CellNodeStatus status) {
            return Optional.empty();
        }

        /** Called when the node has sent its status. */
        void statusReceived(CellLink link);

        void pushed(CellLink link, Push push);
    }

    /** The state that a node has most recently reported, and the protocol version that was negotiated with it. */
    record NodeState(CellNodeStatus status, CellNode node, int protocol) {
        ReplicaId replica() {
            return node.replica();
        }

        MemberTable members() {
            return node.members();
        }
    }

    private record PendingCall(Call.Builder call, CompletableFuture<CallReply> reply, long atNanos) {}

    private final String url;
    private final long timeoutNanos;
    private final Listener listener;
    private final Queue<PendingCall> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushScheduled = new AtomicBoolean();
    private final AtomicInteger inFlight = new AtomicInteger();

    /** The calls that await a reply, by id and oldest first. Confined to the event loop. */
    private final Map<Long, PendingCall> awaitingReply = new LinkedHashMap<>();

    /** Parsing a replica id costs more than decoding a page of counters, and a cell has few of them. */
    private final Map<String, ReplicaId> replicaIds = new ConcurrentHashMap<>();

    /** The timer that ends the combining of reads, or {@code null} if they are sent immediately. */
    private volatile Future<?> combining;

    private long lastId;
    private volatile Channel channel;
    private volatile NodeState nodeState;
    private volatile boolean trusted;
    private volatile String nameInMap;
    private volatile long lastMessageNanos = System.nanoTime();

    /** {@code null} until the link is closed. */
    private volatile String closeReason;

    private volatile boolean isRefused;

    /**
     * @param timeoutMillis the link is closed if the node sends nothing for this long
     */
    CellLink(String url, long timeoutMillis, Listener listener) {
        this.url = url;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.listener = listener;
    }

    /** Attaches this link to a channel that has just connected. */
    void attach(Channel connecting, HttpHeaders handshake) {
        lastMessageNanos = System.nanoTime();
        channel = connecting;
        if (closeReason != null) {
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

    /** Returns the node's last reported state, or {@code null} before its first status. */
    NodeState nodeState() {
        return nodeState;
    }

    boolean isUp() {
        return nodeState != null && closeReason == null;
    }

    /** Returns the name of the node's cell. The link must have been up. */
    String cell() {
        return nameInMap == null ? nodeState.status().getCell() : nameInMap;
    }

    /** Records whether the node {@linkplain CellNode#hasDataOfCell has the data of its cell}. */
    void judgeBy(CellMap map) {
        nameInMap = nodeState.node().cellIn(map);
        trusted = nodeState.node().hasDataOfCell(map);
    }

    /** Returns whether the node has the data of its cell, and {@linkplain #isReady is ready}. */
    boolean serves(boolean writes) {
        return trusted && isReady(writes);
    }

    /** Returns whether the node currently accepts reads and, if {@code writes} is true, also writes. */
    boolean isReady(boolean writes) {
        return isUp()
                && nodeState.status().getNotReadable().isEmpty()
                && (!writes || nodeState.status().getNotReady().isEmpty());
    }

    /** Returns why the link was closed, or {@code null} if it has not been. */
    String closeReason() {
        return closeReason;
    }

    /** Returns the {@code as_of} of the node's last status. */
    long asOfMicros() {
        return nodeState.status().getAsOfMicros();
    }

    /** Returns the {@link System#nanoTime} of the node's last message. */
    long lastMessageNanos() {
        return lastMessageNanos;
    }

    boolean isQuiet(long nowNanos) {
        return nowNanos - lastMessageNanos > QUIET_NANOS;
    }

    /** Like {@link ReplicaId#parseEntry}, for the ids that this node sends. */
    ReplicaId replicaId(String text) {
        ReplicaId known = replicaIds.get(text);
        return known == null ? replicaIds.computeIfAbsent(text, ReplicaId::parseEntry) : known;
    }

    /** Returns the number of calls in flight. */
    int calls() {
        return inFlight.get();
    }

    /**
     * Sends a call. Calls are sent in the order in which they are submitted. The link must have been up.
     *
     * @param call must not be used by the caller afterward
     * @return a future that may fail with a {@link ServiceException}: the node's own error, {@code OUTCOME_UNKNOWN} if
     *     the link closed after the call was sent, {@code NOT_WRITABLE} if it closed before, or {@code OVERLOADED} if
     *     too many calls are in flight
     */
    CompletableFuture<CallReply> call(Call.Builder call) {
        if (inFlight.incrementAndGet() > CALLS_MAX) {
            inFlight.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new ServiceException(ErrorCode.OVERLOADED, "too many calls are waiting for a cell"));
        }
        PendingCall pending = new PendingCall(call, new CompletableFuture<>(), System.nanoTime());
        boolean isRead = call.hasRead();
        unsent.add(pending);
        if ((!isRead || combining == null) && flushScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::flush);
            } catch (RejectedExecutionException stopped) {
                flushScheduled.set(false);
                failUnsent();
            }
        }
        return pending.reply();
    }

    /** Sends all calls that were queued in one iteration of the event loop, in as few messages as possible. */
    private void flush() {
        flushScheduled.set(false);
        if (closeReason != null) {
            failUnsent();
            return;
        }
        boolean hasReads = false;
        while (!unsent.isEmpty()) {
            Calls.Builder message = Calls.newBuilder()
                    .setProtocol(nodeState.protocol())
                    .setUntilNanos(nodeState.status().getNanos() + timeoutNanos);
            int bytes = 0;
            while (bytes < CellFrames.MESSAGE_BYTES && !unsent.isEmpty()) {
                PendingCall pending = unsent.remove();
                Call call = pending.call().setId(++lastId).build();
                awaitingReply.put(call.getId(), pending);
                message.addCalls(call);
                bytes += call.getSerializedSize();
                hasReads |= call.hasRead();
            }
            channel.write(new BinaryWebSocketFrame(
                    Unpooled.wrappedBuffer(message.build().toByteArray())));
        }
        if (hasReads && combining == null) {
            combining = channel.eventLoop().schedule(this::endCombining, COMBINE_MILLIS, TimeUnit.MILLISECONDS);
        }
        channel.flush();
    }

    private void endCombining() {
        Future<?> timer = combining;
        if (timer != null) {
            timer.cancel(false);
            combining = null;
            flush();
        }
    }

    private void failUnsent() {
        for (PendingCall pending = unsent.poll(); pending != null; pending = unsent.poll()) {
            fail(pending, ErrorCode.NOT_WRITABLE);
        }
    }

    private void fail(PendingCall pending, ErrorCode type) {
        inFlight.decrementAndGet();
        pending.reply().completeExceptionally(new ServiceException(type, "the link to a node was closed"));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, BinaryWebSocketFrame frame)
            throws InvalidProtocolBufferException {
        if (closeReason != null) {
            return;
        }
        Replies message = Replies.parseFrom(frame.content().nioBuffer());
        lastMessageNanos = System.nanoTime();
        if (message.hasStatus()) {
            CellNodeStatus status = message.getStatus();
            Build node = new Build(status.getVersion(), status.getMinProtocol(), status.getProtocol());
            OptionalInt protocol = BUILD.negotiate(node);
            Optional<String> rejection =
                    protocol.isEmpty() ? Optional.of(BUILD.mismatch(node)) : listener.rejection(status);
            if (rejection.isPresent()) {
                isRefused = true;
                close(rejection.get());
                return;
            }
            updateState(status, protocol.getAsInt());
        }
        boolean hasReads = false;
        for (CallReply reply : message.getRepliesList()) {
            PendingCall pending = awaitingReply.remove(reply.getId());
            hasReads |= pending.call().hasRead();
            inFlight.decrementAndGet();
            if (reply.hasProblem()) {
                pending.reply().completeExceptionally(Problems.decode(reply.getProblem()));
            } else {
                pending.reply().complete(reply);
            }
        }
        message.getPushesList().forEach(push -> listener.pushed(this, push));
        if (hasReads) {
            endCombining();
        }
    }

    private void updateState(CellNodeStatus status, int protocol) {
        MemberTable members = nodeState == null ? MemberTable.EMPTY : nodeState.members();
        if (status.hasMembers()) {
            members = Canonical.MEMBER_TABLE.decode(status.getMembers().toByteArray());
        }
        CellNode node = new CellNode(
                status.getCell(),
                replicaId(status.getReplica()),
                members,
                status.getNotReadable().isEmpty());
        nodeState = new NodeState(status, node, protocol);
        listener.statusReceived(this);
    }

    /** Closes the link if the node is silent or stuck. Call it several times a second. */
    void checkTimeouts() {
        Channel attached = channel;
        if (attached == null || closeReason != null) {
            return;
        }
        // Check on the event loop, which reads first, because after a pause of this process the node's messages are
        // still in the socket.
        attached.eventLoop().execute(() -> {
            long now = System.nanoTime();
            if (now - lastMessageNanos > timeoutNanos) {
                close(describeTimeout(attached) + " " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms");
            } else if (!awaitingReply.isEmpty()
                    && now - awaitingReply.values().iterator().next().atNanos() > CALL_NANOS_MAX) {
                close("a call received no reply within " + TimeUnit.NANOSECONDS.toSeconds(CALL_NANOS_MAX) + " s");
            }
        });
    }

    private String describeTimeout(Channel attached) {
        SslHandler tls = attached.pipeline().get(SslHandler.class);
        if (tls != null && !tls.handshakeFuture().isDone()) {
            return "the TLS handshake timed out after";
        }
        return nodeState == null
                ? "the node accepted the connection, but did not respond within"
                : "nothing received for";
    }

    /** Closes the link and fails its calls. Only the first reason is recorded. */
    void close(String reason) {
        Channel attached = channel;
        if (attached != null && !attached.eventLoop().inEventLoop()) {
            attached.eventLoop().execute(() -> close(reason));
        } else if (closeReason == null) {
            closeReason = reason;
            if (attached != null) {
                attached.close();
            }
            List<PendingCall> lost = new ArrayList<>(awaitingReply.values());
            awaitingReply.clear();
            lost.forEach(pending -> fail(pending, ErrorCode.OUTCOME_UNKNOWN));
            endCombining();
        }
    }

    /** Returns whether the link was closed because the settings of the two sides do not fit, and not by an outage. */
    boolean isRefused() {
        return isRefused;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        close("the node has closed the connection");
    }

    /** Netty's own handshake timeouts close the channel without an exception. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            exceptionCaught(context, handshake.cause());
        } else if (event == ClientHandshakeStateEvent.HANDSHAKE_TIMEOUT) {
            close("the WebSocket handshake timed out");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof WebSocketClientHandshakeException rejected && rejected.response() != null) {
            int status = rejected.response().status().code();
            isRefused |= status < 500;
            close(
                    status == 503
                            ? "the node is starting"
                            : "the response status is " + status + " (expected: "
                                    + (status == 401
                                            ? "the token of this admin port in cell-token-file)"
                                            : "the admin port of a node that supports gateways, and https if it uses TLS)"));
        } else {
            ConnectionFailure failure = ConnectionFailure.of(cause);
            isRefused |= failure.kind().isTls();
            close(failure.reason()
                    + switch (failure.kind()) {
                        case UNTRUSTED, HOST_NAME ->
                            " (expected: a certificate for this host, from an authority in cell-ca-file)";
                        case NOT_TLS -> " (expected: http in the URL, or TLS on that admin port)";
                        default -> "";
                    });
        }
    }
}

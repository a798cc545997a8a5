package dev.likewise.node.runtime.peer;

import dev.likewise.common.ConnectionFailure;
import dev.likewise.common.HostPort;
import dev.likewise.node.runtime.peer.FrameCodec.FrameDecoder;
import dev.likewise.node.runtime.peer.FrameCodec.FrameEncoder;
import dev.likewise.node.runtime.peer.FrameCodec.MalformedFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.wire.DeltaScan;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection to a peer. Builds the channel's pipeline and is its last handler. Gossip event loop only. */
final class Connection extends ChannelInboundHandlerAdapter {
    /** The response to an HTTP request. */
    private static final String NOT_HTTP = "This is the gossip port of a Likewise node. It does not speak HTTP.\n";

    private static final Logger log = LoggerFactory.getLogger(Connection.class);

    private final LinkTable table;
    private final PeerSettings settings;
    private final String dialed;
    private final FrameDecoder decoder;
    private final FaultHandler faults;
    private long link;
    private Channel channel;
    private boolean closing;
    private boolean mute;
    private boolean rejected;
    private String reason = "the connection was closed by the other side";
    private long droppedFrames;
    private long bytesIn;
    private long bytesOut;
    private long registersIn;
    private long registersOut;

    /** @param dialed the address that this side dialed, empty if it accepted */
    Connection(LinkTable table, PeerSettings settings, String dialed, FaultHandler faults) {
        this.table = table;
        this.settings = settings;
        this.dialed = dialed;
        this.faults = faults;
        this.decoder = new FrameDecoder(settings.frameBytesMax());
    }

    /** Installs the handlers in a new channel. */
    void install(Channel fresh) {
        channel = fresh;
        if (closing || (!isDialed() && !table.tryAccept(fresh))) {
            fresh.close();
            return;
        }
        ChannelPipeline pipeline = fresh.pipeline().addLast(new TrafficMeter());
        Optional<GossipTls> tls = table.tls();
        tls.ifPresent(with -> pipeline.addLast(isDialed() ? with.client(fresh) : with.server()));
        // Frames that are written together share one flush.
        pipeline.addLast(
                new FlushConsolidationHandler(FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
        pipeline.addLast(decoder, new FrameEncoder());
        tls.ifPresent(with -> pipeline.addLast(new CertificateCheck(
                with.self(), with.term(), table.now(), isDialed(), settings.connectMillis(), this::handshakeFailed)));
        pipeline.addLast(faults, this);
    }

    private void handshakeFailed(ConnectionFailure failure) {
        if (isDialed() && !failure.kind().isTls()) {
            table.dialFailed(link, failure.reason());
            closeNow(failure.reason());
        } else {
            table.handshakeFailed(this, failure.reason());
            // Operators see the same state as when the protocol rejects a Hello.
            rejected = true;
            closeNow("rejected: " + failure.reason());
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        table.opened(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (closing) {
            return;
        }
        if (message instanceof Frame frame) {
            registersIn += registers(frame);
            table.received(this, frame);
        } else if (message instanceof MalformedFrame malformed) {
            if (malformed.http()) {
                respondHttp();
            }
            table.malformedFrame(this, malformed.detail());
        }
    }

    /**
     * Explains the mistake to a browser or curl. The protocol's rejection is suppressed, since they cannot read frames.
     */
    private void respondHttp() {
        ByteBuf response = ByteBufUtil.writeUtf8(
                channel.alloc(),
                "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: "
                        + NOT_HTTP.getBytes(StandardCharsets.US_ASCII).length + "\r\n\r\n" + NOT_HTTP);
        channel.write(response);
        mute = true;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (!closing) {
            table.readComplete(this);
        }
    }

    /** Sends a frame, or drops it if the peer is not reading. Shards retransmit unacknowledged deltas. */
    void write(Frame frame) {
        if (closing || mute || channel == null) {
            return;
        }
        int bytes = frame.getSerializedSize();
        if (bytes > settings.frameBytesMax()) {
            log.error(
                    "a frame of {} bytes for {} is above the limit, {}; dropped",
                    bytes,
                    this,
                    settings.frameBytesMax());
            droppedFrames++;
        } else if (!channel.isWritable() || faults.heldBytes() > settings.writeBytesMax()) {
            droppedFrames++;
        } else {
            registersOut += registers(frame);
            channel.writeAndFlush(frame);
        }
    }

    private static int registers(Frame frame) {
        return frame.hasDeltas() ? DeltaScan.countRegisters(frame.getDeltas()) : 0;
    }

    /**
     * Sends the remaining output and then closes. Ignores all further input.
     *
     * @param millis the time limit, after which the connection closes anyway
     */
    void closeGracefully(long millis) {
        closing = true;
        if (channel == null || !channel.isActive()) {
            closeNow("closed");
            return;
        }
        // Closing with unread input resets the connection, and the peer would lose our last frames. Instead, shut down
        // the output and discard input until the peer closes too.
        decoder.discardInput();
        faults.stopWaitingForHello();
        channel.config().setAutoRead(true);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(flushed -> {
            if (channel instanceof DuplexChannel duplex && channel.isActive()) {
                duplex.shutdownOutput();
            }
        });
        channel.eventLoop().schedule(() -> channel.close(), millis, TimeUnit.MILLISECONDS);
    }

    /** Closes at once, and passes the reason to the protocol. */
    void closeNow(String why) {
        reason = why;
        if (channel != null) {
            channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        table.closed(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            log.debug("{}", this, cause);
        } else {
            log.error("{} is closed because of a bug", this, cause);
        }
        closing = true;
        closeNow(ConnectionFailure.of(cause).reason());
    }

    /** Whether the connection was closed because the TLS handshake or the certificate check failed. */
    boolean isRejected() {
        return rejected;
    }

    void setReading(boolean on) {
        channel.config().setAutoRead(on);
    }

    boolean faultsChanged() {
        return channel != null && faults.faultsChanged();
    }

    /** Whether the connection only sends its remaining output. */
    boolean isClosing() {
        return closing;
    }

    boolean isDialed() {
        return !dialed.isEmpty();
    }

    long link() {
        return link;
    }

    void link(long id) {
        link = id;
    }

    /** The dialed address, or the remote address of an accepted connection. */
    String address() {
        return isDialed() ? dialed : HostPort.numeric(channel.remoteAddress());
    }

    String reason() {
        return reason;
    }

    long droppedFrames() {
        return droppedFrames;
    }

    /** Returns the traffic so far. Outgoing bytes are counted when they are queued for the socket. */
    Traffic traffic() {
        return new Traffic(bytesIn, bytesOut, registersIn, registersOut);
    }

    /** The node at the other end, {@code region/node}; {@code null} while it is not known. */
    String node() {
        return faults.node();
    }

    @Override
    public String toString() {
        return "link " + link + (isDialed() ? " to " + dialed : " from " + channel);
    }

    /** The bytes, and the registers in deltas, transferred in each direction. */
    record Traffic(long bytesIn, long bytesOut, long registersIn, long registersOut) {
        static final Traffic NONE = new Traffic(0, 0, 0, 0);

        Traffic plus(Traffic other) {
            return new Traffic(
                    bytesIn + other.bytesIn,
                    bytesOut + other.bytesOut,
                    registersIn + other.registersIn,
                    registersOut + other.registersOut);
        }
    }

    /** Counts a connection's bytes, next to the socket. On its event loop. */
    private final class TrafficMeter extends ChannelDuplexHandler {

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            bytesIn += ((ByteBuf) message).readableBytes();
            ctx.fireChannelRead(message);
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            bytesOut += ((ByteBuf) message).readableBytes();
            ctx.write(message, promise);
        }
    }
}

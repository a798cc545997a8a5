package dev.likewise.node.peer;

import dev.likewise.node.net.ConnectionFailure;
import dev.likewise.node.peer.FrameCodec.FrameDecoder;
import dev.likewise.node.peer.FrameCodec.FrameEncoder;
import dev.likewise.node.peer.FrameCodec.Garbled;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.wire.RecordScan;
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
    /** The answer to an HTTP request. */
    private static final String NOT_HTTP = "This is the gossip port of a Likewise node. It does not speak HTTP.\n";

    private static final Logger log = LoggerFactory.getLogger(Connection.class);

    private final LinkTable table;
    private final PeerSettings settings;
    private final String dialled;
    private final FrameDecoder decoder;
    private final FaultHandler faults;
    private long link;
    private Channel channel;
    private boolean closing;
    private boolean mute;
    private String reason = "the connection was closed by the other side";
    private long droppedFrames;
    private long bytesIn;
    private long bytesOut;
    private long edgesIn;
    private long edgesOut;

    /** @param dialled the address that this side dialled, empty if it accepted */
    Connection(LinkTable table, PeerSettings settings, String dialled, FaultHandler faults) {
        this.table = table;
        this.settings = settings;
        this.dialled = dialled;
        this.faults = faults;
        this.decoder = new FrameDecoder(settings.frameBytesMax());
    }

    /** Puts the handlers into a new channel. */
    void install(Channel fresh) {
        channel = fresh;
        if (closing || (!isDialled() && !table.hasRoomFor(fresh))) {
            fresh.close();
            return;
        }
        ChannelPipeline pipeline = fresh.pipeline().addLast(new TrafficMeter());
        Optional<GossipTls> tls = table.tls();
        tls.ifPresent(with -> pipeline.addLast(isDialled() ? with.client(fresh) : with.server()));
        // Frames that are written together share one flush.
        pipeline.addLast(
                new FlushConsolidationHandler(FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
        pipeline.addLast(decoder, new FrameEncoder());
        tls.ifPresent(with -> pipeline.addLast(new CertificateCheck(
                with.self(), with.term(), table.now(), isDialled(), settings.connectMillis(), this::notSecured)));
        pipeline.addLast(faults, this);
    }

    private void notSecured(ConnectionFailure failure) {
        if (isDialled() && !failure.kind().isTls()) {
            table.dialFailed(link, failure.reason());
            closeNow(failure.reason());
        } else {
            table.notSecured(this, failure.reason());
            // The protocol uses the same prefix when it refuses a Hello, so operators see one state.
            closeNow("refused: " + failure.reason());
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
            edgesIn += registers(frame);
            table.received(this, frame);
        } else if (message instanceof Garbled garbled) {
            if (garbled.http()) {
                answerHttp();
            }
            table.garbled(this, garbled.detail());
        }
    }

    /** Tells a browser or curl what is wrong. The protocol's refusal is not sent: they cannot read frames. */
    private void answerHttp() {
        ByteBuf answer = ByteBufUtil.writeUtf8(
                channel.alloc(),
                "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: "
                        + NOT_HTTP.getBytes(StandardCharsets.US_ASCII).length + "\r\n\r\n" + NOT_HTTP);
        channel.write(answer);
        mute = true;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (!closing) {
            table.readComplete(this);
        }
    }

    /** Sends a frame, or drops it if the peer does not read. Shards send unacknowledged records again. */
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
            edgesOut += registers(frame);
            channel.writeAndFlush(frame);
        }
    }

    private static int registers(Frame frame) {
        return frame.hasRecords() ? RecordScan.countRegisters(frame.getRecords()) : 0;
    }

    /**
     * Sends the remaining output and then closes. Ignores all further input.
     *
     * @param millis the time limit, after which the connection closes anyway
     */
    void closeGently(long millis) {
        closing = true;
        if (channel == null || !channel.isActive()) {
            closeNow("closed");
            return;
        }
        // A close with unread input resets the connection, and the peer loses our last frames. So end the output, and
        // discard the input until the peer closes too.
        decoder.swallow();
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

    boolean isDialled() {
        return !dialled.isEmpty();
    }

    long link() {
        return link;
    }

    void link(long id) {
        link = id;
    }

    /** The dialled address, or the remote address of an accepted connection. */
    String address() {
        return isDialled() ? dialled : Addresses.text(channel.remoteAddress());
    }

    String reason() {
        return reason;
    }

    long droppedFrames() {
        return droppedFrames;
    }

    /** What has passed so far. Outgoing bytes count from when they wait for the socket. */
    Traffic traffic() {
        return new Traffic(bytesIn, bytesOut, edgesIn, edgesOut);
    }

    /** The node at the other end, {@code region/node}; {@code null} while it is not known. */
    String node() {
        return faults.node();
    }

    @Override
    public String toString() {
        return "link " + link + (isDialled() ? " to " + dialled : " from " + channel);
    }

    /** Bytes, and registers in records, each way. */
    record Traffic(long bytesIn, long bytesOut, long edgesIn, long edgesOut) {
        static final Traffic NONE = new Traffic(0, 0, 0, 0);

        Traffic plus(Traffic other) {
            return new Traffic(
                    bytesIn + other.bytesIn,
                    bytesOut + other.bytesOut,
                    edgesIn + other.edgesIn,
                    edgesOut + other.edgesOut);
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

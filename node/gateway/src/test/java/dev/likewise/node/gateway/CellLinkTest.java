package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.MemberTable;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.CellNodeStatus;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.ReadCall;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.CellFrames;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the messages in which a link sends its calls, with a frozen clock. */
class CellLinkTest implements CellLink.Listener {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final CellLink link = new CellLink("http://127.0.0.1:1", 60_000, this);

    @Override
    public void statusReceived(CellLink from) {}

    @Override
    public void pushed(CellLink from, Push push) {}

    @BeforeEach
    void connect() {
        channel.freezeTime();
        link.attach(channel, EmptyHttpHeaders.INSTANCE);
        // Without the codecs, the channel carries whole frames.
        while (!channel.pipeline().first().equals(link)) {
            channel.pipeline().removeFirst();
        }
        receive(Replies.newBuilder()
                .setStatus(CellNodeStatus.newBuilder()
                        .setMinProtocol(1)
                        .setProtocol(99)
                        .setReplica("us/a/1")
                        .setMembers(CellFrames.bytes(Canonical.MEMBER_TABLE, MemberTable.EMPTY))));
    }

    @Test
    void callsToANewerNodeUseTheNewestVersionOfTheGateway() throws IOException {
        read(1);

        BinaryWebSocketFrame frame = channel.readOutbound();
        assertThat(Calls.parseFrom(frame.content().nioBuffer()).getProtocol())
                .isEqualTo(Build.current("").maxProtocol());
    }

    @Test
    void nodeWithoutACommonProtocolIsRejected() {
        receive(Replies.newBuilder()
                .setStatus(CellNodeStatus.newBuilder()
                        .setMinProtocol(98)
                        .setProtocol(99)
                        .setVersion("9.0")));

        assertThat(link.isUp()).isFalse();
        assertThat(link.closeReason()).startsWith("no common protocol").endsWith("or roll back 9.0");
    }

    private void receive(Replies.Builder message) {
        channel.writeInbound(
                new BinaryWebSocketFrame(Unpooled.wrappedBuffer(message.build().toByteArray())));
    }

    /** Submits each read in its own iteration of the event loop, and returns the reply to the last. */
    private CompletableFuture<CallReply> read(int reads) {
        CompletableFuture<CallReply> last = null;
        for (int i = 0; i < reads; i++) {
            last = link.call(Call.newBuilder().setRead(ReadCall.getDefaultInstance()));
            channel.runPendingTasks();
        }
        return last;
    }

    /** Returns the number of calls in each message that was sent since the last time. */
    private List<Integer> sent() throws IOException {
        channel.runPendingTasks();
        List<Integer> calls = new ArrayList<>();
        while (!channel.outboundMessages().isEmpty()) {
            BinaryWebSocketFrame frame = channel.readOutbound();
            calls.add(Calls.parseFrom(frame.content().nioBuffer()).getCallsCount());
        }
        return calls;
    }

    @Test
    void readsShareOneMessageUntilTheNodeReplies() throws IOException {
        read(100);
        assertThat(sent()).containsExactly(1);

        receive(Replies.newBuilder().addReplies(CallReply.newBuilder().setId(1)));

        assertThat(sent()).containsExactly(99);
    }

    @Test
    void slowReplyDelaysOtherReadsOnlyBriefly() throws IOException {
        read(10);

        channel.advanceTimeBy(CellLink.COMBINE_MILLIS, TimeUnit.MILLISECONDS);

        assertThat(sent()).containsExactly(1, 9);
    }

    @Test
    void otherCallsAreNotDelayed() throws IOException {
        read(3);

        link.call(Call.newBuilder().setHasData(true));

        assertThat(sent()).containsExactly(1, 3);
    }

    @Test
    void closingFailsTheReadsThatWereNotSent() {
        CompletableFuture<CallReply> waiting = read(2);

        link.close("closed by the test");

        assertThat(waiting).isCompletedExceptionally();
        assertThat(link.calls()).isZero();
    }
}

package dev.likewise.node.cells.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.cells.link.PartFrames;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.ReadCall;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.proto.WriteCall;
import dev.likewise.replication.wire.CellFrames;
import dev.likewise.testkit.Waits;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node's end of a link with calls that a correct gateway does not send. */
class LinkTest implements WebSocket.Listener {
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();
    private WebSocket socket;

    @Override
    public CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean last) {
        while (data.hasRemaining()) {
            message.write(data.get());
        }
        if (last) {
            messages.add(message.toByteArray());
            message.reset();
        }
        from.request(1);
        return null;
    }

    private Replies next() throws Exception {
        return Replies.parseFrom(messages.poll(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }

    private CallReply call(long untilNanos, Call.Builder call) throws Exception {
        Calls calls =
                Calls.newBuilder().setUntilNanos(untilNanos).addCalls(call).build();
        socket.sendBinary(ByteBuffer.wrap(calls.toByteArray()), true).join();
        Replies replies = next();
        while (replies.getRepliesCount() == 0) {
            replies = next();
        }
        return replies.getReplies(0);
    }

    @Test
    void nodeRejectsLateMisdirectedAndMalformedCalls(@TempDir Path dir) throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            Node node = cells.cell("a", "us").get("us");
            URI uri = URI.create(TestCells.adminUrl(node).replace("http", "ws") + CellFrames.PATH);
            socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(uri, this)
                    .join();
            long now = next().getStatus().getNanos();
            Call.Builder like = Call.newBuilder()
                    .setTo(UserRange.POSITIONS)
                    .setWrite(WriteCall.newBuilder()
                            .setKey(CellFrames.bytes(RegisterKey.like("p", "ann")))
                            .setTap(ForwardedTap.newBuilder().setLike(true)));
            Call.Builder look = Call.newBuilder()
                    .setRead(ReadCall.newBuilder().setSubjects(PartFrames.names(List.of(Subject.post("p")))));

            assertThat(call(now + HOUR_NANOS, like).getProblem().getType())
                    .as("before the first map")
                    .isEqualTo("MISDIRECTED");
            node.cell().mergeMap(TestCells.firstMap(node.view().self(), "a"));
            assertThat(call(now, like).getProblem().getType()).isEqualTo("NOT_WRITABLE");
            assertThat(TestCluster.count(node, "p")).isZero();
            assertThat(call(now + HOUR_NANOS, like).getResultKind()).isEqualTo("CHANGED");

            assertThat(call(now, look.setTo(UserRange.ALL.middle()))
                            .getProblem()
                            .getType())
                    .isEqualTo("MISDIRECTED");
            assertThat(call(now, look.setTo(-1)).getProblem().getType()).isEqualTo("BAD_REQUEST");
            assertThat(call(now, Call.newBuilder()).getProblem().getType()).isEqualTo("NOT_READABLE");
            assertThat(call(now, look.setTo(UserRange.POSITIONS)).getParts().getCountersList())
                    .as("one entry, of the first replica, with one increment")
                    .containsExactly(1L, 0L, 1L, 0L);
            look.getReadBuilder().setElement("ann").addRegisters(1);
            assertThat(call(now, look).getProblem().getType()).isEqualTo("BAD_REQUEST");
            socket.abort();
        }
    }
}

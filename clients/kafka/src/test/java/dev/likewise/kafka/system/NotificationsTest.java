package dev.likewise.kafka.system;

import static dev.likewise.crdt.Comment.versionOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.client.Comment;
import dev.likewise.client.Likewise;
import dev.likewise.kafka.Readers;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.system.Deployment.Program;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code likewise notify} and the Streams application follow the same history of two cells, and both are killed twice.
 * Their receivers must end up with the same messages.
 */
@Slow
@Tag("exclusive")
class NotificationsTest {
    /** Long enough that a comment can be deleted, or both hosts be killed, within it on a busy machine. */
    private static final int HOLD_MILLIS = 20_000;

    /** Their rows are in different partitions. */
    private static final List<String> READERS = List.of("cy", "dora", "eve", "fred", "gus");

    private final List<JsonNode> webhooks = new CopyOnWriteArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private Deployment deployment;
    private Program gateway;
    private List<Program> hosts;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void bothHostsGiveTheSameNotificationsDespiteKills(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir)
            throws Exception {
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            try (exchange) {
                webhooks.add(Readers.json(new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        receiver.start();
        try (Deployment started = new Deployment(dir)) {
            deployment = started;
            Program first = deployment.node("a", "us", "--relation=follows");
            Program second = deployment.node("b", "us", "--relation=follows");
            gateway = deployment.gateway(List.of("--relation=follows"), first.awaitReady(), second.awaitReady());
            try (Likewise likes = Likewise.builder()
                    .seed(gateway.url())
                    .discovery(false)
                    .timeout(Deployment.TIMEOUT)
                    .build()) {
                List.of("p", "q", "r").forEach(post -> likes.setAuthor(post, "ann", false));
                likes.as("early").relation("follows").add("ann");
                List<Comment> threads = READERS.stream()
                        .map(reader -> likes.as(reader).comments("p").add("First"))
                        .toList();
                startHosts(dir, receiver.getAddress().getPort());
                runHistory(likes, threads);
            }
            List<JsonNode> records = deployment.readers.values(Topic.NOTIFICATIONS);
            assertThat(comparable(records)).containsExactlyInAnyOrderElementsOf(comparable(webhooks));
            assertThat(records)
                    .extracting(record -> record.get("delivery_id").asText())
                    .doesNotHaveDuplicates();
            assertThat(List.of(records, webhooks))
                    .allSatisfy(all -> assertThat(all.toString()).doesNotContain("early", "troll", "regretful"));
        } finally {
            receiver.stop(0);
        }
    }

    private void startHosts(Path dir, int port) throws IOException {
        Path off = Files.writeString(dir.resolve("off"), "dora\tcomment_likes\n");
        Path secret = Files.writeString(
                dir.resolve("secret"), "whsec_" + Base64.getEncoder().encodeToString(new byte[32]));
        Program notify = deployment
                .program("notify", Deployment.ROOT.resolve("likewise"))
                .with(
                        "notify",
                        "--url=" + gateway.url(),
                        "--data=" + dir.resolve("notify"),
                        "--webhook=http://127.0.0.1:" + port,
                        "--secret-file=" + secret,
                        "--off-file=" + off,
                        "--hold=" + HOLD_MILLIS + "ms",
                        "--update-after=2s",
                        "--limit=100")
                .start();
        Program streams = deployment.application(
                "streams",
                "streams",
                "likewise.notifications.enabled=true",
                "likewise.notifications.off.file=" + off,
                "likewise.notifications.hold.ms=" + HOLD_MILLIS,
                "likewise.notifications.update.after.ms=2000",
                "likewise.notifications.limit=100");
        hosts = List.of(notify, streams);
        deployment.rest(
                deployment.worker("worker", true),
                "PUT",
                "/connectors/likewise/config",
                Deployment.connector(gateway.url()));
        deployment.awaitExports(8);
        deployment.eventually(() -> {
            assertThat(notify.log()).contains("The export is complete");
            assertThat(deployment.readers.values(Topic.COMMENT_EVENTS)).hasSameSizeAs(READERS);
        });
    }

    private void runHistory(Likewise likes, List<Comment> threads) throws Exception {
        likes.as("ann").setBlocked("troll", true);
        put("/v1/posts/r/comment-settings?user=ann", Map.of("approve_first", true));
        Comment held = likes.as("patient").comments("r").add("Held");
        IntStream.range(0, 20).forEach(i -> likes.as("u" + i).comments("q").add("Comment " + i));
        IntStream.range(0, 6).forEach(i -> likes.as("u" + i).relation("follows").add("ann"));
        likes.as("bob").like("p");
        Comment reply = likes.as("bob").comments("p").reply(threads.get(0).id(), "Reply");
        Comment answer = likes.as("zoe").comments("p").reply(reply.id(), "Answer");
        likes.as("troll").comments("p").add("Blocked");
        threads.forEach(thread -> likes.as("troll").comments("p").setLiked(thread.id(), true));
        threads.subList(0, 2).forEach(thread -> likes.as("bob").comments("p").setLiked(thread.id(), true));
        Comment regretted = likes.as("regretful").comments("q").add("Oops");
        killHostsAfter(regretted.id() + " visible");
        likes.as("regretful").comments("q").delete(regretted.id());
        // The hosts return to a comment that is due, and whose deletion they have not read.
        Instant due = Instant.now().plusMillis(HOLD_MILLIS);
        deployment.eventually(() -> assertThat(Instant.now()).isAfter(due));
        expected.addAll(List.of(
                "ann likes bob liked your post",
                "ann comments u19 and 19 others commented on your post",
                "ann comments zoe and bob commented on your post",
                "ann followers u5 and 5 others followed you",
                "bob replies zoe replied to your comment",
                "cy replies zoe and bob replied to your comment",
                "cy comment_likes bob liked your comment"));
        restartHostsAndAwaitExpected();

        likes.as("zoe").comments("p").delete(answer.id());
        likes.as("bob").comments("p").edit(reply.id(), "Edited");
        likes.as("u5").relation("follows").remove("ann");
        put(
                "/v1/posts/r/comments/" + held.id() + "/status?user=ann",
                Map.of("status", "visible", "version", versionOf("Held")));
        killHostsAfter(held.id() + " visible");
        expected.removeIf(message -> message.contains("zoe") || message.contains("u5"));
        expected.addAll(List.of(
                "ann comments bob commented on your post",
                "ann comments patient commented on your post",
                "ann followers u4 and 4 others followed you",
                "bob replies ",
                "cy replies bob replied to your comment"));
        restartHostsAndAwaitExpected();
    }

    private void put(String path, Object body) throws Exception {
        var response = Deployment.call("PUT", gateway.http + path, body);
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
    }

    private void killHostsAfter(String event) {
        deployment.eventually(() -> assertThat(deployment.readers.fields(Topic.COMMENT_EVENTS, "comment", "status"))
                .contains(event));
        hosts.forEach(Program::kill);
    }

    private void restartHostsAndAwaitExpected() throws IOException {
        for (Program host : hosts) {
            host.start();
        }
        deployment.eventually(() -> {
            for (List<JsonNode> received : List.of(webhooks, deployment.readers.values(Topic.NOTIFICATIONS))) {
                assertThat(latest(received))
                        .extracting(message -> message.get("recipient").asText() + " "
                                + message.get("type").asText() + " "
                                + message.get("text").asText())
                        .containsExactlyInAnyOrderElementsOf(expected);
            }
        });
    }

    /** What a receiver shows: the highest revision of each message. */
    private static Collection<JsonNode> latest(List<JsonNode> received) {
        return received.stream()
                .collect(Collectors.toMap(
                        message -> message.get("message_id"),
                        message -> message,
                        BinaryOperator.maxBy(Comparator.comparingInt(
                                message -> message.get("revision").asInt()))))
                .values();
    }

    /** Omits the ids and the number of revisions, which depend on the host's clock. */
    private static List<ObjectNode> comparable(List<JsonNode> received) {
        return latest(received).stream()
                .map(message -> message.<ObjectNode>deepCopy()
                        .remove(List.of("delivery_id", "message_id", "revision", "timestamp")))
                .toList();
    }
}

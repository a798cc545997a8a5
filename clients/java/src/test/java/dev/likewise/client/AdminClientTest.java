package dev.likewise.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.CellMap;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every method of the admin client, against real nodes. */
@Slow
class AdminClientTest {
    private final List<AutoCloseable> clients = new ArrayList<>();

    @TempDir
    Path dir;

    private TestCells cells;

    @BeforeEach
    void open() {
        cells = new TestCells(dir);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        cells.close();
    }

    private <T extends AutoCloseable> T closing(T client) {
        clients.add(client);
        return client;
    }

    private AdminClient admin(Node node) {
        return closing(AdminClient.builder(TestCells.adminUrl(node)).build());
    }

    private Likewise client(InetSocketAddress address) {
        return closing(Likewise.builder()
                .seed("http://127.0.0.1:" + address.getPort())
                .discovery(false)
                .build());
    }

    @Test
    void regionIsPartitionedHealedAndRetired() {
        TestCluster cluster = cells.cell("a", "us", "eu");
        AdminClient us = admin(cluster.get("us"));
        AdminClient eu = admin(cluster.get("eu"));
        String replica = eu.status().value().replica();
        await().until(() -> us.peers().value().stream()
                .anyMatch(peer -> peer.replica().equals(replica) && peer.state() == Admin.LinkState.UP));

        us.setLinkFault("eu", Admin.LinkFault.PARTITION);
        TestCluster.tap(cluster.get("us"), "p", "ann", true).join();
        await().during(Duration.ofSeconds(1)).until(() -> TestCluster.count(cluster.get("eu"), "p") == 0);
        us.healLink("eu");
        await().until(() -> TestCluster.count(cluster.get("eu"), "p") == 1);

        cluster.stop("eu");
        assertThatThrownBy(eu::status).isInstanceOf(UnavailableException.class);
        await().untilAsserted(() -> assertThat(us.health().value().issues())
                .flatMap(Admin.Issue::nodes)
                .contains("eu/eu-1"));
        assertThat(us.retire(replica).value().safe()).isTrue();
        assertThat(us.members().value())
                .filteredOn(Admin.Member::retired)
                .map(Admin.Member::region)
                .containsExactly("eu");
    }

    @Test
    void tokenAuthorizesBackupsAndAudits() throws IOException {
        String token = "0123456789abcdef";
        Path file = Files.writeString(dir.resolve("token"), token);
        Node node = cells.cell(
                        "a", config -> config.with("admin-credentials-file", TestCredentials.of(file, "admin")), "us")
                .get("us");
        AdminClient admin = closing(
                AdminClient.builder(TestCells.adminUrl(node)).token(() -> token).build());

        assertThatThrownBy(() -> admin(node).beginBackup()).isInstanceOf(RejectedException.class);
        Admin.Backup backup = admin.beginBackup().value();
        assertThatThrownBy(() -> admin(node).readBackup(backup, "backup", 0)).isInstanceOf(RejectedException.class);
        assertThat(admin.readBackup(backup, "backup", 0))
                .asString(StandardCharsets.UTF_8)
                .startsWith("likewise backup 1");
        admin.finishBackup(backup, Optional.empty());
        String id = admin.startAudit(List.of(), false).value().id();
        await().until(() -> admin.audit(id).value().state() == Admin.AuditState.DONE);
        assertThat(admin.audit(id).value().drift()).isEmpty();
    }

    @Test
    void writeWithoutAResponseIsNotRepeated() {
        try (ScriptedNode node = new ScriptedNode();
                AdminClient admin = AdminClient.builder(node.url()).build()) {
            node.play(ScriptedNode.hangUp());

            assertThatThrownBy(() -> admin.beginBackup()).isInstanceOf(OutcomeUnknownException.class);
            assertThat(node.received).hasSize(1);
        }
    }

    @Test
    void verdictRemovesAReportedCommentFromTheQueue() {
        Node node = cells.cell("a", "us").get("us");
        Likewise likes = client(node.httpAddress());
        ModerationClient moderation = likes.moderation();
        String id = likes.as("ann").comments("p").add("Buy now").id();
        likes.as("bob").comments("p").report(id, "spam");

        ModerationClient.Review review = moderation.queue().stream().findFirst().orElseThrow();
        assertThat(review.comment().text()).contains("Buy now");
        assertThat(review.reasons()).containsExactly("spam");
        assertThat(moderation.copiesOf(review).stream()).containsExactly(review);
        assertThat(moderation.setStatus(review, Comment.Status.FILTERED).status())
                .isEqualTo(Comment.Status.FILTERED);
        assertThat(moderation.queue().stream()).isEmpty();

        CommentClient ann = likes.as("ann").comments("p");
        assertThat(ann.get(id).appeal()).hasValue(Comment.Appeal.AVAILABLE);
        assertThat(ann.appeal(id, "A joke").appeal()).hasValue(Comment.Appeal.PENDING);
        assertThat(moderation.queue().stream())
                .map(ModerationClient.Review::appealReason)
                .containsExactly(Optional.of("A joke"));

        Optional<Instant> until = Optional.of(Instant.now().plusSeconds(3_600).truncatedTo(ChronoUnit.SECONDS));
        assertThat(moderation.ban("ann", until).until()).isEqualTo(until);
        assertThat(moderation.ban("bob", Optional.empty()).until()).isEmpty();
        assertThatThrownBy(() -> ann.add("Again")).hasMessageContaining("403 banned");
        moderation.liftBan("ann");
        assertThat(moderation.bans().stream()).map(ModerationClient.Ban::user).containsExactly("bob");
    }

    @Test
    void erasureReachesACellOfWhichTheFirstNodeHasNotHeard() {
        Node a = cells.cell("a", "us").get("us");
        TestCluster second = cells.cell("b", "us");
        try (Gateway gateway = cells.gateway("us")) {
            client(gateway.httpAddress())
                    .batch(IntStream.range(0, 100)
                            .mapToObj(i -> Tap.like("p").by("u" + i))
                            .toList());
        }
        Node c = second.start(second.config("us", "us-2").with("cell", "c"));
        AdminClient b = admin(second.get("us"));
        await().ignoreException(RejectedException.class)
                .until(() -> b.startSplit("c", List.of(TestCells.adminUrl(c)))
                        .value()
                        .into()
                        .equals("c"));
        await().until(() -> b.split().value().step().equals("none") && !c.cell().isSplitting());
        assertThatThrownBy(b::abortSplit).hasMessageContaining("split-rejected");
        assertThat(admin(a).cells().value().cells())
                .map(CellMap.CellAssignment::name)
                .containsExactly("a", "b");
        List<Node> nodes = List.of(a, second.get("us"), c);
        assertThat(nodes).allMatch(node -> TestCluster.count(node, "p") > 0);

        List<String> proofs = admin(a).erase(List.of(), List.of("p"));

        assertThat(nodes).allSatisfy(node -> {
            assertThat(TestCluster.count(node, "p")).isZero();
            assertThat(admin(node).auditErasures(proofs, false).value().erasures())
                    .map(Admin.ErasureTraces::state)
                    .containsExactly(Admin.ErasureState.REMOVED);
        });
    }

    @Test
    void erasureDoesNotBeginWhileACellIsDown() {
        Node a = cells.cell("a", "us").get("us");
        TestCluster b = cells.cell("b", "us");
        cells.gateway("us");
        b.stop("us");

        assertThatThrownBy(() -> admin(a).erase(List.of("ann"), List.of()))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("cell b");
    }

    @Test
    void splitDuringAnErasureMakesItsOutcomeUnknown() throws Exception {
        String real = TestCells.adminUrl(cells.cell("a", "us").get("us"));
        try (ScriptedNode node = new ScriptedNode();
                AdminClient admin = AdminClient.builder(node.url()).build()) {
            for (String resource : List.of("cells", "status")) {
                HttpRequest request = HttpRequest.newBuilder(URI.create(real + "/v1/admin/" + resource))
                        .build();
                node.play(ScriptedNode.respond(
                        200,
                        HttpClient.newHttpClient()
                                .send(request, HttpResponse.BodyHandlers.ofString())
                                .body()));
            }
            node.play(ScriptedNode.problem(421, "misdirected"));

            assertThatThrownBy(() -> admin.erase(List.of("ann"), List.of()))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("the remedy");
        }
    }

    @Test
    void erasureIsNotConfirmedWhileARegionIsDown() {
        TestCluster cluster = cells.cell("a", "us", "eu");
        cluster.awaitConverged();
        cluster.stop("eu");
        AdminClient admin = closing(AdminClient.builder(TestCells.adminUrl(cluster.get("us")))
                .timeout(Duration.ofSeconds(2))
                .build());

        // On a busy machine, the short timeout can also end a single request.
        await().untilAsserted(() -> assertThatThrownBy(() -> admin.erase(List.of("ann"), List.of()))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("eu/eu-1"));
    }
}

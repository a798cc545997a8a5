package dev.likewise.node.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.testing.MemoryNode;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetireRouteTest {
    private static final ReplicaId EARLIER = ReplicaId.parse("eu/eu-1/0aa");
    private static final ReplicaId OTHER = ReplicaId.parse("eu/eu-2/0cc");

    private final RunningNode running = new RunningNode();

    @BeforeEach
    void knowMembers() {
        running.node.members = running.node
                .members
                .with(EARLIER, ClusterMember.UNKNOWN.asRetired())
                .with(OTHER, ClusterMember.UNKNOWN);
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private HttpResponse<String> post(String body) {
        return running.call("POST", running.adminUri("/v1/admin/retire"), body, "Content-Type", "application/json");
    }

    @ParameterizedTest
    @ValueSource(strings = {"eu/eu-1/0bb", "eu/eu-1/0aa"})
    void replicaIsIdentifiedByItsFullId(String replica) {
        running.retirements.knownBy = Set.of(OTHER);
        HttpResponse<String> response = post("{\"replica\":\"" + replica + "\"}");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(TestJson.object(response.body()))
                .isEqualTo(Map.of("replica", replica, "known_by", List.of("eu/eu-2/0cc"), "safe", true));
        assertThat(running.retirements.retired).containsExactly(ReplicaId.parse(replica));
    }

    @Test
    void unreplicatedRetirementIsAcceptedAndReportedAsUnsafe() {
        running.retirements.safe = false;
        HttpResponse<String> response = post("{\"replica\":\"eu/eu-1/0bb\"}");

        assertThat(response.statusCode()).isEqualTo(202);
        assertThat(TestJson.object(response.body()).get("safe")).isEqualTo(false);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                               | 400 | replica: missing",
                "{\"replica\":7}                  | 400 | replica: not a string",
                "{\"replica\":\"eu/eu-1/0bb\",\"x\":1}    | 400 | x: not known (expected: replica)",
                "{\"replica\":\"eu\"}   | 404 | replica: no member has that id; use a complete id",
                "{\"replica\":\"eu/eu-1\"} | 404 | replica: no member has that id; use a complete id",
                "{\"replica\":\"us/us-1/0aa\"}           | 409 | a node cannot retire itself: send the request to another node",
            })
    void impossibleRetirementIsRejectedWithAReason(String body, int status, String detail) {
        HttpResponse<String> response = post(body);

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat((String) TestJson.object(response.body()).get("detail")).startsWith(detail);
        assertThat(running.retirements.retired).isEmpty();
    }

    @Test
    void retiredNodeRejectsTheRequest() {
        running.node.members = running.node.members.with(MemoryNode.SELF, ClusterMember.UNKNOWN.asRetired());
        HttpResponse<String> response = post("{\"replica\":\"eu/eu-1/0bb\"}");

        assertThat(response.statusCode()).isEqualTo(409);
        assertThat((String) TestJson.object(response.body()).get("detail")).contains("is retired itself");
    }

    @Test
    void diskFailureIsReported() {
        running.retirements.failure = "it could not be written to disk";
        HttpResponse<String> response = post("{\"replica\":\"eu/eu-1/0bb\"}");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(TestJson.object(response.body()).get("detail"))
                .isEqualTo("not retired: it could not be written to disk");
    }
}

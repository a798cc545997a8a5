package dev.likewise.node.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupRouteTest {
    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private HttpResponse<String> call(String method, String path, String body) {
        return running.call(method, running.adminUri("/v1/admin/" + path), body, "Content-Type", "application/json");
    }

    @Test
    void backupIsDescribed() {
        assertThat(call("POST", "backup", "{}").body())
                .isEqualTo(
                        "{\"id\":\"b1\",\"cluster_id\":\"5f0c2a9e41d7b863\",\"replica\":\"us/us-1/0aa\","
                                + "\"at\":\"2026-01-31T09:30:00.000Z\",\"files\":[{\"name\":\"backup\",\"bytes\":4096,\"sha256\":\"0a\"}]}");
    }

    @Test
    void fileIsReadFromAnOffset() {
        HttpResponse<String> response = call("GET", "backups/b1/content?file=db%2F7.sst&offset=5000000000", "");

        assertThat(response.body()).isEqualTo("b1 db/7.sst 5000000000");
        assertThat(response.headers().firstValue("Cache-Control")).contains("no-store");
    }

    @Test
    void reportedFailureCannotForgeALogLine() {
        call(
                "PUT",
                "backups/b1/outcome",
                "{\"cluster_id\":\"5f0c2a9e41d7b863\",\"at\":\"2026-01-31T09:30:00Z\",\"failure\":\"no\\nINFO "
                        + "x".repeat(2_000) + "\"}");

        assertThat(running.backups.outcomes.get(0).orElseThrow())
                .startsWith("no INFO x")
                .hasSize(1_000);
    }

    @ParameterizedTest
    @CsvSource({
        "BACKUP_RUNNING, 409, /problems/backup-running",
        "BACKUP_REJECTED, 409, /problems/backup-rejected",
        "BACKUP_FAILED, 503, /problems/backup-failed"
    })
    void failedBackupReportsItsCause(ErrorCode reason, int status, String type) {
        running.backups.failure = new ServiceException(reason, "for a reason");
        HttpResponse<String> response = call("POST", "backup", "{}");

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(TestJson.object(response.body()))
                .containsEntry("type", type)
                .containsEntry("detail", "for a reason");
        assertThat(response.headers().firstValue("Retry-After").isPresent()).isEqualTo(status == 503);
    }
}

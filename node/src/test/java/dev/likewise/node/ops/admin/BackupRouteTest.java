package dev.likewise.node.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.api.Backups.BackupName;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import java.net.http.HttpResponse;
import java.util.Map;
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

    private HttpResponse<String> post(String body) {
        return running.call("POST", running.adminUri("/v1/admin/backup"), body, "Content-Type", "application/json");
    }

    @Test
    void backupIsCreatedUnderTheRequestedNameAndDescribed() {
        HttpResponse<String> response = post("{\"name\":\"us-2026-01-31\"}");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(TestJson.object(response.body()))
                .isEqualTo(Map.of(
                        "replica",
                        "us/us-1/0aa",
                        "at",
                        "2026-01-31T09:30:00.000Z",
                        "bytes",
                        4_096L,
                        "name",
                        "us-2026-01-31",
                        "path",
                        "/backups/us-2026-01-31"));
        assertThat(running.backups.asked).containsExactly(new BackupName("us-2026-01-31"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                    | missing",
                "{\"name\":7}          | not a string",
                "{\"name\":\"\"}       | not " + BackupName.EXPECTED,
                "{\"name\":\"..\"}     | not " + BackupName.EXPECTED,
                "{\"name\":\".us\"}    | not " + BackupName.EXPECTED,
                "{\"name\":\"-us\"}    | not " + BackupName.EXPECTED,
                "{\"name\":\"a/b\"}    | not " + BackupName.EXPECTED,
                "{\"name\":\"/a\"}     | not " + BackupName.EXPECTED,
                "{\"name\":\"a\\\\b\"} | not " + BackupName.EXPECTED,
                "{\"name\":\"a b\"}    | not " + BackupName.EXPECTED,
                "{\"name\":\"a\\nb\"}  | not " + BackupName.EXPECTED,
                "{\"name\":\"b\\u00e4\"} | not " + BackupName.EXPECTED,
            })
    void invalidNameIsRejected(String body, String detail) {
        HttpResponse<String> response = post(body);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(TestJson.object(response.body()).get("detail")).isEqualTo("name: " + detail);
        assertThat(running.backups.asked).isEmpty();
    }

    @Test
    void nameLengthIsLimited() {
        assertThat(post("{\"name\":\"" + "a".repeat(128) + "\"}").statusCode()).isEqualTo(200);
        assertThat(post("{\"name\":\"" + "a".repeat(129) + "\"}").statusCode()).isEqualTo(400);
    }

    @Test
    void unknownFieldIsRejectedWithoutStartingABackup() {
        HttpResponse<String> response = post("{\"name\":\"a\",\"to\":\"/a\"}");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(TestJson.object(response.body()).get("detail")).isEqualTo("to: not known (expected: name)");
        assertThat(running.backups.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "BACKUP_RUNNING, 409, /problems/backup-running",
        "BACKUP_REJECTED, 409, /problems/backup-rejected",
        "BACKUP_FAILED, 503, /problems/backup-failed"
    })
    void failedBackupReportsItsCause(ErrorCode reason, int status, String type) {
        running.backups.failure = new ServiceException(reason, "for a reason");
        HttpResponse<String> response = post("{\"name\":\"a\"}");

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(TestJson.object(response.body()))
                .containsEntry("type", type)
                .containsEntry("detail", "for a reason");
        assertThat(response.headers().firstValue("Retry-After").isPresent()).isEqualTo(status == 503);
    }
}

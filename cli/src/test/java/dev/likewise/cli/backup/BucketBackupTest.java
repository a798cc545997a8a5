package dev.likewise.cli.backup;

import static dev.likewise.node.TestCells.adminUrl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.consumer.archive.S3Server;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Runs the command of the systemd timer against MinIO. */
@Slow
class BucketBackupTest {
    private static final int POSTS = 20;

    @TempDir
    Path dir;

    private S3Server server;
    private S3Client bucket;
    private TestCluster cluster;
    private Node us;

    @BeforeEach
    void start() throws Exception {
        server = new S3Server(dir.resolve("minio"));
        bucket = server.client();
        cluster = new TestCluster(dir);
        us = cluster.bootstrap("us");
        TestCluster.likes(us, 0, 200);
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
            bucket.close();
            server.close();
        }
    }

    private CommandRun run(String command) {
        return CommandRun.withNodes((command + " " + String.join(" ", server.options())).split(" "));
    }

    /** The packaged command with its example for a bucket, except that each backup expires at once. */
    private String scheduled() throws IOException {
        return packaged("likewise-backup.service", "ExecStart=/usr/bin/likewise ")
                        .replace("$BACKUP_OPTIONS", packaged("backup.env", "#BACKUP_OPTIONS="))
                        .replace("--keep 7d", "--keep 0ms")
                + " --json --admin " + adminUrl(us);
    }

    private static String packaged(String file, String prefix) throws IOException {
        return Files.readAllLines(Path.of("../packaging/debian", file)).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .findFirst()
                .orElseThrow();
    }

    private String backUp() throws IOException {
        CommandRun run = run(scheduled());
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run.json().text("path");
    }

    private List<S3Object> objects() {
        return bucket.listObjectsV2(list -> list.bucket("cold")).contents();
    }

    private List<String> urls() {
        return objects().stream().map(object -> "s3://cold/" + object.key()).toList();
    }

    private static List<Long> counts(Node node) {
        return IntStream.range(0, POSTS)
                .mapToObj(post -> TestCluster.count(node, "big" + post))
                .toList();
    }

    @Test
    void scheduledBackupIsRestoredIntoAnEmptyCluster() throws Exception {
        Random random = new Random(1);
        for (int batch = 0; batch < 300; batch++) {
            TestCluster.await(IntStream.range(0, 200)
                    .mapToObj(i -> {
                        byte[] user = new byte[93];
                        random.nextBytes(user);
                        return TestCluster.tap(
                                us,
                                "big" + random.nextInt(POSTS),
                                Base64.getEncoder().encodeToString(user),
                                true);
                    })
                    .toList());
        }
        List<Long> counts = counts(us);
        String backup = backUp();
        assertThat(objects()).as("a file has several parts").anyMatch(object -> object.size() > 4 << 20);
        cluster.stop("us");

        assertThat(run("backup verify s3://cold").err()).contains("'likewise backup list s3://cold'");
        assertThat(run("backup list s3://cold").lines())
                .hasSize(2)
                .last()
                .asString()
                .endsWith(backup);
        assertThat(run("backup verify " + backup).out()).isEqualTo(backup + " is intact\n");
        assertThat(run("restore " + backup + " --yes --data " + dir.resolve("us"))
                        .err())
                .contains("holds a node's store");
        try (TestCluster empty = new TestCluster(dir.resolve("new"))) {
            Path data = dir.resolve("new/us");
            CommandRun restore = run("restore " + backup + " --yes --data " + data);
            assertThat(restore.exitCode()).as(restore.toString()).isZero();
            assertThat(data.toFile().list()).containsExactly("db");
            Node restored = empty.start(empty.config("us"));
            Node eu = empty.start(empty.config("eu"));

            assertThat(counts(restored)).isEqualTo(counts).doesNotContain(0L);
            await().untilAsserted(() -> assertThat(counts(eu)).isEqualTo(counts));
            TestCluster.awaitTotals(200, restored, eu);
        }
    }

    @Test
    void failedUploadDeletesNoOlderBackupAndDoesNotLookComplete() throws Exception {
        String good = backUp();
        BackupCommandTest.awaitExpiry(us);
        List<String> before = urls();
        long half = objects().stream().mapToLong(S3Object::size).sum() / 2;

        try (ServerSocket failing = relayThatFailsAfter(half)) {
            CommandRun run = CommandRun.withNodes(
                    (scheduled() + " --s3-region us-east-1 --s3-path-style --s3-endpoint http://127.0.0.1:"
                                    + failing.getLocalPort())
                            .split(" "));
            assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.USAGE);
        }

        assertThat(urls()).containsAll(before);
        assertThat(run("backup verify " + good).exitCode()).isZero();
        String partial = urls().stream()
                .filter(url -> url.endsWith("/SHA256SUMS") && !url.startsWith(good))
                .findAny()
                .orElseThrow()
                .replace("/SHA256SUMS", "");
        assertThat(run("backup verify " + partial).err()).contains("is not a complete backup");
        assertThat(run("restore " + partial + " --yes --data " + dir.resolve("new"))
                        .err())
                .contains("is not a complete backup");
        assertThat(run("backup list s3://cold/backups").lines())
                .satisfiesExactly(
                        headings -> assertThat(headings).startsWith("TIME"),
                        line -> assertThat(line).startsWith("incomplete").endsWith(partial),
                        line -> assertThat(line).contains("us/us-1").endsWith(good));
        await().until(() -> us.view().health().headline().equals("The last backup of us/us-1 failed"));

        String next = backUp();
        assertThat(urls()).isNotEmpty().allMatch(url -> url.startsWith(next + "/"));
    }

    @Test
    void bucketWithObjectLockGetsChecksumsAndKeepsVersions() throws IOException {
        server.withObjectLock();
        String expired = backUp();
        List<String> keys = objects().stream().map(S3Object::key).toList();
        // Amazon S3 rejects an upload without a checksum, but MinIO accepts it.
        assertThat(keys).isNotEmpty().allSatisfy(key -> {
            var head =
                    bucket.headObject(request -> request.bucket("cold").key(key).checksumMode(ChecksumMode.ENABLED));
            assertThat(head.checksumSHA256()).isNotNull();
            assertThat(head.objectLockRetainUntilDate()).isNotNull();
        });
        BackupCommandTest.awaitExpiry(us);

        CommandRun next = run(scheduled().replace(" --json", ""));

        assertThat(next.exitCode()).as(next.toString()).isZero();
        assertThat(next.out() + next.err()).contains("as noncurrent versions: give it a lifecycle rule");
        assertThat(run("backup list s3://cold").out()).contains("us/us-1").doesNotContain(expired);
        assertThat(bucket.listObjectVersions(list -> list.bucket("cold")).deleteMarkers())
                .extracting(marker -> marker.key())
                .containsExactlyInAnyOrderElementsOf(keys);
    }

    /** A failure would make systemd repeat the backup every half hour, into a bucket that deletes nothing. */
    @Test
    void refusedDeletionRaisesAnAlertAndDoesNotFailTheCommand() throws IOException {
        String expired = backUp();
        BackupCommandTest.awaitExpiry(us);

        server.restrictTo("s3:GetObject", "s3:PutObject", "s3:ListBucket");

        CommandRun run = run(scheduled());

        assertThat(run.exitCode()).as(run.toString()).isZero();
        assertThat(run.err()).contains("the new backup is complete, but ", "cannot be deleted", "s3:DeleteObject");
        assertThat(run("backup verify " + expired).exitCode()).isZero();
        assertThat(run("backup verify " + run.json().text("path")).exitCode()).isZero();
        await().until(() -> us.view().health().issues().stream()
                .anyMatch(issue -> issue.alert().equals("LikewiseBackupFailed")));
    }

    @Test
    void damageInTheBucketIsFoundAndNotRestored() throws IOException {
        String backup = backUp();
        List<String> tables = objects().stream()
                .map(S3Object::key)
                .filter(key -> key.endsWith(".sst"))
                .toList();
        bucket.putObject(put -> put.bucket("cold").key(tables.get(0)), RequestBody.fromString("other"));
        bucket.deleteObject(delete -> delete.bucket("cold").key(tables.get(1)));

        CommandRun verify = run("backup verify " + backup);
        assertThat(verify.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(verify.out())
                .contains(tables.get(0) + " does not match its checksum", tables.get(1) + " is missing");
        assertThat(run("restore " + backup + " --yes --data " + dir.resolve("new"))
                        .err())
                .contains("is damaged");
        assertThat(dir.resolve("new/db")).doesNotExist();
        assertThat(dir.resolve("new/restoring.download")).doesNotExist();
    }

    /** Forwards connections to the server, until clients have sent this many bytes in all. */
    private ServerSocket relayThatFailsAfter(long bytes) throws IOException {
        ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        AtomicLong left = new AtomicLong(bytes);
        new Thread(() -> {
                    try {
                        while (true) {
                            Socket client = relay.accept();
                            Socket minio = new Socket(
                                    InetAddress.getLoopbackAddress(),
                                    server.endpoint().getPort());
                            new Thread(() -> forward(client, minio, left)).start();
                            new Thread(() -> forward(minio, client, new AtomicLong(Long.MAX_VALUE))).start();
                        }
                    } catch (IOException closed) {
                        // The test has closed the relay.
                    }
                })
                .start();
        return relay;
    }

    private static void forward(Socket from, Socket to, AtomicLong left) {
        try (from;
                to) {
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[1_024];
            for (int read = from.getInputStream().read(buffer);
                    read > 0 && left.addAndGet(-read) > 0;
                    read = from.getInputStream().read(buffer)) {
                out.write(buffer, 0, read);
            }
        } catch (IOException closed) {
            // The other direction has ended.
        }
    }
}

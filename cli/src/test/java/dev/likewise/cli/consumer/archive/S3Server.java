package dev.likewise.cli.consumer.archive;

import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Prerequisites;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/** MinIO in a process of its own, with the bucket {@code cold}. Meanwhile the AWS SDK of this JVM has its credentials. */
public final class S3Server implements AutoCloseable {
    private static final String USER = "tester";
    private static final String SECRET = "only-for-tests";
    public static final Map<String, String> CREDENTIALS =
            Map.of("AWS_ACCESS_KEY_ID", USER, "AWS_SECRET_ACCESS_KEY", SECRET);

    /** MinIO refuses to listen on the default port of its console, even though that is disabled. */
    private static final int CONSOLE_PORT = 13_333;

    private final Process process;
    private final URI endpoint;

    /** Skips the test if {@code minio} is not installed. */
    public S3Server(Path dir) throws IOException {
        this(dir, Map.of());
    }

    /** @param settings further environment variables */
    public S3Server(Path dir, Map<String, String> settings) throws IOException {
        Path minio = Prerequisites.program("minio", "minio-server from conda-forge");
        int port = FreePorts.next();
        endpoint = URI.create("http://127.0.0.1:" + (port == CONSOLE_PORT ? FreePorts.next() : port));
        Files.createDirectories(dir);
        ProcessBuilder builder = new ProcessBuilder(
                        minio.toString(), "server", "--quiet", "--address", endpoint.getAuthority(), dir + "/data")
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile());
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        dir.toString(),
                        "MINIO_ROOT_USER",
                        USER,
                        "MINIO_ROOT_PASSWORD",
                        SECRET,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off"));
        builder.environment().putAll(settings);
        process = builder.start();
        System.setProperty("aws.accessKeyId", USER);
        System.setProperty("aws.secretAccessKey", SECRET);
        try (S3Client client = client()) {
            await().ignoreExceptions().untilAsserted(client::listBuckets);
            client.createBucket(bucket -> bucket.bucket("cold"));
        } catch (RuntimeException e) {
            close();
            throw new AssertionError("minio did not start: " + Files.readString(dir.resolve("log")), e);
        }
    }

    /** Replaces the empty bucket with one in which nobody can delete a version for a day. */
    public S3Server withObjectLock() {
        try (S3Client client = client()) {
            client.deleteBucket(bucket -> bucket.bucket("cold"));
            client.createBucket(bucket -> bucket.bucket("cold").objectLockEnabledForBucket(true));
            client.putObjectLockConfiguration(put -> put.bucket("cold")
                    .objectLockConfiguration(lock -> lock.objectLockEnabled(ObjectLockEnabled.ENABLED)
                            .rule(rule -> rule.defaultRetention(retention -> retention
                                    .mode(ObjectLockRetentionMode.COMPLIANCE)
                                    .days(1)))));
        }
        return this;
    }

    /** Gives the AWS SDK of this JVM temporary credentials that allow only these actions. */
    public void restrictTo(String... actions) {
        String policy = """
                {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["%s"],"Resource":["arn:aws:s3:::*"]}]}
                """.formatted(String.join("\",\"", actions));
        try (StsClient sts = StsClient.builder()
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .build()) {
            Credentials temporary = sts.assumeRole(role -> role.policy(policy)).credentials();
            System.setProperty("aws.accessKeyId", temporary.accessKeyId());
            System.setProperty("aws.secretAccessKey", temporary.secretAccessKey());
            System.setProperty("aws.sessionToken", temporary.sessionToken());
        }
    }

    /** Returns a new client, which the caller must close. */
    public S3Client client() {
        return S3Client.builder()
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .build();
    }

    public URI endpoint() {
        return endpoint;
    }

    /** The options with which a command reaches this server. */
    public List<String> options() {
        return List.of("--s3-endpoint", endpoint.toString(), "--s3-region", "us-east-1", "--s3-path-style");
    }

    @Override
    public void close() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        System.clearProperty("aws.sessionToken");
        process.destroyForcibly().onExit().join();
    }
}

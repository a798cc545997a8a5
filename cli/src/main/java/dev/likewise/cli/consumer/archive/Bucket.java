package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.client.HttpProxy;
import dev.likewise.cli.client.Trust;
import dev.likewise.common.ConnectionFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Storage in an S3 or S3-compatible bucket. The server must support {@code If-None-Match}. */
final class Bucket implements ArchiveStorage {
    private static final int PRECONDITION_FAILED = 412;
    /** The limit of S3 for one request. */
    private static final int DELETES_MAX = 1_000;
    /** A server that stops reading would otherwise block an upload forever. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(5);

    private final S3Client client;
    private final String bucket;
    private final String prefix;
    private final Server server;

    /**
     * How to reach the bucket.
     *
     * @param endpoint empty for Amazon S3
     * @param region if empty, the SDK looks for one, as it does for the credentials
     */
    record Server(
            Optional<URI> endpoint,
            Optional<String> region,
            boolean pathStyle,
            Trust trust,
            Optional<HttpProxy> proxy) {}

    /** @param prefix empty, or with a slash at its end */
    Bucket(String bucket, String prefix, Server server) throws IOException {
        this.bucket = bucket;
        this.prefix = prefix;
        this.server = server;
        // The SDK's own option only adds a header to each request, and a tunnel is opened before that is sent.
        server.proxy().ifPresent(HttpProxy::enableAuthentication);
        ProxyConfiguration.Builder proxy = ProxyConfiguration.builder().useEnvironmentVariablesValues(false);
        server.proxy().ifPresent(chosen -> proxy.endpoint(URI.create("http://" + chosen)));
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .tlsTrustManagersProvider(server.trust()::managers)
                        .proxyConfiguration(proxy.build()))
                .overrideConfiguration(calls -> calls.apiCallAttemptTimeout(ATTEMPT_TIMEOUT))
                .forcePathStyle(server.pathStyle())
                // Many servers lack the newer checksums of S3. Archives and backups have their own.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create());
        server.endpoint().ifPresent(builder::endpointOverride);
        server.region().map(Region::of).ifPresent(builder::region);
        client = call(builder::build);
    }

    @Override
    public boolean create(String name, Supplier<InputStream> content, long bytes) throws IOException {
        // A large file gets another second for each MiB.
        Duration timeout = ATTEMPT_TIMEOUT.plusSeconds(bytes >> 20);
        return call(() -> {
            try {
                client.putObject(
                        put -> put.bucket(bucket)
                                .key(prefix + name)
                                .ifNoneMatch("*")
                                .overrideConfiguration(call -> call.apiCallAttemptTimeout(timeout)),
                        RequestBody.fromContentProvider(content::get, bytes, "application/octet-stream"));
                return true;
            } catch (S3Exception e) {
                if (e.statusCode() == PRECONDITION_FAILED) {
                    return false;
                }
                throw e;
            }
        });
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        return call(() -> {
            try {
                return Optional.of(
                        client.getObjectAsBytes(get -> get.bucket(bucket).key(prefix + name))
                                .asByteArrayUnsafe());
            } catch (NoSuchKeyException missing) {
                return Optional.empty();
            }
        });
    }

    @Override
    public Optional<InputStream> open(String name) throws IOException {
        return call(() -> {
            try {
                return Optional.of(client.getObject(get -> get.bucket(bucket).key(prefix + name)));
            } catch (NoSuchKeyException missing) {
                return Optional.empty();
            }
        });
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return call(() -> client
                .listObjectsV2Paginator(
                        list -> list.bucket(bucket).prefix(folder.isEmpty() ? prefix : prefix + folder + "/"))
                .contents()
                .stream()
                .map(object -> object.key().substring(prefix.length()))
                .toList());
    }

    @Override
    public List<String> topLevel() throws IOException {
        ListObjectsV2Response page = call(() ->
                client.listObjectsV2(list -> list.bucket(bucket).prefix(prefix).delimiter("/")));
        return Stream.concat(
                        page.contents().stream().map(S3Object::key),
                        page.commonPrefixes().stream().map(CommonPrefix::prefix))
                .map(key -> key.substring(prefix.length()))
                // Web consoles create a folder as an empty object with the folder's name.
                .filter(name -> !name.isEmpty())
                .toList();
    }

    @Override
    public void delete(List<String> names) throws IOException {
        for (int from = 0; from < names.size(); from += DELETES_MAX) {
            List<ObjectIdentifier> some = names.subList(from, Math.min(names.size(), from + DELETES_MAX)).stream()
                    .map(name -> ObjectIdentifier.builder().key(prefix + name).build())
                    .toList();
            List<S3Error> errors = call(() -> client.deleteObjects(request -> request.bucket(bucket)
                            .delete(delete -> delete.objects(some).quiet(true)))
                    .errors());
            if (!errors.isEmpty()) {
                throw new IOException(errors.get(0).key() + ": " + errors.get(0).message());
            }
        }
    }

    /** @throws IOException with the cause and the remedy as its message */
    private <T> T call(Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (S3Exception e) {
            throw new IOException(explain(e), e);
        } catch (SdkException | UncheckedIOException e) {
            throw new IOException(explainClientError(e), e);
        }
    }

    private String explain(S3Exception e) {
        AwsErrorDetails details = e.awsErrorDetails();
        String code = Objects.requireNonNullElse(details.errorCode(), "");
        String message = Objects.requireNonNullElse(details.errorMessage(), "");
        String region = details.sdkHttpResponse()
                .firstMatchingHeader("x-amz-bucket-region")
                .orElse("REGION");
        String remedy = switch (code) {
            case "PermanentRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion" -> "the bucket is in another region, so specify --s3-region " + region;
            case "NoSuchBucket" -> "create the bucket " + bucket + ", or correct its name";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
                "check the AWS credentials";
            case "RequestTimeTooSkewed" -> "correct this machine's clock";
            case "AccessDenied" ->
                "the credentials need s3:GetObject and s3:ListBucket, and for writing s3:PutObject and"
                        + " s3:DeleteObject";
            default -> e.statusCode() >= 500 ? "check the server's status" : "check the --s3 options and any proxy";
        };
        return "the server responded with status " + e.statusCode()
                + (code.isEmpty() ? "" : " (" + code + ": " + message + ")") + ": " + remedy;
    }

    private String explainClientError(RuntimeException e) {
        // The SDK lists every place where it has looked, in several hundred words.
        String message = String.valueOf(e.getMessage());
        if (message.startsWith("Unable to load credentials")) {
            return "no AWS credentials were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a profile";
        }
        if (message.startsWith("Unable to load region")) {
            return "no region is configured: specify --s3-region";
        }
        boolean hostHasBucket = server.endpoint().isPresent() && !server.pathStyle();
        ConnectionFailure.Kind kind = ConnectionFailure.of(e).kind();
        boolean nameFailed = kind == ConnectionFailure.Kind.DNS || kind == ConnectionFailure.Kind.HOST_NAME;
        return HttpProxy.explain(e, server.endpoint().map(URI::toString).orElse("Amazon S3"), server.proxy())
                + (hostHasBucket && nameFailed
                        ? ", or specify --s3-path-style, as the bucket is part of the host name"
                        : "");
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }
}

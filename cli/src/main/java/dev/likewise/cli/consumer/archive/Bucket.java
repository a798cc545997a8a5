package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.client.Trust;
import dev.likewise.common.ConnectionFailure;
import dev.likewise.common.HttpProxy;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.DateUtils;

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
    private final AwsRole role;
    private volatile boolean keptVersions;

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

    /**
     * @param prefix empty, or with a slash at its end
     * @param environment selects the proxy for the token service
     */
    Bucket(String bucket, String prefix, Server server, Map<String, String> environment) throws IOException {
        this.bucket = bucket;
        this.prefix = prefix;
        this.server = server;
        role = new AwsRole(server, environment);
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(http(server.trust(), server.proxy()))
                .overrideConfiguration(calls -> calls.apiCallAttemptTimeout(ATTEMPT_TIMEOUT))
                .forcePathStyle(server.pathStyle())
                // Many servers lack the SDK's checksums, which follow the content. Each upload has one in a header
                // instead, because a bucket with Object Lock accepts none without.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create());
        server.endpoint().ifPresent(builder::endpointOverride);
        server.region().map(Region::of).ifPresent(builder::region);
        role.credentials().ifPresent(builder::credentialsProvider);
        client = call(builder::build);
    }

    static UrlConnectionHttpClient.Builder http(Trust trust, Optional<HttpProxy> chosen) {
        // The SDK's own option only adds a header to each request, and a tunnel is opened before that is sent.
        chosen.ifPresent(HttpProxy::enableAuthentication);
        ProxyConfiguration.Builder proxy = ProxyConfiguration.builder().useEnvironmentVariablesValues(false);
        chosen.ifPresent(address -> proxy.endpoint(URI.create("http://" + address)));
        return UrlConnectionHttpClient.builder()
                .tlsTrustManagersProvider(trust::managers)
                .proxyConfiguration(proxy.build());
    }

    @Override
    public boolean create(String name, Supplier<InputStream> content, long bytes, String sha256) throws IOException {
        // A large file gets another second for each MiB.
        Duration timeout = ATTEMPT_TIMEOUT.plusSeconds(bytes >> 20);
        String checksum = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(sha256));
        return call(() -> {
            try {
                client.putObject(
                        put -> put.bucket(bucket)
                                .key(prefix + name)
                                .ifNoneMatch("*")
                                // With the request's own fields, the SDK announces a trailer that it does not send.
                                .overrideConfiguration(call -> call.apiCallAttemptTimeout(timeout)
                                        .putHeader("x-amz-sdk-checksum-algorithm", "SHA256")
                                        .putHeader("x-amz-checksum-sha256", checksum)),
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
    public Map<String, Long> sizes(String folder) throws IOException {
        return call(() -> client
                .listObjectsV2Paginator(
                        list -> list.bucket(bucket).prefix(folder.isEmpty() ? prefix : prefix + folder + "/"))
                .contents()
                .stream()
                .collect(Collectors.toMap(object -> object.key().substring(prefix.length()), S3Object::size)));
    }

    @Override
    public Instant now() throws IOException {
        return call(() -> client.listObjectsV2(
                        list -> list.bucket(bucket).prefix(prefix).maxKeys(1)))
                .sdkHttpResponse()
                .firstMatchingHeader("Date")
                .map(DateUtils::parseRfc822Date)
                .orElseGet(Instant::now);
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
            DeleteObjectsResponse response = call(() ->
                    client.deleteObjects(request -> request.bucket(bucket).delete(delete -> delete.objects(some))));
            if (response.deleted().stream().anyMatch(file -> Boolean.TRUE.equals(file.deleteMarker()))) {
                keptVersions = true;
            }
            if (!response.errors().isEmpty()) {
                S3Error first = response.errors().get(0);
                throw new IOException(first.key() + ": " + first.message()
                        + " (expected: the permission s3:DeleteObject, and no lock on the file)");
            }
        }
    }

    @Override
    public boolean hasKeptVersions() {
        return keptVersions;
    }

    /** @throws IOException with the cause and the remedy as its message */
    private <T> T call(Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (S3Exception e) {
            throw new IOException(explain(e), e);
        } catch (AwsRole.NotAssumedException e) {
            throw new IOException(e.getMessage(), e);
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
            case "BadDigest", "XAmzContentChecksumMismatch" ->
                "the file was damaged on its way, so try again, and check the node's disk and the network";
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
        role.close();
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }
}

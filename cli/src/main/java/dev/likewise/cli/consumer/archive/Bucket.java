package dev.likewise.cli.consumer.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A target in a bucket of S3, or of a server that speaks its protocol. The server must know {@code If-None-Match}. */
final class Bucket implements Target {
    private static final int PRECONDITION_FAILED = 412;
    /** The limit of S3 for one request. */
    private static final int DELETES_MAX = 1_000;
    /** A server that stops reading would otherwise block an upload for ever. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(5);

    private final S3Client client;
    private final String bucket;
    private final String prefix;

    /**
     * @param prefix empty, or with a slash at its end
     * @param region if empty, the SDK looks for one, as it does for the credentials
     */
    Bucket(String bucket, String prefix, Optional<URI> endpoint, Optional<String> region, boolean pathStyle)
            throws IOException {
        this.bucket = bucket;
        this.prefix = prefix;
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .overrideConfiguration(calls -> calls.apiCallAttemptTimeout(ATTEMPT_TIMEOUT))
                .forcePathStyle(pathStyle)
                // Many servers lack the newer checksums of S3. The archive has its own.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create());
        endpoint.ifPresent(builder::endpointOverride);
        region.map(Region::of).ifPresent(builder::region);
        client = call(builder::build);
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        return call(() -> {
            try {
                client.putObject(
                        put -> put.bucket(bucket).key(prefix + name).ifNoneMatch("*"), RequestBody.fromBytes(bytes));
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
    public List<String> list(String folder) throws IOException {
        return call(() ->
                client
                        .listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix + folder + "/"))
                        .contents()
                        .stream()
                        .map(object -> object.key().substring(prefix.length()))
                        .toList());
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

    private static <T> T call(Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (SdkException | UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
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

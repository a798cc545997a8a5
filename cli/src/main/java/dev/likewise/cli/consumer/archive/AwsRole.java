package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.shell.Failure;
import dev.likewise.common.HttpProxy;
import dev.likewise.common.HttpUrl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * The role that a web identity token or the AWS profile names, if any. The SDK assumes it and renews its credentials.
 *
 * <p>Left to itself, the SDK would call the token service (STS) without the command's authorities, proxy and region,
 * and after a failure it would silently try the machine's own credentials. Only system properties configure that
 * client, so a process can have one role at a time.
 */
public final class AwsRole implements AutoCloseable {
    private static final String ENDPOINT = "AWS_ENDPOINT_URL_STS";
    private static volatile Supplier<SdkHttpClient.Builder<?>> http;

    /** The system properties that {@link #close} removes. */
    private final Properties added = new Properties();

    private final Bucket.Server server;
    private final Map<String, String> environment;

    /** The SDK creates its HTTP client for the token service through this class. */
    public static final class Http implements SdkHttpService {
        @Override
        public SdkHttpClient.Builder<?> createHttpClientBuilder() {
            return http.get();
        }
    }

    /** Its message has the cause and the remedy. */
    static final class NotAssumedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotAssumedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    AwsRole(Bucket.Server server, Map<String, String> environment) {
        this.server = server;
        this.environment = environment;
    }

    /** Empty if there is no role, or if an access key takes precedence as it does in the SDK. */
    Optional<AwsCredentialsProvider> credentials() {
        if (SdkSystemSetting.AWS_ACCESS_KEY_ID
                .getStringValue()
                .filter(key -> !key.isBlank())
                .isPresent()) {
            return Optional.empty();
        }
        if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE
                .getStringValue()
                .filter(file -> !file.isBlank())
                .isPresent()) {
            return Optional.of(assume(
                    WebIdentityTokenFileCredentialsProvider::create, "AWS_ROLE_ARN, AWS_WEB_IDENTITY_TOKEN_FILE"));
        }
        String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
        return ProfileFile.defaultProfileFile()
                .profile(name)
                .flatMap(profile -> profile.property(ProfileProperty.ROLE_ARN))
                .map(arn -> assume(ProfileCredentialsProvider::create, "the AWS profile '" + name + "'"));
    }

    private AwsCredentialsProvider assume(Supplier<AwsCredentialsProvider> source, String settings) {
        URI service = tokenService();
        Optional<HttpProxy> proxy = HttpProxy.forServer(service, environment, Failure::usage);
        http = () -> Bucket.http(server.trust(), proxy);
        added.put(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), Http.class.getName());
        // Without a region, the SDK would send the token to Amazon even if another endpoint is set.
        if (SdkSystemSetting.AWS_REGION.getStringValue().isEmpty()) {
            server.region().ifPresent(region -> added.put(SdkSystemSetting.AWS_REGION.property(), region));
        }
        System.getProperties().putAll(added);
        AwsCredentialsProvider provider = source.get();
        return () -> resolve(provider, settings, service, proxy);
    }

    private URI tokenService() {
        String url = environment.getOrDefault(
                ENDPOINT, environment.getOrDefault("AWS_ENDPOINT_URL", "https://sts.amazonaws.com"));
        try {
            return HttpUrl.forLibrary(url, HttpUrl.EXPECTED);
        } catch (IllegalArgumentException e) {
            throw Failure.usage(ENDPOINT + ": '" + url + "' (expected: " + e.getMessage() + ")");
        }
    }

    private AwsCredentials resolve(
            AwsCredentialsProvider provider, String settings, URI service, Optional<HttpProxy> proxy) {
        try {
            return provider.resolveCredentials();
        } catch (RuntimeException e) {
            boolean unreachable = e instanceof SdkClientException
                    && (e.getCause() instanceof IOException || e.getCause() instanceof UncheckedIOException);
            String reason = e instanceof AwsServiceException rejected
                    ? Objects.requireNonNullElse(
                            rejected.awsErrorDetails().errorMessage(), "status " + rejected.statusCode())
                    : e.getMessage();
            throw new NotAssumedException(
                    "the role could not be assumed"
                            + (unreachable
                                    ? ": " + HttpProxy.explain(e, service.toString(), proxy)
                                    : " (" + reason + "): check " + settings + " and the role's trust policy")
                            + (server.endpoint().isPresent() && !environment.containsKey(ENDPOINT)
                                    ? "; for a token service other than Amazon's, set " + ENDPOINT
                                    : ""),
                    e);
        }
    }

    @Override
    public void close() {
        added.keySet().forEach(System.getProperties()::remove);
    }
}

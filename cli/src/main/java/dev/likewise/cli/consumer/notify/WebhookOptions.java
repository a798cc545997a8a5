package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.HttpProxy;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import dev.likewise.common.HttpUrl;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of {@code notify} for a webhook. Any of their values may be a secret, so no error message repeats one. */
final class WebhookOptions {
    private static final Pattern RESERVED = Pattern.compile("(?i)content-type|webhook-(id|timestamp|signature)");
    /** By default the JDK sends no Basic credentials to a proxy for a tunnel. */
    private static final String DISABLED_FOR_TUNNELS = "jdk.http.auth.tunneling.disabledSchemes";

    @Option(
            names = "--webhook",
            paramLabel = "URL",
            description = "Post each message to this URL. HTTPS_PROXY, HTTP_PROXY and NO_PROXY apply.")
    String url;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "The webhook's secret: whsec_ and base64. With several lines, each secret signs.")
    Path secretFile;

    @Option(
            names = "--webhook-header",
            paramLabel = "HEADER",
            description = "An extra request header, as 'Name: value'; repeatable. Other users of this machine can"
                    + " read it, so put secrets into --webhook-headers-file.")
    List<String> headers = new ArrayList<>();

    @Option(
            names = "--webhook-headers-file",
            paramLabel = "FILE",
            description = "A file with extra request headers, one 'Name: value' on each line.")
    Path headersFile;

    @Option(
            names = "--webhook-basic-auth-file",
            paramLabel = "FILE",
            description = "A file with USER:PASSWORD for HTTP basic authentication.")
    Path basicAuthFile;

    boolean isGiven() {
        return url != null || secretFile != null;
    }

    /**
     * Reads the files, and starts a webhook that the caller must close.
     *
     * @throws Failure if an option or a file is unusable
     */
    Webhook open(Trust trust, Map<String, String> environment, InstantSource clock, Duration firstPause) {
        if (url == null || secretFile == null) {
            throw Failure.usage("--webhook and --secret-file must be used together");
        }
        URI given = parseUrl();
        Optional<HttpProxy> proxy = HttpProxy.forServer(given, environment);
        Optional<String> proxyCredentials = proxy.flatMap(HttpProxy::credentials);
        if (proxyCredentials.isPresent() && System.getProperty(DISABLED_FOR_TUNNELS) == null) {
            // Before the first use of any class of the HTTP client, which reads the property only then.
            System.setProperty(DISABLED_FOR_TUNNELS, "");
        }
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(given.toString().replaceFirst("://[^/?#]*@", "://")));
        headers.forEach(header -> add(request, "--webhook-header", header));
        if (headersFile != null) {
            ClientCommand.readValues("--webhook-headers-file", headersFile)
                    .forEach(header -> add(request, "--webhook-headers-file", header));
        }
        Optional.ofNullable(given.getUserInfo()).ifPresent(user -> request.header("Authorization", basic(user)));
        if (basicAuthFile != null) {
            request.header("Authorization", basic(basicAuth()));
        }
        HttpHeaders added = request.build().headers();
        if (added.allValues("Authorization").size() > 1) {
            throw Failure.usage("the webhook has several credentials: specify them once, in the URL, in"
                    + " --webhook-basic-auth-file or as an Authorization header");
        }
        if (added.firstValue("User-Agent").isEmpty()) {
            request.header("User-Agent", "likewise");
        }
        proxyCredentials.ifPresent(credentials -> request.setHeader("Proxy-Authorization", basic(credentials)));
        return new Webhook(
                new Webhook.Endpoint(request, trust.withPublicAuthorities(), proxy),
                Webhook.secrets(secretFile),
                clock,
                firstPause);
    }

    private URI parseUrl() {
        try {
            return HttpUrl.forLibrary(url, "https://HOST/PATH or http://HOST/PATH");
        } catch (IllegalArgumentException e) {
            throw Failure.usage("--webhook: invalid (expected: " + e.getMessage() + ")");
        }
    }

    private static void add(HttpRequest.Builder request, String option, String header) {
        String[] parts = header.split(":", 2);
        try {
            if (parts.length == 2 && !RESERVED.matcher(parts[0].strip()).matches()) {
                request.header(parts[0].strip(), parts[1].strip());
                return;
            }
        } catch (IllegalArgumentException e) {
            // Its message has the header's value.
        }
        throw Failure.usage(option + ": invalid header (expected: 'Name: value' in ASCII, and not a header"
                + " that the command sets itself, such as Host, Content-Type or webhook-id)");
    }

    private String basicAuth() {
        List<String> lines = ClientCommand.readValues("--webhook-basic-auth-file", basicAuthFile);
        if (lines.size() != 1 || !lines.get(0).contains(":")) {
            throw Failure.usage("--webhook-basic-auth-file: " + basicAuthFile
                    + " does not hold credentials (expected: one line, USER:PASSWORD)");
        }
        return lines.get(0);
    }

    private static String basic(String credentials) {
        String pair = credentials.contains(":") ? credentials : credentials + ":";
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    }
}

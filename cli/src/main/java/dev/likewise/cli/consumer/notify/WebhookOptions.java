package dev.likewise.cli.consumer.notify;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import dev.likewise.common.HttpProxy;
import dev.likewise.common.HttpUrl;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of {@code notify} for a webhook. Any of their values may be a secret, so no error message repeats one. */
final class WebhookOptions {
    private static final Pattern RESERVED = Pattern.compile("(?i)content-type|webhook-(id|timestamp|signature)");

    @Option(
            names = "--webhook",
            required = true,
            paramLabel = "URL",
            description = "Post each message to this URL. HTTPS_PROXY, HTTP_PROXY and NO_PROXY apply.")
    String url;

    @Option(
            names = "--secret-file",
            required = true,
            paramLabel = "FILE",
            description = "The webhook's secret: whsec_ and base64. With several lines, each secret signs.")
    Path secretFile;

    @Option(
            names = "--webhook-headers-file",
            paramLabel = "FILE",
            description = "A file with extra request headers, such as Authorization, one 'Name: value' on each line.")
    Path headersFile;

    /**
     * Reads the files, and starts a webhook that the caller must close.
     *
     * @throws Failure if an option or a file is unusable
     */
    Webhook open(Trust trust, Map<String, String> environment, InstantSource clock, Duration firstPause) {
        URI receiver = parseUrl();
        if (receiver.getUserInfo() != null) {
            throw Failure.usage("--webhook: contains credentials, which other users of this machine can read: put an"
                    + " Authorization header into --webhook-headers-file");
        }
        Optional<HttpProxy> proxy = HttpProxy.forServer(receiver, environment, Failure::usage);
        proxy.ifPresent(HttpProxy::enableAuthentication);
        HttpRequest.Builder request = HttpRequest.newBuilder(receiver);
        if (headersFile != null) {
            ClientCommand.readValues("--webhook-headers-file", headersFile).forEach(header -> add(request, header));
        }
        if (request.build().headers().firstValue("User-Agent").isEmpty()) {
            request.header("User-Agent", "likewise");
        }
        proxy.ifPresent(chosen -> chosen.headers().forEach(request::setHeader));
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

    private static void add(HttpRequest.Builder request, String header) {
        String[] parts = header.split(":", 2);
        try {
            if (parts.length == 2 && !RESERVED.matcher(parts[0].strip()).matches()) {
                request.header(parts[0].strip(), parts[1].strip());
                return;
            }
        } catch (IllegalArgumentException e) {
            // Its message has the header's value.
        }
        throw Failure.usage("--webhook-headers-file: invalid header (expected: 'Name: value' in ASCII, and not a header"
                + " that the command sets itself, such as Host, Content-Type or webhook-id)");
    }
}

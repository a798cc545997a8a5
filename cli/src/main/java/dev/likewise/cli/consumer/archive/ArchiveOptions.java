package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import dev.likewise.common.HttpProxy;
import dev.likewise.common.HttpUrl;
import dev.likewise.common.Units;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options for accessing an archive or backups. */
public final class ArchiveOptions {
    private static final Pattern BUCKET = Pattern.compile("s3://([^/]+)/*(.*?)/*");

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "The address of an S3 server other than Amazon's.")
    String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "REGION",
            description = "The bucket's region. Default: AWS_REGION, or the AWS profile.")
    String region;

    @Option(
            names = "--s3-path-style",
            description = "Name the bucket in the path of each request, not in the host name.")
    boolean pathStyle;

    /** The names of these options, which only apply to a bucket. */
    public static String[] names() {
        return new String[] {"--s3-endpoint", "--s3-region", "--s3-path-style"};
    }

    /** Returns a warning for a {@code --keep} that is probably a typing mistake, such as 7s for 7d. */
    public static Optional<String> keepWarning(Duration keep) {
        return keep.toHours() > 0
                ? Optional.empty()
                : Optional.of("--keep " + Units.PERIOD.format(keep.toMillis())
                        + " keeps little more than the newest copy: for days, write for example 7d");
    }

    /** Whether a name is that of a bucket or a directory, and not of a file. */
    public static boolean isArchive(String location) {
        return location.startsWith("s3://") || Files.isDirectory(Path.of(location));
    }

    /**
     * Opens a directory or a bucket without accessing it. The caller must close the target.
     *
     * @param what {@code archive} or {@code backup location}, for error messages
     * @param environment selects a proxy
     * @throws Failure if the location or the options are unusable
     */
    public ArchiveStorage open(String what, String location, Trust trust, Map<String, String> environment) {
        Matcher bucket = BUCKET.matcher(location);
        if (!bucket.matches()) {
            if (location.isEmpty() || location.contains("://") || location.regionMatches(true, 0, "s3:", 0, 3)) {
                throw Failure.usage(what + ": '" + location + "' (expected: a directory, or s3://BUCKET/PREFIX)");
            }
            return new Directory(Path.of(location));
        }
        URI server = endpoint != null
                ? parseEndpoint()
                : URI.create("https://s3." + (region != null && region.matches("[a-z0-9-]+") ? region + "." : "")
                        + "amazonaws.com");
        try {
            return new Bucket(
                    bucket.group(1),
                    bucket.group(2).isEmpty() ? "" : bucket.group(2) + "/",
                    new Bucket.Server(
                            endpoint != null ? Optional.of(server) : Optional.empty(),
                            Optional.ofNullable(region),
                            pathStyle,
                            trust.withPublicAuthorities(),
                            HttpProxy.forServer(server, environment, Failure::usage)),
                    environment);
        } catch (IOException e) {
            throw unusable(what, location, e);
        }
    }

    private URI parseEndpoint() {
        try {
            return HttpUrl.forLibrary(endpoint, HttpUrl.EXPECTED);
        } catch (IllegalArgumentException e) {
            throw Failure.usage("--s3-endpoint: '" + endpoint + "' (expected: " + e.getMessage() + ")");
        }
    }

    /**
     * Returns the failure for a command that cannot access a location. A bucket's exceptions include their own remedy.
     */
    public static Failure unusable(String what, String location, IOException e) {
        return Failure.usage(
                "cannot use the " + what + " " + location
                        + (location.startsWith("s3://")
                                ? ": " + e.getMessage()
                                : " (" + Failure.fileReason(e) + "): check its name and its permissions"),
                e);
    }
}

package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.base.DurationConverter.LongPeriod;
import dev.likewise.cli.consumer.ConsumerCommand;
import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.shell.Failure;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise archive}. */
@Command(
        name = "archive",
        description = {
            "Writes exports and all changes as compressed files into a directory or an S3 bucket, until it is stopped."
                    + " 'likewise import' rebuilds a cluster from them.",
            "It needs the scope events:everything and no disk of its own, and may be killed at any time. The AWS SDK finds the credentials, for"
                    + " instance in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY."
        },
        footer = {
            "",
            "Examples:",
            "  likewise archive --to /mnt/cold/likes",
            "  likewise archive --to s3://cold/likes --s3-region eu-west-1 --keep 30d",
            "  likewise archive --to s3://cold/likes --s3-endpoint http://127.0.0.1:9000 --s3-path-style"
        })
public final class ArchiveCommand extends ConsumerCommand {
    @Option(
            names = "--to",
            required = true,
            paramLabel = "LOCATION",
            description = "A directory, or s3://BUCKET/PREFIX. It must be empty, or an archive of this cluster.")
    String to;

    @Option(
            names = "--flush-every",
            paramLabel = "TIME",
            defaultValue = "1m",
            description = "How long changes are buffered before they are written (default: 1m).")
    Duration flushEvery;

    @Option(
            names = "--export-every",
            paramLabel = "TIME",
            defaultValue = "1d",
            converter = LongPeriod.class,
            description = "The time between two exports (default: 1d).")
    Duration exportEvery;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            defaultValue = "7d",
            converter = LongPeriod.class,
            description =
                    "How far back a rebuild can go. A lower value does not shorten the life of files that are already"
                            + " written (default: 7d).")
    Duration keep;

    @Mixin
    ArchiveOptions options = new ArchiveOptions();

    @Override
    protected void consume(Follower follower, MeterRegistry meters) {
        if (flushEvery.isZero() || exportEvery.compareTo(flushEvery) < 0) {
            throw Failure.usage("--flush-every: out of range (expected: more than 0, and at most --export-every)");
        }
        rejectUnless(to.startsWith("s3://"), "without an s3:// archive", ArchiveOptions.names());
        ArchiveOptions.keepWarning(keep).ifPresent(LoggerFactory.getLogger(ArchiveCommand.class)::warn);
        Archiver.Schedule schedule = new Archiver.Schedule(flushEvery, exportEvery, keep);
        try (ArchiveStorage target = options.open("archive", to, trust(), shell.environment())) {
            new Archiver(new Archive(target), schedule, follower, Clock.systemUTC(), shell.time(), meters).run();
        } catch (IOException e) {
            throw ArchiveOptions.unusable("archive", to, e);
        } catch (Archive.DamagedArchiveException e) {
            throw new Failure(e.exitCode(), e.getMessage() + ": delete it to fall back to the previous commit", e);
        }
    }
}

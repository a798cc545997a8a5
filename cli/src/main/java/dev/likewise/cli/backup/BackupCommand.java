package dev.likewise.cli.backup;

import dev.likewise.cli.backup.StoredBackup.State;
import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.base.DurationConverter.LongPeriod;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.consumer.archive.ArchiveOptions;
import dev.likewise.cli.consumer.archive.ArchiveStorage;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.Backup;
import dev.likewise.client.Admin.BackupFile;
import dev.likewise.client.Admin.NodeStatus;
import dev.likewise.client.AdminClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise backup}. */
@Command(
        name = "backup",
        description = {
            "Copies a running node's store through its admin port into a directory or an S3 bucket. The copy includes"
                    + " all taps acknowledged so far, and is the input of 'likewise restore'. It is read back before it"
                    + " counts as a success. If the node has generated a visitor.key, the backup includes that secret.",
            "Given several nodes of one cell, it backs up the first that is able to, and reports the backup to all."
        },
        footer = {
            "",
            "Examples:",
            "  likewise backup --to s3://cold/backups --keep 7d --yes",
            "  likewise backup --name before-upgrade --to /var/backups --admin http://127.0.0.1:7081",
            "  likewise backup list /var/backups",
            "  likewise backup verify /var/backups/before-upgrade"
        })
public final class BackupCommand extends ClientCommand {
    /** How error messages call a directory or bucket with backups. */
    public static final String LOCATION = "backup location";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,254}");
    private static final Duration PREPARATION_TIMEOUT = Duration.ofDays(1);

    private static final Duration BUSY_PAUSE = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "A new name for a backup that never expires: letters, digits, '.', '_' and '-'."
                    + " Default: CLUSTER[.CELL].REGION.CLUSTER_ID/TIME-NODE.")
    String name;

    @Option(
            names = "--to",
            paramLabel = "LOCATION",
            description = "A directory on this machine, or s3://BUCKET/PREFIX.")
    String to;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            converter = LongPeriod.class,
            description = "Let this backup expire after this time, for example 7d. Once it is complete, delete those of"
                    + " the same cluster, cell and region whose own expiry has passed. Default: it never expires, and"
                    + " nothing is deleted.")
    Duration keep;

    @Mixin
    ArchiveOptions s3 = new ArchiveOptions();

    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    private record Source(AdminClient client, NodeStatus status) {
        /** Whether a backup of this node also protects the other one, which is otherwise left to raise its alert. */
        boolean hasWritesOf(Source other) {
            return equals(other)
                    || !status.lacksWrites()
                    || status.siblings().stream()
                            .anyMatch(sibling -> sibling.replica().equals(other.status.replica()));
        }

        /**
         * Returns the folder of the backups that retention compares. It has the cluster's id, so that a cluster that has
         * started again empty, or from a backup, does not replace the backups of its predecessor.
         */
        String series(String clusterId) {
            return checked(status.cluster()
                    + status.cell().map(cell -> "." + cell).orElse("") + "." + status.region() + "." + clusterId);
        }
    }

    private record Preview(String replica, String to, List<String> expired, boolean dryRun) {}

    private record Made(
            String replica,
            String at,
            long bytes,
            String path,
            Optional<Instant> expires,
            List<String> deleted,
            List<String> notDeleted) {}

    @Override
    protected int run(Output output) {
        // The parser would also demand a required option before the subcommand.
        if (to == null) {
            throw Failure.usage("--to is missing (expected: a directory, or s3://BUCKET/PREFIX)");
        }
        Optional.ofNullable(name).ifPresent(BackupCommand::checked);
        rejectUnless(name == null, "on a backup with a --name, which never expires", "--keep");
        rejectUnless(to.startsWith("s3://"), "without an s3:// location", ArchiveOptions.names());
        Optional.ofNullable(keep).flatMap(ArchiveOptions::keepWarning).ifPresent(output::warning);
        List<Source> sources = reachableNodes(output);
        try (ArchiveStorage storage = s3.open(LOCATION, to, trust(), shell.environment())) {
            BackupLocation location = new BackupLocation(storage);
            Source first = sources.get(0);
            String description = "would back up the store of " + first.status.replica() + " to " + Text.printable(to);
            if (confirmation.isDryRun()) {
                List<String> expired = expired(
                        location, first, first.series(first.status.clusterId().orElse("")), Instant.now(), output);
                output.result(
                        new Preview(first.status.replica(), to, expired, true),
                        description + ", and delete " + Text.count(expired.size(), "expired backup") + ".");
            } else {
                confirmation.require(
                        shell,
                        description + (keep == null ? "." : ", and delete expired backups."),
                        "yes",
                        "nothing was backed up");
                backUp(sources, location, output);
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw ArchiveOptions.unusable(LOCATION, to, e);
        }
    }

    private static String checked(String name) {
        if (!NAME.matcher(name).matches()) {
            throw Failure.usage("--name: '" + Text.printable(name) + "' (expected: letters, digits, '.', '_' and '-',"
                    + " the first a letter or digit; --to specifies the directory)");
        }
        return name;
    }

    private List<Source> reachableNodes(Output output) {
        List<Source> sources = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        for (AdminClient node : admins.clients()) {
            try {
                sources.add(new Source(node, node.status().value()));
            } catch (Failure e) {
                failures.add(e);
            }
        }
        if (sources.isEmpty()) {
            throw Unreachable.all(failures);
        }
        failures.forEach(failure -> output.warning(failure.getMessage()));
        if (sources.stream()
                        .flatMap(node -> node.status.clusterId().stream())
                        .distinct()
                        .count()
                > 1) {
            throw Failure.usage("--admin: the nodes are in different clusters or cells (expected: nodes of one; back up"
                    + " each cell with a command of its own)");
        }
        return sources;
    }

    private void backUp(List<Source> sources, BackupLocation location, Output output) throws IOException {
        for (int i = 0; ; i++) {
            Backup backup;
            try {
                backup = begin(sources.get(i), i == sources.size() - 1, output);
            } catch (Failure e) {
                if (i == sources.size() - 1) {
                    throw e;
                }
                output.warning(e.getMessage());
                continue;
            }
            try {
                copy(backup, sources.get(i), sources, location, output);
                return;
            } catch (IOException | Failure e) {
                String reason =
                        (e instanceof IOException io ? ArchiveOptions.unusable(LOCATION, to, io) : e).getMessage();
                report(sources.get(i), backup, Optional.of(reason), output);
                throw e;
            }
        }
    }

    /** @param waits whether to wait for another backup, since the runs of two schedules often begin together */
    private Backup begin(Source source, boolean waits, Output output) {
        Duration timeout = timeoutOr(PREPARATION_TIMEOUT);
        for (Duration waited = Duration.ZERO; ; waited = waited.plus(BUSY_PAUSE)) {
            try {
                return source.client.withTimeout(timeout).beginBackup().value();
            } catch (Failure e) {
                if (!waits || !Rejected.isBackupRunning(e) || waited.compareTo(timeout) >= 0) {
                    throw e;
                }
                if (waited.isZero()) {
                    output.note("waiting for another backup of " + source.status.node() + " to finish");
                }
                shell.time().pause(BUSY_PAUSE);
            }
        }
    }

    private void copy(Backup backup, Source source, List<Source> all, BackupLocation location, Output output)
            throws IOException {
        String series = source.series(backup.clusterId());
        String node = checked(source.status.node());
        String path = name != null ? name : BackupLocation.datedPath(series, backup.at(), node);
        // A wrong clock must neither make other backups look old, nor shorten the life of this one.
        List<Instant> clocks =
                List.of(backup.at(), Instant.now(), location.storage().now());
        Instant now = Collections.min(clocks);
        Optional<Instant> expires =
                Optional.ofNullable(keep).map(Collections.max(clocks).truncatedTo(ChronoUnit.MILLIS)::plus);
        try {
            // This comes first, so that commands that are killed again and again do not fill the location.
            location.deleteAbandoned(series, node, now);
        } catch (IOException e) {
            output.warning("cannot delete incomplete backups: " + e.getMessage());
        }
        AdminClient reader = source.client.withTimeout(READ_TIMEOUT);
        location.write(path, backup, expires, file -> content(reader, backup, file));
        if (source.status.lacksWrites()) {
            output.warning(node + " may lack other nodes' writes"
                    + source.status
                            .asOf()
                            .map(time -> " since " + Text.time(time) + ", so no backup that expires later")
                            .orElse(", so no backup")
                    + " is deleted; see 'likewise status'");
        }
        all.stream().filter(source::hasWritesOf).forEach(one -> report(one, backup, Optional.empty(), output));

        long bytes = backup.files().stream().mapToLong(BackupFile::bytes).sum();
        String where = location.address(path);
        if (!output.isJson()) {
            output.line("backup of " + backup.replica() + " as of " + Text.time(backup.at()) + " in "
                    + Text.printable(where) + ": " + Text.bytes(bytes)
                    + expires.map(time -> ", expires " + Text.time(time)).orElse(", never expires"));
        }
        List<String> deleted = new ArrayList<>();
        List<String> notDeleted = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        try {
            for (String old : expired(location, source, series, now, output)) {
                try {
                    location.delete(old);
                    deleted.add(old);
                    output.note("deleted " + Text.printable(old));
                } catch (IOException e) {
                    notDeleted.add(old);
                    problems.add(old + " cannot be deleted: " + e.getMessage());
                }
            }
            if (keep != null) {
                warnOfPredecessors(location, source.status, series, output);
            }
        } catch (IOException e) {
            problems.add("expired ones cannot be deleted: "
                    + ArchiveOptions.unusable(LOCATION, to, e).getMessage());
        }
        // The command succeeds, because a scheduler would otherwise add backup after backup. The node raises an alert.
        problems.replaceAll(problem -> "the new backup is complete, but " + problem);
        problems.forEach(output::warning);
        problems.stream().findFirst().ifPresent(first -> report(source, backup, Optional.of(first), output));
        if (location.storage().hasKeptVersions()) {
            output.note(ArchiveStorage.VERSIONS_KEPT);
        }
        if (output.isJson()) {
            output.json(new Made(backup.replica(), Text.time(backup.at()), bytes, where, expires, deleted, notDeleted));
        }
    }

    /**
     * A backup must also have expired by the source's {@code asOf}. That consults the clocks of the other regions too,
     * and keeps the backups that may be the only ones with the writes of another node.
     */
    private List<String> expired(BackupLocation location, Source source, String series, Instant now, Output output)
            throws IOException {
        Optional<Instant> asOf = source.status.asOf();
        if (keep == null || asOf.isEmpty()) {
            return List.of();
        }
        List<StoredBackup> all = location.scheduled(series);
        for (StoredBackup backup : all) {
            if (backup.state() == State.UNREADABLE) {
                output.warning(Text.printable(location.address(backup.path()))
                        + " is kept, because its manifest or its expiry is unreadable: delete it once you no longer"
                        + " need it");
            }
        }
        return all.stream()
                .filter(backup -> backup.hasExpired(now) && backup.hasExpired(asOf.get()))
                .map(StoredBackup::path)
                .toList();
    }

    /** The backups from before a restore or the first split would otherwise keep erased data unnoticed. */
    private static void warnOfPredecessors(BackupLocation location, NodeStatus node, String series, Output output)
            throws IOException {
        String cell = node.cell().map(own -> "(\\." + Pattern.quote(own) + ")?").orElse("");
        location.storage().topLevel().stream()
                .map(folder -> folder.replaceFirst("/$", ""))
                .filter(folder -> !folder.equals(series)
                        && folder.matches(Pattern.quote(node.cluster()) + cell
                                + Pattern.quote("." + node.region() + ".") + "\\w+"))
                .forEach(folder -> output.warning("--keep does not apply to " + folder
                        + ", which is from an earlier cluster of this name: delete it once you no longer need it"));
    }

    /** A node that misses the outcome raises an alert by itself. */
    private static void report(Source node, Backup backup, Optional<String> failure, Output output) {
        try {
            node.client.finishBackup(backup, failure);
        } catch (Failure e) {
            output.warning("cannot report the backup to " + node.status.node() + ": " + e.getMessage());
        }
    }

    /** Returns a stream that fetches each part of a file when it is needed. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream has no other lazy constructor.
    private static InputStream content(AdminClient node, Backup backup, BackupFile file) {
        return new SequenceInputStream(new Enumeration<InputStream>() {
            private long offset;

            @Override
            public boolean hasMoreElements() {
                return offset < file.bytes();
            }

            @Override
            public InputStream nextElement() {
                byte[] part = node.readBackup(backup, file.name(), offset);
                // A file that ends early fails its checksum.
                offset = part.length == 0 ? file.bytes() : offset + part.length;
                return new ByteArrayInputStream(part);
            }
        }) {
            /** The inherited method would fetch all remaining parts, in order to close them. */
            @Override
            public void close() {}
        };
    }
}

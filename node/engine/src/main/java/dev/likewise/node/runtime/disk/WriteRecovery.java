package dev.likewise.node.runtime.disk;

import dev.likewise.common.PrivateFiles;
import dev.likewise.common.ShellWords;
import dev.likewise.common.Trees;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.Salvage;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the writes that exist only in a quarantined store by resubmitting them as writes of this replica. It runs on
 * its own thread once the replica has joined, concurrently with normal traffic. A report next to the old store lists
 * the outcome of each write. An interrupted recovery restarts from the beginning, which is safe because resubmitting a
 * write is idempotent.
 *
 * <p>A write that might revive a removed one is withheld, and only an operator can import it (ADR 0046). Of a damaged
 * store, the recovery reads a temporary {@link Salvage} copy.
 *
 * <p>Erasures do not reach a quarantined store. One that is undamaged and whose writes were all recovered is therefore
 * deleted, and any other is reported until an operator removes it.
 */
public final class WriteRecovery implements Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WriteRecovery.class);
    private static final int IN_FLIGHT = 256;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final DataHome home;
    private final Engine engine;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Worker worker;

    private final Function<NodeStore, Screen> screens;
    private final Function<LostWrites.LostWrite, Optional<String>> importLines;

    /** Decides what may be restored from one quarantined store. */
    public interface Screen {
        /** Returns a function that maps a write to its restorable form, or to empty. Both may read the disk. */
        Function<LostWrites.LostWrite, Optional<LostWrites.LostWrite>> forNextBatch();

        /** Returns the writes that must be durable before any other is recovered. May read both stores in full. */
        List<LostWrites.LostWrite> firstWrites(NodeStore current);
    }

    /** The quarantined stores that need an operator, each with sentences on what the cluster may lack of it. */
    private final Map<String, List<String>> kept = new ConcurrentSkipListMap<>();

    /**
     * @param importLines returns the line of an import file for a write, if it has one
     */
    public WriteRecovery(
            DataHome home,
            Engine engine,
            Function<NodeStore, Screen> screens,
            Function<LostWrites.LostWrite, Optional<String>> importLines,
            Supervisor supervisor) {
        this.importLines = importLines;
        this.screens = screens;
        this.worker = supervisor.worker("recovery");
        this.home = home;
        this.engine = engine;
    }

    /** Starts the recovery, and reads the reports of earlier ones. Call it again after adding a report. */
    public void start() {
        worker.retry(this::run);
    }

    /** Reads the disk, because an operator may have removed a store. */
    private Map<String, List<String>> kept() {
        kept.keySet()
                .removeIf(name -> !Files.exists(home.files().quarantineDir(name))
                        && !home.files().unrecovered().contains(name));
        return kept;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge("likewise_quarantined_stores", "Quarantined stores that the node cannot delete by itself.")
                .is(kept().size());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        if (!home.files().isJoining()
                && !kept().keySet().containsAll(home.files().unrecovered())) {
            check.raise(Notice.RECOVERING_WRITES.issue(check.node(), List.of()));
        }
        kept().forEach((name, omissions) -> {
            Path dir = home.files().quarantineDir(name);
            List<String> sentences = new ArrayList<>(List.of("The store is " + dir + "."));
            List<Step> steps = new ArrayList<>();
            if (new DataFiles(dir).exists(DataFiles.DAMAGED)) {
                sentences.add("It is damaged, and the disk may fail again.");
                steps.add(check.diskErrorStep());
            }
            long withheld = withheld(dir);
            if (withheld > 0) {
                sentences.add("Old writes that were withheld, because users have probably removed them since: "
                        + withheld + ".");
            }
            sentences.addAll(omissions);
            steps.addAll(remedy(name, check));
            HealthIssue issue = Alert.STORE_QUARANTINED.issue(
                    List.of(check.node()), String.join(" ", sentences), steps, check.node());
            check.raise(omissions.isEmpty() ? issue.withImpact(Danger.SAFE, "Erasures do not reach it.") : issue);
        });
    }

    private List<Step> remedy(String name, HealthCheck check) {
        Path dir = home.files().quarantineDir(name);
        Machine machine = check.machine();
        String salvage = Formats.asOwnUser(Formats.program() + " salvage --data " + check.data());
        List<Step> steps = new ArrayList<>(List.of(machine.shell("list the quarantined stores:", salvage)));
        if (home.files().unrecovered().contains(name)) {
            return steps;
        }
        if (QuarantinedStore.hasOwnRemovals(dir)) {
            steps.add(machine.shell(
                    "to keep the removals, stop it and run this as its user:",
                    Formats.asOwnUser(
                            Formats.program() + " restore " + Formats.path(dir) + " --data " + check.data())));
            steps.add(machine.start());
            return steps;
        }
        // Writes with a store were withheld for their age, unlike DroppedWrites.
        String force = RocksNodeStore.exists(dir) ? " --force" : "";
        WriteRecoveryReport.totals(dir)
                .filter(report -> report.unreplicated() > 0)
                .ifPresent(report -> steps.add(machine.shell(
                        "accept these writes, although users may have removed some elsewhere:",
                        (Formats.isSystemdService() ? "sudo -E " : "")
                                + machine.command("import " + Formats.path(report.unreplicatedFile()) + force))));
        steps.add(machine.shell(
                "once you need nothing else from it, remove the store:",
                salvage + " --remove " + ShellWords.quoted(dir.getFileName())));
        return steps;
    }

    /** Returns whether any writes remain to be recovered, now or after the join. Reads a file. */
    public boolean isPending() {
        return !home.files().unrecovered().isEmpty();
    }

    private void run() throws InterruptedException, IOException {
        DataFiles files = home.files();
        deleteOrReportRecovered();
        for (String name : files.unrecovered()) {
            try {
                recover(name);
                files.markRecovered(name);
            } catch (IOException | RuntimeException | Error e) {
                kept.put(name, List.of("Its recovery has failed, and is retried." + remedyForFullDisk(name)));
                throw e;
            }
            deleteOrReportRecovered();
        }
    }

    /** Decides from the files alone, so that a deletion resumes after a crash. */
    private void deleteOrReportRecovered() throws IOException {
        DataFiles files = home.files();
        if (!Files.isDirectory(files.quarantineRoot())) {
            return;
        }
        for (String name : Trees.unknownEntries(files.quarantineRoot(), Set.copyOf(files.unrecovered()))) {
            Path dir = files.quarantineDir(name);
            if (!Files.isDirectory(dir)) {
                continue;
            }
            Optional<QuarantinedStore.RecoveryReport> report = WriteRecoveryReport.totals(dir);
            List<String> omissions = report.map(WriteRecovery::omissions).orElse(List.of("It has no report."));
            if (QuarantinedStore.hasOwnRemovals(dir)
                    && report.filter(made -> !made.by().equals(engine.self().toString()))
                            .isPresent()) {
                // The node has been restored or has joined another cluster since, which may have those removals.
                files.markUnrecovered(name);
            } else if (omissions.isEmpty() && withheld(dir) == 0 && !new DataFiles(dir).exists(DataFiles.DAMAGED)) {
                QuarantinedStore.remove(files.dir(), name);
                LOG.info("deleted {}, because all its writes are recovered", dir);
            } else {
                kept.put(name, omissions);
            }
        }
    }

    /** A failed recovery has deleted its temporary files, so the disk need not look full. */
    private String remedyForFullDisk(String name) {
        long missing = Salvage.bytesNeeded(home.files().quarantineDir(name), home.options())
                - home.files().dir().toFile().getUsableSpace();
        return missing <= 0
                ? ""
                : " There is no space left for it: free " + ((missing >> 20) + 1)
                        + " MiB or enlarge the disk, and it resumes automatically. Keep the quarantined store.";
    }

    private static long withheld(Path dir) {
        return WriteRecoveryReport.totals(dir)
                .map(QuarantinedStore.RecoveryReport::withheld)
                .orElse(0L);
    }

    /** Describes what the cluster may lack of a recovered store. */
    private static List<String> omissions(QuarantinedStore.RecoveryReport report) {
        List<String> sentences = new ArrayList<>();
        if (QuarantinedStore.hasOwnRemovals(report.file().getParent())) {
            sentences.add("It " + QuarantinedStore.OWN_REMOVALS_REMEDY + ".");
        }
        if (report.lost() > 0) {
            sentences.add("About " + report.lost() + " writes were lost in a restore.");
        }
        if (report.unreplicated() > 0) {
            sentences.add(
                    "Writes that may exist only here, and are too old to recover safely or belong to another cell: "
                            + report.unreplicated() + ". To accept them, import " + report.unreplicatedFile() + ".");
        }
        if (report.skipped() + report.unverifiedDeltas() > 0) {
            sentences.add("Skipped rows or damaged files: " + report.skipped() + ", deltas that could not be compared: "
                    + report.unverifiedDeltas() + ". See " + report.file() + ".");
        }
        return sentences;
    }

    private void recover(String name) throws InterruptedException, IOException {
        Path dir = home.files().quarantineDir(name);
        if (Files.notExists(dir.resolve("db"))) {
            PrivateFiles.createDirectories(dir);
            try (WriteRecoveryReport report = WriteRecoveryReport.open(dir, name, engine.self())) {
                report.damaged(dir + " was deleted before its writes were recovered");
                LOG.error("{} was deleted: {}", dir, report.finish());
            }
            return;
        }
        Path salvaged = dir.resolve("salvaged");
        Trees.remove(salvaged);
        List<String> damage = new ArrayList<>(RocksNodeStore.verify(dir));
        new DataFiles(dir)
                .read(DataFiles.DAMAGED)
                .filter(any -> damage.isEmpty())
                .ifPresent(damage::addAll);
        if (damage.isEmpty()) {
            recover(dir, dir, Salvage.Result.INTACT, List.of());
        } else {
            new DataFiles(dir).write(DataFiles.DAMAGED, damage);
            try {
                Salvage.Result copy = Salvage.copy(dir, salvaged, home.options(), () -> stopping.getCount() == 0);
                // The store's own cluster has all that was in its tables, or else the delta log shows what is missing.
                boolean isOfThisCluster = DataDirectory.members(salvaged)
                        .cluster()
                        .equals(engine.members().cluster());
                recover(dir, salvaged, copy, isOfThisCluster ? copy.lostRecords() : damage);
            } finally {
                Trees.remove(salvaged);
            }
        }
    }

    /** @param losses the damage that may have destroyed the only copy of a write */
    private void recover(Path dir, Path readable, Salvage.Result copy, List<String> losses)
            throws InterruptedException, IOException {
        try (RocksNodeStore old = home.openQuarantined(readable);
                WriteRecoveryReport report =
                        WriteRecoveryReport.open(dir, old.identity().replica().toString(), engine.self())) {
            losses.forEach(report::damaged);
            new DataFiles(dir).delete(QuarantinedStore.OWN_REMOVALS);
            Batch first = new Batch(report);
            for (LostWrites.LostWrite write : screens.apply(old).firstWrites(engine.store())) {
                requireStored(first.resubmit(write, Optional.empty()));
            }
            requireStored(first.await());
            for (int shard = 0; shard < old.shards(); shard++) {
                ShardReader rows = old.shard(shard).skipping(report::unreadable);
                LostWrites unsent = new LostWrites(
                        rows,
                        engine.store().shard(shard),
                        key -> !engine.members().cell().held().contains(key));
                requireStored(resubmitAll(unsent, old, write -> isRecoverable(write, rows, copy, report), report));
                if (unsent.hasLostRemovals()) {
                    new DataFiles(dir)
                            .write(QuarantinedStore.OWN_REMOVALS, List.of("Only this store has some removals."));
                }
                report.unverified(shard, unsent.unverified(readable.equals(dir)));
            }
            LOG.warn("recovered writes from {}: {}", dir, report.finish());
        }
    }

    /**
     * Returns whether a write of the old store may be used. Removed writes reappear among damaged registers, so the
     * index must confirm each. If that is damaged too, none is offered for an import, which would override the horizon.
     */
    private static boolean isRecoverable(
            LostWrites.LostWrite write, ShardReader old, Salvage.Result copy, WriteRecoveryReport report) {
        if (copy.hasRegisters() || !write.present()) {
            return true;
        }
        if (copy.hasIndex()) {
            return StoreRepair.isIndexed(old, write.key(), write.register());
        }
        if (write.finding() == LostWrites.Finding.UNREPLICATED) {
            report.damaged("old writes that the cluster never received may have been removed since");
            return false;
        }
        return true;
    }

    private void requireStored(boolean stored) {
        if (!stored) {
            throw new StoreException(
                    "the recovered writes or their report could not be stored: "
                            + engine.writes().rejection().orElse("check the disk"),
                    null);
        }
    }

    private boolean resubmitAll(
            LostWrites unsent, NodeStore old, Predicate<LostWrites.LostWrite> recoverable, WriteRecoveryReport report)
            throws InterruptedException {
        Screen screen = screens.apply(old);
        Batch batch = new Batch(report);
        for (Optional<List<LostWrites.LostWrite>> taps = unsent.next(); taps.isPresent(); taps = unsent.next()) {
            if (stopping.getCount() == 0) {
                return false;
            }
            Function<LostWrites.LostWrite, Optional<LostWrites.LostWrite>> filter = screen.forNextBatch();
            for (LostWrites.LostWrite tap :
                    taps.get().stream().filter(recoverable).toList()) {
                Optional<LostWrites.LostWrite> left;
                Optional<String> importLine;
                try {
                    left = filter.apply(tap);
                    importLine = left.filter(write -> write.finding() == LostWrites.Finding.UNREPLICATED)
                            .flatMap(importLines);
                } catch (IllegalArgumentException | UnreadableRowException e) {
                    // It may belong to an erased user or post, so it must not be restored unchecked.
                    report.unreadable(UnreadableRow.of(tap.key(), "cannot be checked against the erasures"));
                    continue;
                }
                if (left.isEmpty() || tap.key().subject().relation().isClusterLocal()) {
                    report.erased();
                } else if (tap.finding() == LostWrites.Finding.RECOVERED) {
                    report.recovered(tap);
                } else if (!batch.resubmit(left.get(), importLine)) {
                    return false;
                }
            }
        }
        return batch.await();
    }

    /** Stops the recovery and waits for the writes in flight. */
    @Override
    public void close() {
        stopping.countDown();
        worker.shutdownAndAwait(STOP_TIMEOUT);
    }

    /** The in-flight writes of one shard, at most {@link #IN_FLIGHT}. */
    private final class Batch {
        private final WriteRecoveryReport report;
        private final Semaphore permits = new Semaphore(IN_FLIGHT);
        private volatile boolean failed;

        private Batch(WriteRecoveryReport report) {
            this.report = report;
        }

        /** Submits a write once there is capacity. Returns false if the recovery must stop. */
        private boolean resubmit(LostWrites.LostWrite tap, Optional<String> importLine) throws InterruptedException {
            permits.acquire();
            PendingWrite again = PendingWrite.of(tap)
                    .onCompletion(
                            Runnable::run, (result, durability) -> report(tap, result, importLine), problem -> fail());
            while (engine.writes().submitRecovered(again) == SubmitResult.OVERLOADED) {
                if (failed || stopping.await(1, TimeUnit.MILLISECONDS)) {
                    return false;
                }
            }
            return !failed && stopping.getCount() > 0;
        }

        private boolean await() throws InterruptedException {
            permits.acquire(IN_FLIGHT);
            return !failed;
        }

        private void report(LostWrites.LostWrite tap, WriteResult result, Optional<String> importLine) {
            try {
                if (result.kind() != WriteResult.Kind.MISDIRECTED) {
                    report.recordWrite(tap, result, importLine);
                } else if (tap.finding() == LostWrites.Finding.UNREPLICATED) {
                    // The other cell has received all remaining writes of the moved users, which this cell has dropped.
                    importLine.ifPresentOrElse(report::unreplicated, () -> report.misdirected(tap));
                }
            } catch (UncheckedIOException e) {
                // The disk may be full. The write is recovered, but the report must start again.
                LOG.error("cannot write the report of the tap recovery", e);
                failed = true;
            } finally {
                permits.release();
            }
        }

        private void fail() {
            failed = true;
            permits.release();
        }
    }
}

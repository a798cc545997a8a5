package dev.likewise.cli.command;

import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.dump.Dump;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.ProgressBar;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.AdminClient;
import dev.likewise.client.CellNodes;
import dev.likewise.client.CellNodes.Part;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.feature.transfer.DumpLine.ImportOutcome;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Sends the lines of a dump to nodes, to write or to compare them. The caller's thread reads the next batch while a
 * single other thread sends, so the nodes receive the lines in the order of the dump.
 */
final class Transfer {
    private static final int BATCH_LINES = 8_192;
    private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(60);
    /** The node's default limit. Only lines with texts can reach it. */
    private static final int BATCH_BYTES_MAX = 8 << 20;

    /** How often progress is logged if the output is not a terminal. A terminal is updated after each batch. */
    private static final Duration LOG_EVERY = Duration.ofSeconds(15);

    /** Counts the outcomes on one node, and remembers the first lines with each. */
    static final class Tally {
        private static final int NAMED_MAX = 5;

        private final Map<ImportOutcome, Long> counts = new EnumMap<>(ImportOutcome.class);
        private final Map<ImportOutcome, List<Long>> first = new EnumMap<>(ImportOutcome.class);

        private void add(List<ImportOutcome> outcomes, List<Dump.Entry> batch) {
            for (int i = 0; i < batch.size(); i++) {
                ImportOutcome outcome = outcomes.get(i);
                if (counts.merge(outcome, 1L, Long::sum) <= NAMED_MAX) {
                    first.computeIfAbsent(outcome, none -> new ArrayList<>())
                            .add(batch.get(i).number());
                }
            }
        }

        long count(ImportOutcome outcome) {
            return counts.getOrDefault(outcome, 0L);
        }

        /** The numbers of the first five lines with an outcome. */
        List<Long> firstLines(ImportOutcome outcome) {
            return first.getOrDefault(outcome, List.of());
        }
    }

    /**
     * @param tallies one for each node
     * @param differing the number of lines on which the nodes disagree
     */
    record Comparison(List<Tally> tallies, long differing) {}

    private final Dump dump;
    private final Time time;
    private final Duration timeout;
    private final Output output;
    private boolean waits;
    private long differing;

    /**
     * @param timeout how long one batch waits for an unreachable node or a lagging region
     */
    Transfer(Dump dump, Time time, Duration timeout, Output output) {
        this.dump = dump;
        this.time = time;
        this.timeout = timeout;
        this.output = output;
    }

    /**
     * Finds the lines that require a comment which is neither in the file nor in the cluster. It writes nothing.
     *
     * @param orphans called on another thread, before this method returns
     */
    void findOrphans(CellNodes node, Consumer<Dump.Entry> orphans) {
        new Pass("references checked", dump.contents().unresolved(), batch -> {
                    List<ImportOutcome> outcomes = submit(node, batch, true, OptionalLong.empty());
                    for (int i = 0; i < batch.size(); i++) {
                        if (outcomes.get(i) == ImportOutcome.ORPHAN) {
                            orphans.accept(batch.get(i));
                        }
                    }
                })
                .run(dump::forEachUnresolved);
    }

    /** Whether a node declares a named relation with this type of target. It writes nothing. */
    static boolean isDeclared(CellNodes node, Relation relation) {
        try {
            importLines(node.parts(), List.of(DumpLine.of(relation, "a", "b", 0)), true, OptionalLong.empty());
            return true;
        } catch (Rejected e) {
            if (e.status() == HttpURLConnection.HTTP_BAD_REQUEST) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Fails if a relation in the file is undeclared or disabled, and names all disabled features. It writes nothing.
     */
    void requireAcceptedRelations(CellNodes node) {
        Set<String> disabled = new TreeSet<>();
        for (Dump.Entry example : dump.examplesOfRelations()) {
            try {
                submit(node, List.of(example), true, OptionalLong.empty());
            } catch (Rejected e) {
                if (e.feature().isEmpty()) {
                    throw e;
                }
                disabled.add(e.feature());
            }
        }
        if (!disabled.isEmpty()) {
            throw Failure.rejected("the file has records of disabled features: add " + String.join(",", disabled)
                    + " to the setting features on every node and gateway" + howToOmit(disabled));
        }
    }

    /** Names each record type, because a filter that keeps only likes would also drop blocks and hidden counts. */
    private String howToOmit(Set<String> features) {
        Map<Boolean, List<DumpLine>> omitted = dump.examplesOfRelations().stream()
                .map(Dump.Entry::line)
                .collect(Collectors.partitioningBy(line -> features.contains(line.feature())));
        if (omitted.get(false).isEmpty()) {
            return "";
        }
        return omitted.get(true).stream()
                .map(line -> " --where 'record_type!=" + line.recordType() + "'")
                .distinct()
                .sorted()
                .collect(Collectors.joining("", ", or import the rest with", ""));
    }

    /**
     * Imports all lines.
     *
     * @param dumpedMicros see {@link AdminClient#importLines}
     * @param tooOld what is thrown if the node finds the dump too old
     */
    Tally write(CellNodes node, OptionalLong dumpedMicros, Supplier<Failure> tooOld) {
        Tally tally = new Tally();
        new Pass("lines sent", dump.contents().lines(), batch -> {
                    tally.add(submit(node, batch, false, dumpedMicros), batch);
                    if (tally.count(ImportOutcome.TOO_OLD) > 0) {
                        throw tooOld.get();
                    }
                })
                .run(dump::forEach);
        return tally;
    }

    /**
     * Compares each line on each node.
     *
     * @param wait whether to repeat a batch until all nodes agree; after the first timeout, no further batch waits
     */
    Comparison compare(List<CellNodes> nodes, OptionalLong dumpedMicros, boolean wait) {
        List<Tally> tallies = nodes.stream().map(node -> new Tally()).toList();
        waits = wait;
        differing = 0;
        new Pass("lines compared", dump.contents().lines(), batch -> {
                    List<List<ImportOutcome>> responses = new Polling(time, waits ? timeout : Duration.ZERO)
                            .until(
                                    all -> differences(all) == 0,
                                    () -> nodes.stream()
                                            .map(node -> submit(node, batch, true, dumpedMicros))
                                            .toList());
                    differing += differences(responses);
                    waits &= differing == 0;
                    for (int i = 0; i < nodes.size(); i++) {
                        tallies.get(i).add(responses.get(i), batch);
                    }
                })
                .run(dump::forEach);
        return new Comparison(tallies, differing);
    }

    private static int differences(List<List<ImportOutcome>> responses) {
        List<ImportOutcome> first = responses.get(0);
        int found = 0;
        for (int line = 0; line < first.size(); line++) {
            for (int node = 1; node < responses.size(); node++) {
                if (responses.get(node).get(line) != first.get(line)) {
                    found++;
                    break;
                }
            }
        }
        return found;
    }

    private List<ImportOutcome> submit(
            CellNodes node, List<Dump.Entry> batch, boolean dryRun, OptionalLong dumpedMicros) {
        List<DumpLine> lines = batch.stream().map(Dump.Entry::line).toList();
        List<ImportOutcome> outcomes = new ArrayList<>(new Polling(time, timeout)
                .retry(
                        () -> importLines(node.parts(), lines, dryRun, dumpedMicros),
                        why -> output.note(why.getMessage() + "; trying again")));
        for (int i = 0; i < batch.size(); i++) {
            // The node cannot know a comment that a dry run has sent in an earlier batch.
            if (dryRun
                    && outcomes.get(i) == ImportOutcome.ORPHAN
                    && batch.get(i).commentInFile()) {
                outcomes.set(i, ImportOutcome.MISSING);
            }
        }
        return outcomes;
    }

    /** Like {@link AdminClient#importLines}, but routes each line to its cell. Erasures go to all cells. */
    private static List<ImportOutcome> importLines(
            List<Part> parts, List<DumpLine> lines, boolean dryRun, OptionalLong dumpedMicros) {
        if (parts.size() == 1) {
            return importLines(parts.get(0), lines, dryRun, dumpedMicros);
        }
        List<RegisterKey> keys = lines.stream().map(DumpLine::key).toList();
        ImportOutcome[] outcomes = new ImportOutcome[lines.size()];
        for (Part part : parts) {
            int[] own = IntStream.range(0, keys.size())
                    .filter(i -> accepts(part.range(), keys.get(i)))
                    .toArray();
            if (own.length > 0) {
                List<ImportOutcome> reported = importLines(
                        part, Arrays.stream(own).mapToObj(lines::get).toList(), dryRun, dumpedMicros);
                for (int i = 0; i < own.length; i++) {
                    // Each cell timestamps its own copy of an erasure proof, and an export contains every copy. A check
                    // therefore passes if any cell has the proof, whereas other erasure lines must be present in all.
                    ImportOutcome wins = dryRun && lines.get(own[i]).isErasureProof()
                            ? ImportOutcome.UNCHANGED
                            : ImportOutcome.MISSING;
                    ImportOutcome before = outcomes[own[i]];
                    if (before == null
                            || reported.get(i) == wins
                            || (before == ImportOutcome.UNCHANGED && wins == ImportOutcome.MISSING)) {
                        outcomes[own[i]] = reported.get(i);
                    }
                }
            }
        }
        return List.of(outcomes);
    }

    private static List<ImportOutcome> importLines(
            Part cell, List<DumpLine> lines, boolean dryRun, OptionalLong dumpedMicros) {
        return cell
                .node()
                .withTimeout(BATCH_TIMEOUT)
                .importLines(DumpLine.encode(lines), dryRun, dumpedMicros)
                .value()
                .stream()
                .map(label -> ImportOutcome.valueOf(label.toUpperCase(Locale.ROOT)))
                .toList();
    }

    /** Any cell could store a viewer sketch. That of its post always does, so that a repeated import finds it. */
    private static boolean accepts(UserRange range, RegisterKey key) {
        return key.isImportedSketch()
                ? range.contains(UserRange.positionOf(key.subject().id()))
                : range.contains(key);
    }

    /** One pass over the dump, with a progress bar. */
    private final class Pass {
        private final Consumer<List<Dump.Entry>> send;
        private final ProgressBar bar;
        private final ExecutorService sender = Executors.newSingleThreadExecutor(task -> new Thread(task, "import"));
        private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);
        private List<Dump.Entry> batch = new ArrayList<>();
        private int batchBytes;
        private boolean followsErasure;
        private long done;
        private long loggedNanos = time.nanos();

        Pass(String noun, long lines, Consumer<List<Dump.Entry>> send) {
            this.send = send;
            this.bar = new ProgressBar(lines, noun, time.nanos());
        }

        void run(Consumer<Consumer<Dump.Entry>> source) {
            try {
                source.accept(entry -> {
                    int bytes = entry.line().bytesMax();
                    boolean isErasure = entry.line().relation() == Relation.ERASURE;
                    // A proof applies only to later batches.
                    if (batchBytes + bytes > BATCH_BYTES_MAX || (followsErasure && !isErasure)) {
                        flush();
                    }
                    followsErasure = isErasure;
                    batchBytes += bytes;
                    batch.add(entry);
                    if (batch.size() == BATCH_LINES) {
                        flush();
                    }
                });
                flush();
                sending.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            } finally {
                sender.shutdownNow();
                output.progress("");
            }
        }

        private void flush() {
            List<Dump.Entry> full = batch;
            batch = new ArrayList<>();
            batchBytes = 0;
            sending.join();
            if (!full.isEmpty()) {
                sending = CompletableFuture.runAsync(
                        () -> {
                            send.accept(full);
                            show(full.size());
                        },
                        sender);
            }
        }

        private void show(int lines) {
            done += lines;
            long now = time.nanos();
            if (output.progressWanted()) {
                output.progress(bar.at(done, now));
            } else if (now - loggedNanos >= LOG_EVERY.toNanos()) {
                loggedNanos = now;
                output.note(bar.at(done, now));
            }
        }
    }
}

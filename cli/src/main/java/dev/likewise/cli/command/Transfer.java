package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.CellNodes;
import dev.likewise.cli.dump.Dump;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.ProgressBar;
import dev.likewise.cli.shell.Time;
import dev.likewise.node.http.admin.DumpLine;
import dev.likewise.node.http.admin.DumpLine.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends the lines of a dump to nodes, to write them or to compare them. The caller's thread reads the next batch while
 * one other thread sends. So the nodes get the lines in the order of the file.
 */
final class Transfer {
    private static final int BATCH_LINES = 8_192;
    /** The node's default limit. Only lines with texts can reach it. */
    private static final int BATCH_BYTES_MAX = 8 << 20;

    /** How often a log gets a line of progress. A terminal gets one for each batch. */
    private static final Duration LOG_EVERY = Duration.ofSeconds(15);

    /** How often each outcome came at one node, and for which lines first. */
    static final class Tally {
        private static final int NAMED_MAX = 5;

        private final long[] counts = new long[Outcome.values().length];
        private final Map<Outcome, List<Long>> first = new EnumMap<>(Outcome.class);

        private void add(List<Outcome> outcomes, List<Long> numbers) {
            for (int i = 0; i < numbers.size(); i++) {
                Outcome outcome = outcomes.get(i);
                if (counts[index(outcome)]++ < NAMED_MAX) {
                    first.computeIfAbsent(outcome, none -> new ArrayList<>()).add(numbers.get(i));
                }
            }
        }

        @SuppressWarnings("EnumOrdinal") // an index that is never stored
        private static int index(Outcome outcome) {
            return outcome.ordinal();
        }

        long count(Outcome outcome) {
            return counts[index(outcome)];
        }

        /** The numbers of the first five lines with an outcome. */
        List<Long> firstLines(Outcome outcome) {
            return first.getOrDefault(outcome, List.of());
        }
    }

    /**
     * @param tallies one for each node
     * @param differing lines about which the nodes do not say the same
     */
    record Comparison(List<Tally> tallies, long differing) {}

    private record Batch(List<DumpLine> lines, List<Long> numbers) {
        Batch() {
            this(new ArrayList<>(BATCH_LINES), new ArrayList<>(BATCH_LINES));
        }
    }

    private final Dump dump;
    private final Time time;
    private final Duration patience;
    private final Output output;
    private boolean waits;
    private long differing;

    /** @param patience how long one batch waits for a node that is away, or for a region that is behind */
    Transfer(Dump dump, Time time, Duration patience, Output output) {
        this.dump = dump;
        this.time = time;
        this.patience = patience;
        this.output = output;
    }

    /**
     * Imports all lines.
     *
     * @param dumpedMicros see {@link AdminClient#importLines}
     * @param tooOld what is thrown if the node finds the dump too old
     */
    Tally write(CellNodes node, OptionalLong dumpedMicros, Supplier<Failure> tooOld) {
        Tally tally = new Tally();
        new Pass("lines sent", batch -> {
                    tally.add(ask(node, batch.lines(), false, dumpedMicros), batch.numbers());
                    if (tally.count(Outcome.TOO_OLD) > 0) {
                        throw tooOld.get();
                    }
                })
                .run();
        return tally;
    }

    /**
     * Asks each node about each line.
     *
     * @param wait whether a batch is repeated until all nodes say the same. After one wait in vain, no batch waits.
     */
    Comparison compare(List<CellNodes> nodes, OptionalLong dumpedMicros, boolean wait) {
        List<Tally> tallies = nodes.stream().map(node -> new Tally()).toList();
        waits = wait;
        differing = 0;
        new Pass("lines compared", batch -> {
                    List<List<Outcome>> answers = new Polling(time, waits ? patience : Duration.ZERO)
                            .until(
                                    all -> differences(all) == 0,
                                    () -> nodes.stream()
                                            .map(node -> ask(node, batch.lines(), true, dumpedMicros))
                                            .toList());
                    differing += differences(answers);
                    waits &= differing == 0;
                    for (int i = 0; i < nodes.size(); i++) {
                        tallies.get(i).add(answers.get(i), batch.numbers());
                    }
                })
                .run();
        return new Comparison(tallies, differing);
    }

    private static int differences(List<List<Outcome>> answers) {
        List<Outcome> first = answers.get(0);
        int found = 0;
        for (int line = 0; line < first.size(); line++) {
            for (int node = 1; node < answers.size(); node++) {
                if (answers.get(node).get(line) != first.get(line)) {
                    found++;
                    break;
                }
            }
        }
        return found;
    }

    private List<Outcome> ask(CellNodes node, List<DumpLine> lines, boolean dryRun, OptionalLong dumpedMicros) {
        return new Polling(time, patience)
                .patiently(
                        () -> node.importLines(lines, dryRun, dumpedMicros),
                        why -> output.note(why.getMessage() + "; trying again"));
    }

    /** One reading of the dump, with its progress. */
    private final class Pass {
        private final Consumer<Batch> send;
        private final ProgressBar bar;
        private final ExecutorService sender = Executors.newSingleThreadExecutor(task -> new Thread(task, "import"));
        private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);
        private Batch batch = new Batch();
        private int batchBytes;
        private long done;
        private long loggedNanos = time.nanos();

        Pass(String noun, Consumer<Batch> send) {
            this.send = send;
            this.bar = new ProgressBar(dump.contents().lines(), noun, time.nanos());
        }

        void run() {
            try {
                dump.forEach((line, number) -> {
                    if (batchBytes + line.bytesMax() > BATCH_BYTES_MAX) {
                        flush();
                    }
                    batchBytes += line.bytesMax();
                    batch.lines().add(line);
                    batch.numbers().add(number);
                    if (batch.lines().size() == BATCH_LINES) {
                        flush();
                    }
                });
                flush();
                sending.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            } finally {
                sender.shutdownNow();
                if (output.progressWanted()) {
                    output.progress("");
                }
            }
        }

        private void flush() {
            Batch full = batch;
            batch = new Batch();
            batchBytes = 0;
            sending.join();
            if (!full.lines().isEmpty()) {
                sending = CompletableFuture.runAsync(
                        () -> {
                            send.accept(full);
                            show(full.lines().size());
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

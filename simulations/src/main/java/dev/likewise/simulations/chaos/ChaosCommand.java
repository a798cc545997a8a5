package dev.likewise.simulations.chaos;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.DurationConverter;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.simulations.chaos.ProcessSite.Tool;
import dev.likewise.simulations.chaos.Run.Plan;
import dev.likewise.simulations.chaos.check.Check;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryEvent.Acks;
import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.HistoryFile;
import dev.likewise.simulations.chaos.check.IndexedHistory;
import dev.likewise.simulations.chaos.check.Recorder;
import dev.likewise.simulations.chaos.check.Verdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code likewise chaos}. */
@Command(
        name = "chaos",
        description = {
            "Starts node processes in several regions, injects faults while clients tap, comment, read and watch, and"
                    + " then checks what the clients saw. Writes the history to history.jsonl, and the verdict with"
                    + " charts to report.html. Exits with status 1 if a guarantee was violated."
        },
        footer = {
            "",
            "Examples:",
            "  likewise chaos --duration 60s",
            "  likewise chaos --workload toggles,sessions --faults partition,kill --duration 120s",
            "  likewise chaos --regions us,eu --nodes 2 --faults kill,pause,lost-disk,isolate-node,partition",
            "  likewise chaos --faults lost-region --acks two-regions",
            "  likewise chaos --cells --faults kill,pause,partition",
            "  likewise chaos --regions us,eu --nodes 2 --faults rollout --upgrade-to ../likewise-next",
            "  likewise chaos --faults none --rate 500",
            "  likewise chaos --list",
            "  likewise chaos --check target/chaos/20261130-221500/history.jsonl"
        })
public final class ChaosCommand extends BaseCommand {
    private static final String HISTORY = "history.jsonl";
    private static final String REPORT = "report.html";
    private static final String REGION = "[a-z0-9-]{1,32}";
    private static final String ALL = "all";
    private static final String NONE = "none";
    private static final long FRESH_SEED_BOUND = 1L << 40;
    private static final int SECONDS_MAX = 24 * 3_600;
    private static final int RATE_MAX = 10_000;
    private static final int REGIONS_MAX = 9;
    private static final int NODES_MAX = 3;
    private static final double MICROS_PER_SECOND = 1e6;

    @Option(
            names = "--workload",
            split = ",",
            paramLabel = "NAME",
            description = "Workloads to run: names from --list, or all (default).")
    private List<String> workloads = List.of(ALL);

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "NAME",
            description = "Faults to inject: names from --list, none, or all (default: all that this machine supports"
                    + " except jump, because sessions and as_of give no guarantees with such clocks). Without"
                    + " --acks two-regions, lost-region loses likes, and is injected only if you name it.")
    private List<String> faults = List.of();

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long clients write and new faults begin (default: 1m). After that the remaining faults"
                    + " end, and the regions have up to two minutes to converge.")
    private Duration duration = Duration.ofMinutes(1);

    @Option(names = "--rate", paramLabel = "N", description = "Total taps and comments per second (default: 100).")
    private int rate = 100;

    @Option(
            names = "--regions",
            split = ",",
            paramLabel = "NAME",
            description = "Regions (default: us,eu,ap, or us,eu with --cells).")
    private List<String> regions;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes in each region, 1 to 3 (default: 1).")
    private int nodesPerRegion = 1;

    @Option(
            names = "--acks",
            paramLabel = "VALUE",
            description = "The nodes' setting acks: node, region (default), two-nodes or two-regions.")
    private String acksLabel = Acks.REGION.label();

    @Option(
            names = "--cells",
            description = "Send all clients through one gateway per region, and split the cell behind them during the"
                    + " faults, twice if time permits. Excludes --nodes and the faults isolate-node, skew, jump,"
                    + " corrupt, lost-disk and lost-region.")
    private boolean cells;

    @Option(
            names = "--upgrade-to",
            paramLabel = "DIR",
            description = "Another build, as a checkout or an unpacked archive, for the faults upgrade and rollout. If"
                    + " rollout is the only fault and --nodes is 2 or more, no request may fail.")
    private Path upgradeTo;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Determines the order of the faults (default: a random seed, which is printed). Timing"
                    + " varies, so the same seed does not give the same run.")
    private Long seed;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "An empty or new directory for history, report and logs (default: target/chaos/TIME).")
    private Path out;

    @Option(
            names = "--check",
            paramLabel = "FILE|DIR",
            description = "Check an existing history instead of starting a run.")
    private Path check;

    @Option(names = "--list", description = "List workloads, faults, and the tools that are missing.")
    private boolean list;

    private final InstantSource clock;

    public ChaosCommand() {
        this(InstantSource.system());
    }

    ChaosCommand(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    protected int run(Output output) {
        try {
            return execute(output);
        } catch (IOException | ExecutionException | ConditionTimeoutException e) {
            throw new Failure(ExitCode.BUG, e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure(ExitCode.BUG, "interrupted", e);
        }
    }

    private int execute(Output output) throws IOException, InterruptedException, ExecutionException {
        rejectUnless(!list, "with --list", "--json");
        if (list) {
            list(output);
            return 0;
        }
        if (check != null) {
            Path history = Files.isDirectory(check) ? check.resolve(HISTORY) : check;
            Path page = history.resolveSibling(REPORT);
            if (Files.exists(page)
                    && !Files.readString(page, StandardCharsets.ISO_8859_1).contains(ReportPage.TITLE)) {
                throw Failure.usage("--check would overwrite " + page + ", which is not a chaos report: move it away");
            }
            return checkHistory(history, page, output) ? 0 : 1;
        }
        if (duration.toSeconds() < 1 || duration.toSeconds() > SECONDS_MAX) {
            throw Failure.usage("--duration: " + duration.toSeconds() + "s (expected: 1s to 1d)");
        }
        requireWithin("--rate", rate, RATE_MAX);
        requireWithin("--nodes", nodesPerRegion, NODES_MAX);
        if (cells && nodesPerRegion > 1) {
            throw Failure.usage("--nodes cannot be combined with --cells, because a cell has one node per region");
        }
        if (regions == null) {
            regions = cells ? List.of("us", "eu") : List.of("us", "eu", "ap");
        }
        requireWithin("--regions", regions.size(), REGIONS_MAX);
        if (Set.copyOf(regions).size() < regions.size() || regions.size() < 2) {
            throw Failure.usage("--regions: " + String.join(",", regions) + " (expected: two or more, all different)");
        }
        for (String region : regions) {
            if (!region.matches(REGION)) {
                throw Failure.usage("--regions: " + region + " (expected: 1 to 32 of the characters a-z, 0-9 and '-')");
            }
        }
        return runCluster(output) ? 0 : 1;
    }

    private static void list(Output output) {
        output.line("workloads");
        for (Workload workload : Workload.values()) {
            output.line("  %-12s %s".formatted(label(workload), workload.description()));
        }
        for (Fault.Target target : Fault.Target.values()) {
            output.line("faults of " + target.name().toLowerCase(Locale.ROOT));
            for (FaultKind kind : FaultKind.values()) {
                if (kind.target() == target) {
                    String needs =
                            kind.missing().map(missing -> "; needs " + missing).orElse("");
                    output.line("  %-12s %s%s".formatted(kind.label(), kind.description(), needs));
                }
            }
        }
    }

    private boolean runCluster(Output output) throws IOException, InterruptedException, ExecutionException {
        List<Workload> selected = chosen("--workload", workloads, Workload.values(), ChaosCommand::label);
        Acks acks = Arrays.stream(Acks.values())
                .filter(value -> value.label().equals(acksLabel))
                .findFirst()
                .orElseThrow(() -> Failure.usage("--acks: " + acksLabel + " (expected: one of "
                        + names(List.of(Acks.values()), Acks::label) + ")"));
        List<FaultKind> kinds = kinds(acks, output);
        Optional<Path> otherBuild = otherBuild(kinds, output);
        Optional<Balancer> balancer = kinds.equals(List.of(FaultKind.ROLLOUT)) && nodesPerRegion > 1
                ? Optional.of(new Balancer())
                : Optional.empty();
        long first = seed != null ? seed : ThreadLocalRandom.current().nextLong(FRESH_SEED_BOUND);
        Path outputDirectory = outputDirectory();
        String command = Shell.program() + " chaos --workload " + names(selected, ChaosCommand::label) + " --faults "
                + (kinds.isEmpty() ? NONE : names(kinds, FaultKind::label)) + " --duration " + duration.toSeconds()
                + "s --rate "
                + rate
                + " --regions " + String.join(",", regions) + (cells ? " --cells" : " --nodes " + nodesPerRegion)
                + (acks == Acks.REGION ? "" : " --acks " + acks.label())
                + (upgradeTo == null ? "" : " --upgrade-to " + upgradeTo) + " --seed " + first;
        output.note(command);
        Plan plan = new Plan(command, selected, (int) duration.toSeconds(), rate, first, acks);
        Path history = outputDirectory.resolve(HISTORY);
        Http http = new Http();
        ReentrantLock linkFaultLock = new ReentrantLock();
        Path nodes = Files.createDirectory(outputDirectory.resolve("nodes"));
        try (ProcessCluster cluster = ProcessCluster.start(nodes, regions, nodesPerRegion, cells, acks, tools(kinds));
                Recorder recorder = new Recorder(history, clock.instant())) {
            ProcessFaults processFaults = new ProcessFaults(cluster, recorder, http, linkFaultLock, otherBuild);
            Consumer<String> progress = message ->
                    output.note(String.format(Locale.ROOT, "%7.1f s  %s", recorder.now() / MICROS_PER_SECOND, message));
            Optional<CellOperator> operator = cells
                    ? Optional.of(new CellOperator(cluster, recorder, http, linkFaultLock, progress))
                    : Optional.empty();
            new Run(plan, cluster, operator, balancer, recorder, http, progress)
                    .execute(kinds.stream().map(processFaults::of).toList(), linkFaultLock);
        }
        boolean passed = checkHistory(history, outputDirectory.resolve(REPORT), output);
        if (passed) {
            removeDisks(nodes);
        }
        return passed;
    }

    /** Returns the launcher of the other build. A checkout builds itself now, and not while a node is down. */
    private Optional<Path> otherBuild(List<FaultKind> kinds, Output output) {
        if (upgradeTo == null) {
            return Optional.empty();
        }
        if (kinds.stream().noneMatch(FaultKind::needsOtherBuild)) {
            throw Failure.usage("--upgrade-to has no effect (expected: upgrade or rollout in --faults)");
        }
        Path launcher = upgradeTo.toAbsolutePath().resolve("likewise");
        try {
            output.note("--upgrade-to: "
                    + dev.likewise.simulations.process.Command.run(launcher.toString(), "--version")
                            .strip());
            return Optional.of(launcher);
        } catch (IOException e) {
            throw Failure.usage(
                    "--upgrade-to: " + e.getMessage().strip() + " (expected: a checkout or an unpacked archive)");
        }
    }

    /** Deletes everything except the nodes' logs, because the disks are large and not needed after a successful run. */
    private static void removeDisks(Path nodes) throws IOException {
        try (Stream<Path> files = Files.walk(nodes)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                boolean stdout =
                        nodes.equals(file.getParent()) && file.toString().endsWith(".log");
                if (!file.equals(nodes) && !stdout) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Checks a history, prints each verdict and writes the report. Returns whether all checks passed. */
    private static boolean checkHistory(Path history, Path page, Output output) throws IOException {
        IndexedHistory observed = read(history);
        List<Verdict> verdicts =
                Check.of(observed).stream().map(one -> one.evaluate(observed)).toList();
        Files.writeString(page, new ReportPage(observed, verdicts).html());
        long violated = verdicts.stream().filter(verdict -> !verdict.passed()).count();
        if (output.isJson()) {
            record Checked(boolean passed, Path report, List<Verdict> verdicts) {}
            output.json(new Checked(violated == 0, page, verdicts));
            return violated == 0;
        }
        for (Verdict verdict : verdicts) {
            output.line(verdict.toString());
            verdict.violations().stream().limit(5).forEach(line -> output.line("         " + line));
        }
        long tested = verdicts.stream().filter(Verdict::tested).count();
        String held = tested == verdicts.size()
                ? "all guarantees held"
                : Text.count(tested, "guarantee") + " held, " + (verdicts.size() - tested) + " untested";
        output.line("");
        output.line("Report: " + page);
        output.line(
                violated == 0
                        ? "PASSED: " + held
                        : "FAILED: " + violated + " of " + verdicts.size() + " checks found violations");
        // One dead node violates many guarantees, so the likely cause is printed last, where the reader looks first.
        observed.all(HistoryEvent.Anomaly.class).stream()
                .findFirst()
                .ifPresent(first -> output.line(String.format(
                        Locale.ROOT, "First anomaly, at %.1f s: %s", first.at() / MICROS_PER_SECOND, first.what())));
        return violated == 0;
    }

    private static IndexedHistory read(Path history) {
        try {
            return new IndexedHistory(HistoryFile.read(history));
        } catch (IOException e) {
            throw Failure.usage(history + ": " + Failure.fileReason(e) + " (expected: a " + HISTORY
                    + " that this version of chaos wrote, or its directory; repeat a run that was killed)");
        }
    }

    private List<FaultKind> kinds(Acks acks, Output output) {
        if (faults.equals(List.of(NONE))) {
            return List.of();
        }
        for (FaultKind kind : FaultKind.values()) {
            if (upgradeTo == null && kind.needsOtherBuild() && faults.contains(kind.label())) {
                throw Failure.usage("--faults: " + kind.label() + " needs --upgrade-to");
            }
            if (cells && faults.contains(kind.label())) {
                kind.conflictWithCells().ifPresent(reason -> {
                    throw Failure.usage(
                            "--faults: " + kind.label() + " cannot be combined with --cells, because " + reason);
                });
            }
        }
        if (nodesPerRegion == 1 && faults.contains(FaultKind.ISOLATE_NODE.label())) {
            throw Failure.usage("--faults: isolate-node needs --nodes 2 or more");
        }
        FaultKind[] applicable = Arrays.stream(FaultKind.values())
                .filter(kind -> kind != FaultKind.ISOLATE_NODE || nodesPerRegion > 1)
                .filter(kind ->
                        kind != FaultKind.LOST_REGION || acks == Acks.TWO_REGIONS || faults.contains(kind.label()))
                .filter(kind -> !kind.needsOtherBuild() || upgradeTo != null)
                .filter(kind -> !cells || kind.conflictWithCells().isEmpty())
                .toArray(FaultKind[]::new);
        if (faults.isEmpty()) {
            return Arrays.stream(applicable)
                    .filter(kind -> kind.clocks() != Clocks.WRONG)
                    .filter(kind -> isSupported(kind, output))
                    .toList();
        }
        List<FaultKind> kinds = chosen("--faults", faults, applicable, FaultKind::label);
        for (FaultKind kind : kinds) {
            kind.missing().ifPresent(missing -> {
                throw Failure.usage("--faults: " + kind.label() + " needs " + missing);
            });
        }
        return kinds;
    }

    private static boolean isSupported(FaultKind kind, Output output) {
        Optional<String> lacking = kind.missing();
        lacking.ifPresent(missing -> output.warning("skipping " + kind.label() + ", which needs " + missing));
        return lacking.isEmpty();
    }

    private static Set<Tool> tools(List<FaultKind> kinds) {
        return kinds.stream().flatMap(kind -> kind.tools().stream()).collect(Collectors.toSet());
    }

    private Path outputDirectory() throws IOException {
        Path outputDirectory = out != null
                ? out
                : Path.of(
                        "target",
                        "chaos",
                        DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)
                                .withZone(ZoneOffset.UTC)
                                .format(clock.instant()));
        try {
            Files.createDirectories(outputDirectory);
        } catch (IOException e) {
            throw Failure.usage("--out: " + outputDirectory + " cannot be created (expected: a writable directory)");
        }
        try (Stream<Path> files = Files.list(outputDirectory)) {
            if (files.findAny().isPresent()) {
                throw Failure.usage("--out: " + outputDirectory + " (expected: an empty directory or a new one)");
            }
        }
        return outputDirectory.toAbsolutePath();
    }

    private static <T extends Enum<T>> List<T> chosen(
            String option, List<String> names, T[] all, Function<T, String> label) {
        if (names.equals(List.of(ALL))) {
            return List.of(all);
        }
        Set<T> chosen = new LinkedHashSet<>();
        for (String name : names) {
            chosen.add(Arrays.stream(all)
                    .filter(one -> label.apply(one).equals(name))
                    .findFirst()
                    .orElseThrow(() -> Failure.usage(
                            option + ": " + name + " (expected: all, or one of " + names(List.of(all), label) + ")")));
        }
        if (chosen.isEmpty()) {
            throw Failure.usage(option + ": empty list (expected: all, or some of " + names(List.of(all), label) + ")");
        }
        return List.copyOf(chosen);
    }

    private static <T> String names(List<T> all, Function<T, String> label) {
        return all.stream().map(label).collect(Collectors.joining(","));
    }

    private static String label(Workload workload) {
        return workload.name().toLowerCase(Locale.ROOT);
    }

    private static void requireWithin(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw Failure.usage(option + ": " + value + " (expected: 1 to " + max + ")");
        }
    }
}

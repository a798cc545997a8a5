package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.ProcessCluster.Tool;
import dev.likewise.simulations.chaos.Run.Plan;
import dev.likewise.simulations.chaos.check.Check;
import dev.likewise.simulations.chaos.check.Entry;
import dev.likewise.simulations.chaos.check.Entry.Clocks;
import dev.likewise.simulations.chaos.check.HistoryFile;
import dev.likewise.simulations.chaos.check.HistoryFile.UnusableException;
import dev.likewise.simulations.chaos.check.Observed;
import dev.likewise.simulations.chaos.check.Recorder;
import dev.likewise.simulations.chaos.check.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code likewise chaos}. */
@Command(
        name = "chaos",
        description = {
            "Starts node processes in several regions, injects faults while clients tap, comment, read and watch, and"
                    + " then judges what the clients saw. Writes the history to history.jsonl, and the verdict with a"
                    + " timeline to report.html. Exit code 0 if every promise was kept, else 1."
        },
        footer = {
            "",
            "Examples:",
            "  likewise chaos --seconds 60",
            "  likewise chaos --workload toggles,sessions --faults cut,kill --seconds 120",
            "  likewise chaos --regions us,eu --nodes 2 --faults kill,pause,lost-disk,split,cut",
            "  likewise chaos --faults none --rate 500",
            "  likewise chaos --list",
            "  likewise chaos --check target/chaos/20261130-221500/history.jsonl"
        })
public final class ChaosCommand implements Callable<Integer> {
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
            description = "What clients do, by names of --list, or all (default).")
    private List<String> workloads = List.of(ALL);

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "NAME",
            description = "Faults to inject: names of --list, none, or all (default: all that this machine supports"
                    + " except jump, because sessions and as_of promise nothing with such clocks).")
    private List<String> faults = List.of();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long clients tap and new faults begin (default: 60). Then the last faults end, and"
                    + " the regions have up to two minutes to converge.")
    private int seconds = 60;

    @Option(names = "--rate", paramLabel = "N", description = "Taps and comments a second in all (default: 100).")
    private int rate = 100;

    @Option(names = "--regions", split = ",", paramLabel = "NAME", description = "Regions (default: us,eu,ap).")
    private List<String> regions = List.of("us", "eu", "ap");

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes in each region, 1 to 3 (default: 1).")
    private int nodesPerRegion = 1;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Decides which fault comes when (default: a fresh one, which is printed). Timing"
                    + " varies, so the same seed does not give the same run.")
    private Long seed;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "An empty or new directory for history, report and logs (default: target/chaos/TIME).")
    private Path out;

    @Option(names = "--check", paramLabel = "FILE|DIR", description = "Judge an existing history, and run nothing.")
    private Path check;

    @Option(names = "--list", description = "List workloads, faults, and the tools that are missing.")
    private boolean list;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "This text.")
    boolean help;

    @Spec
    private CommandSpec spec;

    private final Clock clock = Clock.systemUTC();

    @Override
    public Integer call() throws Exception {
        try {
            return answer();
        } catch (UnusableException e) {
            throw wrong(e.getMessage());
        }
    }

    private int answer() throws Exception {
        if (list) {
            list(spec.commandLine().getOut());
            return 0;
        }
        if (check != null) {
            Path history = Files.isDirectory(check) ? check.resolve(HISTORY) : check;
            Path page = history.resolveSibling(REPORT);
            if (Files.exists(page)
                    && !Files.readString(page, StandardCharsets.ISO_8859_1).contains(ReportPage.TITLE)) {
                throw wrong("--check would overwrite " + page + ", which is not a chaos report: move it away");
            }
            return judge(history, page) ? 0 : 1;
        }
        requireWithin("--seconds", seconds, SECONDS_MAX);
        requireWithin("--rate", rate, RATE_MAX);
        requireWithin("--nodes", nodesPerRegion, NODES_MAX);
        requireWithin("--regions", regions.size(), REGIONS_MAX);
        if (Set.copyOf(regions).size() < regions.size() || regions.size() < 2) {
            throw wrong("--regions: " + String.join(",", regions) + " (expected: two or more, all different)");
        }
        for (String region : regions) {
            if (!region.matches(REGION)) {
                throw wrong("--regions: " + region + " (expected: 1 to 32 of the characters a-z, 0-9 and '-')");
            }
        }
        return run() ? 0 : 1;
    }

    private static void list(PrintWriter out) {
        out.println("workloads");
        for (Workload workload : Workload.values()) {
            out.printf("  %-11s %s%n", label(workload), workload.about());
        }
        for (Fault.Target target : Fault.Target.values()) {
            out.printf("faults of %s%n", target.name().toLowerCase(Locale.ROOT));
            Arrays.stream(FaultKind.values())
                    .filter(kind -> kind.target() == target)
                    .forEach(kind -> out.printf(
                            "  %-11s %s%s%n",
                            kind.label(),
                            kind.about(),
                            kind.missing().map(missing -> "; needs " + missing).orElse("")));
        }
    }

    private boolean run() throws IOException, InterruptedException, ExecutionException, UnusableException {
        List<Workload> played = chosen("--workload", workloads, Workload.values(), ChaosCommand::label);
        List<FaultKind> kinds = kinds();
        long first = seed != null ? seed : ThreadLocalRandom.current().nextLong(FRESH_SEED_BOUND);
        Path home = home();
        String command = "likewise chaos --workload " + names(played, ChaosCommand::label) + " --faults "
                + (kinds.isEmpty() ? NONE : names(kinds, FaultKind::label)) + " --seconds " + seconds + " --rate "
                + rate
                + " --regions " + String.join(",", regions) + " --nodes " + nodesPerRegion + " --seed " + first;
        PrintWriter printed = spec.commandLine().getOut();
        printed.println(command);
        Plan plan = new Plan(command, played, seconds, rate, first);
        Path history = home.resolve(HISTORY);
        Http http = new Http();
        ReentrantLock soundLinks = new ReentrantLock();
        Path nodes = Files.createDirectory(home.resolve("nodes"));
        try (ProcessCluster cluster = ProcessCluster.start(nodes, regions, nodesPerRegion, tools(kinds));
                Recorder recorder = new Recorder(history, clock.instant())) {
            ProcessFaults made = new ProcessFaults(cluster, recorder, http, soundLinks);
            new Run(plan, cluster, recorder, http, words -> progress(recorder, words))
                    .play(kinds.stream().map(made::of).toList(), soundLinks);
        }
        boolean good = judge(history, home.resolve(REPORT));
        if (good) {
            removeDisks(nodes);
        }
        return good;
    }

    private void progress(Recorder recorder, String words) {
        spec.commandLine().getErr().printf(Locale.ROOT, "%7.1f s  %s%n", recorder.now() / MICROS_PER_SECOND, words);
    }

    /** Keeps only the nodes' logs. Their disks are large, and of no use after a good run. */
    private static void removeDisks(Path nodes) throws IOException {
        try (Stream<Path> files = Files.walk(nodes)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                boolean printed =
                        nodes.equals(file.getParent()) && file.toString().endsWith(".log");
                if (!file.equals(nodes) && !printed) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Judges a history, prints each verdict and draws the page. */
    private boolean judge(Path history, Path page) throws IOException, UnusableException {
        PrintWriter printed = spec.commandLine().getOut();
        Observed observed = new Observed(HistoryFile.read(history));
        List<Verdict> verdicts =
                Check.ALL.stream().map(one -> one.judge(observed)).toList();
        for (Verdict verdict : verdicts) {
            printed.println(verdict);
            verdict.broken().stream().limit(5).forEach(line -> printed.println("         " + line));
        }
        Files.writeString(page, new ReportPage(observed, verdicts).html());
        printed.println(page);
        // One dead node breaks many promises. So the likely cause comes last, where a reader looks first.
        observed.all(Entry.Trouble.class).stream()
                .findFirst()
                .ifPresent(first -> printed.printf(
                        Locale.ROOT,
                        "The first trouble, at %.1f s: %s%n",
                        first.at() / MICROS_PER_SECOND,
                        first.what()));
        return verdicts.stream().allMatch(Verdict::isGood);
    }

    private List<FaultKind> kinds() {
        if (faults.equals(List.of(NONE))) {
            return List.of();
        }
        if (nodesPerRegion == 1 && faults.contains(FaultKind.SPLIT.label())) {
            throw wrong("--faults: split needs --nodes 2 or more");
        }
        FaultKind[] fitting = Arrays.stream(FaultKind.values())
                .filter(kind -> kind != FaultKind.SPLIT || nodesPerRegion > 1)
                .toArray(FaultKind[]::new);
        if (faults.isEmpty()) {
            return Arrays.stream(fitting)
                    .filter(kind -> kind.clocks() != Clocks.WRONG)
                    .filter(this::isPossible)
                    .toList();
        }
        List<FaultKind> kinds = chosen("--faults", faults, fitting, FaultKind::label);
        for (FaultKind kind : kinds) {
            kind.missing().ifPresent(missing -> {
                throw wrong("--faults: " + kind.label() + " needs " + missing);
            });
        }
        return kinds;
    }

    private boolean isPossible(FaultKind kind) {
        Optional<String> lacking = kind.missing();
        lacking.ifPresent(missing -> spec.commandLine()
                .getErr()
                .println("likewise: left out: " + kind.label() + ", which needs " + missing));
        return lacking.isEmpty();
    }

    private static Set<Tool> tools(List<FaultKind> kinds) {
        return kinds.stream().flatMap(kind -> kind.tools().stream()).collect(Collectors.toSet());
    }

    private Path home() throws IOException {
        Path home = out != null
                ? out
                : Path.of(
                        "target",
                        "chaos",
                        DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)
                                .withZone(ZoneOffset.UTC)
                                .format(clock.instant()));
        try {
            Files.createDirectories(home);
        } catch (IOException e) {
            throw wrong("--out: " + home + " cannot be made (expected: a directory that may be written)");
        }
        try (Stream<Path> files = Files.list(home)) {
            if (files.findAny().isPresent()) {
                throw wrong("--out: " + home + " (expected: an empty directory, or none yet)");
            }
        }
        return home.toAbsolutePath();
    }

    private <T extends Enum<T>> List<T> chosen(String option, List<String> names, T[] all, Function<T, String> label) {
        if (names.equals(List.of(ALL))) {
            return List.of(all);
        }
        Set<T> chosen = new LinkedHashSet<>();
        for (String name : names) {
            chosen.add(Arrays.stream(all)
                    .filter(one -> label.apply(one).equals(name))
                    .findFirst()
                    .orElseThrow(() -> wrong(
                            option + ": " + name + " (expected: all, or one of " + names(List.of(all), label) + ")")));
        }
        if (chosen.isEmpty()) {
            throw wrong(option + ": names nothing (expected: all, or some of " + names(List.of(all), label) + ")");
        }
        return List.copyOf(chosen);
    }

    private static <T> String names(List<T> all, Function<T, String> label) {
        return all.stream().map(label).collect(Collectors.joining(","));
    }

    private static String label(Workload workload) {
        return workload.name().toLowerCase(Locale.ROOT);
    }

    private void requireWithin(String option, int value, int most) {
        if (value < 1 || value > most) {
            throw wrong(option + ": " + value + " (expected: 1 to " + most + ")");
        }
    }

    private ParameterException wrong(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }
}

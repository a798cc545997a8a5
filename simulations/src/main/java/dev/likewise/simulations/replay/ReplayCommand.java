package dev.likewise.simulations.replay;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.ProgressBar;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.NodeClient;
import dev.likewise.simulations.replay.Player.PlayOptions;
import dev.likewise.simulations.replay.Player.ReplayTotals;
import dev.likewise.simulations.replay.Player.Spread;
import dev.likewise.simulations.replay.Trace.Outcome;
import dev.likewise.simulations.replay.Verifier.Verification;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise replay}. */
@Command(
        name = "replay",
        description = {
            "Plays recorded taps (ts_ms,user,post,action): many users at a time, each user's taps in"
                    + " order and in one session. A tap that fails goes to the next --url.",
            "With --verify it then waits until the regions agree (--timeout, default: 60s) and compares every post in"
                    + " every region with the file's own outcome. Exits with status 0 if all are correct, and otherwise 1."
        },
        footer = {
            "",
            "Examples:",
            "  likewise replay likes.csv --verify --url 127.0.0.1:8080 --url 127.0.0.1:8081",
            "  likewise replay likes.csv --rate 500 --spread user --seed 7",
            "  likewise replay likes.csv --spread first --concurrency 16 --json"
        })
public final class ReplayCommand extends ClientCommand {
    private static final Duration AGREE_TIMEOUT = Duration.ofSeconds(60);
    private static final int CONCURRENCY_MAX = 1024;
    private static final int DIFFERENCES_SHOWN = 10;

    @Parameters(paramLabel = "FILE.csv", description = "The taps.")
    Path file;

    @Option(
            names = "--spread",
            paramLabel = "random|user|first",
            defaultValue = "random",
            description = "Which --url a tap goes to: any, one for each user, or the first (default: random).")
    String spread;

    @Option(names = "--seed", paramLabel = "N", description = "Repeat the random choices of an earlier run.")
    Long seed;

    @Option(
            names = "--rate",
            paramLabel = "N|max",
            defaultValue = "max",
            description = "Taps per second, or as fast as the nodes respond (default: max).")
    String rate;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            defaultValue = "64",
            description = "The maximum number of concurrent taps (default: 64).")
    int concurrency;

    @Option(names = "--verify", description = "Check the final counts against the file.")
    boolean verify;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            defaultValue = "2s",
            description = "How long regions must agree on a wrong count before it is reported (default: 2s).")
    Duration settle;

    @Mixin
    UrlOption urls;

    @Override
    protected int run(Output output) {
        rejectUnless(verify, "without --verify", "--settle");
        PlayOptions options = options();
        Trace trace = Trace.read(file);
        Outcome outcome = Outcome.of(trace);
        List<NodeClient> nodes = urls.nodes();
        output.note("seed " + options.seed());
        ReplayTotals played = play(trace, nodes, options, output);
        Verification verification = null;
        try {
            if (verify) {
                verification = new Verifier(nodes, shell.time(), settle).verify(outcome, timeoutOr(AGREE_TIMEOUT));
            }
        } finally {
            // The taps were replayed, so print the report even if verification fails.
            Report report = new Report(
                    options.seed(), played, outcome.users(), outcome.likes().size(), outcome.livePairs(), verification);
            output.result(report, report.totals());
            if (verification != null && !output.isJson()) {
                print(verification, output);
            }
        }
        return verification == null || verification.isCorrect() ? ExitCode.OK : ExitCode.NO;
    }

    private ReplayTotals play(Trace trace, List<NodeClient> nodes, PlayOptions options, Output output) {
        Player player = new Player(trace, nodes, options, shell.time());
        if (!output.progressWanted()) {
            return player.play(() -> {});
        }
        ProgressBar bar =
                new ProgressBar(trace.taps().size(), "taps", shell.time().nanos());
        try {
            return player.play(() ->
                    output.progress(bar.at(player.totals().taps(), shell.time().nanos())));
        } finally {
            output.progress("");
        }
    }

    private PlayOptions options() {
        if (concurrency < 1 || concurrency > CONCURRENCY_MAX) {
            throw Failure.usage("--concurrency: " + concurrency + " (expected: 1 to " + CONCURRENCY_MAX + ")");
        }
        long chosen = seed == null ? new SplittableRandom().nextInt(1, 1_000_000) : seed;
        return new PlayOptions(spread(), chosen, concurrency, tapsPerSecond());
    }

    private Spread spread() {
        for (Spread one : Spread.values()) {
            if (one.name().toLowerCase(Locale.ROOT).equals(spread)) {
                return one;
            }
        }
        throw Failure.usage("--spread: '" + spread + "' (expected: random, user or first)");
    }

    private double tapsPerSecond() {
        if (rate.equals("max")) {
            return 0;
        }
        if (rate.matches("[0-9]{1,7}(\\.[0-9]{1,3})?") && Double.parseDouble(rate) > 0) {
            return Double.parseDouble(rate);
        }
        throw Failure.usage("--rate: '" + rate + "' (expected: taps per second, or max)");
    }

    private static void print(Verification verification, Output output) {
        String after = " (after " + Text.seconds(verification.waited()) + ")";
        if (verification.isCorrect()) {
            output.verdict(true, "correct: every post in every region matches the file" + after);
            return;
        }
        Table table = new Table("POST", "REGION", "EXPECTED", "ACTUAL");
        verification.differences().stream()
                .limit(DIFFERENCES_SHOWN)
                .forEach(one -> table.row(
                        one.post(), one.region(), one.expected(), one.shown() < 0 ? "-" : (Object) one.shown()));
        output.table(table);
        String wrong = Text.count(verification.differences().size(), "difference") + " from the file" + after;
        output.verdict(
                false,
                verification.agree()
                        ? "mismatch: the regions agree, but with " + wrong + "; were there likes on these posts before?"
                        : "mismatch: the regions still differ, with " + wrong);
    }

    /**
     * The result of the command. In JSON, durations are in seconds.
     *
     * @param verification null without {@code --verify}
     */
    private record Report(
            long seed,
            @JsonUnwrapped ReplayTotals played,
            long users,
            int posts,
            long livePairs,
            Verification verification) {
        String totals() {
            return String.format(
                    Locale.ROOT,
                    "taps %,d in %s (%,.0f/s), retries %,d, failovers %,d, users %,d, posts %,d, live pairs %,d",
                    played.taps(),
                    Text.seconds(played.time()),
                    played.rate(),
                    played.retries(),
                    played.failovers(),
                    users,
                    posts,
                    livePairs);
        }
    }
}

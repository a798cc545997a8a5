package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.Refused;
import dev.likewise.cli.output.Output;
import dev.likewise.cli.output.Table;
import dev.likewise.cli.output.Text;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import java.util.LinkedHashMap;
import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.HotPosts.HotPost;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise top}. */
@Command(
        name = "top",
        description =
                "The posts that get the most taps at a node, over its last seconds. Taps of other regions are not in it.",
        footer = {
            "",
            "With --watch --json an object whenever something has changed.",
            "",
            "Examples:",
            "  likewise top",
            "  likewise top -n 3 --json",
            "  likewise top --watch --every 2s --admin http://127.0.0.1:7081"
        })
public final class TopCommand extends ClientCommand {
    @Option(
            names = "-n",
            paramLabel = "N",
            defaultValue = "10",
            description = "How many, 1 to " + HotPosts.POSTS_MAX + " (default: ${DEFAULT-VALUE}).")
    int n;

    @Mixin
    WatchOptions watch;

    private boolean away;

    public TopCommand(Shell shell) {
        super(shell);
    }

    @Override
    int run(Output output) {
        if (n < 1 || n > HotPosts.POSTS_MAX) {
            throw Failure.usage("-n: " + n + " (expected: 1 to " + HotPosts.POSTS_MAX + ")");
        }
        try (AdminClient node = client.adminClient(shell, output::detail, "top asks one node")) {
            AtomicReference<List<HotPost>> shown = new AtomicReference<>(print(node.top(n), output));
            watch.again(shell.time(), () -> shown.set(printIfChanged(node, shown.get(), output)));
        }
        return ExitCode.OK;
    }

    /** Reports once that the node is away, then waits for it. */
    private List<HotPost> printIfChanged(AdminClient node, List<HotPost> before, Output output) {
        try {
            Answer<List<HotPost>> answer = node.top(n);
            away = false;
            return answer.value().equals(before) ? before : print(answer, output);
        } catch (Failure e) {
            if (!Refused.mayPass(e)) {
                throw e;
            }
            if (!away) {
                output.note(e.getMessage());
            }
            away = true;
            return before;
        }
    }

    /** @return the posts that were shown */
    private List<HotPost> print(Answer<List<HotPost>> answer, Output output) {
        if (output.isJson()) {
            output.json(json(answer));
        } else {
            show(answer, output);
        }
        return answer.value();
    }

    private void show(Answer<List<HotPost>> answer, Output output) {
        if (watch.isOn()) {
            output.clear();
        }
        List<HotPost> posts = answer.value();
        String window = String.format(Locale.ROOT, "%.0f s", answer.body().decimal("window_seconds"));
        if (output.isQuiet()) {
            posts.forEach(post -> output.line(Text.printable(post.post())));
        } else if (posts.isEmpty()) {
            output.line("no taps at " + Labels.of(answer) + " within " + window);
        } else {
            Table table = new Table("POST", "TAPS/S");
            posts.forEach(post -> table.row(post.post(), String.format(Locale.ROOT, "%,.1f", post.tapsPerSecond())));
            output.table(table);
            output.note("at " + Labels.of(answer) + ", over " + window);
        }
    }

    private static Map<String, Object> json(Answer<List<HotPost>> answer) {
        Map<String, Object> json = new LinkedHashMap<>(answer.body().members());
        json.put("region", answer.region());
        json.put("node", answer.node());
        return json;
    }
}

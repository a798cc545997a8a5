package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.command.Polling.WatchOptions;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.HotPosts.HotPost;
import dev.likewise.node.api.HotPosts.Top;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise top}. */
@Command(
        name = "top",
        description = "Shows the posts with the most taps on a node in the last seconds, without taps from other"
                + " regions.",
        footer = {
            "",
            "--watch --json prints one object for each change.",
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
    protected int run(Output output) {
        if (n < 1 || n > HotPosts.POSTS_MAX) {
            throw Failure.usage("-n: " + n + " (expected: 1 to " + HotPosts.POSTS_MAX + ")");
        }
        AdminClient node = adminClient("top asks one node");
        AtomicReference<List<HotPost>> shown = new AtomicReference<>(print(node.top(n), output));
        watch.again(shell.time(), () -> shown.set(printIfChanged(node, shown.get(), output)));
        return ExitCode.OK;
    }

    /** Reports once that the node is away, then waits for it. */
    private List<HotPost> printIfChanged(AdminClient node, List<HotPost> before, Output output) {
        try {
            Answer<Top> answer = node.top(n);
            away = false;
            return answer.value().posts().equals(before) ? before : print(answer, output);
        } catch (Failure e) {
            if (!e.isTemporary()) {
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
    private List<HotPost> print(Answer<Top> answer, Output output) {
        if (output.isJson()) {
            output.json(answer.bodyWithNode());
        } else {
            show(answer, output);
        }
        return answer.value().posts();
    }

    private void show(Answer<Top> answer, Output output) {
        if (watch.isOn()) {
            output.clear();
        }
        List<HotPost> posts = answer.value().posts();
        String window = answer.value().windowSeconds() + " s";
        if (output.isQuiet()) {
            posts.forEach(post -> output.line(Text.printable(post.post())));
        } else if (posts.isEmpty()) {
            output.line("no taps at " + answer.label() + " within " + window);
        } else {
            Table table = new Table("POST", "TAPS/S");
            posts.forEach(post -> table.row(post.post(), String.format(Locale.ROOT, "%,.1f", post.tapsPerSecond())));
            output.table(table);
            output.note("at " + answer.label() + ", over " + window);
        }
    }
}

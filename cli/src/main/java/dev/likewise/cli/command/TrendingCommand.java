package dev.likewise.cli.command;

import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.api.HotPosts;
import dev.likewise.node.json.JsonObject;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code likewise trending}. */
@Command(
        name = "trending",
        description = "Shows the posts with the most likes in the last minute, in all regions, and the change against"
                + " the minute before.",
        footer = {
            "",
            "A token needs the scope trending:read, unless the node shows the list to everyone.",
            "",
            "Examples:",
            "  likewise trending",
            "  likewise trending -n 3 --json"
        })
public final class TrendingCommand extends ClientCommand {
    @Option(
            names = "-n",
            paramLabel = "N",
            defaultValue = "10",
            description = "How many, 1 to " + HotPosts.POSTS_MAX + " (default: ${DEFAULT-VALUE}).")
    int n;

    public TrendingCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        if (n < 1 || n > HotPosts.POSTS_MAX) {
            throw Failure.usage("-n: " + n + " (expected: 1 to " + HotPosts.POSTS_MAX + ")");
        }
        Who who = who();
        Answer<List<JsonObject>> answer = nearest().call(node -> node.trending(who, n));
        if (!answer.body().flag("complete")) {
            output.warning(answer.label() + " started less than two minutes ago, so it may lack likes");
        }
        if (output.isJson()) {
            output.json(answer.bodyWithNode());
        } else if (output.isQuiet()) {
            answer.value().forEach(post -> output.line(Text.printable(post.text("post"))));
        } else if (answer.value().isEmpty()) {
            output.line("no likes in the last minute");
        } else {
            output.table(table(answer.value()));
        }
        return ExitCode.OK;
    }

    private static Table table(List<JsonObject> posts) {
        Table table = new Table("POST", "LIKES/MIN", "CHANGE");
        for (JsonObject post : posts) {
            if (post.optionalFlag("hidden")) {
                table.row(post.text("post"), "hidden", "");
            } else {
                String change = String.format(Locale.ROOT, "%+,d", post.number("change"));
                table.row(post.text("post"), post.number("likes_per_minute"), change);
            }
        }
        return table;
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.TokenOption;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.shell.CommandJson;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.client.ChangeFeed;
import dev.likewise.client.ChangeFeed.FeedPage;
import dev.likewise.client.NodeClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise changes}. */
@Command(
        name = "changes",
        description = "Prints the changes of the whole cluster, one JSON object per line. Any node or gateway serves"
                + " them. Needs the scope events:read, or events:everything for --of everything.",
        footer = {
            "",
            "A line holds a state, not a difference. Each page is followed by a line with only a cursor, which is valid"
                    + " at every node. To continue later, pass the last cursor that you handled to --after.",
            "",
            "For a token with the role feed, specify the admin port as --url.",
            "",
            "--follow waits for a node that restarts, and neither misses nor repeats changes. If the node no longer has"
                    + " the changes after the cursor, the command exits with status 4: ask another node, or start again"
                    + " with 'likewise export'. If another cluster takes the node's place, --follow waits until the"
                    + " cursor's cluster is back.",
            "",
            "Examples:",
            "  likewise changes",
            "  likewise changes --follow --after end",
            "  likewise changes --of counts --follow --after end --url http://127.0.0.1:8081"
        })
public final class ChangesCommand extends ClientCommand {
    @Option(
            names = "--after",
            paramLabel = "CURSOR",
            description = "Start after this cursor, which this command or 'likewise export' has printed; 0 for the"
                    + " very first change (the default), end for new changes only.")
    String after = "0";

    @Option(
            names = "--of",
            paramLabel = "WHAT",
            defaultValue = "likes",
            description = "What to print: likes, counts or everything (default: likes).")
    String of;

    @Option(names = "--follow", description = "Keep printing new changes until Ctrl-C.")
    boolean follow;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            defaultValue = "500ms",
            description = "The poll interval of --follow (default: 500ms).")
    Duration every;

    @Mixin
    UrlOption urls;

    @Mixin
    TokenOption identity;

    private boolean isUnavailable;
    private boolean isWrongCluster;

    @Override
    protected int run(Output output) {
        rejectUnless(follow, "without --follow", "--every");
        List<NodeClient> nodes = urls.nodes(identity);
        if (nodes.size() > 1) {
            throw Failure.usage("--url: " + nodes.size() + " of them (expected: one)");
        }
        NodeClient node = nodes.get(0);
        ChangeFeed feed = node.changeFeed(content(of));
        String from = after;
        FeedPage page = feed.changes(from);
        while (true) {
            page.lines().forEach(shell.out()::println);
            if (!from.equals(page.cursor())) {
                shell.out().println(CommandJson.text(Map.of("cursor", page.cursor())));
            }
            boolean readerLeft = shell.out().checkError();
            if (readerLeft || !(follow || page.more()) || Thread.currentThread().isInterrupted()) {
                return ExitCode.OK;
            }
            if (!page.more()) {
                shell.time().pause(every);
            }
            from = page.cursor();
            page = next(node.url(), feed, page.cursor(), output);
        }
    }

    /** Returns the next page. While a followed node is unavailable, this is an empty page with the same cursor. */
    private FeedPage next(URI url, ChangeFeed feed, String cursor, Output output) {
        try {
            FeedPage next = feed.changes(cursor);
            if (isUnavailable) {
                isUnavailable = false;
                output.note(url + " is reachable again");
            }
            return next;
        } catch (Failure e) {
            if (!follow || !(e.isTemporary() || Rejected.isWrongCluster(e))) {
                throw e;
            }
            if (!isUnavailable || isWrongCluster != Rejected.isWrongCluster(e)) {
                isWrongCluster = Rejected.isWrongCluster(e);
                isUnavailable = true;
                output.note(e.getMessage() + "; trying again");
            }
            return new FeedPage(List.of(), List.of(), cursor, false, false, List.of(), 0);
        }
    }

    /** Parses the value of {@code --of}. */
    static ChangeFeed.Content content(String of) {
        try {
            return ChangeFeed.Content.valueOf(of.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw Failure.usage("--of: '" + of + "' (expected: likes, counts or everything)", e);
        }
    }
}

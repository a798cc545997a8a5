package dev.likewise.cli.command;

import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeClient.EventsPage;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.json.JsonText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code likewise events}. */
@Command(
        name = "events",
        description = "Prints one JSON object per line: with --of, the changes of the whole cluster. Without it,"
                + " what one node has counted, as deltas; those of all nodes add up to a post's count.",
        footer = {
            "",
            "Without --of, each node has its own events and cursors, also within a region. Run the command once for each node,"
                    + " with the node's own address, not a load balancer's.",
            "",
            "With --of, any node will do, and a line says a state, not a delta. After each page comes a line with"
                    + " only a cursor. It is valid at every node.",
            "",
            "To continue, give --after the cursor of the last event that you handled. --follow waits"
                    + " for a node that restarts, and neither misses nor repeats events. If the node no longer has"
                    + " the events, the command names the oldest cursor and exits with 4.",
            "",
            "Examples:",
            "  likewise events --limit 10",
            "  likewise events --follow --after end",
            "  likewise events --with comments,reactions",
            "  likewise events --of counts --follow --after end",
            "  likewise events --follow --after 0 --url http://127.0.0.1:8081"
        })
public final class EventsCommand extends ClientCommand {
    @Option(
            names = "--after",
            paramLabel = "CURSOR",
            description = "Start after this cursor; 0 for the very first event, end for new events only. Default: the"
                    + " oldest event that is kept.")
    String after;

    @Option(
            names = "--with",
            split = ",",
            paramLabel = "TOPIC",
            description =
                    "Also print the events of comments, reactions or shares. Add up the deltas of each type alone then.")
    List<String> with = new ArrayList<>();

    @Option(
            names = "--of",
            paramLabel = "WHAT",
            description = "Print the changes of the whole cluster: likes, counts or everything. Start with the cursor"
                    + " of 'likewise export --of'.")
    String of;

    @Option(names = "--follow", description = "Keep printing new events until Ctrl-C.")
    boolean follow;

    @Option(names = "--limit", paramLabel = "N", description = "Stop after N events.")
    Long limit;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            defaultValue = "500ms",
            description = "How often to look for more with --follow (default: 500ms).")
    Duration every;

    private boolean isAway;

    public EventsCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        if (limit != null && limit < 1) {
            throw Failure.usage("--limit: " + limit + " (expected: at least 1)");
        }
        if (of != null && (limit != null || !with.isEmpty())) {
            throw Failure.usage("--of cannot be combined with --limit or --with: leave these out");
        }
        List<NodeClient> nodes = nodes();
        if (nodes.size() > 1) {
            throw Failure.usage("--url: " + nodes.size() + " of them (expected: one"
                    + (of == null ? ", as each node has events of its own)" : ")"));
        }
        NodeClient node = nodes.get(0);
        print(node, who(), output);
        return ExitCode.OK;
    }

    private void print(NodeClient node, Who who, Output output) {
        long left = limit == null ? Long.MAX_VALUE : limit;
        EventsPage page = read(node, who, Optional.ofNullable(after), pageOf(left));
        if (!page.siblings().isEmpty()) {
            output.note("these are the events of one node; for the whole region also read "
                    + Text.printable(page.siblings()) + ", and give each node's own address, not a load balancer's");
        }
        while (true) {
            page.lines().forEach(shell.out()::println);
            left -= page.lines().size();
            boolean readerLeft = shell.out().checkError();
            boolean isOver = left <= 0 || !(follow || page.more());
            if (readerLeft || isOver || Thread.currentThread().isInterrupted()) {
                return;
            }
            if (!page.more()) {
                shell.time().pause(every);
            }
            page = next(node, who, page, pageOf(left), output);
        }
    }

    private EventsPage read(NodeClient node, Who who, Optional<String> from, int size) {
        if (of == null) {
            return node.events(who, from, size, with);
        }
        EventsPage page = node.lines(who, "changes", of, from);
        List<String> lines = new ArrayList<>(page.lines());
        if (!from.equals(Optional.of(page.next()))) {
            lines.add(JsonText.of(Map.of("cursor", page.next())));
        }
        return new EventsPage(lines, page.next(), page.more(), "");
    }

    private static int pageOf(long left) {
        return (int) Math.min(left, NodeClient.EVENTS_MAX);
    }

    /** The next page. While a followed node is away, this is an empty page with the same cursor. */
    private EventsPage next(NodeClient node, Who who, EventsPage page, int size, Output output) {
        try {
            EventsPage next = read(node, who, Optional.of(page.next()), size);
            if (isAway) {
                isAway = false;
                output.note(node.url() + " is there again");
            }
            return next;
        } catch (Failure e) {
            if (!follow || !e.isTemporary()) {
                throw e;
            }
            if (!isAway) {
                isAway = true;
                output.note(e.getMessage() + "; trying again");
            }
            return new EventsPage(List.of(), page.next(), false, page.siblings());
        }
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.Cells;
import dev.likewise.client.Admin.SavedWrites;
import dev.likewise.client.Admin.Split;
import dev.likewise.client.AdminClient;
import dev.likewise.common.HttpUrl;
import dev.likewise.crdt.CellMap;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The subcommands of {@code likewise cells} that manage a split. The nodes do the work, and a command only starts it
 * and watches the progress.
 */
public abstract class SplitCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final String ONE_NODE = "one node accepts the request and replicates it";

    @Mixin
    AdminOptions admins;

    private String lastProgress = "";

    private static String describe(Split progress) {
        if (!progress.isRunning()) {
            return "no split is running";
        }
        String activity = progress.into().isEmpty() ? "recovering" : "splitting into " + progress.into();
        StringBuilder describe =
                new StringBuilder("cell " + progress.from() + " is " + activity + ": " + progress.step());
        if (progress.scanned() > 0) {
            describe.append(", ").append(progress.scanned()).append(" rows read");
        }
        progress.waitsFor().forEach(sentence -> describe.append("\n  waiting: ").append(sentence));
        return describe.toString();
    }

    /**
     * Watches a split until it has ended on this node or the timeout expires.
     *
     * @param first the response to the request that started or aborted the split
     * @param before the node's cell before the cutover
     * @param split whether the desired outcome is a completed split rather than an aborted one
     */
    final int watch(AdminClient node, Output output, Split first, String into, Cells before, boolean split) {
        Split last = poll(node, output, first);
        if (last.isRunning()) {
            output.result(
                    Map.of("outcome", "running", "split", last),
                    (split ? "the split" : "the abort")
                            + " has not finished yet and continues in the background; see 'likewise cells status'");
            return ExitCode.NO;
        }
        Cells cells = node.cells().value();
        // Another cell may have split into the same name meanwhile.
        String name = before.range().isEmpty()
                ? into
                : cells.map()
                        .nameOf(
                                into,
                                before.map()
                                        .committed()
                                        .cellOf(before.range().from())
                                        .range());
        boolean hasUsers = !cells.map().rangeOf(name).isEmpty();
        output.result(
                Map.of("outcome", hasUsers ? "split" : "aborted", "split", last),
                hasUsers
                        ? "cell " + name + " has " + cells.map().rangeOf(name) + "; the split has finished in cell "
                                + cells.cell()
                        : "the split is aborted; stop the nodes of cell " + into + " and retire them, or split again");
        return hasUsers == split ? ExitCode.OK : ExitCode.NO;
    }

    /** Prints the progress until it has ended on this node or the timeout expires, and returns the last one. */
    final Split poll(AdminClient node, Output output, Split first) {
        printProgress(output, first);
        return new Polling(shell.time(), timeoutOr(TIMEOUT))
                .until(
                        progress -> !progress.isRunning(),
                        () -> printProgress(output, node.split().value()));
    }

    private Split printProgress(Output output, Split progress) {
        String describe = describe(progress);
        if (progress.isRunning() && !describe.equals(lastProgress)) {
            lastProgress = describe;
            output.note(describe);
        }
        return progress;
    }

    /** {@code likewise cells split}. */
    @Command(
            name = "split",
            description = "Moves the upper half of a cell's users to a new cell. Start the new nodes first, one or more"
                    + " in each region, with --cell NAME and a --peer of the old cell. Shows each step until the end,"
                    + " or until --timeout (default: 1h). The split continues without this command, and you can run"
                    + " the command again. Cells cannot be merged. Exits with status 0 if the split has ended.",
            footer = {
                "",
                "Examples:",
                "  likewise cells split --into b --cell-url http://b-eu:7080,http://b-us:7080 --admin a-eu:7080"
            })
    public static final class StartSplit extends SplitCommand {
        @Option(names = "--into", required = true, paramLabel = "CELL", description = "The new cell's name.")
        String into;

        @Option(
                names = "--cell-url",
                required = true,
                split = ",",
                paramLabel = "URL",
                description = "The admin port of each new node, as gateways reach it.")
        List<String> cellUrls;

        @Option(
                names = "--no-check",
                description =
                        "Do not ask each URL whether it is a node of the new cell, nor the other cells whether"
                                + " its name is free. Use this if only the gateways reach the URLs. A wrong URL then locks the moved users out.")
        boolean noCheck;

        @Mixin
        Confirmation confirmation;

        @Override
        protected int run(Output output) {
            AdminClient node = admins.onlyClient(ONE_NODE);
            output.target(NodeNames.describe(node));
            Cells cells = node.cells().value();
            if (!cells.hasMap()) {
                throw Failure.usage("this cluster has no cell map: start a gateway, and send all clients through it");
            }
            boolean hasBegun = !cells.map().rangeOf(into).isEmpty();
            if (hasBegun) {
                requireSameUrls(cells.map().entry(into).orElseThrow());
            } else {
                checkUrls(node, cells);
                checkName(node);
            }
            String describe = hasBegun
                    ? "would change nothing: cell " + into + " already owns its users"
                    : "would move half of the users of this node's cell (" + cells.range() + ") to cell " + into
                            + ", permanently; gateways must reach it at " + String.join(" ", cellUrls);
            if (confirmation.isDryRun()) {
                output.result(Map.of("into", into, "dry_run", true), describe);
                return ExitCode.OK;
            }
            if (hasBegun) {
                return watch(node, output, node.split().value(), into, cells, true);
            }
            confirmation.require(shell, describe, into, "nothing was split");
            return watch(node, output, node.startSplit(into, cellUrls).value(), into, cells, true);
        }

        private void requireSameUrls(CellMap.CellAssignment known) {
            if (!Set.copyOf(known.urls()).equals(Set.copyOf(cellUrls))) {
                throw Failure.rejected("cell " + into + " already owns users, at " + String.join(" ", known.urls())
                        + ": see 'likewise cells list'; 'likewise cells urls' corrects the URLs");
            }
        }

        /** The halves separate within seconds, after which a wrong URL locks half of the users out. */
        private void checkUrls(AdminClient old, Cells host) {
            CellMap.CellAssignment entry;
            try {
                entry = CellMap.CellAssignment.announced(into, 0, cellUrls);
            } catch (IllegalArgumentException e) {
                throw Failure.usage(e.getMessage());
            }
            try {
                cellUrls.forEach(HttpUrl::parse);
            } catch (IllegalArgumentException e) {
                throw Failure.usage("--cell-url: " + cellUrls + " (expected: " + e.getMessage() + ")");
            }
            for (String url : noCheck ? List.<String>of() : entry.urls()) {
                issueOf(url, old, host).ifPresent(issue -> {
                    throw Failure.rejected("--cell-url " + url + ": " + issue + " (expected: the admin port of a node"
                            + " that has joined with --cell " + into + "). Use --no-check if only gateways reach it");
                });
            }
        }

        /** Cells learn of each other's splits only through gateways, so this node may not know that the name is taken. */
        private void checkName(AdminClient node) {
            if (!noCheck
                    && admins.discoverCells(node).parts().stream()
                            .anyMatch(part -> part.cell().equals(into))) {
                throw Failure.rejected("another cell has split into " + into + " already: choose another name");
            }
        }

        private Optional<String> issueOf(String url, AdminClient old, Cells host) {
            if (url.startsWith("http:") && old.url().toString().startsWith("https:")) {
                return Optional.of("it has no TLS, but --admin has");
            }
            try {
                Cells guest = admins.clientOf(URI.create(url)).cells().value();
                return guest.hasMap() ? issueOfGuest(guest, host) : Optional.of("it does not belong to a cell");
            } catch (Unreachable e) {
                return Optional.of(e.reason());
            }
        }

        /** Until a split begins, a new node serves the same users as the cell that it has joined. */
        private Optional<String> issueOfGuest(Cells guest, Cells host) {
            if (!guest.cell().equals(into)) {
                return Optional.of("this node is in cell " + guest.cell());
            }
            return host.splitting() || host.range().encloses(guest.range())
                    ? Optional.empty()
                    : Optional.of("this node has joined another cell; retire it there, and start it with an empty"
                            + " directory and a --peer of the cell that is to split");
        }
    }

    /** {@code likewise cells abort}. */
    @Command(
            name = "abort",
            description = "Aborts a split, so that the old cell has all its users again. All members must agree:"
                    + " retire those whose disks are lost. Exits with status 1 if the halves have already"
                    + " separated, or after --timeout (default: 1h).",
            footer = {"", "Examples:", "  likewise cells abort --admin a-eu:7080"})
    public static final class Abort extends SplitCommand {
        @Override
        protected int run(Output output) {
            AdminClient node = admins.onlyClient(ONE_NODE);
            output.target(NodeNames.describe(node));
            // The response to the abort request omits the cell's name if the split ends at once.
            String into = node.split().value().into();
            return watch(
                    node, output, node.abortSplit().value(), into, node.cells().value(), false);
        }
    }

    /** {@code likewise cells recover}. */
    @Command(
            name = "recover",
            description = "Makes a node replace its cell after all nodes of that cell were lost. First restore a backup"
                    + " on it, or import the archive into it, and let a gateway connect. The node"
                    + " then deletes the data of all users that belong to other cells, after saving the writes that"
                    + " those cells may lack. Exits with status 0 if that has"
                    + " ended, and with status 1 after --timeout (default: 1h).",
            footer = {"", "Examples:", "  likewise cells recover --admin b-eu:7080"})
    public static final class Recover extends SplitCommand {
        @Option(
                names = "--allow-empty",
                description =
                        "Proceed although the node has no data of the cell, giving up the likes, relations, blocks,"
                                + " bans and settings of its users, and the comments, base counts and settings of its posts,"
                                + " whose hidden counts become public.")
        boolean allowEmpty;

        @Mixin
        Confirmation confirmation;

        @Override
        protected int run(Output output) {
            AdminClient node = admins.onlyClient(ONE_NODE);
            output.target(NodeNames.describe(node));
            String cell = node.cells().value().cell();
            String describe = "would make this node's cluster cell " + cell + ", and delete its data of other cells'"
                    + " users, saving the writes that those cells may lack. Whatever the cell had and this node lacks is"
                    + " lost, which can make hidden counts public and lift blocks";
            if (confirmation.isDryRun()) {
                output.result(Map.of("cell", cell, "dry_run", true), describe);
                return ExitCode.OK;
            }
            confirmation.require(shell, describe, cell, "nothing was recovered");
            SavedWrites saved =
                    node.withTimeout(timeoutOr(TIMEOUT)).recoverCell(allowEmpty).value();
            if (saved.importable() > 0) {
                output.warning("saved " + saved.importable()
                        + " writes that other cells may lack. To deliver them, run on the node's machine: likewise import "
                        + saved.file() + " --as-of " + saved.asOf() + " --admin " + node.url());
            }
            if (saved.imported() > 0) {
                output.warning("deleting " + Text.count(saved.imported(), "imported row")
                        + " of other cells' users. Unless they came from this installation's"
                        + " archive or export, run the import again, which now delivers them to their cells");
            }
            if (saved.other() > 0) {
                output.warning(saved.other()
                        + " removals for other cells' users, such as unfollows, cannot be imported. Repeat"
                        + " those in " + saved.report() + " through a gateway");
            }
            Split last = poll(node, output, node.split().value());
            output.result(
                    Map.of("outcome", last.isRunning() ? "running" : "recovered", "split", last, "saved", saved),
                    "cell " + cell + " serves "
                            + node.cells().value().range()
                            + (last.isRunning()
                                    ? ", and is still deleting other users; see 'likewise cells status'"
                                    : ""));
            return last.isRunning() ? ExitCode.NO : ExitCode.OK;
        }
    }

    /** {@code likewise cells status}. */
    @Command(
            name = "status",
            description = "Shows the progress of the split of a node's cell, and what it is waiting for.",
            footer = {"", "Examples:", "  likewise cells status --admin b-us:7080"})
    public static final class Status extends SplitCommand {
        @Override
        protected int run(Output output) {
            Split progress =
                    admins.onlyClient("each node has its own view").split().value();
            output.result(progress, describe(progress));
            return ExitCode.OK;
        }
    }
}

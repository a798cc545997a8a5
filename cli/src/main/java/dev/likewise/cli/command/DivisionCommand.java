package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.CellStatus;
import dev.likewise.node.api.Divisions.Progress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The subcommands of {@code likewise cells} that divide a cell. The nodes do the work; a command only watches. */
abstract class DivisionCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final String ONE_NODE = "one node takes the order, and tells the others";

    @Mixin
    AdminOptions admins;

    private String lastWords = "";

    DivisionCommand(Shell shell) {
        super(shell);
    }

    private static String words(Progress progress) {
        if (!progress.runs()) {
            return "no division runs";
        }
        StringBuilder words = new StringBuilder(
                "cell " + progress.from() + " divides into " + progress.into() + ": " + progress.step());
        if (progress.scanned() > 0) {
            words.append(", ").append(progress.scanned()).append(" registers read");
        }
        progress.waitsFor().forEach(sentence -> words.append("\n  waits: ").append(sentence));
        return words.toString();
    }

    /**
     * Watches a division until it has ended at this node, or the time is over.
     *
     * @param first the answer to the order
     * @param divided whether the operator wants the new cell to have users
     */
    final int watch(AdminClient node, Output output, Progress first, String into, boolean divided) {
        tell(output, first);
        Progress last = new Polling(shell.time(), timeoutOr(TIMEOUT))
                .until(progress -> !progress.runs(), () -> tell(output, node.division()));
        if (last.runs()) {
            output.result(
                    Map.of("outcome", "running", "division", last),
                    (divided ? "the division" : "giving up")
                            + " has not ended yet, and goes on by itself; see 'likewise cells division'");
            return ExitCode.NO;
        }
        CellStatus cells = node.cells().orElseThrow().value();
        boolean hasUsers = !cells.map().rangeOf(into).isEmpty();
        output.result(
                Map.of("outcome", hasUsers ? "divided" : "given-up", "division", last),
                hasUsers
                        ? "cell " + into + " has " + cells.map().rangeOf(into) + "; the division has ended in cell "
                                + cells.cell()
                        : "the division is given up; stop the nodes of cell " + into
                                + " and retire them, or divide again");
        return hasUsers == divided ? ExitCode.OK : ExitCode.NO;
    }

    private Progress tell(Output output, Progress progress) {
        String words = words(progress);
        if (progress.runs() && !words.equals(lastWords)) {
            lastWords = words;
            output.note(words);
        }
        return progress;
    }

    /** {@code likewise cells divide}. */
    @Command(
            name = "divide",
            description = "Gives the upper half of a cell's users to a new cell. Start the new nodes first, one or more"
                    + " in each region, with --cell NAME and a --peer of the old cell. Shows each step until the end,"
                    + " or until --timeout (default: 1h). The division goes on without this command, and you can run"
                    + " the command again. Cells cannot be joined again. Exit code 0 if the division has ended.",
            footer = {
                "",
                "Examples:",
                "  likewise cells divide --into b --cell-url http://b-eu:7080,http://b-us:7080 --admin a-eu:7080"
            })
    static final class Divide extends DivisionCommand {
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
                description = "Do not ask each URL whether it is a node of the new cell. Use this if only the gateways"
                        + " reach the URLs. A wrong URL then locks the moved users out.")
        boolean noCheck;

        @Mixin
        Confirmation confirmation;

        Divide(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(Output output) {
            AdminClient node = admins.onlyClient(ONE_NODE);
            output.target(node.describe());
            CellStatus cells = node.cells()
                    .orElseThrow(() -> Failure.usage(
                            "this cluster has no map of cells: start a gateway, and send all clients through it"))
                    .value();
            boolean hasBegun = !cells.map().rangeOf(into).isEmpty();
            if (hasBegun) {
                requireSameUrls(cells.map().entry(into).orElseThrow());
            } else {
                checkUrls(node);
            }
            String words = hasBegun
                    ? "would change nothing: cell " + into + " has its users already"
                    : "would give half of the users of this node's cell (" + cells.range() + ") to cell " + into
                            + ", for good; gateways must reach it at " + String.join(" ", cellUrls);
            if (confirmation.isDryRun()) {
                output.result(Map.of("into", into, "dry_run", true), words);
                return ExitCode.OK;
            }
            if (hasBegun) {
                return watch(node, output, node.division(), into, true);
            }
            confirmation.require(shell, words, into, "nothing is divided");
            return watch(node, output, node.divide(into, cellUrls), into, true);
        }

        private void requireSameUrls(CellMap.Entry known) {
            if (!Set.copyOf(known.urls()).equals(Set.copyOf(cellUrls))) {
                throw Failure.refused("cell " + into + " has users already, at " + String.join(" ", known.urls())
                        + ": see 'likewise cells'; 'likewise cells urls' corrects the URLs");
            }
        }

        /** The halves are apart within seconds. After that, a wrong URL locks half of the users out. */
        private void checkUrls(AdminClient old) {
            CellMap.Entry entry;
            try {
                entry = new CellMap.Entry(into, 1, 0, cellUrls);
            } catch (IllegalArgumentException e) {
                throw Failure.usage(e.getMessage());
            }
            for (String url : noCheck ? List.<String>of() : entry.urls()) {
                troubleOf(url, old).ifPresent(trouble -> {
                    throw Failure.refused("--cell-url " + url + ": " + trouble + " (expected: the admin port of a node"
                            + " that has joined with --cell " + into + "). Give --no-check if only gateways reach it");
                });
            }
        }

        private Optional<String> troubleOf(String url, AdminClient old) {
            if (url.startsWith("http:") && old.url().toString().startsWith("https:")) {
                return Optional.of("it has no TLS, but --admin has");
            }
            try {
                Optional<String> cell = admins.clientOf(URI.create(url))
                        .cells()
                        .map(answer -> answer.value().cell());
                return cell.equals(Optional.of(into))
                        ? Optional.empty()
                        : Optional.of(cell.map(other -> "this node is in cell " + other)
                                .orElse("it is in no cell"));
            } catch (Unreachable e) {
                return Optional.of(e.reason());
            }
        }
    }

    /** {@code likewise cells give-up}. */
    @Command(
            name = "give-up",
            description = "Gives a division up, so that the old cell has all its users again. All members must agree:"
                    + " retire those whose disks are lost. Exit code 0 if it is given up; 1 if the halves were apart"
                    + " already, or after --timeout (default: 1h).",
            footer = {"", "Examples:", "  likewise cells give-up --admin a-eu:7080"})
    static final class GiveUp extends DivisionCommand {
        GiveUp(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(Output output) {
            AdminClient node = admins.onlyClient(ONE_NODE);
            output.target(node.describe());
            // The answer to the order has no name if the division ends at once.
            String into = node.division().into();
            return watch(node, output, node.giveUp(), into, false);
        }
    }

    /** {@code likewise cells division}. */
    @Command(
            name = "division",
            description = "Shows how far the division of a node's cell has come, and what it waits for.",
            footer = {"", "Examples:", "  likewise cells division --admin b-us:7080"})
    static final class Show extends DivisionCommand {
        Show(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(Output output) {
            Progress progress = admins.onlyClient("each node has its own view").division();
            output.result(progress, words(progress));
            return ExitCode.OK;
        }
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.client.Admin.Cells;
import dev.likewise.client.AdminClient;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code likewise cells list}. */
@Command(
        name = "list",
        description = "Shows one node's copy of the cell map: the user range and the URLs of each cell.",
        footer = {
            "",
            "Examples:",
            "  likewise cells list --admin a-eu:7080",
            "  likewise cells list --json --admin a-eu:7080"
        })
public final class CellsCommand extends ClientCommand {
    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        AdminClient node = admins.onlyClient("cells list queries one node");
        Cells status = node.cells().value();
        if (status.hasMap()) {
            print(status, output);
        } else {
            output.result(
                    Map.of("version", 0), "this cluster has all users, and no cell map; its first gateway creates one");
        }
        return ExitCode.OK;
    }

    private static void print(Cells status, Output output) {
        if (output.isJson()) {
            output.json(status);
            return;
        }
        Table table = new Table("CELL", "USERS", "POSITIONS", "URLS");
        for (CellMap.Cell cell : status.map().cells()) {
            table.row(cell.name(), share(cell.range()), cell.range().toString(), String.join(" ", cell.urls()));
        }
        output.table(table);
        output.line("map version " + status.version() + "; this node is in cell " + status.cell() + " and has "
                + status.range() + (status.splitting() ? "; the cell is splitting" : ""));
    }

    private static String share(UserRange range) {
        return String.format(Locale.ROOT, "%.1f %%", 100.0 * (range.to() - range.from()) / UserRange.POSITIONS);
    }

    /** {@code likewise cells urls}. */
    @Command(
            name = "urls",
            description = "Replaces the URLs of a cell in the map, after nodes were added, removed or moved. --admin"
                    + " must be a node of that cell. Gateways learn the change from any node that they still reach.",
            footer = {"", "Examples:", "  likewise cells urls a http://a-eu:7080 http://a-us:7080 --admin a-eu:7080"})
    public static final class Urls extends ClientCommand {
        @Parameters(index = "0", paramLabel = "CELL", description = "The cell's name.")
        String cell;

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "URL",
                description = "The admin port of each node, as gateways reach it.")
        List<String> all;

        @Mixin
        AdminOptions admins;

        @Override
        protected int run(Output output) {
            AdminClient node = admins.onlyClient("one node accepts the change and replicates it");
            output.target(NodeNames.describe(node));
            print(node.changeUrls(checkId("CELL", cell), all).value(), output);
            return ExitCode.OK;
        }
    }
}

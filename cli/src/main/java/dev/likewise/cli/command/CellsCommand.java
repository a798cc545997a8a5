package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.CellStatus;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code likewise cells}. */
@Command(
        name = "cells",
        description = "Shows which cell has which users, and where its nodes are, as one node knows it.",
        footer = {"", "Examples:", "  likewise cells --admin a-eu:7080", "  likewise cells --json --admin a-eu:7080"})
public final class CellsCommand extends ClientCommand {
    @Mixin
    AdminOptions admins;

    private CellsCommand(Shell shell) {
        super(shell);
    }

    /** The command with its subcommands. */
    public static CommandLine commandLine(Shell shell) {
        return new CommandLine(new CellsCommand(shell))
                .addSubcommand(new Urls(shell))
                .addSubcommand(new DivisionCommand.Divide(shell))
                .addSubcommand(new DivisionCommand.Show(shell))
                .addSubcommand(new DivisionCommand.GiveUp(shell));
    }

    @Override
    protected int run(Output output) {
        AdminClient node = admins.onlyClient("cells asks one node");
        Optional<CellStatus> status = node.cells().map(answer -> answer.value());
        if (status.isPresent()) {
            print(status.get(), output);
        } else {
            output.result(
                    Map.of("version", 0),
                    "this cluster has all users, and no map of cells; its first gateway makes one");
        }
        return ExitCode.OK;
    }

    private static void print(CellStatus status, Output output) {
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
                + status.range() + (status.dividing() ? "; the cell divides" : ""));
    }

    private static String share(UserRange range) {
        return String.format(Locale.ROOT, "%.1f %%", 100.0 * (range.to() - range.from()) / UserRange.POSITIONS);
    }

    /** {@code likewise cells urls}. */
    @Command(
            name = "urls",
            description = "Replaces the URLs of a cell in the map, after nodes were added, removed or moved. --admin"
                    + " must be a node of that cell. Gateways hear of it from any node that they still reach.",
            footer = {"", "Examples:", "  likewise cells urls a http://a-eu:7080 http://a-us:7080 --admin a-eu:7080"})
    static final class Urls extends ClientCommand {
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

        Urls(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(Output output) {
            AdminClient node = admins.onlyClient("one node takes the change, and tells the others");
            output.target(node.describe());
            print(node.changeUrls(cell, all).value(), output);
            return ExitCode.OK;
        }
    }
}

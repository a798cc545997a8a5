package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.client.AdminClient;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise cluster join}. */
@Command(
        name = "join",
        description = "Moves a node to the other side of a conflict that 'likewise status' reports: to another cluster,"
                + " or to a part of its own that has diverged. The node quarantines its store, copies that side's data"
                + " and applies its own likes, unlikes and erasures there, which cannot be undone. Run it on every node"
                + " that is to move, but never on a staging node or a backup test.",
        footer = {
            "",
            "Examples:",
            "  likewise cluster join 5f0c2a9e41d7b863 --dry-run",
            "  likewise cluster join 5f0c2a9e41d7b863 --yes --admin http://127.0.0.1:7081"
        })
public final class JoinCommand extends ClientCommand {
    @Parameters(
            paramLabel = "CLUSTER_ID",
            description = "The id of the cluster to join, as 'likewise status' shows it.")
    String cluster;

    @Option(
            names = "--force",
            description = "Join even if that can bring back likes that only this node's side has removed.")
    boolean force;

    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        AdminClient node = admins.onlyClient("nodes give up their stores one at a time");
        output.target(NodeNames.describe(node));
        String donor = node.join(cluster, force, true).value();
        String effect = "quarantine its store, copy the data of cluster " + cluster + " from " + donor
                + ", and permanently apply its own likes, unlikes and erasures to that cluster. Writes older than"
                + " tap-age-limit may need an import.";
        if (confirmation.isDryRun()) {
            output.result(Map.of("donor", donor, "dry_run", true), "the node would " + effect);
            return ExitCode.OK;
        }
        confirmation.require(shell, "the node would " + effect, cluster, "nothing has changed");
        output.result(Map.of("donor", node.join(cluster, force, false).value()), "the node will now " + effect);
        output.note(
                "The node restarts, which briefly closes its ports. Then follow 'likewise status' until it is healthy.");
        return ExitCode.OK;
    }
}

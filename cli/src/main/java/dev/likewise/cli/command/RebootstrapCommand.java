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

/** The commands that make a node quarantine its store and continue as a new replica. */
public abstract class RebootstrapCommand extends ClientCommand {
    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    private final String field;

    /** @param field the name of the node's response in the JSON output */
    RebootstrapCommand(String field) {
        this.field = field;
    }

    abstract String send(AdminClient node, boolean dryRun);

    /** Completes the sentence "the node would". */
    abstract String effect(String response);

    /** Returns the cluster id that the operator types to confirm. */
    abstract String cluster(String response);

    @Override
    protected int run(Output output) {
        AdminClient node = admins.onlyClient("nodes give up their stores one at a time");
        output.target(NodeNames.describe(node));
        String response = send(node, true);
        String effect = effect(response);
        if (confirmation.isDryRun()) {
            output.result(Map.of(field, response, "dry_run", true), "the node would " + effect);
            return ExitCode.OK;
        }
        confirmation.require(shell, "the node would " + effect, cluster(response), "nothing has changed");
        output.result(Map.of(field, send(node, false)), "the node will now " + effect);
        output.note(
                "The node restarts, which briefly closes its ports. Then follow 'likewise status' until it is healthy.");
        return ExitCode.OK;
    }

    /** {@code likewise cluster join}. */
    @Command(
            name = "join",
            description =
                    "Moves a node to the other side of a conflict that 'likewise status' reports: to another cluster,"
                            + " or to a part of its own that has diverged. The node quarantines its store, copies that side's data"
                            + " and applies its own likes, unlikes and erasures there, which cannot be undone. Run it on every node"
                            + " that is to move, but never on a staging node or a backup test.",
            footer = {
                "",
                "Examples:",
                "  likewise cluster join 5f0c2a9e41d7b863 --dry-run",
                "  likewise cluster join 5f0c2a9e41d7b863 --yes --admin http://127.0.0.1:7081"
            })
    public static final class Join extends RebootstrapCommand {
        @Parameters(
                paramLabel = "CLUSTER_ID",
                description = "The id of the cluster to join, as 'likewise status' shows it.")
        String cluster;

        @Option(
                names = "--force",
                description = "Join even if that can bring back likes that only this node's side has removed.")
        boolean force;

        public Join() {
            super("donor");
        }

        @Override
        String send(AdminClient node, boolean dryRun) {
            return node.join(cluster, force, dryRun).value();
        }

        @Override
        String effect(String donor) {
            return "quarantine its store, copy the data of cluster " + cluster + " from " + donor
                    + ", and permanently apply its own likes, unlikes and erasures to that cluster. Writes older than"
                    + " tap-age-limit may need an import.";
        }

        @Override
        String cluster(String donor) {
            return cluster;
        }
    }

    /** {@code likewise cluster accept-loss}. */
    @Command(
            name = "accept-loss",
            description = "Continues with what is readable in a damaged store, when no member has an intact one. The"
                    + " node quarantines its store and recovers the readable writes into a cluster with a new id. The other"
                    + " writes are lost, including any unlikes and erasures among them. Run it on one node only, and then"
                    + " 'likewise cluster join' on the others, which adds what they can read.",
            footer = {
                "",
                "Examples:",
                "  likewise cluster accept-loss --dry-run",
                "  likewise cluster accept-loss --yes --admin http://127.0.0.1:7081"
            })
    public static final class AcceptLoss extends RebootstrapCommand {
        @Option(
                names = "--force",
                description =
                        "Proceed even if a member is unreachable, or another node already continues with the data.")
        boolean force;

        public AcceptLoss() {
            super("previous_cluster_id");
        }

        @Override
        String send(AdminClient node, boolean dryRun) {
            return node.acceptLoss(force, dryRun).value();
        }

        @Override
        String effect(String previous) {
            return "quarantine its damaged store and continue with what is readable. Unreadable writes are lost, and"
                    + " the removals and erasures among them are undone. Cluster " + previous
                    + " gets a new id, so its other members must join it and change feed consumers must switch to it.";
        }

        @Override
        String cluster(String previous) {
            return previous;
        }
    }
}

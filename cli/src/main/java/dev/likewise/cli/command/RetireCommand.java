package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.client.Admin.Member;
import dev.likewise.client.Admin.NodeStatus;
import dev.likewise.client.Admin.Retirement;
import dev.likewise.client.AdminClient;
import dev.likewise.client.Durability;
import dev.likewise.client.NodeResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code likewise cluster retire}. */
@Command(
        name = "retire",
        description = "Removes a replica from the cluster because its disk is lost or will never be used again."
                + " This cannot be undone. Likes that reached other nodes still count; taps that only its disk"
                + " had do not. Purging and trimming stop waiting for it. Exits with status 1 if no second"
                + " member has stored the retirement yet.",
        footer = {
            "",
            "Examples:",
            "  likewise cluster retire eu/eu-1/0mz3k9 --dry-run",
            "  likewise cluster retire eu/eu-1/0mz3k9 --yes --admin http://127.0.0.1:7081"
        })
public final class RetireCommand extends ClientCommand {
    @Parameters(
            paramLabel = "REPLICA",
            description = "The replica's complete id, as 'likewise cluster members' shows it.")
    String replica;

    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        AdminClient node = admins.onlyClient("one node accepts the retirement and replicates it");
        output.target(NodeNames.describe(node));
        List<Member> members = node.members().value();
        Member member = find(members);
        NodeStatus status = node.status().value();
        String link = MembersCommand.link(member, status.replica(), node.peers().value());
        if (link.equals("this node")) {
            throw Failure.usage("a node cannot retire itself: specify another node with --admin");
        }
        String description = describe(member, members, link, status.acks());
        if (confirmation.isDryRun()) {
            output.result(new Preview(replica, member.retired(), link, true), description);
            return ExitCode.OK;
        }
        if (!member.retired()) {
            confirmation.require(shell, description, replica, "nothing was retired");
        }
        return report(output, node.retire(replica));
    }

    private Member find(List<Member> members) {
        return members.stream()
                .filter(member -> member.replica().equals(replica))
                .findFirst()
                .orElseThrow(() -> Failure.usage("unknown replica '" + replica + "'; the replicas are "
                        + String.join(
                                ", ", members.stream().map(Member::replica).toList())));
    }

    /** Describes what the command would do. */
    private static String describe(Member member, List<Member> members, String link, Durability acks) {
        if (member.retired()) {
            return member.replica() + " is already retired.";
        }
        List<Member> others = members.stream()
                .filter(other -> !other.retired() && !other.equals(member))
                .toList();
        return "would retire " + member.replica()
                + " (its link is " + link + ")"
                + (link.equals("up") ? ", which is alive and will stop accepting writes" : "")
                + ", permanently; " + others.size() + " active "
                + (others.size() == 1 ? "member remains." : "members remain.")
                + effectOnWrites(member, others, acks);
    }

    private static String effectOnWrites(Member leaving, List<Member> others, Durability acks) {
        List<String> nodes = others.stream()
                .map(other -> other.region() + "/" + other.node())
                .distinct()
                .toList();
        List<String> inRegion = nodes.stream()
                .filter(node -> node.startsWith(leaving.region() + "/"))
                .toList();
        return switch (acks) {
            case TWO_NODES ->
                nodes.size() > 1 ? "" : " acks is two-nodes, so all writes will be rejected until you add a node.";
            case TWO_REGIONS ->
                others.stream().map(Member::region).distinct().count() > 1
                        ? ""
                        : " acks is two-regions, so all writes will be rejected until you add a region.";
            case NODE, REGION ->
                inRegion.size() != 1 || inRegion.contains(leaving.region() + "/" + leaving.node())
                        ? ""
                        : " Region " + leaving.region()
                                + " will have one node, so its writes will be stored on only one disk.";
        };
    }

    private record Preview(String replica, boolean retired, String link, boolean dryRun) {}

    private static int report(Output output, NodeResponse<Retirement> response) {
        Retirement retired = response.value();
        if (output.isJson()) {
            output.json(response.body());
        } else {
            String known = "acknowledged by " + String.join(", ", retired.knownBy());
            String unknown = retired.safe()
                    ? "there is no other member to notify"
                    : "no other member has received it yet: run this again when one is connected";
            output.verdict(
                    retired.safe(),
                    retired.replica() + " is retired; " + (retired.knownBy().isEmpty() ? unknown : known));
        }
        return retired.safe() ? ExitCode.OK : ExitCode.NO;
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeStatus.MemberStatus;
import dev.likewise.node.api.Retirements.Retired;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code likewise retire}. */
@Command(
        name = "retire",
        description = "Removes a replica from the cluster because its disk is lost or will never be used again."
                + " This cannot be undone. Likes that reached other nodes still count; taps that only its disk"
                + " had do not. Purging and trimming stop waiting for it. Exit code 0 if a second member knows"
                + " of it, 1 if only the called node does.",
        footer = {
            "",
            "Examples:",
            "  likewise retire eu/eu-1/0mz3k9 --dry-run",
            "  likewise retire eu/eu-1/0mz3k9 --yes --admin http://127.0.0.1:7081"
        })
public final class RetireCommand extends ClientCommand {
    @Parameters(paramLabel = "REPLICA", description = "The replica's whole id, as 'likewise members' shows it.")
    String replica;

    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    public RetireCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        AdminClient node = admins.onlyClient("retire asks one node, which tells the others");
        output.target(node.describe());
        List<MemberStatus> members = node.members();
        MemberStatus member = find(members);
        String link = MembersCommand.link(member, node.self(), node.peers().value());
        if (link.equals("this node")) {
            throw Failure.usage("a node does not retire itself: give --admin of another one");
        }
        if (confirmation.isDryRun()) {
            say(output, member, members, link);
            return ExitCode.OK;
        }
        if (!member.retired()) {
            confirmation.require(shell, words(member, members, link), replica, "nothing is retired");
        }
        return report(output, node.retire(replica));
    }

    private MemberStatus find(List<MemberStatus> members) {
        return members.stream()
                .filter(member -> member.replica().equals(replica))
                .findFirst()
                .orElseThrow(() -> Failure.usage("no replica is called '" + replica + "': there are "
                        + String.join(
                                ", ",
                                members.stream().map(MemberStatus::replica).toList())));
    }

    /** What the command would do. */
    private static String words(MemberStatus member, List<MemberStatus> members, String link) {
        if (member.retired()) {
            return member.replica() + " is retired already.";
        }
        long others = members.stream()
                .filter(other -> !other.retired() && !other.replica().equals(member.replica()))
                .count();
        return "would retire " + member.replica()
                + " (its link is " + link + ")"
                + (link.equals("up") ? ", which is alive and will take no more taps" : "")
                + ", for good; " + others + " active " + (others == 1 ? "member stays." : "members stay.")
                + (leavesOneNode(member, members)
                        ? " Region " + member.region() + " then has one node, so its taps are on one disk."
                        : "");
    }

    private static boolean leavesOneNode(MemberStatus leaving, List<MemberStatus> members) {
        List<String> staying = members.stream()
                .filter(other -> !other.retired() && !other.equals(leaving))
                .filter(other -> other.region().equals(leaving.region()))
                .map(MemberStatus::node)
                .distinct()
                .toList();
        return staying.size() == 1 && !staying.contains(leaving.node());
    }

    private static void say(Output output, MemberStatus member, List<MemberStatus> members, String link) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("replica", member.replica());
        json.put("retired", member.retired());
        json.put("link", link);
        json.put("dry_run", true);
        output.result(json, words(member, members, link));
    }

    private static int report(Output output, Answer<Retired> answer) {
        Retired retired = answer.value();
        if (output.isJson()) {
            output.json(answer.body());
        } else {
            String known = "known by "
                    + retired.knownBy().stream().map(ReplicaId::toString).collect(Collectors.joining(", "));
            String unknown = retired.safe()
                    ? "there is no other member to tell"
                    : "no other member has heard of it yet: run this again when one is connected";
            output.verdict(
                    retired.safe(),
                    retired.replica() + " is retired; " + (retired.knownBy().isEmpty() ? unknown : known));
        }
        return retired.safe() ? ExitCode.OK : ExitCode.NO;
    }
}

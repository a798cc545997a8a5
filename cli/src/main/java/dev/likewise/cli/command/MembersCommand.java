package dev.likewise.cli.command;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.client.Admin.Member;
import dev.likewise.client.Admin.Peer;
import dev.likewise.client.AdminClient;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code likewise cluster members}. */
@Command(
        name = "members",
        description = "Lists the current and former cluster members that a node knows. A node that"
                + " re-bootstraps becomes a new replica and retires the old one. The cluster still waits for a member"
                + " that is away.",
        footer = {
            "",
            "Examples:",
            "  likewise cluster members",
            "  likewise cluster members --json --admin http://127.0.0.1:7081"
        })
public final class MembersCommand extends ClientCommand {
    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        AdminClient node = admins.onlyClient("cluster members queries one node");
        List<Member> members = node.members().value();
        List<Peer> peers = node.peers().value();
        String self = node.status().value().replica();
        if (output.isJson()) {
            output.json(Map.of(
                    "members",
                    members.stream()
                            .map(member -> new LinkedMember(member, link(member, self, peers)))
                            .toList()));
        } else {
            Table table = new Table("REPLICA", "STATE", "LINK", "GOSSIP");
            members.forEach(member -> table.row(
                    member.replica(),
                    member.retired() ? "retired" : isAway(member, self, peers) ? "away" : "active",
                    link(member, self, peers),
                    String.join(" ", member.gossip())));
            output.table(table);
        }
        return ExitCode.OK;
    }

    /** Returns whether a node has no link to a member that it waits for. */
    static boolean isAway(Member member, String self, List<Peer> peers) {
        return !member.retired()
                && !member.replica().equals(self)
                && peers.stream()
                        .noneMatch(peer -> peer.isUp() && peer.replica().equals(member.replica()));
    }

    /** Returns the state of a node's link to a member. */
    static String link(Member member, String self, List<Peer> peers) {
        if (member.replica().equals(self)) {
            return "this node";
        }
        return peers.stream()
                .filter(peer -> peer.replica().equals(member.replica()))
                .map(PeersCommand::state)
                .findFirst()
                .orElse("none");
    }

    private record LinkedMember(@JsonUnwrapped Member member, String link) {}
}

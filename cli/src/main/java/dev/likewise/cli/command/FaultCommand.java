package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.LinkFault;
import dev.likewise.client.AdminClient;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise fault}. */
@Command(
        name = "fault",
        description =
                "Injects a fault into a node's link to a peer, or heals the link. To isolate a region, partition its"
                        + " links to all others, because a third region relays changes. The node must run under"
                        + " 'likewise dev' or with chaos true. With several --admin, each of these nodes gets the fault.",
        footer = {
            "",
            "Examples:",
            "  likewise fault eu --partition",
            "  likewise fault eu --partition --one-way out --for 10s",
            "  likewise fault eu/eu-1 --delay 80ms --loss 0.05 --admin http://127.0.0.1:7082",
            "  likewise fault eu --heal"
        })
public final class FaultCommand extends ClientCommand {
    @Parameters(
            paramLabel = "PEER",
            description = "A node's name, region/node or replica id; or a region, for all its nodes.")
    String peer;

    @Option(names = "--partition", description = "Partition the link: drop all frames.")
    boolean partition;

    @Option(names = "--heal", description = "Remove all faults from the link.")
    boolean heal;

    @Option(names = "--delay", paramLabel = "TIME", description = "Delay each frame by this time, for example 80ms.")
    Duration delay;

    @Option(names = "--loss", paramLabel = "SHARE", description = "The fraction of frames to drop, 0 to 1.")
    Double loss;

    @Option(names = "--one-way", paramLabel = "in|out", description = "Affect only incoming or only outgoing frames.")
    String oneWay;

    @Option(names = "--for", paramLabel = "TIME", description = "Heal the link after this time.")
    Duration duration;

    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        check();
        LinkFault fault = new LinkFault(
                oneWay == null ? "both" : oneWay,
                partition,
                Optional.ofNullable(delay),
                Optional.ofNullable(loss),
                Optional.ofNullable(duration));
        List<AdminClient> nodes = admins.clients();
        nodes.forEach(node -> output.target(NodeNames.describe(node)));
        for (AdminClient node : nodes) {
            if (heal) {
                node.healLink(peer);
            } else {
                node.setLinkFault(peer, fault);
            }
        }
        record Result(String peer, LinkFault link) {}
        output.result(
                new Result(peer, heal ? null : fault), "the link to " + peer + " " + (heal ? "is healed" : describe()));
        return ExitCode.OK;
    }

    private void check() {
        checkId("PEER", peer);
        boolean fault = partition || delay != null || loss != null;
        if (heal == fault) {
            throw Failure.usage("specify what to do with the link: either --heal, or --partition, --delay or --loss");
        }
        rejectUnless(!heal, "with --heal", "--one-way", "--for");
        if (loss != null && !(loss >= 0 && loss <= 1)) {
            throw Failure.usage("--loss: " + loss + " (expected: 0 to 1)");
        }
        if (oneWay != null && !oneWay.equals("in") && !oneWay.equals("out")) {
            throw Failure.usage("--one-way: '" + oneWay + "' (expected: in or out)");
        }
    }

    /** Completes the sentence "the link to PEER". */
    private String describe() {
        String frames = oneWay == null ? "frames" : oneWay.equals("in") ? "incoming frames" : "outgoing frames";
        List<String> effects = new ArrayList<>();
        if (partition) {
            effects.add(oneWay == null ? "is partitioned" : "drops all " + frames);
        }
        if (delay != null) {
            effects.add("delays " + frames + " by " + span(delay));
        }
        if (loss != null) {
            String percent = BigDecimal.valueOf(loss).movePointRight(2).toPlainString();
            effects.add("drops " + percent + "% of " + frames);
        }
        return String.join(" and ", effects) + (duration == null ? "" : "; it heals in " + span(duration));
    }

    private static String span(Duration time) {
        return time.toMillisPart() == 0 ? Text.span(time.toMillis()) : Text.grouped(time.toMillis()) + " ms";
    }
}

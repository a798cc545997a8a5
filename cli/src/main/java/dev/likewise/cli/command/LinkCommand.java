package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise link}. */
@Command(
        name = "link",
        description = "Injects a fault into a node's link to a peer, or heals the link. The node must run under"
                + " 'likewise dev' or with chaos true. With several --admin, each of these nodes gets the fault.",
        footer = {
            "",
            "Examples:",
            "  likewise link eu --cut",
            "  likewise link eu --cut --one-way out --for 10s",
            "  likewise link eu/eu-1 --delay 80ms --loss 0.05 --admin http://127.0.0.1:7082",
            "  likewise link eu --heal"
        })
public final class LinkCommand extends ClientCommand {
    @Parameters(
            paramLabel = "PEER",
            description = "A node's name, region/node or replica id; or a region, for all its nodes.")
    String peer;

    @Option(names = "--cut", description = "Drop all frames.")
    boolean cut;

    @Option(names = "--heal", description = "Remove all faults from the link.")
    boolean heal;

    @Option(names = "--delay", paramLabel = "TIME", description = "Delay each frame by this time, for example 80ms.")
    Duration delay;

    @Option(names = "--loss", paramLabel = "SHARE", description = "The share of frames that is dropped, 0 to 1.")
    Double loss;

    @Option(names = "--one-way", paramLabel = "in|out", description = "Affect only incoming or only outgoing frames.")
    String oneWay;

    @Option(names = "--for", paramLabel = "TIME", description = "Heal the link after this time.")
    Duration atMost;

    @Mixin
    AdminOptions admins;

    public LinkCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        check();
        Map<String, Object> fault = fault();
        List<AdminClient> nodes = admins.clients();
        nodes.forEach(node -> output.target(node.describe()));
        for (AdminClient node : nodes) {
            if (heal) {
                node.healLink(peer);
            } else {
                node.putLink(peer, fault);
            }
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("peer", peer);
        json.put("link", heal ? null : fault);
        output.result(json, "the link to " + peer + (heal ? " is healed" : " has this fault: " + words(fault)));
        return ExitCode.OK;
    }

    private void check() {
        boolean fault = cut || delay != null || loss != null;
        if (heal == fault) {
            throw Failure.usage("say what to do with the link: either --heal, or --cut, --delay or --loss");
        }
        rejectUnless(!heal, "with --heal", "--one-way", "--for");
        if (loss != null && !(loss >= 0 && loss <= 1)) {
            throw Failure.usage("--loss: " + loss + " (expected: 0 to 1)");
        }
        if (oneWay != null && !oneWay.equals("in") && !oneWay.equals("out")) {
            throw Failure.usage("--one-way: '" + oneWay + "' (expected: in or out)");
        }
    }

    private Map<String, Object> fault() {
        Map<String, Object> fault = new LinkedHashMap<>();
        fault.put("direction", oneWay == null ? "both" : oneWay);
        fault.put("state", cut ? "cut" : "open");
        if (delay != null) {
            fault.put("delay_ms", delay.toMillis());
        }
        if (loss != null) {
            fault.put("loss", loss);
        }
        if (atMost != null) {
            fault.put("for_ms", atMost.toMillis());
        }
        return fault;
    }

    private static String words(Map<String, Object> fault) {
        StringBuilder words = new StringBuilder();
        fault.forEach((name, value) -> words.append(words.isEmpty() ? "" : ", ")
                .append(name)
                .append(' ')
                .append(value));
        return words.toString();
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeClient.TapReceived;
import dev.likewise.cli.client.NodeResponse;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code like} and {@code unlike}. */
public abstract class TapCommand extends ClientCommand {

    @Parameters(paramLabel = "POST", description = "The post.")
    String post;

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    private final boolean like;

    private TapCommand(Shell shell, boolean like) {
        super(shell);
        this.like = like;
    }

    /** {@code likewise like}. */
    @Command(
            name = "like",
            description = "Likes a post as a user. Liking it again changes nothing. Reports whether the like is on one"
                    + " disk, or on two disks of the region.",
            footer = {
                "",
                "Examples:",
                "  likewise like p1 --user u1",
                "  likewise like p1 --user u1 --url http://127.0.0.1:8081 --json",
                "  likewise like p1 --token-file u1.jwt --url https://us.example.com --url https://eu.example.com"
            })
    public static final class Like extends TapCommand {
        @Option(
                names = "--reaction",
                paramLabel = "REACTION",
                description = "One of the nodes' reactions. It replaces the user's earlier one.")
        String reaction;

        public Like(Shell shell) {
            super(shell, true);
        }

        @Override
        void tap(Output output, NodeClient node, CallerIdentity who) {
            if (reaction == null) {
                print(output, who, node.tap(who, post, true, false));
                return;
            }
            NodeResponse<TapReceived> response = node.react(who, post, reaction);
            if (response.value().superseded()) {
                print(output, who, response);
            } else {
                Map<String, Long> counts = response.value().counted().reactions();
                String sentence = post + " has " + reaction + " from "
                        + who.user().orElse("you") + (counts.isEmpty() ? "" : ": " + CountCommand.reactions(counts));
                output.result(response.bodyWithNode(), Text.printable(sentence + where(response)));
            }
        }
    }

    /** {@code likewise unlike}. */
    @Command(
            name = "unlike",
            description = "Removes a user's like from a post. If there is none, nothing changes.",
            footer = {"", "Examples:", "  likewise unlike p1 --user u1", "  likewise unlike p1 --user u1 --strict"})
    public static final class Unlike extends TapCommand {
        @Option(names = "--strict", description = "Exit with status 4 if the user does not like the post.")
        boolean strict;

        public Unlike(Shell shell) {
            super(shell, false);
        }

        @Override
        void tap(Output output, NodeClient node, CallerIdentity who) {
            print(output, who, node.tap(who, post, false, strict));
        }
    }

    /** Sends the tap to this node and prints the result. */
    abstract void tap(Output output, NodeClient node, CallerIdentity who);

    @Override
    protected final int run(Output output) {
        checkId("post", post);
        CallerIdentity who = identity.whoRequired();
        return urls.nearest().call(node -> {
            tap(output, node, who);
            return ExitCode.OK;
        });
    }

    final void print(Output output, CallerIdentity who, NodeResponse<TapReceived> response) {
        output.result(response.bodyWithNode(), sentence(post, like, who, response));
    }

    /** @param liked the post or the comment */
    static String sentence(String liked, boolean like, CallerIdentity who, NodeResponse<TapReceived> response) {
        TapReceived tap = response.value();
        String rest = who.user().orElse("you") + ": " + count(tap) + where(response);
        if (tap.superseded()) {
            return "a newer tap takes precedence, " + liked + (tap.liked() ? " is liked by " : " is not liked by ")
                    + rest;
        }
        if (like) {
            return liked + (tap.changed() ? " is now liked by " : " was already liked by ") + rest;
        }
        return liked + (tap.changed() ? " is no longer liked by " : " was not liked by ") + rest;
    }

    private static String count(TapReceived tap) {
        if (tap.counted().display().isEmpty()) {
            return tap.counted().hidden() ? "count hidden" : "count unknown";
        }
        return Text.count(tap.counted().count(), "like");
    }

    private static String where(NodeResponse<TapReceived> response) {
        boolean twoDisks = response.value().durability().equals("region");
        return " (" + response.label() + (twoDisks ? ", on two disks)" : ", on one disk)");
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Durability;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeResponse;
import dev.likewise.client.Tap;
import dev.likewise.client.TapResult;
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

        @Override
        NodeResponse<TapResult> send(NodeClient node) {
            return node.tap(reaction == null ? Tap.like(post) : Tap.like(post).withReaction(reaction));
        }

        @Override
        String describe(TapResult tap, String user) {
            if (reaction == null) {
                return (tap.changed() ? "is now liked by " : "was already liked by ") + user + ": " + count(tap);
            }
            return "has " + reaction + " from " + user
                    + (tap.reactions().isEmpty() ? "" : ": " + CountCommand.reactions(tap.reactions()));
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

        @Override
        NodeResponse<TapResult> send(NodeClient node) {
            return strict ? node.unlikeStrictly(post) : node.tap(Tap.unlike(post));
        }

        @Override
        String describe(TapResult tap, String user) {
            return (tap.changed() ? "is no longer liked by " : "was not liked by ") + user + ": " + count(tap);
        }
    }

    abstract NodeResponse<TapResult> send(NodeClient node);

    /** Completes a sentence that begins with the post. */
    abstract String describe(TapResult tap, String user);

    @Override
    protected final int run(Output output) {
        checkId("post", post);
        identity.requireUser();
        NodeResponse<TapResult> response = urls.nearest(identity).call(this::send);
        TapResult tap = response.value();
        String user = identity.user().orElse("you");
        String sentence = tap.superseded()
                ? "a newer tap takes precedence, " + post + (tap.liked() ? " is liked by " : " is not liked by ") + user
                        + ": " + count(tap)
                : post + " " + describe(tap, user);
        output.result(
                NodeNames.withOrigin(response),
                Text.printable(sentence + " (" + response.label() + ", on " + disks(tap.durability()) + ")"));
        return ExitCode.OK;
    }

    /** Describes where a tap is stored, as the continuation of "on ". */
    static String disks(Durability durability) {
        return switch (durability) {
            case NODE -> "one disk";
            case REGION, TWO_NODES -> "two disks";
            case TWO_REGIONS -> "disks in two regions";
        };
    }

    private static String count(TapResult tap) {
        if (tap.count().isEmpty()) {
            return tap.hidden() ? "count hidden" : "count unknown";
        }
        return Text.count(tap.count().getAsLong(), "like");
    }
}

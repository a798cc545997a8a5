package dev.likewise.cli.command;

import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.client.NodeClient.TapAnswer;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code like} and {@code unlike}. */
public abstract class TapCommand extends ClientCommand {
    @Parameters(paramLabel = "POST", description = "The post.")
    String post;

    private final boolean like;

    private TapCommand(Shell shell, boolean like) {
        super(shell);
        this.like = like;
    }

    /** {@code likewise like}. */
    @Command(
            name = "like",
            description = "Likes a post as a user. Liking it again changes nothing. Says whether the like is on one"
                    + " disk, or on two disks of the region.",
            footer = {
                "",
                "Examples:",
                "  likewise like p1 --user u1",
                "  likewise like p1 --user u1 --url http://127.0.0.1:8081 --json",
                "  likewise like p1 --token-file u1.jwt --url https://us.example.com --url https://eu.example.com"
            })
    public static final class Like extends TapCommand {
        public Like(Shell shell) {
            super(shell, true);
        }
    }

    /** {@code likewise unlike}. */
    @Command(
            name = "unlike",
            description = "Removes a user's like from a post. If there is none, nothing changes.",
            footer = {"", "Examples:", "  likewise unlike p1 --user u1", "  likewise unlike p1 --user u1 --strict"})
    public static final class Unlike extends TapCommand {
        @Option(names = "--strict", description = "Fail with exit code 4 if the user does not like the post.")
        boolean strict;

        public Unlike(Shell shell) {
            super(shell, false);
        }

        @Override
        boolean strict() {
            return strict;
        }
    }

    /** Whether nodes refuse to unlike a post that is not liked. */
    boolean strict() {
        return false;
    }

    @Override
    protected final int run(Output output) {
        checkId("post", post);
        Who who = whoRequired();
        Nearest nearest = nearest();
        Answer<TapAnswer> answer = nearest.call(node -> node.tap(who, post, like, strict()));
        output.result(
                answer.bodyWithNode(),
                sentence(answer.value(), who.user().orElse("you")) + " (" + answer.label() + disks(answer.value())
                        + ")");
        return ExitCode.OK;
    }

    private static String disks(TapAnswer tap) {
        return switch (tap.durability()) {
            case "region" -> ", on two disks";
            case "node" -> ", on one disk";
            default -> "";
        };
    }

    private String sentence(TapAnswer tap, String name) {
        String count = tap.counted().hidden()
                ? "count hidden"
                : Text.count(tap.counted().count(), "like");
        if (tap.superseded()) {
            return "a newer tap stands, " + post + (tap.liked() ? " is liked by " : " is not liked by ") + name + ": "
                    + count;
        }
        if (like) {
            return post + (tap.changed() ? " is now liked by " : " was already liked by ") + name + ": " + count;
        }
        return post + (tap.changed() ? " is no longer liked by " : " was not liked by ") + name + ": " + count;
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code likewise view}. */
@Command(
        name = "view",
        description = "Tells the nearest node that a user has seen posts. The command count shows the viewers after"
                + " some seconds.",
        footer = {"", "Examples:", "  likewise view p1 --user u1", "  likewise view p1 p2 p3 --user u1 --json"})
public final class ViewCommand extends ClientCommand {
    @Parameters(paramLabel = "POST", arity = "1..*", description = "The posts.")
    List<String> posts;

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    public ViewCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        List<String> names = checkPosts(posts);
        Who who = identity.whoRequired();
        Answer<Long> answer = urls.nearest().call(node -> node.view(who, names));
        if (output.isJson()) {
            output.json(answer.bodyWithNode());
        } else if (!output.isQuiet()) {
            output.line(answer.label() + " has taken " + answer.value() + (answer.value() == 1 ? " view" : " views"));
        }
        return ExitCode.OK;
    }
}

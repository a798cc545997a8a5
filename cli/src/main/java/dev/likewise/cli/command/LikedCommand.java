package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.client.NodeResponse;
import dev.likewise.client.PostLikes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code likewise liked}. */
@Command(
        name = "liked",
        description = "Shows whether a user likes posts. Exits with status 1 unless the user likes all of them.",
        footer = {"", "Examples:", "  likewise liked p1 --user u1", "  likewise liked p1 p2 p3 --user u1 --json"})
public final class LikedCommand extends ClientCommand {
    @Parameters(paramLabel = "POST", arity = "1..*", description = "The posts.")
    List<String> posts;

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    @Override
    protected int run(Output output) {
        List<String> names = checkPosts(posts);
        identity.requireUser();
        NodeResponse<Map<String, PostLikes>> lookup =
                urls.nearest(identity).call(node -> node.lookup(names, List.of()));
        identity.ignoredIn(lookup).ifPresent(message -> {
            throw Failure.rejected(message);
        });
        if (lookup.value().values().stream().anyMatch(post -> post.unavailable().contains("liked"))) {
            throw new Failure(ExitCode.UNREACHABLE, lookup.url() + " cannot reach the user's cell; try again later");
        }
        Map<String, Boolean> liked = new LinkedHashMap<>();
        lookup.value().forEach((post, likes) -> liked.put(post, likes.liked()));
        if (output.isJson()) {
            output.json(Map.of("liked", liked));
        } else {
            Table table = new Table("POST", "LIKED");
            liked.forEach((post, yes) -> table.row(post, yes ? "yes" : "no"));
            output.table(table);
        }
        return liked.containsValue(false) ? ExitCode.NO : ExitCode.OK;
    }
}

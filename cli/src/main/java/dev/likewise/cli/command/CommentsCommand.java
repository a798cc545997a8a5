package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise comments}. */
@Command(
        name = "comments",
        description = "Lists the comments of a post, or the replies to one, from the nearest node. A user also sees"
                + " their own comments that are not visible to others.",
        footer = {
            "",
            "-q prints only the ids, one per line. --all --json prints one object per page.",
            "",
            "Examples:",
            "  likewise comments p1",
            "  likewise comments p1 --sort old --all --user u1",
            "  likewise comments p1 --replies 019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11"
        })
public final class CommentsCommand extends ClientCommand {
    private static final List<String> SORTS = List.of("top", "new", "old");

    @Parameters(paramLabel = "POST", description = "The post.")
    String post;

    @Option(
            names = "--sort",
            paramLabel = "ORDER",
            completionCandidates = Sorts.class,
            description = "top (default): the first page is ranked. new or old: by time.")
    String sort;

    @Option(names = "--replies", paramLabel = "ID", description = "List the replies to this comment, oldest first.")
    String parent;

    @Mixin
    CommentList list;

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    public CommentsCommand(Shell shell) {
        super(shell);
    }

    /** The candidates for shell completion. */
    static final class Sorts implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return SORTS.iterator();
        }
    }

    @Override
    protected int run(Output output) {
        checkId("post", post);
        CallerIdentity who = identity.who();
        Nearest nearest = urls.nearest();
        if (parent == null) {
            String order = sort == null ? SORTS.get(0) : sort;
            if (!SORTS.contains(order)) {
                throw Failure.usage("--sort: '" + sort + "' (expected: top, new or old)");
            }
            list.print(
                    output,
                    pageRequest -> nearest.call(node -> node.comments(who, post).page(order, pageRequest)),
                    false,
                    post + " has no comments");
        } else if (sort == null) {
            String id = checkComment("--replies", parent);
            list.print(
                    output,
                    pageRequest -> nearest.call(node -> node.comments(who, post).replies(id, pageRequest)),
                    false,
                    id + " has no replies");
        } else {
            throw Failure.usage("replies are always sorted oldest first: omit --sort");
        }
        return ExitCode.OK;
    }
}

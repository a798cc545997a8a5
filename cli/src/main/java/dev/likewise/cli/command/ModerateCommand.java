package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.CommentPage;
import dev.likewise.cli.client.CommentPage.CommentPageRequest;
import dev.likewise.cli.client.CommentPage.CommentView;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeResponse;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Comment.CommentStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise moderate}. */
@Command(
        name = "moderate",
        description =
                "Lists the comments that wait for a moderator, oldest first, shows single comments, or sets their status."
                        + " Uses the admin port. With --url it uses the public port instead, and needs the scope moderate.",
        footer = {
            "",
            "A verdict applies only to the text that you have read, so --set takes each comment as ID@VERSION, as this"
                    + " command prints it. Only --set deleted also accepts a plain ID.",
            "",
            "-q prints only ID@VERSION. --json prints one object per page, or per comment that is named.",
            "",
            "Examples:",
            "  likewise moderate",
            "  likewise moderate 019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11",
            "  likewise moderate $id@$version --set visible",
            "  likewise moderate 019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11 --set deleted --yes",
            "  likewise moderate --all --url https://us.example.com --token-file moderator.jwt"
        })
public final class ModerateCommand extends ClientCommand {
    private static final String ONE_NODE = "each node has the whole queue, and a decision is replicated to all regions";
    private static final List<String> STATUSES =
            Arrays.stream(CommentStatus.values()).map(CommentStatus::label).toList();

    @Parameters(
            paramLabel = "ID[@VERSION]",
            description =
                    "The comments to show or change. --set needs ID@VERSION as printed, except for deleted, so that"
                            + " it fails if the text was edited since.")
    List<String> ids = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "STATUS",
            completionCandidates = Statuses.class,
            description = "One of ${COMPLETION-CANDIDATES}. deleted cannot be undone, so the command asks first.")
    String status;

    @Option(names = "--post", paramLabel = "POST", description = "The post of the comments; for --set with --url.")
    String post;

    @Mixin
    CommentList list;

    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    public ModerateCommand(Shell shell) {
        super(shell);
    }

    /** A comment id with an optional version, parsed from an argument. */
    private record Target(String id, Optional<String> version) {
        static Target parse(String argument) {
            String[] parts = argument.split("@", 2);
            return new Target(
                    checkComment("ID", parts[0]), parts.length == 1 ? Optional.empty() : Optional.of(parts[1]));
        }
    }

    /** The candidates for the help and for shell completion. */
    static final class Statuses implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return STATUSES.iterator();
        }
    }

    @Override
    protected int run(Output output) {
        rejectUnless(status != null, "without --set", "--dry-run", "--yes");
        rejectUnless(status == null, "with --set", "--limit", "--cursor", "--all");
        if (post != null && (status == null || usesAdminPort(true))) {
            throw Failure.usage("--post requires --set and --url");
        }
        if (status != null) {
            setStatus(output);
        } else if (ids.isEmpty()) {
            list.print(output, queue(), true, "no comments are awaiting moderation");
        } else {
            show(output);
        }
        return ExitCode.OK;
    }

    private Function<CommentPageRequest, NodeResponse<CommentPage>> queue() {
        if (usesAdminPort(true)) {
            return admins.onlyClient(ONE_NODE)::queue;
        }
        CallerIdentity who = identity.whoRequired();
        Nearest nearest = urls.nearest();
        return pageRequest -> nearest.call(node -> node.queue(who, pageRequest));
    }

    private Function<String, NodeResponse<CommentView>> review() {
        if (usesAdminPort(true)) {
            return admins.onlyClient(ONE_NODE)::review;
        }
        CallerIdentity who = identity.whoRequired();
        Nearest nearest = urls.nearest();
        return id -> nearest.call(node -> node.review(who, id));
    }

    private List<Target> targets() {
        return ids.stream().map(Target::parse).distinct().toList();
    }

    private void show(Output output) {
        List<Target> targets = targets();
        Function<String, NodeResponse<CommentView>> review = review();
        for (Target target : targets) {
            NodeResponse<CommentView> response = review.apply(target.id());
            if (output.isJson()) {
                output.json(response.body());
            } else {
                CommentList.print(output, response.value(), true);
            }
        }
    }

    private void setStatus(Output output) {
        if (!STATUSES.contains(status)) {
            throw Failure.usage("--set: '" + status + "' (expected: one of " + String.join(", ", STATUSES) + ")");
        }
        if (ids.isEmpty()) {
            throw Failure.usage("ID is missing: specify the comments to set to " + status);
        }
        List<Target> targets = targets();
        List<String> comments = targets.stream().map(Target::id).toList();
        BiFunction<String, String, NodeResponse<CommentView>> verdict = verdict(output);
        boolean deletes = status.equals(CommentStatus.DELETED.label());
        for (Target target : targets) {
            if (target.version().isEmpty() && !deletes) {
                throw Failure.usage("VERSION is missing: read the comment with 'likewise moderate " + target.id()
                        + "', and specify the ID@VERSION that it prints");
            }
        }
        String what = Text.count(comments.size(), "comment");
        if (confirmation.isDryRun()) {
            output.result(Map.of("dry_run", true, "ids", comments), "would set " + what + " to " + status);
            return;
        }
        if (deletes) {
            confirmation.require(
                    shell, "This deletes " + what + " permanently in all regions.", "delete", "nothing was deleted");
        }
        for (Target target : targets) {
            String id = target.id();
            NodeResponse<CommentView> response = target.version()
                    .map(version -> verdict.apply(id, version))
                    .orElseGet(() -> deleteCurrentVersion(id, verdict));
            output.result(
                    response.bodyWithNode(),
                    Text.printable(id + " is now " + response.value().status() + " (" + response.label() + ")"));
        }
    }

    private NodeResponse<CommentView> deleteCurrentVersion(
            String id, BiFunction<String, String, NodeResponse<CommentView>> verdict) {
        NodeResponse<CommentView> current = review().apply(id);
        return current.value().status().equals(CommentStatus.DELETED.label())
                ? current
                : verdict.apply(id, current.value().version());
    }

    /** Returns a function that sets the status of a comment, given its id and version. */
    private BiFunction<String, String, NodeResponse<CommentView>> verdict(Output output) {
        if (usesAdminPort(true)) {
            AdminClient admin = admins.onlyClient(ONE_NODE);
            output.target(admin.describe());
            return (id, version) -> admin.setCommentStatus(id, version, status);
        }
        if (post == null) {
            throw Failure.usage("with --url, --set needs the post of the comments: specify --post");
        }
        checkId("post", post);
        CallerIdentity who = identity.whoRequired();
        Nearest nearest = urls.nearest();
        output.target(nearest.call(NodeClient::describe));
        return (id, version) -> nearest.call(node -> node.comments(who, post).setStatus(id, version, status));
    }
}

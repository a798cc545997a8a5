package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.CommentPage;
import dev.likewise.cli.client.CommentPage.Place;
import dev.likewise.cli.client.CommentPage.Shown;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Comment.Status;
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
                        + " Asks an admin port. With --url it asks that port instead, and needs the scope moderate.",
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
    private static final String ONE_NODE = "each node has the whole queue, and a verdict reaches all regions";
    private static final List<String> STATUSES =
            Arrays.stream(Status.values()).map(Status::label).toList();

    @Parameters(paramLabel = "ID[@VERSION]", description = "The comments to show, or whose status --set changes.")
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

    /** A comment as an argument names it. */
    private record Target(String id, Optional<String> version) {
        static Target parse(String argument) {
            String[] parts = argument.split("@", 2);
            return new Target(
                    checkComment("ID", parts[0]), parts.length == 1 ? Optional.empty() : Optional.of(parts[1]));
        }
    }

    /** For the help and the Tab key. */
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
            throw Failure.usage("--post belongs to --set with --url: leave it out");
        }
        if (status != null) {
            judge(output);
        } else if (ids.isEmpty()) {
            list.print(output, queue(), true, "no comment waits for a moderator");
        } else {
            show(output);
        }
        return ExitCode.OK;
    }

    private Function<Place, Answer<CommentPage>> queue() {
        if (usesAdminPort(true)) {
            return admins.onlyClient(ONE_NODE)::queue;
        }
        Who who = identity.whoRequired();
        Nearest nearest = urls.nearest();
        return place -> nearest.call(node -> node.queue(who, place));
    }

    private Function<String, Answer<Shown>> review() {
        if (usesAdminPort(true)) {
            return admins.onlyClient(ONE_NODE)::review;
        }
        Who who = identity.whoRequired();
        Nearest nearest = urls.nearest();
        return id -> nearest.call(node -> node.review(who, id));
    }

    private List<Target> targets() {
        return ids.stream().map(Target::parse).distinct().toList();
    }

    private void show(Output output) {
        List<Target> targets = targets();
        Function<String, Answer<Shown>> review = review();
        for (Target target : targets) {
            Answer<Shown> answer = review.apply(target.id());
            if (output.isJson()) {
                output.json(answer.body());
            } else {
                CommentList.print(output, answer.value(), true);
            }
        }
    }

    private void judge(Output output) {
        if (!STATUSES.contains(status)) {
            throw Failure.usage("--set: '" + status + "' (expected: one of " + String.join(", ", STATUSES) + ")");
        }
        if (ids.isEmpty()) {
            throw Failure.usage("ID is missing: name the comments that become " + status);
        }
        List<Target> targets = targets();
        List<String> comments = targets.stream().map(Target::id).toList();
        BiFunction<String, String, Answer<Shown>> verdict = verdict(output);
        boolean deletes = status.equals(Status.DELETED.label());
        for (Target target : targets) {
            if (target.version().isEmpty() && !deletes) {
                throw Failure.usage("VERSION is missing: read the comment with 'likewise moderate " + target.id()
                        + "', and give the ID@VERSION that it prints");
            }
        }
        String what = Text.count(comments.size(), "comment");
        if (confirmation.isDryRun()) {
            output.result(Map.of("dry_run", true, "ids", comments), "would set " + what + " to " + status);
            return;
        }
        if (deletes) {
            confirmation.require(
                    shell, "This deletes " + what + " in all regions, for ever.", "delete", "nothing is deleted");
        }
        for (Target target : targets) {
            String id = target.id();
            Answer<Shown> answer = target.version()
                    .map(version -> verdict.apply(id, version))
                    .orElseGet(() -> deleteCurrentVersion(id, verdict));
            output.result(
                    answer.bodyWithNode(),
                    Text.printable(id + " is now " + answer.value().status() + " (" + answer.label() + ")"));
        }
    }

    private Answer<Shown> deleteCurrentVersion(String id, BiFunction<String, String, Answer<Shown>> verdict) {
        Answer<Shown> current = review().apply(id);
        return current.value().status().equals(Status.DELETED.label())
                ? current
                : verdict.apply(id, current.value().version());
    }

    /** Sends the verdict for an id and a version. */
    private BiFunction<String, String, Answer<Shown>> verdict(Output output) {
        if (usesAdminPort(true)) {
            AdminClient admin = admins.onlyClient(ONE_NODE);
            output.target(admin.describe());
            return (id, version) -> admin.judge(id, version, status);
        }
        if (post == null) {
            throw Failure.usage("with --url, --set needs the post of the comments: give --post");
        }
        checkId("post", post);
        Who who = identity.whoRequired();
        Nearest nearest = urls.nearest();
        output.target(nearest.call(NodeClient::describe));
        return (id, version) -> nearest.call(node -> node.comments(who, post).judge(id, version, status));
    }
}

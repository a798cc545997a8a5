package dev.likewise.cli.command;

import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.CommentPage;
import dev.likewise.cli.client.CommentPage.Place;
import dev.likewise.cli.client.CommentPage.Shown;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Comment.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options for pages of comments, and the way in which {@code comments} and {@code moderate} print them. */
final class CommentList {
    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "Comments per page, 1 to 50 (default: ${DEFAULT-VALUE}).")
    int limit;

    @Option(names = "--cursor", paramLabel = "CURSOR", description = "Continue at the cursor of an earlier answer.")
    String cursor;

    @Option(names = "--all", description = "Show all pages.")
    boolean all;

    /**
     * Prints one page, or all pages.
     *
     * @param forModerator whether to show the post of each comment, and the version that a verdict needs
     * @param none the note for a list without comments
     */
    void print(Output output, Function<Place, Answer<CommentPage>> pages, boolean forModerator, String none) {
        if (limit < 1 || limit > CommentPage.LIMIT_MAX) {
            throw Failure.usage("--limit: " + limit + " (expected: 1 to " + CommentPage.LIMIT_MAX + ")");
        }
        Optional<String> next = Optional.ofNullable(cursor);
        boolean empty = true;
        do {
            Answer<CommentPage> page = pages.apply(new Place(next, limit));
            if (output.isJson()) {
                output.json(page.body());
            } else {
                page.value().comments().forEach(comment -> print(output, comment, forModerator));
            }
            empty &= page.value().comments().isEmpty();
            next = page.value().next();
        } while (all && next.isPresent());
        if (output.isJson()) {
            return;
        }
        if (next.isPresent()) {
            output.note("there are more: --cursor " + Text.printable(next.get()) + ", or --all");
        } else if (empty) {
            output.note(cursor == null ? none : "there are no more");
        }
    }

    /** Prints one comment as text. */
    static void print(Output output, Shown comment, boolean forModerator) {
        String name =
                forModerator && !comment.version().isEmpty() ? comment.id() + "@" + comment.version() : comment.id();
        if (output.isQuiet()) {
            output.line(Text.printable(name));
            return;
        }
        List<String> head = new ArrayList<>(List.of(name, comment.at(), comment.author()));
        head.add(String.join(", ", facts(comment, forModerator)));
        head.removeIf(String::isEmpty);
        output.heading(String.join("  ", head));
        output.quote("  | ", comment.text());
        comment.reasons().forEach(reason -> output.quote("  reported: ", reason));
        comment.reportedTexts().forEach(text -> output.quote("  text when reported: ", text));
    }

    private static List<String> facts(Shown comment, boolean forModerator) {
        List<String> facts = new ArrayList<>();
        if (forModerator) {
            facts.add("under " + comment.post());
        }
        if (!comment.mention().isEmpty()) {
            facts.add("to " + comment.mention());
        }
        if (!comment.status().equals(Status.VISIBLE.label())) {
            facts.add(comment.status());
        }
        if (comment.locked()) {
            facts.add("locked");
        }
        if (comment.pinned()) {
            facts.add("pinned");
        }
        if (!comment.editedAt().isEmpty()) {
            facts.add("edited");
        }
        if (comment.likes() > 0) {
            facts.add(Text.count(comment.likes(), "like"));
        }
        if (comment.replies() > 0) {
            facts.add(comment.replies() == 1 ? "1 reply" : Text.grouped(comment.replies()) + " replies");
        }
        if (comment.reports() > 0) {
            facts.add(Text.count(comment.reports(), "report"));
        }
        return facts;
    }
}

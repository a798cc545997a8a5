package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.CommentClient;
import dev.likewise.cli.client.CommentPage.CommentView;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.client.NodeClient.TapReceived;
import dev.likewise.cli.client.NodeResponse;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.text.UnicodeText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise comment}. */
@Command(
        name = "comment",
        description = "Writes a comment or a reply as a user. Also edits, deletes, likes, pins or reports one.",
        footer = {
            "",
            "The command generates the comment's id, so the comment is stored only once even if"
                    + " several nodes receive it. -q prints only the comment's id. Put -- before a text with a leading dash.",
            "",
            "Examples:",
            "  likewise comment p1 Wonderful! --user u1",
            "  likewise comment p1 Thanks --reply 019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11 --user u2",
            "  likewise comment p1 - --edit 019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11 --user u1",
            "  likewise comment p1 --report 019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11 --reason spam --user u3"
        })
public final class CommentCommand extends ClientCommand {
    private static final String STANDARD_INPUT = "-";
    private static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    @Parameters(index = "0", paramLabel = "POST", description = "The post.")
    String post;

    @Parameters(index = "1", arity = "0..1", paramLabel = "TEXT", description = "The text, or - for standard input.")
    String text;

    @Option(names = "--reply", paramLabel = "ID", description = "Reply to this comment.")
    String reply;

    @Option(names = "--edit", paramLabel = "ID", description = "Replace the text of your comment.")
    String edit;

    @Option(names = "--delete", paramLabel = "ID", description = "Delete your comment, or one under your post.")
    String delete;

    @Option(names = "--like", paramLabel = "ID", description = "Like this comment.")
    String like;

    @Option(names = "--unlike", paramLabel = "ID", description = "Remove your like from this comment.")
    String unlike;

    @Option(names = "--pin", paramLabel = "ID", description = "Pin this comment to the top of your post.")
    String pin;

    @Option(names = "--unpin", paramLabel = "ID", description = "Unpin this comment.")
    String unpin;

    @Option(names = "--report", paramLabel = "ID", description = "Report this comment to the moderators.")
    String report;

    @Option(names = "--reason", paramLabel = "TEXT", description = "The reason for the report.")
    String reason;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "The new comment's id, which makes it safe to retry a failed command.")
    String newId;

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    private CallerIdentity who;
    private Nearest nearest;

    public CommentCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        checkId("post", post);
        Map.Entry<String, String> action = action();
        who = identity.whoRequired();
        nearest = urls.nearest();
        String id = action.getValue();
        switch (action.getKey()) {
            case "--edit" -> edit(output, id);
            case "--delete" -> change(output, id, "deleted", true, comments -> comments.delete(id));
            case "--like" -> like(output, id, true);
            case "--unlike" -> like(output, id, false);
            case "--pin" -> change(output, id, "pinned", true, comments -> comments.pin(id, true));
            case "--unpin" -> change(output, id, "pinned", false, comments -> comments.pin(id, false));
            case "--report" ->
                change(output, id, "reported", true, comments -> comments.report(id, Optional.ofNullable(reason)));
            case "--reply" -> add(output, Optional.of(id));
            default -> add(output, Optional.empty());
        }
        return ExitCode.OK;
    }

    /** Returns the option that selects the action, and its comment id. Both are empty for a new top-level comment. */
    private Map.Entry<String, String> action() {
        Map<String, String> given = new LinkedHashMap<>();
        given.put("--reply", reply);
        given.put("--edit", edit);
        given.put("--delete", delete);
        given.put("--like", like);
        given.put("--unlike", unlike);
        given.put("--pin", pin);
        given.put("--unpin", unpin);
        given.put("--report", report);
        if (given.containsKey("--" + post) && text != null && UUID.matcher(text).matches()) {
            throw Failure.usage(post + " is not a subcommand: use 'likewise comment POST --" + post + " " + text
                    + "', or pass this text on standard input to add it to the post '" + post + "'");
        }
        given.values().removeIf(Objects::isNull);
        if (given.size() > 1) {
            throw Failure.usage(String.join(" and ", given.keySet()) + " are mutually exclusive");
        }
        given.replaceAll(ClientCommand::checkComment);
        Map.Entry<String, String> action = given.entrySet().stream().findFirst().orElse(Map.entry("", ""));
        boolean adds = given.isEmpty() || reply != null;
        if (text == null && (adds || edit != null)) {
            throw Failure.usage("TEXT is missing: specify it after the post, or use - to read standard input");
        }
        if (text != null && !adds && edit == null) {
            throw Failure.usage(action.getKey() + " takes no text: "
                    + (report == null ? "omit it" : "specify the reason with --reason"));
        }
        if (reason != null && report == null) {
            throw Failure.usage("--reason requires --report");
        }
        if (newId != null && !adds) {
            throw Failure.usage(
                    "--id applies only to a new comment, but " + action.getKey() + " does not create one: omit it");
        }
        return action;
    }

    private <T> T call(Function<CommentClient, T> call) {
        return nearest.call(node -> call.apply(node.comments(who, post)));
    }

    private void add(Output output, Optional<String> parent) {
        String words = text();
        String id = newId == null ? CommentIds.generate(Instant.now()) : checkComment("--id", newId);
        NodeResponse<CommentView> response;
        try {
            response = call(comments -> comments.add(id, words, parent));
        } catch (Failure e) {
            if (!e.isTemporary()) {
                throw e;
            }
            // A node may have stored the comment even though no response arrived.
            throw new Failure(
                    e.exitCode(), e.getMessage() + "; add --id " + id + " when you retry, to avoid a duplicate", e);
        }
        print(output, response, parent.isPresent() ? "was added as a reply on " + post : "was added to " + post);
    }

    private void edit(Output output, String id) {
        String words = text();
        print(output, call(comments -> comments.edit(id, words)), "was edited");
    }

    private static void print(Output output, NodeResponse<CommentView> response, String what) {
        CommentView comment = response.value();
        String state = comment.status().equals(CommentStatus.VISIBLE.label()) ? "" : ", but it is " + comment.status();
        String sentence = comment.id() + " " + what + state + " (" + response.label() + ")";
        output.result(response.bodyWithNode(), Text.printable(output.isQuiet() ? comment.id() : sentence));
    }

    private void like(Output output, String id, boolean wanted) {
        NodeResponse<TapReceived> response = call(comments -> comments.like(id, wanted));
        output.result(response.bodyWithNode(), TapCommand.sentence(id, wanted, who, response));
    }

    /** Sends a request whose response has no body. */
    private void change(Output output, String id, String state, boolean value, Consumer<CommentClient> change) {
        call(comments -> {
            change.accept(comments);
            return id;
        });
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put("post", post);
        json.put(state, value);
        output.result(json, id + (value ? " is " : " is not ") + state);
    }

    private String text() {
        String words = text.equals(STANDARD_INPUT) ? standardInput() : text;
        if (UnicodeText.isBlank(words)) {
            throw Failure.usage("TEXT: is empty (expected: the text of the comment)");
        }
        if (words.getBytes(StandardCharsets.UTF_8).length > Comment.TEXT_BYTES_MAX) {
            throw tooLong();
        }
        return words;
    }

    /** Reads standard input without the trailing line break that echo and editors add. */
    private static String standardInput() {
        try {
            int most = Comment.TEXT_BYTES_MAX + "\r\n".length();
            byte[] bytes = System.in.readNBytes(most + 1);
            if (bytes.length > most) {
                throw tooLong();
            }
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .replaceFirst("\r?\n\\z", "");
        } catch (CharacterCodingException e) {
            throw Failure.usage("TEXT: standard input is not UTF-8: convert it, for example with iconv", e);
        } catch (IOException e) {
            throw Failure.usage("TEXT: cannot read standard input (" + Failure.fileReason(e) + ")", e);
        }
    }

    private static Failure tooLong() {
        return Failure.usage(
                "TEXT: is too long (expected: at most " + Text.grouped(Comment.TEXT_BYTES_MAX) + " bytes of UTF-8)");
    }
}

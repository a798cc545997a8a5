package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Listing;
import dev.likewise.client.NodeClient;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that shows one page of a list, or all pages, from the nearest node. */
public abstract class ListCommand extends ClientCommand {
    private static final int LIMIT_MAX = 1_000;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "50",
            description = "Entries per page, 1 to 1000 (default: ${DEFAULT-VALUE}).")
    int limit;

    @Option(names = "--cursor", paramLabel = "CURSOR", description = "Continue at the cursor of an earlier response.")
    String cursor;

    @Option(names = "--all", description = "Show all pages.")
    boolean all;

    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    private final String list;
    private final String name;

    /**
     * @param list the name of the list in JSON
     * @param name the name of an entry's id in JSON
     */
    ListCommand(String list, String name) {
        this.list = list;
        this.name = name;
    }

    /** {@code likewise likers}. */
    @Command(
            name = "likers",
            description = "Lists the users who like a post, by id, from the nearest node. Needs a user or a token.",
            footer = {
                "",
                "-q prints only the ids, one per line. --all --json prints one object per page.",
                "",
                "Examples:",
                "  likewise likers p1 --user u1",
                "  likewise likers p1 --user u1 --all -q"
            })
    public static final class Likers extends ListCommand {
        @Parameters(paramLabel = "POST", description = "The post.")
        String post;

        @Option(names = "--reaction", paramLabel = "NAME", description = "List only the users with this reaction.")
        String reaction;

        public Likers() {
            super("likers", "user");
        }

        @Override
        void check() {
            checkId("post", post);
        }

        @Override
        Listing<Listing.Entry> listing(NodeClient node) {
            return reaction == null ? node.likers(post) : node.likers(post, reaction);
        }
    }

    /** {@code likewise likes}. */
    @Command(
            name = "likes",
            description = "Lists the posts that a user likes, newest first, from the nearest node.",
            footer = {
                "",
                "-q prints only the posts, one per line. --all --json prints one object per page.",
                "",
                "Examples:",
                "  likewise likes --user u1",
                "  likewise likes --user u1 --limit 10 --json"
            })
    public static final class Likes extends ListCommand {
        public Likes() {
            super("likes", "post");
        }

        @Override
        Listing<Listing.Entry> listing(NodeClient node) {
            return node.likes();
        }
    }

    /** Checks the parameters before a node is called. */
    void check() {}

    abstract Listing<Listing.Entry> listing(NodeClient node);

    @Override
    protected final int run(Output output) {
        check();
        identity.requireUser();
        Nearest nearest = urls.nearest(identity);
        if (limit < 1 || limit > LIMIT_MAX) {
            throw Failure.usage("--limit: " + limit + " (expected: 1 to " + LIMIT_MAX + ")");
        }
        Optional<String> next = Optional.ofNullable(cursor).filter(given -> !given.isEmpty());
        do {
            Optional<String> from = next;
            Listing.Page<Listing.Entry> page =
                    nearest.call(node -> listing(node).page(from, limit));
            print(output, page);
            next = page.next();
        } while (all && next.isPresent());
        return ExitCode.OK;
    }

    private void print(Output output, Listing.Page<Listing.Entry> page) {
        if (page.hidden()) {
            output.warning("the list is empty because the author of the post hides its counts");
        }
        if (output.isJson()) {
            output.json(json(page));
        } else if (output.isQuiet()) {
            page.items().forEach(entry -> output.line(entry.id()));
        } else {
            String heading = name.toUpperCase(Locale.ROOT);
            Table table = this instanceof Likers ? new Table(heading, "AT", "REACTION") : new Table(heading, "AT");
            page.items().forEach(entry -> table.row(fields(entry).values().toArray()));
            output.table(table);
            if (!all) {
                page.next().ifPresent(more -> output.note("more results: use --cursor " + more + ", or --all"));
            }
        }
    }

    private Map<String, String> fields(Listing.Entry entry) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put(name, entry.id());
        fields.put("at", Text.time(entry.at()));
        entry.reaction().ifPresent(reaction -> fields.put("reaction", reaction));
        return fields;
    }

    private Map<String, Object> json(Listing.Page<Listing.Entry> page) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put(list, page.items().stream().map(this::fields).toList());
        json.put("next_cursor", page.next().orElse(null));
        return json;
    }
}

package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.CellNodes;
import dev.likewise.cli.dump.Suspicion;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasure.Kind;
import dev.likewise.node.api.Erasures;
import dev.likewise.node.api.Erasures.Orders;
import dev.likewise.node.api.Erasures.Progress;
import dev.likewise.node.api.Erasures.State;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise forget} and {@code likewise void}. They differ only in where the names come from. */
public abstract class EraseCommand extends ClientCommand {
    private static final Duration WAIT = Duration.ofMinutes(10);
    private static final int UNKNOWN_SHOWN_MAX = 10;
    private static final String EXIT_CODES = " This cannot be undone. Exit code 0 when the likes are removed, 1 while"
            + " a region is away. The node then finishes the work by itself.";

    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    private EraseCommand(Shell shell) {
        super(shell);
    }

    /** What to forget: users first, each once, at least one. */
    abstract List<Erasure> erasures();

    /** Gives the receipts to the user, and returns the options that name them for {@code likewise audit}. */
    abstract String handOver(List<String> receipts, Output output);

    /**
     * Names an id of which the cluster has no data, for a warning.
     *
     * @throws Failure if the id is evidently not what the user meant
     */
    String describeUnknown(String id) {
        return "'" + Text.printable(id) + "'";
    }

    private static boolean isUnknown(Progress progress) {
        return progress.likes() + progress.comments() == 0 && progress.state() == State.UNKNOWN;
    }

    @Override
    protected final int run(Output output) {
        List<Erasure> erasures = erasures();
        CellNodes cells = admins.cellsAround(admins.onlyClient("one node takes the order, and tells the others"));
        cells.parts().forEach(part -> output.target(part.node().describe()));
        boolean dividing = cells.parts().stream().anyMatch(CellNodes.Part::dividing);
        Orders before = ask(cells, erasures, true);
        String what = things(before) + " of " + names(erasures);
        List<String> unknown = IntStream.range(0, erasures.size())
                .filter(i -> isUnknown(before.erasures().get(i)))
                .mapToObj(i -> describeUnknown(erasures.get(i).id()))
                .toList();
        if (!unknown.isEmpty()) {
            output.warning("this node has no like of " + Text.count(unknown.size(), "name") + ": check the spelling of "
                    + String.join(", ", unknown.subList(0, Math.min(unknown.size(), UNKNOWN_SHOWN_MAX)))
                    + (unknown.size() > UNKNOWN_SHOWN_MAX ? " and others" : ""));
        }
        if (confirmation.isDryRun()) {
            output.result(json(before, before, true), "would remove " + what + ", in all regions");
            return ExitCode.OK;
        }
        confirmation.require(
                shell, "would remove " + what + ", in all regions and for good.", "forget", "nothing is removed");
        String audit = handOver(erasures.stream().map(Erasure::receipt).toList(), output);
        ask(cells, erasures, false);
        Orders after = new Polling(shell.time(), timeoutOr(WAIT))
                .until(
                        now -> hasEnded(now)
                                || (likes(now) + comments(now) == 0
                                        && (dividing || !now.behind().isEmpty())),
                        () -> ask(cells, erasures, true));
        if (output.isJson()) {
            output.json(json(before, after, false));
        } else {
            print(output, what, after, dividing, audit);
        }
        return hasEnded(after) ? ExitCode.OK : ExitCode.NO;
    }

    /** Asks each cell: a post has likes in all of them, and a user has comments in the first. */
    private static Orders ask(CellNodes cells, List<Erasure> erasures, boolean dryRun) {
        return cells.parts().stream()
                .map(part -> ask(part.node(), erasures, dryRun))
                .reduce(EraseCommand::sum)
                .orElseThrow();
    }

    private static Orders sum(Orders a, Orders b) {
        List<Progress> sums = new ArrayList<>();
        for (Progress one : a.erasures()) {
            Progress other = b.erasures().get(sums.size());
            sums.add(new Progress(
                    one.receipt(),
                    Collections.min(List.of(one.state(), other.state())),
                    one.likes() + other.likes(),
                    one.comments() + other.comments()));
        }
        List<String> behind = Stream.concat(a.behind().stream(), b.behind().stream())
                .distinct()
                .toList();
        return new Orders(sums, behind, Math.max(a.goneWithinMs(), b.goneWithinMs()));
    }

    /** Asks in pieces, and joins the answers. */
    private static Orders ask(AdminClient node, List<Erasure> erasures, boolean dryRun) {
        List<Orders> parts = inPieces(
                erasures,
                Erasures.ORDERS_MAX,
                piece -> node.erase(piece, dryRun).value());
        Orders last = parts.get(parts.size() - 1);
        return new Orders(
                parts.stream().flatMap(part -> part.erasures().stream()).toList(), last.behind(), last.goneWithinMs());
    }

    /** Calls a function for each piece of a list. */
    static <T, R> List<R> inPieces(List<T> all, int size, Function<List<T>, R> call) {
        List<R> results = new ArrayList<>();
        for (int from = 0; from < all.size(); from += size) {
            results.add(call.apply(all.subList(from, Math.min(all.size(), from + size))));
        }
        return results;
    }

    private static long likes(Orders orders) {
        return orders.erasures().stream().mapToLong(Progress::likes).sum();
    }

    private static long comments(Orders orders) {
        return orders.erasures().stream().mapToLong(Progress::comments).sum();
    }

    private static String things(Orders orders) {
        return Text.count(likes(orders), "like")
                + (comments(orders) == 0 ? "" : " and " + Text.count(comments(orders), "comment"));
    }

    private static boolean hasEnded(Orders orders) {
        return orders.erasures().stream().allMatch(one -> one.state() == State.REMOVED);
    }

    private static String names(List<Erasure> erasures) {
        List<String> parts = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            long n = erasures.stream().filter(one -> one.kind() == kind).count();
            if (n > 0) {
                parts.add(Text.count(n, kind.label()));
            }
        }
        return String.join(" and ", parts);
    }

    private static void print(Output output, String what, Orders orders, boolean dividing, String audit) {
        if (hasEnded(orders)) {
            output.verdict(true, "removed " + what);
        } else if (likes(orders) + comments(orders) > 0) {
            output.verdict(false, "the node still removes " + things(orders) + "; it goes on by itself");
        } else if (dividing && orders.behind().isEmpty()) {
            output.verdict(false, "removed " + what + ", but a cell divides");
            output.line("The order stays open, and ends by itself after the division.");
        } else {
            String away = orders.behind().isEmpty() ? "a node" : String.join(", ", orders.behind());
            output.verdict(false, "removed " + what + ", but not in " + away + ", which is away");
            output.line("The order stays open. Likes from there are removed when it is back.");
        }
        long days = Math.max(1, (long)
                Math.ceil(orders.goneWithinMs() / (double) Duration.ofDays(1).toMillis()));
        output.line("Logs, feeds and files keep the names for up to " + Text.count(days, "day")
                + (hasEnded(orders) ? "" : " after that") + ". Backups keep them until you delete them.");
        output.line("To confirm it then, give --admin of each node to: " + Shell.program() + " audit " + audit);
    }

    private static Map<String, Object> json(Orders before, Orders after, boolean dryRun) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("dry_run", dryRun);
        json.put("likes", likes(before));
        json.put("comments", comments(before));
        json.put("ended", hasEnded(after));
        json.put("behind", after.behind());
        json.put("gone_within_ms", after.goneWithinMs());
        json.put("erasures", after.erasures());
        return json;
    }

    /** The lines of a file in UTF-8, without a byte order mark. */
    static List<String> lines(String option, Path file) {
        try {
            return Files.readString(file).replaceFirst("^\\uFEFF", "").lines().toList();
        } catch (CharacterCodingException e) {
            throw Failure.usage(option + ": " + file + " is not UTF-8: convert it, for instance with iconv", e);
        } catch (IOException e) {
            throw Failure.unreadable(option, file, e);
        }
    }

    /** {@code likewise forget}. */
    @Command(
            name = "forget",
            description =
                    "Removes all likes, comments and settings of a user (--user) or a post (--post), in all regions."
                            + " Later the name also leaves logs, feeds and files; see docs/forgetting.md." + EXIT_CODES,
            footer = {
                "",
                "Examples:",
                "  likewise forget --user u1 --dry-run",
                "  likewise forget --post p1 --yes --admin http://127.0.0.1:7081"
            })
    public static final class Forget extends EraseCommand {
        // Not UserOptions: LIKEWISE_USER names the operator, and must never select whom to erase.
        @Option(names = "--user", paramLabel = "USER", description = "The user to forget.")
        String user;

        @Option(names = "--post", paramLabel = "POST", description = "The post to forget; repeatable.")
        List<String> posts = new ArrayList<>();

        public Forget(Shell shell) {
            super(shell);
        }

        @Override
        List<Erasure> erasures() {
            if ((user == null) == posts.isEmpty()) {
                throw Failure.usage("say what to forget: give either --user or --post");
            }
            return user != null
                    ? List.of(new Erasure(Kind.USER, checkId("user", user)))
                    : checkPosts(posts).stream()
                            .map(post -> new Erasure(Kind.POST, post))
                            .toList();
        }

        @Override
        String handOver(List<String> receipts, Output output) {
            if (!output.isJson()) {
                receipts.forEach(receipt -> output.line("receipt " + receipt));
            }
            return "--receipt " + String.join(" --receipt ", receipts);
        }
    }

    /** {@code likewise void}. */
    @Command(
            name = "void",
            description = "Forgets all users of a file, such as a ring of bots. It does not block them: end their"
                    + " tokens first." + EXIT_CODES,
            footer = {
                "",
                "Examples:",
                "  likewise void --users bots.txt --dry-run",
                "  likewise void --users bots.txt --yes"
            })
    public static final class VoidUsers extends EraseCommand {
        @Option(names = "--users", required = true, paramLabel = "FILE", description = "One user on each line.")
        Path users;

        @Option(
                names = "--receipts",
                paramLabel = "FILE",
                description =
                        "The file to which the receipts are added (default: the users' file with .receipts added).")
        Path receipts;

        private final Map<String, Integer> lineOf = new HashMap<>();

        public VoidUsers(Shell shell) {
            super(shell);
        }

        @Override
        List<Erasure> erasures() {
            List<String> lines = lines("--users", users);
            List<Erasure> all = new ArrayList<>();
            for (int i = 0; i < lines.size(); i++) {
                if (!lines.get(i).isEmpty()) {
                    all.add(new Erasure(Kind.USER, checkId(users + ", line " + (i + 1), lines.get(i))));
                    lineOf.putIfAbsent(lines.get(i), i + 1);
                }
            }
            if (all.isEmpty()) {
                throw Failure.usage("--users: " + users + " names no user (expected: one on each line)");
            }
            return all.stream().distinct().toList();
        }

        @Override
        String describeUnknown(String id) {
            String line = "line " + lineOf.get(id);
            Optional<String> damage = id.matches(".*[,;].*")
                    ? Optional.of(line + ": " + super.describeUnknown(id) + " has several columns")
                    : Suspicion.about(id, Set.of()).map(suspicion -> suspicion.reason(line, id));
            if (damage.isPresent()) {
                throw Failure.usage("nothing is removed: " + users + ", " + damage.get()
                        + ", and no user has this id: correct the file, or erase exactly this id with 'forget --user'");
            }
            return super.describeUnknown(id) + " (" + line + ")";
        }

        @Override
        String handOver(List<String> all, Output output) {
            Path file = receipts != null ? receipts : Path.of(users + ".receipts");
            try {
                // The receipts of an earlier run are the only proof of those erasures, so they stay.
                List<String> earlier = Files.exists(file) ? lines("--receipts", file) : List.of();
                if (!earlier.stream()
                        .allMatch(line ->
                                line.isBlank() || Erasure.RECEIPT.matcher(line).matches())) {
                    throw Failure.usage("nothing is removed: " + file
                            + " exists and is not a file of receipts: give another --receipts");
                }
                Files.write(
                        file,
                        Stream.concat(earlier.stream(), all.stream()).distinct().toList());
            } catch (IOException e) {
                throw Failure.usage(
                        "nothing is removed: cannot write " + file + " (" + Failure.fileReason(e)
                                + "): give --receipts",
                        e);
            }
            return "--receipts " + file;
        }
    }
}

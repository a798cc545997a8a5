package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.dump.IdDamage;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.ErasureState;
import dev.likewise.client.CellNodes;
import dev.likewise.client.Erasure;
import dev.likewise.client.Erasure.IdProgress;
import dev.likewise.client.Erasure.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise erase}. */
@Command(
        name = "erase",
        description = {
            "Removes all likes, comments and settings of users or posts in all regions. This cannot be undone. The ids"
                    + " later disappear from logs, feeds and files as well; see docs/how-to/operate/erasure.md."
                    + " Erasing does not block a user, so revoke the tokens of bots first.",
            "Exits with status 0 once all nodes have removed the data. If a node is unreachable, it names that node and"
                    + " exits with status 1, and the cluster completes the erasure later."
        },
        footer = {
            "",
            "Examples:",
            "  likewise erase --user u1 --dry-run",
            "  likewise erase --post p1 --yes --admin http://127.0.0.1:7081",
            "  likewise erase --users bots.txt --yes"
        })
public final class EraseCommand extends ClientCommand {
    private static final Duration WAIT = Duration.ofMinutes(10);
    private static final int UNKNOWN_SHOWN_MAX = 10;

    // Not UserOptions: LIKEWISE_USER names the operator, and must never select whom to erase.
    @Option(names = "--user", paramLabel = "USER", description = "The user to erase.")
    String user;

    @Option(names = "--post", paramLabel = "POST", description = "The post to erase; repeatable.")
    List<String> posts = new ArrayList<>();

    @Option(names = "--users", paramLabel = "FILE", description = "A file with the users to erase, one per line.")
    Path users;

    @Option(
            names = "--proofs",
            paramLabel = "FILE",
            description = "The file to which --users appends the erasure proofs (default: its name plus .proofs).")
    Path proofsFile;

    /** The number of the first line of {@code --users} that has each id. */
    private final Map<String, Integer> lineOf = new HashMap<>();

    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    /** Returns what to erase, without duplicates. The list is never empty. */
    private List<String> ids() {
        if (Stream.of("--user", "--post", "--users").filter(this::isGiven).count() != 1) {
            throw Failure.usage("specify what to erase with one of --user, --post and --users");
        }
        rejectUnless(users != null, "without --users", "--proofs");
        if (users != null) {
            return usersInFile();
        }
        return user != null ? List.of(checkId("user", user)) : checkPosts(posts);
    }

    private List<String> usersInFile() {
        List<String> lines = readLines("--users", users);
        List<String> all = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isEmpty()) {
                all.add(checkId(users + ", line " + (i + 1), lines.get(i)));
                lineOf.putIfAbsent(lines.get(i), i + 1);
            }
        }
        if (all.isEmpty()) {
            throw Failure.usage("--users: " + users + " contains no user ids (expected: one per line)");
        }
        return all.stream().distinct().toList();
    }

    /** Prints or saves the erasure proofs, and returns the options that pass them to {@code likewise cluster audit}. */
    private String recordProofs(List<String> proofs, Output output) {
        if (users != null) {
            return "--proofs " + saveProofs(proofs);
        }
        if (!output.isJson()) {
            proofs.forEach(proof -> output.line("proof " + proof));
        }
        return "--proof " + String.join(" --proof ", proofs);
    }

    private Path saveProofs(List<String> proofs) {
        Path file = proofsFile != null ? proofsFile : Path.of(users + ".proofs");
        try {
            // The proofs of an earlier run are the only evidence of those erasures, so they are kept.
            List<String> earlier = Files.exists(file) ? readLines("--proofs", file) : List.of();
            if (!earlier.stream()
                    .allMatch(line ->
                            line.isBlank() || Erasure.PROOF.matcher(line).matches())) {
                throw Failure.usage("nothing was removed: " + file
                        + " exists and is not a file of erasure proofs: specify another --proofs");
            }
            return Files.write(
                    file,
                    Stream.concat(earlier.stream(), proofs.stream()).distinct().toList());
        } catch (IOException e) {
            throw Failure.usage(
                    "nothing was removed: cannot write " + file + " (" + Failure.fileReason(e) + "): specify --proofs",
                    e);
        }
    }

    /**
     * Describes an id for which the cluster has no data, for use in a warning.
     *
     * @throws Failure if the id comes from {@code --users} and looks like the result of a malformed file
     */
    private String describeUnknown(String id) {
        String quoted = "'" + Text.printable(id) + "'";
        if (users == null) {
            return quoted;
        }
        String line = "line " + lineOf.get(id);
        Optional<String> damage = id.matches(".*[,;].*")
                ? Optional.of(line + ": " + quoted + " has several columns")
                : IdDamage.of(id).map(kind -> kind.reason(line, id));
        if (damage.isPresent()) {
            throw Failure.usage("nothing was removed: " + users + ", " + damage.get()
                    + ", and no user has this id: correct the file, or erase exactly this id with 'erase --user'");
        }
        return quoted + " (" + line + ")";
    }

    private static boolean isUnknown(IdProgress progress) {
        return progress.likes() + progress.comments() + progress.relations() == 0
                && progress.state() == ErasureState.UNKNOWN;
    }

    @Override
    protected int run(Output output) {
        List<String> ids = ids();
        CellNodes cells = admins.discoverCells(admins.onlyClient("one node accepts the request and replicates it"));
        boolean splitting = cells.parts().stream().anyMatch(CellNodes.Part::splitting);
        boolean ofUsers = posts.isEmpty();
        Erasure erasure = ofUsers ? new Erasure(cells, ids, List.of()) : new Erasure(cells, List.of(), ids);
        Progress before = erasure.progress();
        erasure.targets().forEach(output::target);
        String what = describeData(before) + " of " + Text.count(ids.size(), ofUsers ? "user" : "post");
        List<String> unknown = IntStream.range(0, ids.size())
                .filter(i -> isUnknown(before.erasures().get(i)))
                .mapToObj(i -> describeUnknown(ids.get(i)))
                .toList();
        if (!unknown.isEmpty()) {
            output.warning("this node has no likes, comments or relations for " + Text.count(unknown.size(), "id")
                    + ": "
                    + String.join(", ", unknown.subList(0, Math.min(unknown.size(), UNKNOWN_SHOWN_MAX)))
                    + (unknown.size() > UNKNOWN_SHOWN_MAX ? " and others" : "")
                    + ". Only these were counted; erasure also removes other data, such as"
                    + " settings. If you expected some, check for a typo");
        }
        if (confirmation.isDryRun()) {
            output.result(json(before, before, true), "would remove " + what + ", in all regions");
            return ExitCode.OK;
        }
        confirmation.require(
                shell, "would remove " + what + ", permanently and in all regions.", "erase", "nothing was removed");
        cells.requireSameRanges();
        String audit = recordProofs(before.proofs(), output);
        erasure.begin();
        Progress after = new Polling(shell.time(), timeoutOr(WAIT))
                .until(
                        now -> now.hasEnded()
                                || now.hasUnknown()
                                || (total(now) == 0
                                        && (splitting || !now.unreachable().isEmpty())),
                        erasure::progress);
        if (erasure.mayBeLost(after)) {
            throw new Failure(
                    ExitCode.NO,
                    "the node was replaced, and may have lost the erasure request: run this command again");
        }
        if (output.isJson()) {
            output.json(json(before, after, false));
        } else {
            print(output, what, after, splitting, audit);
        }
        return after.hasEnded() ? ExitCode.OK : ExitCode.NO;
    }

    private static long likes(Progress requests) {
        return requests.erasures().stream().mapToLong(IdProgress::likes).sum();
    }

    private static long comments(Progress requests) {
        return requests.erasures().stream().mapToLong(IdProgress::comments).sum();
    }

    private static long relations(Progress requests) {
        return requests.erasures().stream().mapToLong(IdProgress::relations).sum();
    }

    private static long total(Progress requests) {
        return likes(requests) + comments(requests) + relations(requests);
    }

    private static String describeData(Progress requests) {
        return Text.count(likes(requests), "like")
                + (comments(requests) == 0 ? "" : " and " + Text.count(comments(requests), "comment"))
                + (relations(requests) == 0 ? "" : " and " + Text.count(relations(requests), "relation"));
    }

    private static void print(Output output, String what, Progress requests, boolean splitting, String audit) {
        if (requests.hasEnded()) {
            output.verdict(true, "removed " + what);
        } else if (total(requests) > 0) {
            output.verdict(
                    false, "the node is still removing " + describeData(requests) + "; it continues in the background");
        } else if (!requests.unreachable().isEmpty()) {
            output.verdict(
                    false, "removed " + what + " here, but cannot reach " + String.join(", ", requests.unreachable()));
            output.line("The erasure request stays open, and completes when each of them reconnects or is retired.");
        } else if (splitting) {
            output.verdict(false, "removed " + what + ", but a cell is splitting");
            output.line("The erasure request stays open and completes after the split.");
        } else {
            output.verdict(
                    false,
                    "removed " + what + " here, but is waiting for "
                            + (requests.waitingFor().isEmpty()
                                    ? "the next pass"
                                    : String.join(", ", requests.waitingFor())));
            output.line("The erasure request stays open until all nodes have the removals and have reached each of"
                    + " their peers; see '" + Shell.program() + " cluster peers' on those nodes.");
        }
        long days = Math.max(1, (long)
                Math.ceil(requests.goneWithinMs() / (double) Duration.ofDays(1).toMillis()));
        output.line("Logs, feeds and files retain the erased ids for up to " + Text.count(days, "day")
                + (requests.hasEnded() ? "" : " after that") + ". Backups retain them until you delete them.");
        output.line("To verify the erasure after that, run this as an administrator, with one --admin per node: "
                + Shell.program() + " cluster audit " + audit);
    }

    private static Map<String, Object> json(Progress before, Progress after, boolean dryRun) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("dry_run", dryRun);
        json.put("likes", likes(before));
        json.put("comments", comments(before));
        json.put("relations", relations(before));
        json.put("ended", after.hasEnded());
        json.put("waiting_for", after.waitingFor());
        json.put("unreachable", after.unreachable());
        json.put("gone_within_ms", after.goneWithinMs());
        json.put("erasures", after.erasures());
        return json;
    }
}

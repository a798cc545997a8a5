package dev.likewise.cli.command;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.base.UserOptions;
import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeClient.ListPage;
import dev.likewise.cli.client.NodeResponse;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.node.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code likewise relation}, which call the nearest node. */
public abstract class RelationCommand extends ClientCommand {
    @Mixin
    UrlOption urls;

    @Mixin
    UserOptions identity;

    private RelationCommand(Shell shell) {
        super(shell);
    }

    /** {@code likewise relation list}. */
    @Command(
            name = "list",
            description = "Lists the relations that a node declares.",
            footer = {"", "Examples:", "  likewise relation list"})
    public static final class Declarations extends RelationCommand {
        public Declarations(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(Output output) {
            CallerIdentity who = identity.who();
            NodeResponse<List<JsonObject>> response = urls.nearest().call(node -> node.relations(who));
            if (output.isJson()) {
                output.json(response.bodyWithNode());
            } else {
                Table table = new Table("RELATION", "TARGET", "COUNT", "LIST");
                response.value()
                        .forEach(each -> table.row(
                                each.text("name"),
                                each.text("target"),
                                each.flag("public_count") ? "public" : "private",
                                each.flag("public_list") ? "public" : "private"));
                output.table(table);
            }
            return ExitCode.OK;
        }
    }

    private abstract static class Write extends RelationCommand {
        @Parameters(index = "0", paramLabel = "RELATION", description = "The name of the relation.")
        String relation;

        @Parameters(index = "1", paramLabel = "TARGET", description = "The post or user.")
        String target;

        private final boolean active;

        Write(Shell shell, boolean active) {
            super(shell);
            this.active = active;
        }

        @Override
        protected final int run(Output output) {
            checkId("target", target);
            CallerIdentity who = identity.whoRequired();
            NodeResponse<Boolean> response =
                    urls.nearest().call(node -> node.relation(who, relation).set(target, active));
            String state = response.body().flag("active")
                    ? (response.value() ? "now" : "already")
                    : (response.value() ? "no longer" : "not");
            output.result(
                    response.bodyWithNode(),
                    target + " is " + state + " in the " + relation + " of "
                            + response.body().text("user") + " (" + response.label() + ")");
            return ExitCode.OK;
        }
    }

    /** {@code likewise relation add}. */
    @Command(
            name = "add",
            description = "Adds a target to a user's relation. If it is already there, nothing changes.",
            footer = {
                "",
                "Examples:",
                "  likewise relation add follows alice --user bob",
                "  likewise relation add saves p1 --user bob"
            })
    public static final class Add extends Write {
        public Add(Shell shell) {
            super(shell, true);
        }
    }

    /** {@code likewise relation remove}. */
    @Command(
            name = "remove",
            description = "Removes a target from a user's relation. If it is not there, nothing changes.",
            footer = {"", "Examples:", "  likewise relation remove follows alice --user bob"})
    public static final class Remove extends Write {
        public Remove(Shell shell) {
            super(shell, false);
        }
    }

    /** {@code likewise relation count}. */
    @Command(
            name = "count",
            description = "Counts the users of a target, such as its followers, or the targets of a user.",
            footer = {
                "",
                "Examples:",
                "  likewise relation count follows alice",
                "  likewise relation count follows --of bob"
            })
    public static final class Count extends RelationCommand {
        @Parameters(index = "0", paramLabel = "RELATION", description = "The name of the relation.")
        String relation;

        @Parameters(index = "1", arity = "0..1", paramLabel = "TARGET", description = "The post or user.")
        String target;

        @Option(names = "--of", paramLabel = "USER", description = "Count the targets of this user instead.")
        String actor;

        public Count(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(Output output) {
            if ((target == null) == (actor == null)) {
                throw Failure.usage("give either a TARGET or --of USER");
            }
            String id = actor == null ? checkId("target", target) : checkId("user", actor);
            CallerIdentity who = identity.who();
            NodeResponse<OptionalLong> response = urls.nearest()
                    .call(node -> actor == null
                            ? node.relation(who, relation).countUsers(id)
                            : node.relation(who, relation).countTargets(id));
            if (output.isJson()) {
                output.json(response.bodyWithNode());
            } else if (response.value().isEmpty()) {
                output.line("hidden");
            } else {
                output.line((response.body().optionalFlag("more") ? "more than " : "")
                        + response.value().getAsLong());
            }
            return ExitCode.OK;
        }
    }

    /** {@code likewise relation users}. */
    @Command(
            name = "users",
            description = "Lists the users of a target, such as its followers, by id. Needs a user or a token.",
            footer = {"", "Examples:", "  likewise relation users follows alice --user bob"})
    public static final class Users extends ListCommand {
        @Parameters(index = "0", paramLabel = "RELATION", description = "The name of the relation.")
        String relation;

        @Parameters(index = "1", paramLabel = "TARGET", description = "The post or user.")
        String target;

        public Users(Shell shell) {
            super(shell, "users", "user");
        }

        @Override
        void check() {
            checkId("target", target);
        }

        @Override
        ListPage fetch(NodeClient node, CallerIdentity who, Optional<String> from, int size) {
            return node.relation(who, relation).users(target, from, size);
        }
    }

    /** {@code likewise relation targets}. */
    @Command(
            name = "targets",
            description = "Lists the targets of a user, such as whom they follow, newest first.",
            footer = {
                "",
                "Examples:",
                "  likewise relation targets saves --user bob",
                "  likewise relation targets follows --of alice --user bob"
            })
    public static final class Targets extends ListCommand {
        @Parameters(index = "0", paramLabel = "RELATION", description = "The name of the relation.")
        String relation;

        @Option(names = "--of", paramLabel = "USER", description = "List the targets of this user instead of your own.")
        String actor;

        public Targets(Shell shell) {
            super(shell, "targets", "target");
        }

        @Override
        void check() {
            if (actor != null) {
                checkId("user", actor);
            }
        }

        @Override
        ListPage fetch(NodeClient node, CallerIdentity who, Optional<String> from, int size) {
            return node.relation(who, relation).targets(Optional.ofNullable(actor), from, size);
        }
    }

    private abstract static class SetBlocked extends RelationCommand {
        @Parameters(paramLabel = "OTHER", description = "The other user.")
        String other;

        private final boolean blocked;

        SetBlocked(Shell shell, boolean blocked) {
            super(shell);
            this.blocked = blocked;
        }

        @Override
        protected final int run(Output output) {
            checkId("user", other);
            CallerIdentity who = identity.whoRequired();
            urls.nearest().call(node -> {
                node.setBlocked(who, other, blocked);
                return other;
            });
            output.result(
                    Map.of("user", other, "blocked", blocked), other + (blocked ? " is" : " is not") + " blocked");
            return ExitCode.OK;
        }
    }

    /** {@code likewise relation block}. */
    @Command(
            name = "block",
            description = "Hides another user from the user everywhere, and from everybody under the user's posts;"
                    + " see docs/how-to/integrate/blocks.md.",
            footer = {"", "Examples:", "  likewise relation block tom --user ann"})
    public static final class Block extends SetBlocked {
        public Block(Shell shell) {
            super(shell, true);
        }
    }

    /** {@code likewise relation unblock}. */
    @Command(
            name = "unblock",
            description = "Ends a block. If there is none, nothing changes.",
            footer = {"", "Examples:", "  likewise relation unblock tom --user ann"})
    public static final class Unblock extends SetBlocked {
        public Unblock(Shell shell) {
            super(shell, false);
        }
    }

    /** {@code likewise relation blocked}. */
    @Command(
            name = "blocked",
            description = "Lists all users whom the user has blocked, by id.",
            footer = {"", "Examples:", "  likewise relation blocked --user ann"})
    public static final class Blocked extends RelationCommand {
        public Blocked(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(Output output) {
            CallerIdentity who = identity.whoRequired();
            List<String> users = urls.nearest().call(node -> node.blocked(who));
            if (output.isJson()) {
                output.json(Map.of("users", users));
            } else {
                users.forEach(output::line);
            }
            return ExitCode.OK;
        }
    }
}

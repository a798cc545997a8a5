package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.node.http.auth.AdminCredentials;
import dev.likewise.node.http.auth.KeyFileException;
import dev.likewise.node.http.server.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise credential}. */
@Command(
        name = "credential",
        description = "Generates a token for the admin port, adds its digest to a credentials file, and prints the"
                + " token. Nodes and gateways read that file as admin-credentials-file, and reload it when it changes.",
        footer = {
            "",
            "To rotate a token, run the command again with the same name, switch to the new token, and delete the"
                    + " older line.",
            "",
            "Examples:",
            "  likewise credential alice --role admin --file admin.credentials > alice.token",
            "  likewise credential prometheus --role metrics --file admin.credentials > prometheus.token"
        })
public final class CredentialCommand extends BaseCommand {
    private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");

    /** Whoever types one of these as the name wants a subcommand, and not another valid token. */
    private static final Set<String> VERBS = Set.of(
            "add", "create", "delete", "help", "list", "ls", "new", "remove", "revoke", "rm", "rotate", "show",
            "verify");

    @Parameters(paramLabel = "NAME", description = "Who or what uses the token. The audit log shows this name.")
    String name;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            required = true,
            description = "metrics, operator (read-only), feed, gateway, privacy (erases, and exports one user),"
                    + " backup or admin.")
    String role;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            required = true,
            description = "The credentials file, which is created if it does not exist. It contains no secret.")
    Path file;

    @Override
    protected int run(Output output) {
        if (VERBS.contains(name)) {
            throw Failure.usage(
                    "credential has no command '" + name + "': to create a token, give the name of its user;"
                            + " to list or revoke tokens, read or edit " + file);
        }
        Role granted = Role.of(role)
                .orElseThrow(() -> Failure.usage("--role: " + role + " (expected: " + AdminCredentials.ROLES + ")"));
        try {
            if (Files.exists(file) && Files.exists(STANDARD_OUTPUT) && Files.isSameFile(file, STANDARD_OUTPUT)) {
                throw Failure.usage("the output is redirected to --file: redirect it to a file for the token instead");
            }
            boolean isNew = Files.notExists(file);
            String token = AdminCredentials.add(file, name, granted, Instant.now());
            if (isNew) {
                output.note("created " + file.toAbsolutePath() + ". If your nodes already have such a file, add to that"
                        + " one instead, because replacing it revokes their tokens");
            }
            output.result(new Result(name, role, token), token);
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        } catch (KeyFileException e) {
            throw Failure.usage(e.getMessage().replaceFirst("^admin-credentials-file", "--file"), e);
        } catch (IOException e) {
            throw Failure.usage(
                    "--file: " + file + " cannot be written (expected: a writable file in an existing directory)", e);
        }
    }

    private record Result(String name, String role, String token) {}
}

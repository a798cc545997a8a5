package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.node.http.auth.DevelopmentToken;
import dev.likewise.node.http.auth.KeyFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code likewise token}. */
@Command(
        name = "token",
        description = "Signs a token (HS256) for nodes with auth jwt and the same secret. Use it in development,"
                + " or without an identity provider. The secret can sign for any user, so keep it safe.",
        footer = {
            "",
            "Examples:",
            "  likewise token --user u1 --secret-file secret",
            "  likewise token --user ops --scope inspect --scope likers:read --ttl 15m --secret-file secret",
            "  likewise token --user u1 --secret-file secret --issuer https://id.example --audience likes"
        })
public final class TokenCommand extends BaseCommand {
    @Option(names = "--user", paramLabel = "USER", required = true, description = "The token's user.")
    String user;

    @Option(names = "--scope", paramLabel = "SCOPE", description = "A scope to grant, like inspect; repeatable.")
    List<String> scopes = new ArrayList<>();

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            required = true,
            description = "The nodes' jwt-secret-file: at least 32 bytes, excluding trailing whitespace.")
    Path secretFile;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            defaultValue = "1h",
            description = "How long the token is valid, like 15m or 8h (default: 1h).")
    Duration ttl;

    @Option(names = "--issuer", paramLabel = "NAME", description = "The issuer, for nodes with a jwt-issuer.")
    String issuer;

    @Option(names = "--audience", paramLabel = "NAME", description = "The audience, for nodes with a jwt-audience.")
    String audience;

    @Override
    protected int run(Output output) {
        try {
            DevelopmentToken token = new DevelopmentToken(
                    user,
                    scopes,
                    Optional.ofNullable(issuer),
                    Optional.ofNullable(audience),
                    Clock.systemUTC().instant(),
                    ttl);
            String signed = token.signed(secretFile);
            output.result(new Result(signed, user, scopes, token.expiresAt().toString()), signed);
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        } catch (KeyFileException e) {
            throw Failure.usage(e.getMessage().replaceFirst("^jwt-secret-file", "--secret-file"), e);
        }
    }

    private record Result(String token, String user, List<String> scopes, String expiresAt) {}
}

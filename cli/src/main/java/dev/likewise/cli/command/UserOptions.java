package dev.likewise.cli.command;

import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.Failure;
import picocli.CommandLine.Option;

/** The mixin of a {@link ClientCommand} that acts as an end user. */
final class UserOptions extends TokenOption {
    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "The user, for nodes with auth none. Default: LIKEWISE_USER.")
    String user;

    /** A user or a token, never both, because a node ignores the user beside a token. Options override variables. */
    @Override
    public Who who() {
        if (user != null) {
            if (tokenFile != null) {
                throw Failure.usage(
                        "--user has no effect with --token-file, as the token names the user: leave it out");
            }
            return named(user);
        }
        Who bearer = super.who();
        return bearer.isKnown()
                ? bearer
                : ClientCommand.of(mixee)
                        .variable("LIKEWISE_USER")
                        .map(UserOptions::named)
                        .orElse(Who.ANONYMOUS);
    }

    /** @throws Failure if neither a user nor a token is given */
    Who whoRequired() {
        Who who = who();
        if (!who.isKnown()) {
            throw Failure.usage("nobody is named: say who with --user, or give a token with --token-file");
        }
        return who;
    }

    private static Who named(String user) {
        return Who.user(ClientCommand.checkId("user", user));
    }
}

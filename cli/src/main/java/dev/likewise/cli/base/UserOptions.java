package dev.likewise.cli.base;

import dev.likewise.cli.shell.Failure;
import dev.likewise.client.NodeResponse;
import dev.likewise.client.PostLikes;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The mixin of a {@link ClientCommand} that acts as an end user. */
public final class UserOptions extends TokenOption {
    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "The user, for nodes with auth none. Default: LIKEWISE_USER.")
    String user;

    /** There is a user or a token but never both, because a node would ignore the user. Options override variables. */
    @Override
    public Optional<String> user() {
        if (user != null && tokenFile != null) {
            throw Failure.usage(
                    "--user has no effect with --token-file, because the token identifies the user: omit it");
        }
        return Optional.ofNullable(user)
                .or(() ->
                        hasToken() ? Optional.empty() : ClientCommand.of(mixee).variable("LIKEWISE_USER"))
                .map(id -> ClientCommand.checkId("user", id));
    }

    @Override
    public Optional<String> token() {
        return user().isPresent() ? Optional.empty() : super.token();
    }

    public boolean isKnown() {
        return user().isPresent() || hasToken();
    }

    /** Returns a message if the node has treated a lookup as anonymous, although a user or a token was given. */
    public Optional<String> ignoredIn(NodeResponse<Map<String, PostLikes>> lookup) {
        if (!isKnown()
                || lookup.body().required("posts").elements().next().has("liked")
                || lookup.value().values().stream()
                        .anyMatch(post -> post.unavailable().contains("liked"))) {
            return Optional.empty();
        }
        return Optional.of(
                user().isPresent()
                        ? lookup.url() + " has ignored the user, because it requires a token: use --token-file"
                        : lookup.url() + " has found no user in the token: use a user's token, or --user if the node"
                                + " runs with auth none");
    }

    /** @throws Failure if neither a user nor a token is given */
    public void requireUser() {
        if (!isKnown()) {
            throw Failure.usage("no user is specified: use --user or --token-file");
        }
    }
}

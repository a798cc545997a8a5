package dev.likewise.cli.base;

import dev.likewise.cli.shell.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The mixin of a {@link ClientCommand} whose requests need a scope, but are the same for every user. */
public class TokenOption {
    private static final String VARIABLE = "LIKEWISE_TOKEN";
    private static final String TOKEN = "[!-~]+";

    @Spec(Spec.Target.MIXEE)
    CommandSpec mixee;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A file with a bearer token. Default: LIKEWISE_TOKEN, which holds a token or a file name.")
    Path tokenFile;

    /**
     * The token for the public port. Each call reads the token file again.
     *
     * @throws Failure if the file is unusable
     */
    public Optional<String> token() {
        return tokenFile != null
                ? Optional.of(read("--token-file", tokenFile))
                : ClientCommand.of(mixee).variable(VARIABLE).map(String::trim).map(TokenOption::tokenOrFile);
    }

    /** Returns the user to act as without a token. */
    public Optional<String> user() {
        return Optional.empty();
    }

    final boolean hasToken() {
        return tokenFile != null || ClientCommand.of(mixee).variable(VARIABLE).isPresent();
    }

    /** A token has only letters, digits, '-', '_' and dots, so a slash or an existing file means a path. */
    private static String tokenOrFile(String value) {
        if (value.indexOf('/') >= 0 || Files.exists(Path.of(value))) {
            return read(VARIABLE, Path.of(value));
        }
        if (!value.matches(TOKEN)) {
            throw Failure.usage(VARIABLE + ": neither a token nor a file (expected: one line of ASCII)");
        }
        return value;
    }

    /** Returns the token in a file. */
    static String read(String option, Path file) {
        List<String> tokens = ClientCommand.readValues(option, file);
        if (tokens.size() != 1 || !tokens.get(0).trim().matches(TOKEN)) {
            throw Failure.usage(option + ": " + file + " does not hold a token (expected: one line of ASCII)");
        }
        return tokens.get(0).trim();
    }
}

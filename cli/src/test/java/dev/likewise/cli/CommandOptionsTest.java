package dev.likewise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Every command accepts exactly the connection options that it uses. */
class CommandOptionsTest {
    private static final String ADMIN = "--admin --admin-token-file --ca-file --timeout";
    private static final String URL = "--url --ca-file --timeout";
    private static final String TOKEN = URL + " --token-file";
    private static final String USER = TOKEN + " --user";
    private static final List<String> ALL = List.of((ADMIN + " " + USER).split(" "));

    /** @param arguments with which the command calls a node; {@code null} if it calls none */
    record Use(String command, String options, String arguments) {
        Set<String> accepted() {
            return ALL.stream().filter(List.of(options.split(" "))::contains).collect(Collectors.toSet());
        }
    }

    private static final List<Use> USES = List.of(
            new Use("like", USER, "p"),
            new Use("unlike", USER, "p"),
            new Use("count", USER, "p"),
            new Use("liked", USER, "p"),
            new Use("likers", USER, "p"),
            new Use("likes", USER, ""),
            new Use("vector", USER, "p"),
            new Use("explain", TOKEN, "p u"),
            new Use("changes", TOKEN, ""),
            new Use("notify", TOKEN, "--data DIR/notify --webhook NODE --secret-file DIR/secret"),
            new Use("archive", TOKEN, "--to DIR/archive"),
            new Use("export", ADMIN + " " + USER, "--scratch DIR"),
            new Use("cluster wait", ADMIN, "--converged --admin NODE"),
            new Use("fault", ADMIN, "eu --partition"),
            new Use("cluster audit", ADMIN, ""),
            new Use("status", ADMIN, ""),
            new Use("cluster peers", ADMIN, ""),
            new Use("cluster members", ADMIN, ""),
            new Use("cells list", ADMIN, ""),
            new Use("cells urls", ADMIN, "a http://a:7080"),
            new Use("cells split", ADMIN, "--into b --cell-url http://b:7080"),
            new Use("cells status", ADMIN, ""),
            new Use("cells abort", ADMIN, ""),
            new Use("cells recover", ADMIN, ""),
            new Use("cluster join", ADMIN, "5f0c2a9e41d7b863"),
            new Use("cluster retire", ADMIN, "eu/eu-1/0a"),
            new Use("erase", ADMIN + " --user", "--user u"),
            new Use("backup", ADMIN, "--to DIR/backups"),
            new Use("import", ADMIN, "DIR/taps.csv"),
            new Use("token", "--user", null),
            new Use("certificates", "", null),
            new Use("credential", "", null),
            new Use("node", "", null),
            new Use("gateway", "", null),
            new Use("dev", "", null),
            new Use("demo", "", null),
            new Use("backup list", "--ca-file", null),
            new Use("backup verify", "--ca-file", null),
            new Use("restore", "--ca-file", null),
            new Use("salvage", "", null),
            new Use("cluster", "", null),
            new Use("cells", "", null),
            new Use("version", "", null),
            new Use("completion", "", null));

    @TempDir
    Path dir;

    private static Stream<CommandLine> below(CommandLine parent) {
        return parent.getSubcommands().values().stream().flatMap(one -> Stream.concat(Stream.of(one), below(one)));
    }

    /** A new command fails this test until it has a row above, which the next test then proves. */
    @Test
    void everyCommandDeclaresOnlyTheConnectionOptionsThatItUses() {
        Map<String, Set<String>> declared = new TreeMap<>();
        below(HelpTest.commandLine())
                .map(CommandLine::getCommandSpec)
                .forEach(spec -> declared.put(
                        spec.qualifiedName().replace("likewise ", ""),
                        ALL.stream().filter(spec.optionsMap()::containsKey).collect(Collectors.toSet())));

        assertThat(declared).isEqualTo(USES.stream().collect(Collectors.toMap(Use::command, Use::accepted)));
    }

    static Stream<Arguments> addresses() {
        return USES.stream()
                .filter(use -> use.arguments() != null)
                .flatMap(use -> Stream.of("--url", "--admin")
                        .filter(use.accepted()::contains)
                        .map(address -> Arguments.of(use, address)));
    }

    @Slow
    @ParameterizedTest
    @MethodSource("addresses")
    void everyAcceptedAddressIsCalledWithItsToken(Use use, String address) throws IOException {
        Files.writeString(dir.resolve("token"), "the-token-of-the-test");
        Files.writeString(dir.resolve("secret"), "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
        Files.writeString(dir.resolve("taps.csv"), "ts_ms,user,post,action\n1,u,p,like\n");
        String token = address.equals("--url") ? "--token-file" : "--admin-token-file";
        boolean hasToken = use.accepted().contains(token);
        List<String> seen = new CopyOnWriteArrayList<>();
        try (FakeNode node = new FakeNode("us")) {
            node.responding(request -> {
                seen.add(String.valueOf(request.header("Authorization")));
                return Reply.problem(403, "no");
            });
            String line = use.command() + " " + use.arguments() + " " + address + " NODE"
                    + (hasToken ? " " + token + " DIR/token" : "");

            CommandRun run = CommandRun.of(line.replace("NODE", node.url())
                    .replace("DIR", dir.toString())
                    .split(" +"));

            assertThat(seen).as(run.toString()).contains(hasToken ? "Bearer the-token-of-the-test" : "null");
        }
    }

    @Slow
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "erase --user u --yes --url NODE | has no option '--url': it uses the admin port, so specify --admin",
                "import likes.csv --url=NODE | has no option '--url': it uses the admin port, so specify --admin",
                "--url NODE erase --user u --yes | erase has no option '--url'",
                "cluster retire r --token-file t | it uses the admin port, so specify --admin-token-file",
                "count p --admin NODE | has no option '--admin': it uses the public port, so specify --url",
                "node --cluster c --region r --name n --data d --url NODE | url",
                "cells -qv abort --admin NODE | --quiet must come after 'abort'",
                "like p --user u --token-file t --url NODE | --user has no effect with --token-file",
                "export --admin NODE --token-file t | --admin is for the admin port and --token-file for the public",
                "fault eu --heal --for 1s --admin NODE | --for has no effect with --heal",
                "vector p --for 1s --url NODE | --for has no effect without --watch",
                "vector p --wait 1s --url NODE | --wait has no effect without --compare",
                "vector p --compare --watch --url NODE | --watch has no effect with --compare",
                "vector p q --url NODE | specify one, or add --compare",
                "changes --every 1s --url NODE | --every has no effect without --follow",
                "salvage d --yes | --yes has no effect without --remove",
                "restore a/b --s3-path-style --data d | --s3-path-style has no effect",
                "backup verify a/b --ca-file c | --ca-file has no effect",
                "export --user ann --url http://a | --url has no effect",
                "export ann.csv --user ann | expected: a name with .json",
                "backup --to a --s3-region b | --s3-region has no effect",
                "backup --name monday --to a --keep 7d | --keep has no effect",
                "backup list a --s3-region b | --s3-region has no effect",
                "backup list --to a --yes | list has no option '--yes'",
                "backup ls --to a --yes --admin NODE | no command 'ls' (expected: list or verify, or only options)",
                "export list --admin NODE | export has no command 'list': to write a file of this name, specify ./list",
                "credential revoke --role admin --file f | credential has no command 'revoke'",
                "backup --to a --keep 6m --yes --admin NODE | --keep: '6m' (expected: a duration such as 180d for six months",
                "archive --to a --keep 6m --url NODE | --keep: '6m' (expected: a duration such as 180d for six months",
                "archive --to a --export-every 1m --url NODE | --export-every: '1m' (expected: a duration such as 180d",
                "notify --data d --age-max 1m --url NODE | --age-max: '1m' (expected: a duration such as 180d",
                "import f --s3-region r --admin NODE | --s3-region has no effect without an s3:// archive",
                "archive --to d --s3-path-style --url NODE | --s3-path-style has no effect without an s3:// archive",
                "notify --data d --secret-file s --webhook-headers-file h | --webhook is missing"
            })
    void anOptionThatWouldBeIgnoredIsRejectedBeforeAnyRequest(String line, String error) {
        try (FakeNode node = new FakeNode("us")) {
            CommandRun run = CommandRun.of(line.replace("NODE", node.url()).split(" "));

            assertThat(run.err()).contains(error);
            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(node.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--admin NODE cells abort", "cells --admin NODE abort"})
    void anAddressBeforeASubcommandIsUsedByIt(String line) {
        try (FakeNode node = new FakeNode("us")) {
            CommandRun.of(line.replace("NODE", node.url()).split(" "));

            assertThat(node.requests()).isNotEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "LIKEWISE_URL | erase --user u --yes | specify --admin, or set LIKEWISE_ADMIN too",
                "LIKEWISE_ADMIN | unlike p --user u | specify --url, or set LIKEWISE_URL too"
            })
    void theDefaultAddressIsNotUsedWhenTheEnvironmentNamesTheOtherPort(String variable, String line, String remedy) {
        CommandRun run = CommandRun.with(Map.of(variable, "127.0.0.2:1"), line.split(" "));

        assertThat(run.err()).contains(variable + " is set", remedy);
        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aUserOnTheCommandLineOverridesATokenInTheEnvironment() {
        try (FakeNode node = new FakeNode("us")) {
            CommandRun.with(Map.of("LIKEWISE_TOKEN", "of.ann"), "like", "p", "--user", "bob", "--url", node.url());

            assertThat(node.onlyRequest().header("X-user-id")).isEqualTo("bob");
            assertThat(node.onlyRequest().header("Authorization")).isNull();
        }
    }
}

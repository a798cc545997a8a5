package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.local.LocalCluster.Hosts;
import dev.likewise.cli.local.LocalCluster.LocalNode;
import dev.likewise.cli.local.LocalCluster.Ports;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Time;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code erase} and the audit of its proofs, against two regions. */
@Slow
class EraseCommandTest {
    /** {@code printf %s ann | sha256sum} begins with these digits. */
    private static final String PROOF_OF_ANN = "user-49915e0d7d4b402e3017d010bc1c0e83";

    @TempDir
    static Path dir;

    private static LocalCluster cluster;
    private static LocalNode us;
    private static LocalNode eu;

    @BeforeAll
    static void start() {
        cluster = new LocalCluster(dir.resolve("data"), LenientSettings.NODE);
        cluster.start(List.of("us", "eu"), 1, Hosts.LOOPBACK, Ports.of(0, 2), Time.SYSTEM);
        us = cluster.nodes().get(0);
        eu = cluster.nodes().get(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void like(String post, String user) {
        assertThat(CommandRun.of("like", post, "--user", user, "--url", us.http())
                        .exitCode())
                .isZero();
    }

    private static boolean likes(String post, String user) {
        return CommandRun.of("liked", post, "--user", user, "--url", us.http()).exitCode() == ExitCode.OK;
    }

    @Test
    void asksForConfirmationAndPrintsAProofThatTheAuditAccepts() {
        like("p1", "ann");
        like("p2", "ann");

        assertThat(CommandRun.of("erase", "--user", "ann", "--dry-run", "--admin", us.admin())
                        .lines())
                .containsExactly("would remove 2 likes of 1 user, in all regions");
        assertThat(CommandRun.of("erase", "--user", "ann", "--admin", us.admin())
                        .err())
                .contains("nothing was removed: confirm by typing 'erase' on a terminal, or use --yes");
        assertThat(likes("p1", "ann")).isTrue();

        CommandRun erase =
                CommandRun.withNodes("erase", "--user", "ann", "--yes", "--timeout", "2m", "--admin", us.admin());

        assertThat(erase.exitCode()).as(erase.toString()).isZero();
        assertThat(erase.lines()).startsWith("proof " + PROOF_OF_ANN, "removed 2 likes of 1 user");
        assertThat(erase.out()).contains("up to 16 days", "audit --proof " + PROOF_OF_ANN);
        assertThat(likes("p1", "ann")).isFalse();
        CommandRun audit = CommandRun.of("cluster", "audit", "--proof", PROOF_OF_ANN, "--admin", us.admin());
        assertThat(audit.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(audit.out())
                .contains(
                        "likes removed; tombstones and logs have not expired yet",
                        "0 of 1 id fully erased",
                        "not audited: eu/eu-1/");
    }

    @Test
    void reportsAnUnreachableRegionAndCompletesLater() throws IOException {
        Path bots = Files.writeString(dir.resolve("bots.txt"), "\uFEFFbot1\r\n\nbot2\nbot1\n");
        Path proofs = Files.writeString(dir.resolve("bots.txt.proofs"), PROOF_OF_ANN + "\n");
        like("p3", "bot1");
        like("p3", "bot2");
        CommandRun.of("fault", "eu", "--partition", "--admin", us.admin());

        CommandRun run = CommandRun.withNodes(
                "erase", "--users", bots.toString(), "--yes", "--timeout", "2m", "--admin", us.admin());

        CommandRun.of("fault", "eu", "--heal", "--admin", us.admin());
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
        assertThat(run.out()).contains("removed 2 likes of 2 users here, but cannot reach eu/eu-1/");
        List<String> all = Files.readAllLines(proofs);
        assertThat(all).as("the proofs of an earlier run stay").hasSize(3).startsWith(PROOF_OF_ANN);
        Files.write(proofs, all.subList(1, 3));
        await().untilAsserted(() -> assertThat(
                        CommandRun.of("cluster", "audit", "--proofs", bots + ".proofs", "--json", "--admin", eu.admin())
                                .out())
                .contains("\"state\":\"removed\"")
                .doesNotContain("open", "unknown"));
        await().until(() -> us.server().view().freshness().behind().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "erase --user nobody --dry-run",
                "erase --users FILE --dry-run",
                "import FILE --dry-run",
                "cluster retire no/such/replica --yes",
                "cluster audit p --accept-loss",
                "fault eu --heal",
                "cells urls a http://a:7080",
                "cells split --into b --cell-url http://b:7080",
                "cells abort"
            })
    void aDestructiveCommandFirstNamesItsClusterAndNodeEvenIfQuiet(String line) throws IOException {
        Path names = Files.writeString(dir.resolve("names.txt"), "nobody\n");

        CommandRun run =
                CommandRun.withNodes((line.replace("FILE", names.toString()) + " -q --admin " + us.admin()).split(" "));

        assertThat(run.err()).startsWith("target: cluster dev, node us/us-1 at " + us.admin() + "\n");
    }

    @Test
    void proofsDoNotOverwriteAnUnrelatedFile() throws IOException {
        like("p5", "cy");
        Path users = Files.writeString(dir.resolve("users.txt"), "cy\n");

        CommandRun run = CommandRun.of(
                "erase", "--users", users.toString(), "--proofs", users.toString(), "--yes", "--admin", us.admin());

        assertThat(run.err()).contains("exists and is not a file of erasure proofs");
        assertThat(users).hasContent("cy");
        assertThat(likes("p5", "cy")).isTrue();
    }

    @Test
    void warningAboutAnIdWithoutLikesSaysWhatWasCounted() {
        CommandRun run = CommandRun.of("erase", "--user", "anm", "--dry-run", "--admin", us.admin());

        assertThat(run.err())
                .contains(
                        "this node has no likes, comments or relations for 1 id: 'anm'",
                        "Only these were counted",
                        "check for a typo");
    }

    @Test
    void userFromTheEnvironmentIsNotErased() {
        CommandRun run = CommandRun.with(Map.of("LIKEWISE_USER", "me"), "erase", "--yes", "--admin", us.admin());

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("with one of --user, --post and --users");
    }

    @Test
    void invalidLineStopsTheErasureBeforeAnythingIsRemoved() throws IOException {
        like("p4", "bob");
        Path bots = Files.writeString(dir.resolve("bad.txt"), "bob\nname\twith a tab\n");

        CommandRun run = CommandRun.of("erase", "--users", bots.toString(), "--yes", "--admin", us.admin());

        assertThat(run.err()).contains("bad.txt, line 2: contains a control character");
        assertThat(likes("p4", "bob")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"eve\"", "1.0", "eve ", "eve,spam"})
    void unknownIdThatLooksDamagedStopsTheErasure(String name) throws IOException {
        like("p6", "dan");
        Path bots = Files.writeString(dir.resolve("damaged.txt"), "dan\n" + name + "\n");

        CommandRun run = CommandRun.of("erase", "--users", bots.toString(), "--yes", "--admin", us.admin());

        assertThat(run.err()).contains("nothing was removed", "line 2");
        assertThat(likes("p6", "dan")).isTrue();
    }
}

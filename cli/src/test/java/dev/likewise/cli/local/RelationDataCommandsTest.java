package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Named relations in {@code import} and {@code erase}. */
@Slow
class RelationDataCommandsTest {
    private static final String HEADER = "record_type,post,user,record_key\n";

    @TempDir
    static Path dir;

    private static RunningCommand dev;
    private static JsonObject node;

    @BeforeAll
    static void start() {
        dev = new RunningCommand(
                "dev", "--port=0", "--regions=us", "--quiet-start", "--json", "--set=relation=follows");
        node = dev.json().list("nodes").get(0);
    }

    @AfterAll
    static void stop() {
        dev.close();
    }

    private static CommandRun admin(String command) {
        return CommandRun.withNodes((command + " --admin " + node.text("admin")).split(" ", -1));
    }

    private static CommandRun importing(String lines, String options) throws IOException {
        return admin("import " + Files.writeString(dir.resolve("dump.csv"), HEADER + lines) + options);
    }

    @Test
    void undeclaredRelationInTheLastBatchPreventsTheWholeImport() throws IOException {
        String lines =
                IntStream.range(0, 15_000).mapToObj(i -> ",big,u" + i + ",\n").collect(Collectors.joining())
                        + "relation:gone,big,u1,\n";

        assertThat(importing(lines, "").err()).contains("--relation gone:target=post", "'record_type!=relation:gone'");
        assertThat(importing(lines, " --where record_type!=relation:gone").out())
                .contains("added 15,000 lines");
    }

    @Test
    void importSkipsFollowsOfOneselfAndOfABlocker() throws IOException {
        assertThat(importing("block,,vera,walt\n", "").out()).contains("added 1 line");

        String out = importing(
                        "relation:follows,,walt,vera\nrelation:follows,,vera,vera\nrelation:follows,,xia,vera\n", "")
                .out();

        assertThat(out).contains("added 1 line").containsPattern("skipped: blocked, or the user's own id +2");
    }

    @Test
    void targetInTheWrongColumnIsNotBlamedOnTheDeclaration() throws IOException {
        assertThat(importing("relation:follows,ann,bob,\n", "").err())
                .contains("column record_key")
                .doesNotContain("--relation");
    }

    private static CommandRun importTable(String text, String options) throws IOException {
        return admin("import " + Files.writeString(dir.resolve("table.csv"), text) + options);
    }

    /** Whether the node has these lines, which name their relation themselves. */
    private static boolean has(String lines) throws IOException {
        return importing(lines, " --check").exitCode() == ExitCode.OK;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            follower,followee             | FAN,STAR
            followee_id,follower_id       | STAR,FAN
            followerId,followingId        | FAN,STAR
            user_id,followed_user_id      | FAN,STAR
            follower_id,target_id,created | FAN,STAR,2024-01-31
            """)
    void followingTheHintImportsATableOfFollowsInTheRightDirection(String header, String row) throws IOException {
        String fan = "fan-" + header.replace(',', '-');
        String table = header + "\n" + row.replace("FAN", fan).replace("STAR", "star") + "\n";

        CommandRun withoutOption = importTable(table, "");
        assertThat(withoutOption.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(withoutOption.err()).contains("--relation follows").doesNotContain("--column");

        assertThat(importTable(table, " --relation follows --dry-run").out()).contains("relation:follows star");
        assertThat(importTable(table, " --relation follows").out()).contains("added 1 line");
        assertThat(has("relation:follows,," + fan + ",star\n")).isTrue();
        assertThat(has("relation:follows,,star," + fan + "\n")).isFalse();
        assertThat(has(",star," + fan + ",\n")).isFalse();
    }

    @Test
    void directionIsNotGuessed() throws IOException {
        String table = "user_id,follower_id\nidol,dan\n";

        assertThat(importTable(table, " --relation follows").err()).contains("--column NAME=target");
        importTable(table, " --relation follows --column user_id=target");

        assertThat(has("relation:follows,,dan,idol\n")).isTrue();
    }

    @Test
    void relationOfPostsIsImportedFromATableLikeThatOfLikes() throws IOException {
        String table = "post_id,user_id\nrecipe,eve\n";

        assertThat(importTable(table, " --relation follows").err()).contains("no column is recognized as the target");
        importTable(table, " --relation saves");

        assertThat(has("relation:saves,recipe,eve,\n")).isTrue();
        assertThat(has(",recipe,eve,\n")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a,b                      | x,y          |                                            | add --relation NAME
            a,b                      | x,y          | --column a=target                          | --relation NAME
            a,b                      | x,y          | --relation follows --column a=post         | expected: user, target or date
            follower,followee        | x,y          | --relation folows                          | --relation folows:target=user
            follower,followee        | x,y          | --relation likes                           | omit it for likes
            follower,followee        | x,           | --relation follows                         | target:
            follower,followee,action | x,y,unfollow | --relation follows                         | unknown column: action
            follower,followee,action | x,y,unfollow | --relation follows --where action=follow   | cannot read a log
            """)
    void tableThatCannotBeImportedNamesTheRemedy(String header, String row, String options, String remedy)
            throws IOException {
        CommandRun run = importTable(header + "\n" + row + "\n", options == null ? "" : " " + options);

        assertThat(run.exitCode()).isNotEqualTo(ExitCode.OK);
        assertThat(run.err()).contains(remedy);
    }

    @Test
    void erasureReportsBothDirections() throws IOException {
        importing("relation:follows,,cy,ann\nrelation:follows,,bob,cy\nrelation:saves,cy,bob,\n", "");

        CommandRun run = admin("erase --user cy --dry-run");

        assertThat(run.out()).contains("would remove 0 likes and 2 relations of 1 user");
        assertThat(run.err()).doesNotContain("typo");
        assertThat(admin("erase --post cy --dry-run").out()).contains("and 1 relation of 1 post");
    }
}

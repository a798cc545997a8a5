package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.RunningCommand;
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
    void targetInTheWrongColumnIsNotBlamedOnTheDeclaration() throws IOException {
        assertThat(importing("relation:follows,ann,bob,\n", "").err())
                .contains("column record_key")
                .doesNotContain("--relation");
    }

    @Test
    void tableOfFollowsIsNotMistakenForLikesWithOddColumnNames() throws IOException {
        Path table = Files.writeString(dir.resolve("follows.csv"), "follower_id,followee_id\nbob,ann\n");

        assertThat(admin("import " + table).err()).contains("record_type", "docs/how-to/integrate/relations.md");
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

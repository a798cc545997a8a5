package dev.likewise.node.ops.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Runbooks;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that everything that sends an operator to a runbook finds one. {@code AlertsTest} covers the rules. */
class RunbooksTest {
    private static final Pattern MENTION = Pattern.compile("(docs/how-to/operate/[\\w/-]+\\.md)(?:#([\\w-]+))?");

    static Stream<HealthIssue> issues() {
        return Stream.of(
                        Stream.of(Alert.values()).map(alert -> alert.issue(List.of(), "", List.of(), "a", "b", "c")),
                        Stream.of(Notice.values()).map(notice -> notice.issue("a", List.of())),
                        Stream.of(Alert.cellNotServed(List.of(), "a")),
                        Stream.of(Alert.dataDirectoryGone("a", "", List.of()), Alert.cellDataMissing("a", "")))
                .flatMap(issues -> issues);
    }

    @ParameterizedTest
    @MethodSource("issues")
    void issueHasARunbookThatAgreesAboutTheDanger(HealthIssue issue) throws IOException {
        String text = Runbooks.withAnchor(issue.runbook()).text();

        assertThat(text.contains("**Data is at risk")).isEqualTo(issue.danger() == Danger.AT_RISK);
        assertThat(text.contains("**Data is damaged")).isEqualTo(issue.danger() == Danger.DAMAGED);
        if (issue.danger() != Danger.SAFE) {
            assertThat(text).doesNotContain("No data is at risk");
        }
    }

    /** The console also uses the index to find the file of an anchor. */
    @Test
    void indexLinksToEveryRunbook() throws IOException {
        String index = Files.readString(Runbooks.INDEX);

        assertThat(Runbooks.all())
                .isNotEmpty()
                .map(runbook -> "[" + runbook.title() + "](" + runbook.link() + ")")
                .filteredOn(link -> !index.contains(link))
                .as("links to add to %s", Runbooks.INDEX)
                .isEmpty();
    }

    @Test
    void messagesAndPackagesNameExistingPages() throws IOException {
        List<MatchResult> mentions = new ArrayList<>();
        for (Path file : Repository.files("")) {
            if (Repository.ROOT.relativize(file).toString().matches("((cli|node/\\w+)/src/main|docker|packaging)/.*")) {
                String text = Files.readString(file, StandardCharsets.ISO_8859_1);
                MENTION.matcher(text).results().forEach(mentions::add);
            }
        }
        assertThat(mentions).isNotEmpty().allSatisfy(mention -> {
            Path page = Repository.ROOT.resolve(mention.group(1));
            assertThat(page).exists();
            if (mention.group(2) != null) {
                assertThat(anchors(page)).as(mention.group()).contains(mention.group(2));
            }
        });
    }

    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.matches("#+ .*"))
                .map(line -> Runbooks.anchorOf(line.replaceFirst("#+ ", "")))
                .toList();
    }
}

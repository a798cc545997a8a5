package dev.likewise.cli.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.cli.tutorial.Tutorial.Command;
import dev.likewise.cli.tutorial.Tutorial.InBrowser;
import dev.likewise.cli.tutorial.Tutorial.Listing;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a mistake in a tutorial cannot slip past {@link TutorialsTest}. */
class TutorialFormatTest {
    @Test
    void stepsAreExtractedInOrder() {
        assertThat(Tutorial.steps("""
                        ```sh
                        one \\
                            --flag
                        two
                        ```
                        <!-- browser: heart ♥ 1 -->
                        ```console
                        $ silent
                        $ loud
                        output
                        ```
                        ```html title="index.html"
                        <p>
                        ```
                        """))
                .containsExactly(
                        new Command("one \\\n    --flag", Optional.empty()),
                        new Command("two", Optional.empty()),
                        new InBrowser("heart", "♥ 1"),
                        new Command("silent", Optional.of("")),
                        new Command("loud", Optional.of("output\n")),
                        new Listing("index.html", "<p>\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "bash", "java", "text", "console"})
    void blockThatNothingChecksIsRejected(String language) {
        assertThatIllegalArgumentException().isThrownBy(() -> Tutorial.steps("```" + language + "\nls\n```\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Now run `./likewise status`.", "    curl localhost", "~~~console\n$ ls\n~~~"})
    void commandOutsideABlockIsRejected(String markdown) {
        assertThatIllegalArgumentException().isThrownBy(() -> Tutorial.steps(markdown));
    }

    @Test
    void wildcardMatchesOnlyWithinALine() {
        assertThat(Tutorial.matches("{\"count\":1,\"at\":\"…\"}\n", "{\"count\":1,\"at\":\"noon\"}"))
                .isTrue();
        assertThat(Tutorial.matches("{\"count\":1,\"at\":\"…\"}", "{\"count\":2,\"at\":\"noon\"}"))
                .isFalse();
        assertThat(Tutorial.matches("took …", "took 1 s\nwarning")).isFalse();
        assertThat(Tutorial.matches("", "warning")).isFalse();
    }
}

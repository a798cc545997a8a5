package dev.likewise.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the text of all sources, including the tests, which {@link ArchitectureTest} does not analyze. */
class TidyTest {
    private static final Pattern SLEEP = Pattern.compile("Thread\\.sleep|TimeUnit\\.\\w+\\.sleep");
    private static final List<String> LEFT_TO_DO = List.of("TO" + "DO", "FIX" + "ME", "XX" + "X");

    @Test
    void onlyTheCommandLineSleeps() throws IOException {
        assertThat(linesWith(SLEEP, path -> !path.contains("/cli/src/main/") && !path.endsWith("TidyTest.java")))
                .isEmpty();
    }

    @Test
    void sourcesHaveNoUnfinishedWorkMarkers() throws IOException {
        Pattern left = Pattern.compile("\\b(" + String.join("|", LEFT_TO_DO) + ")\\b");
        assertThat(linesWith(left, path -> true)).isEmpty();
    }

    private static List<String> linesWith(Pattern pattern, Predicate<String> where) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path source : Repository.files(".java")) {
            if (where.test(source.toString())) {
                Files.readAllLines(source).stream()
                        .filter(line -> pattern.matcher(line).find())
                        .forEach(line -> found.add(source + ": " + line.strip()));
            }
        }
        return found;
    }
}

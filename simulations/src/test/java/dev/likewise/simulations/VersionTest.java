package dev.likewise.simulations;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the copies of the version in the root {@code pom.xml}. With {@code -Dregenerate=true}, it updates them. */
class VersionTest {
    private static final String VERSION = "(\\d+\\.\\d+\\.\\d+(?:-[a-zA-Z]+(?:\\.\\d+)?)?)";
    private static final String DEPENDENCY =
            "<groupId>dev\\.likewise</groupId>\\s*<artifactId>[a-z-]+</artifactId>\\s*<version>";

    /** The ending of the file names, and a pattern for the text before the version. */
    static Stream<Arguments> copies() {
        return Stream.of(
                Arguments.of("pom.xml", DEPENDENCY),
                Arguments.of("Chart.yaml", "(?m)^version: "),
                Arguments.of("Chart.yaml", "(?m)^appVersion: "),
                Arguments.of("openapi.yaml", "(?m)^  version: "),
                Arguments.of("package.json", "\"@likewise/web\",\\s*\"version\": \""),
                // Maven and Gradle dependencies, the npm package, and the output of `likewise status`.
                Arguments.of(".md", DEPENDENCY + "|dev\\.likewise:[a-z-]+:|likewise-web-|\\(id \\w+\\), "));
    }

    @ParameterizedTest
    @MethodSource("copies")
    void copiesEqualTheVersionOfTheRootPom(String ending, String before) throws IOException {
        String version = Pattern.compile(DEPENDENCY + VERSION)
                .matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        Pattern copy = Pattern.compile("(" + before + ")" + VERSION);

        List<String> found = new ArrayList<>();
        for (Path file : Repository.files(ending)) {
            String text = Files.readString(file);
            if (Boolean.getBoolean("regenerate") && copy.matcher(text).find()) {
                text = copy.matcher(text).replaceAll("$1" + version);
                Files.writeString(file, text);
            }
            for (MatchResult match : copy.matcher(text).results().toList()) {
                found.add(ROOT.relativize(file) + ": " + match.group(2));
            }
        }

        assertThat(found)
                .as("run: mvn test -pl simulations -am -Dtest=VersionTest -Dregenerate=true")
                .isNotEmpty()
                .allMatch(line -> line.endsWith(": " + version), "version " + version);
    }

    /** npm packs only the files in the package's directory. */
    @Test
    void npmPackageHasTheLicenseAndNoticeOfTheProject() {
        for (String name : List.of("LICENSE", "NOTICE")) {
            assertThat(ROOT.resolve("clients/web").resolve(name)).hasSameTextualContentAs(ROOT.resolve(name));
        }
    }
}

package dev.likewise.node.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Limits what the first like button on a page has to wait for. */
class ClientSizeTest {
    private static final String ENTRY = "likewise.js";

    /** The files are measured as a browser receives them. Anything else belongs in a module that loads on demand. */
    @Test
    void modulesOfALikeButtonStaySmall() {
        int bytes = Stream.concat(Stream.of(ENTRY), importsOf(ENTRY).stream())
                .mapToInt(path -> StaticResource.gzip(StaticResource.readResource(path)).length)
                .sum();

        assertThat(bytes).isLessThan(35_000);
    }

    /** A module that only another module imports would cost a further round trip. */
    @Test
    void entryModuleImportsAllStaticDependenciesDirectly() {
        Set<String> direct = importsOf(ENTRY);

        assertThat(direct).isNotEmpty().allSatisfy(path -> assertThat(direct).containsAll(importsOf(path)));
    }

    /** Returns the paths of the modules that a module imports or re-exports statically. */
    private static Set<String> importsOf(String path) {
        return Pattern.compile("(?:from|import) '(\\.[^']+)'")
                .matcher(new String(StaticResource.readResource(path), UTF_8))
                .results()
                .map(match -> URI.create(path).resolve(match.group(1)).getPath())
                .collect(Collectors.toSet());
    }
}

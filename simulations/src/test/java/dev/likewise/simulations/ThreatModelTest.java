package dev.likewise.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every protection in {@code docs/concepts/threat-model.md} names tests that exist. */
class ThreatModelTest {
    private static final Path ROOT = Path.of(System.getProperty("likewise.root", ".."));

    @Test
    void everyProtectionNamesExistingTests() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of("crdt", "replication", "node", "clients/java", "cli", "simulations")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
                files.forEach(sources::add);
            }
        }
        List<String> rows = Files.readAllLines(ROOT.resolve("docs/concepts/threat-model.md")).stream()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| Attack |"))
                .toList();

        assertThat(rows).isNotEmpty().allSatisfy(row -> {
            String tests = row.split("\\|", -1)[3].strip().replace("`", "");
            for (String test : tests.split(", ", -1)) {
                String[] names = test.split("\\.", -1);
                assertThat(sources)
                        .filteredOn(source -> source.endsWith(names[0] + ".java"))
                        .as(test)
                        .anySatisfy(source -> assertThat(source)
                                .content()
                                .contains(names.length == 1 ? "class " + names[0] : "void " + names[1] + "("));
            }
        });
    }
}

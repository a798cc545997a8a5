package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Reads the runbooks in {@code docs/how-to/operate/runbooks}, where each second-level heading starts one. */
public final class Runbooks {
    public static final Path INDEX = Repository.ROOT.resolve("docs/how-to/operate/runbooks/README.md");

    public record Runbook(String file, String title, String text) {
        public String anchor() {
            return anchorOf(title);
        }

        /** Returns the link from the index. */
        public String link() {
            return file + "#" + anchor();
        }

        /** Returns the link on the public port of a node or gateway. */
        public String publicPath() {
            return "/docs/operate/runbooks/" + link().replace(".md", "");
        }
    }

    private Runbooks() {}

    /** Returns the anchor that GitHub gives a heading. */
    public static String anchorOf(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    public static List<Path> guidesAndRunbooks() throws IOException {
        try (Stream<Path> files = Files.walk(Repository.ROOT.resolve("docs/how-to/operate"))) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    public static List<Runbook> all() throws IOException {
        List<Runbook> all = new ArrayList<>();
        for (Path file : guidesAndRunbooks()) {
            if (file.startsWith(INDEX.getParent()) && !file.equals(INDEX)) {
                Stream.of(Files.readString(file).split("(?m)^## "))
                        .skip(1)
                        .map(section -> section.split("\n", 2))
                        .forEach(parts -> all.add(new Runbook(file.getFileName().toString(), parts[0], parts[1])));
            }
        }
        return all;
    }

    /** Fails unless exactly one runbook has the anchor. */
    public static Runbook withAnchor(String anchor) throws IOException {
        List<Runbook> found = all().stream()
                .filter(runbook -> runbook.anchor().equals(anchor))
                .toList();
        assertThat(found).as("runbooks with the anchor %s", anchor).hasSize(1);
        return found.get(0);
    }
}

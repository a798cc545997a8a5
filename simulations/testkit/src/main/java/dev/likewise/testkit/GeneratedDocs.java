package dev.likewise.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks that the generated parts of {@code docs} are current. With {@code -Dregenerate=true}, it rewrites them first.
 * A test that uses this class must have a name that {@link #COMMAND} selects.
 */
public final class GeneratedDocs {
    /** Regenerates everything. */
    public static final String COMMAND = "mvn test -Dtest='*ReferenceTest' -Dregenerate=true";

    private static final Path DOCS = Repository.ROOT.resolve("docs");
    private static final String END = "<!-- End of generated text. -->";

    private GeneratedDocs() {}

    /**
     * Checks the text between two comments of a Markdown page. The rest of the page is written by hand.
     *
     * @param page relative to {@code docs}
     * @param source what the text is generated from, as the opening comment names it
     */
    public static void assertSection(String page, String source, String expected) throws IOException {
        Path file = DOCS.resolve(page);
        String text = Files.readString(file);
        String begin = "<!-- Generated from " + source + " by: " + COMMAND + " -->";
        int from = text.indexOf(begin);
        int to = text.indexOf(END, from);
        assertTrue(from >= 0 && to >= 0, () -> "docs/" + page + " lacks the comments " + begin + " and " + END);

        String current = text.substring(0, from) + begin + "\n\n" + expected.strip() + "\n\n" + text.substring(to);
        if (Boolean.getBoolean("regenerate")) {
            Files.writeString(file, current);
        }
        assertSameLines(page, current, Files.readString(file));
    }

    /** Reports only the first difference, because whole pages would bury the command. */
    private static void assertSameLines(String page, String expected, String actual) {
        List<String> wanted = expected.lines().toList();
        List<String> found = actual.lines().toList();
        for (int i = 0; i < Math.min(wanted.size(), found.size()); i++) {
            assertEquals(wanted.get(i), found.get(i), stale(page + ":" + (i + 1)));
        }
        assertEquals(wanted.size(), found.size(), stale(page));
    }

    private static String stale(String place) {
        return "docs/" + place + " is out of date. Run: " + COMMAND;
    }
}

package dev.likewise.simulations;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the links in the documentation, and those that lead to it from the code. */
class DocumentationTest {
    private static final Pattern MENTION = Pattern.compile("\\bdocs/[a-zA-Z0-9/-]+\\.md(#[a-z0-9_-]+)?");
    private static final Map<Path, Page> PAGES = new TreeMap<>();

    @BeforeAll
    static void readPages() throws IOException {
        for (Path file : Repository.files(".md")) {
            Page page = new Page(file);
            Parser.builder().build().parse(Files.readString(file)).accept(page);
            PAGES.put(file, page);
        }
    }

    @Test
    void linksLeadToExistingFilesAndHeadings() {
        assertThat(PAGES.values().stream()
                        .flatMap(page -> page.links.stream()
                                .filter(target -> !target.exists())
                                .map(target -> ROOT.relativize(page.file) + " -> " + target)))
                .isEmpty();
    }

    @Test
    void messagesAndCommentsMentionExistingPages() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path source : Repository.files(
                ".md", ".java", ".js", ".ts", ".html", ".yaml", ".yml", ".json", ".proto", ".sh", ".txt", ".xml")) {
            MENTION.matcher(Files.readString(source))
                    .results()
                    .filter(mention -> !Target.of(ROOT.resolve("README.md"), mention.group())
                            .exists())
                    .forEach(mention -> dead.add(ROOT.relativize(source) + " -> " + mention.group()));
        }
        assertThat(dead).isEmpty();
    }

    /** @param anchor empty for the whole file */
    private record Target(Path file, String anchor) {
        static Target of(Path source, String link) {
            String[] parts = link.split("#", 2);
            Path file = parts[0].isEmpty() ? source : source.resolveSibling(parts[0]);
            return new Target(file.normalize(), parts.length == 2 ? parts[1] : "");
        }

        boolean exists() {
            return (anchor.isEmpty() || !PAGES.containsKey(file))
                    ? Files.exists(file)
                    : PAGES.get(file).anchors.contains(anchor);
        }
    }

    private static final class Page extends AbstractVisitor {
        final Path file;
        final List<Target> links = new ArrayList<>();
        final Set<String> anchors = new HashSet<>();

        Page(Path file) {
            this.file = file;
        }

        @Override
        public void visit(Link link) {
            addLink(link.getDestination());
            visitChildren(link);
        }

        @Override
        public void visit(Image image) {
            addLink(image.getDestination());
        }

        /** Derives the anchor as GitHub does. */
        @Override
        public void visit(Heading heading) {
            String base = TextContentRenderer.builder()
                    .build()
                    .render(heading)
                    .strip()
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            String anchor = base;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = base + "-" + repeat;
            }
            visitChildren(heading);
        }

        private void addLink(String destination) {
            if (!destination.contains(":")) {
                links.add(Target.of(file, destination));
            }
        }
    }
}

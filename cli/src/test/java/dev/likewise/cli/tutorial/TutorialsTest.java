package dev.likewise.cli.tutorial;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.tutorial.Tutorial.Command;
import dev.likewise.cli.tutorial.Tutorial.InBrowser;
import dev.likewise.cli.tutorial.Tutorial.Listing;
import dev.likewise.cli.tutorial.Tutorial.Step;
import dev.likewise.node.browser.Browser;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows every page of {@code docs/tutorials} as a reader would. {@link Tutorial} describes what a page may contain. */
@Slow
class TutorialsTest {
    private static final String EXAMPLES = "docs/examples";

    /** Reads are repeated until they match, because replication is asynchronous. Other commands run exactly once. */
    private static final Pattern READ = Pattern.compile("(?s)(curl (?!.*-[Xd] )|\\./likewise (count|vector) ).*");

    private static final String HEART = """
            const button = document.querySelector('like-button')?.shadowRoot?.querySelector('button');
            return button && (button.ariaPressed === 'true' ? '♥ ' : '♡ ') + button.textContent;""";
    private static final String COMMENT =
            "return document.querySelector('comment-list').shadowRoot?.querySelector('[part=text]')?.textContent";

    @RegisterExtension
    static final Browser browser = new Browser();

    @TempDir
    Path home;

    @BeforeAll
    static void requirePrograms() {
        List.of("bash", "curl", "jq", "openssl", "python3").forEach(name -> Prerequisites.program(name, name));
        Prerequisites.program("mvn", "maven");
    }

    static List<Path> tutorials() throws IOException {
        try (Stream<Path> pages = Files.list(ROOT.resolve("docs/tutorials"))) {
            return pages.map(ROOT::relativize).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("tutorials")
    void tutorialWorksAsDocumented(Path page) throws Throwable {
        follow(Files.readString(ROOT.resolve(page)));
    }

    @ParameterizedTest
    @CsvSource({
        "README.md, Quick start",
        "docs/concepts/hot-posts.md, Make a post hot; Sharded counters; Adaptive shard counts; The event log;"
                + " The aggregator; Materialized totals; Reconciliation",
        "docs/how-to/integrate/relations.md, Add follows; Show relations in a feed",
        "docs/how-to/integrate/authentication.md, Sign tokens with a shared secret; Authorize a back end",
        "docs/how-to/integrate/blocks.md, Block a user; End a block",
        "docs/how-to/integrate/comments.md, Post a comment; List comments; Like and edit comments; Add reactions;"
                + " Render a feed",
        "docs/how-to/integrate/liked-by.md, Get a sample of likers; Supply the follows; List all likers",
        "docs/how-to/integrate/moderation.md, Try it; Moderate through the API; Give authors control",
        "docs/how-to/integrate/viewers.md, Count viewers; List trending posts",
        "docs/how-to/integrate/other-languages.md, Call the API over plain HTTP"
    })
    void sectionsWorkAsDocumented(String page, String headings) throws Throwable {
        String[] sections = Files.readString(ROOT.resolve(page)).split("(?m)^## ");
        StringBuilder markdown = new StringBuilder();
        for (String heading : headings.split("; ")) {
            markdown.append(Stream.of(sections)
                    .filter(text -> text.startsWith(heading + "\n"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(page + " has no section " + heading)));
        }
        follow(markdown.toString());
    }

    private void follow(String markdown) throws Throwable {
        List<Step> steps = Tutorial.steps(markdown);
        assertThat(steps).hasAtLeastOneElementOfType(Command.class);
        browser.expectError("/favicon.ico");
        try (Terminal terminal = new Terminal(home)) {
            if (markdown.contains(EXAMPLES)) {
                // The examples are built together with the client.
                for (String source : List.of(EXAMPLES, "pom.xml", "simulations/testkit", "crdt", "clients/java")) {
                    copy(source, terminal);
                }
            }
            if (markdown.contains("cp -r clients/web/")) {
                copy("clients/web", terminal);
            }
            for (Step step : steps) {
                if (step instanceof Command command) {
                    run(command, terminal);
                } else if (step instanceof Listing listing) {
                    checkOrCreate(listing, terminal);
                } else {
                    perform((InBrowser) step, terminal);
                }
            }
            // An open page would report the end of its node as an error.
            browser.open(URI.create("about:blank"));
        }
    }

    private static void copy(String source, Terminal terminal) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(source))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String path = ROOT.relativize(file).toString();
                if (!path.contains("/target/")) {
                    terminal.write(path, terminal.withActualPorts(Files.readString(file)));
                }
            }
        }
    }

    private static void run(Command command, Terminal terminal) throws Throwable {
        ThrowingRunnable attempt = () -> {
            String actual = terminal.run(command.line());
            command.output().ifPresent(documented -> assertMatches(command.line(), documented, actual));
        };
        if (READ.matcher(command.line()).matches()) {
            eventually(attempt);
        } else {
            attempt.run();
        }
    }

    private static void checkOrCreate(Listing listing, Terminal terminal) throws IOException {
        if (listing.path().startsWith(EXAMPLES)) {
            assertThat(withoutIndentation(Files.readString(ROOT.resolve(listing.path()))))
                    .as(listing.path())
                    .contains(withoutIndentation(listing.content()));
        } else {
            terminal.write(listing.path(), terminal.withActualPorts(listing.content()));
        }
    }

    private static String withoutIndentation(String code) {
        return code.replaceAll("(?m)^ +", "");
    }

    private static void perform(InBrowser step, Terminal terminal) {
        switch (step.action()) {
            case "open" -> browser.open(URI.create(terminal.withActualPorts(step.argument())));
            case "reload" -> browser.reload();
            case "click" -> browser.clickLikeButton();
            case "heart" -> eventually(() -> assertMatches("the heart", step.argument(), browser.script(HEART)));
            case "comment" -> eventually(() -> assertMatches("the comment", step.argument(), browser.script(COMMENT)));
            default -> throw new IllegalArgumentException("unknown browser action: " + step.action());
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread().untilAsserted(assertion);
    }

    private static void assertMatches(String what, String documented, Object actual) {
        assertThat(Tutorial.matches(documented, String.valueOf(actual)))
                .withFailMessage("%s%nThe page shows:%n%s%nThe reader sees:%n%s", what, documented, actual)
                .isTrue();
    }
}

package dev.likewise.client;

import static dev.likewise.testkit.Repository.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java examples of the documentation. */
class ExamplesTest {

    @TempDir
    Path dir;

    @Test
    void readmeExampleLikesAPost() throws Exception {
        String example = examples("README.md").get(0);
        try (TestCluster cluster = new TestCluster(dir)) {
            compile(example.replace(
                    "8080", "" + cluster.bootstrap("us").httpAddress().getPort()));
            run();

            assertThat(TestCluster.count(cluster.get("us"), "sunrise")).isEqualTo(1);
        }
    }

    @Test
    void examplesOfTheGuideCompile() throws IOException {
        List<String> examples = examples("docs/how-to/integrate/java.md");

        assertThat(examples).isNotEmpty();
        // The first example creates the client, and the others are independent of each other.
        compile(examples.get(0) + examples.stream().skip(1).collect(Collectors.joining("}{", "{", "}")));
    }

    @Test
    void feedOfTheGuidePrintsWhatItShows() throws Exception {
        String guide = "docs/how-to/integrate/java.md";
        try (TestCluster cluster = new TestCluster(dir)) {
            String url =
                    "http://127.0.0.1:" + cluster.bootstrap("us").httpAddress().getPort();
            String feed = String.join("", examples(guide).subList(1, 4)).replace("ofMillis(500)", "ofMinutes(1)");
            compile("try (Likewise likes = Likewise.builder().seed(\"" + url + "\").build()) {" + feed + "}");

            assertThat(Files.readString(ROOT.resolve(guide)))
                    .contains("```text\n" + run().replaceFirst("^true\n", "") + "```");
        }
    }

    /** Runs the compiled example, and returns its output. */
    private String run() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {dir.toUri().toURL()}, getClass().getClassLoader())) {
            loader.loadClass("Example")
                    .getMethod("run", PrintStream.class)
                    .invoke(null, new PrintStream(out, true, UTF_8));
        }
        return out.toString(UTF_8);
    }

    private static List<String> examples(String page) throws IOException {
        return Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(ROOT.resolve(page)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private void compile(String statements) throws IOException {
        Path source =
                Files.writeString(dir.resolve("Example.java"), """
                import dev.likewise.client.*;
                import java.time.*;
                import java.util.*;

                public class Example {
                    interface Tokens { String current(); }
                    static Tokens tokens;
                    static String cookie;

                    public static void run(java.io.PrintStream out) { %s }
                }
                """.formatted(statements.replace("System.out", "out")));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-proc:none", "-encoding", "UTF-8", source.toString());
        assertThat(status).as("%s", errors).isZero();
    }
}

package dev.likewise.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * A fuzz target and its saved inputs. A target is a class with Jazzer's methods: {@code public static void
 * fuzzerTestOneInput(byte[])}, and optionally {@code fuzzerTearDown()}. The corpus of {@code a.b.Name} is the test
 * resource {@code a/b/Name.corpus}. It has one input on each line, so that changes can be reviewed, with the escapes
 * {@code \n}, {@code \r} and {@code \xHH}. Empty lines and lines that start with {@code #} are ignored.
 */
public final class FuzzCorpus {
    private static final String SUFFIX = ".corpus";
    private static final Pattern ESCAPE = Pattern.compile("\\\\(n|r|x\\p{XDigit}{2})");
    private static final Pattern SPECIAL = Pattern.compile("[^ -~]|\\\\|^#| \\z");

    private final Path file;
    private final Method testOneInput;

    FuzzCorpus(Path file) throws ReflectiveOperationException {
        this.file = file;
        String target = file.toString()
                .replaceAll("[/\\\\]", ".")
                .replaceFirst(".*src\\.test\\.resources\\.", "")
                .replace(SUFFIX, "");
        testOneInput = Class.forName(target).getMethod("fuzzerTestOneInput", byte[].class);
    }

    /** Returns a test for each corpus of the current module, which passes all inputs to the target without Jazzer. */
    public static List<DynamicTest> replayAll() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/test/resources"))) {
            List<DynamicTest> tests = files.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .map(file -> DynamicTest.dynamicTest(file.toString(), () -> new FuzzCorpus(file).replay()))
                    .toList();
            if (tests.isEmpty()) {
                throw new IllegalStateException("this module has no corpus");
            }
            return tests;
        }
    }

    private void replay() throws IOException, ReflectiveOperationException {
        try {
            for (byte[] input : inputs()) {
                test(input);
            }
        } finally {
            tearDown();
        }
    }

    /** @throws AssertionError with the input as a line of the corpus, if the target fails */
    void test(byte[] input) throws IllegalAccessException {
        try {
            testOneInput.invoke(null, (Object) input);
        } catch (InvocationTargetException e) {
            throw new AssertionError("failing input in " + file + ":\n" + encode(input) + "\n", e.getCause());
        }
    }

    void tearDown() throws ReflectiveOperationException {
        for (Method method : testOneInput.getDeclaringClass().getMethods()) {
            if (method.getName().equals("fuzzerTearDown")) {
                method.invoke(null);
            }
        }
    }

    List<byte[]> inputs() throws IOException {
        return Files.readAllLines(file, ISO_8859_1).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(FuzzCorpus::decode)
                .toList();
    }

    private static byte[] decode(String line) {
        return ESCAPE.matcher(line)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        switch (escape.group(1)) {
                            case "n" -> "\n";
                            case "r" -> "\r";
                            default -> Character.toString(HexFormat.fromHexDigits(escape.group(1), 1, 3));
                        }))
                .getBytes(ISO_8859_1);
    }

    static String encode(byte[] input) {
        return SPECIAL.matcher(new String(input, ISO_8859_1))
                .replaceAll(special -> Matcher.quoteReplacement(
                        switch (special.group()) {
                            case "\n" -> "\\n";
                            case "\r" -> "\\r";
                            default -> "\\x%02x".formatted((int) special.group().charAt(0));
                        }));
    }
}

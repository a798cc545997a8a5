package dev.likewise.cli.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.Main;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.LenientSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reader's terminals, in a directory that stands in for both the checkout and the home directory. The ports of a
 * page are replaced with free ones in commands and files, and restored in the output.
 */
final class Terminal implements AutoCloseable {
    /** Commands that occupy their own terminal until the tutorial ends. */
    private static final Pattern SERVER =
            Pattern.compile("\\./likewise (dev|node)\\b(?!.* --init)|python3 -m http\\.server|java -jar");

    private static final Pattern READY = Pattern.compile("(?m)^ready|^Serving HTTP|Started \\w+Application");
    private static final Pattern DOCUMENTED_PORT = Pattern.compile("\\b(3000|[789][01][89]\\d)\\b");
    private static final Pattern DEV_NODE = Pattern.compile("(?m)^\\w+ +\\S+ +\\S+:(\\d+) +\\S+:(\\d+) +\\S+:(\\d+)$");

    private final Path home;
    private final Map<String, String> actualPorts = new HashMap<>();
    private final List<Process> processes = new ArrayList<>();

    Terminal(Path home) throws IOException {
        this.home = home;
        // The real launcher runs the packaged jars, which do not exist yet while Maven runs the tests.
        String java = Jvm.command(Main.class.getName()).stream()
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));
        write("likewise", "#!/bin/sh\nexec " + java + " \"$@\"\n");
        assertThat(home.resolve("likewise").toFile().setExecutable(true)).isTrue();
        // curl omits the progress meter by itself only if it writes to a real terminal.
        write(".curlrc", "no-progress-meter\nnoproxy = *\n");
        write(".state", "");
    }

    void write(String path, String content) throws IOException {
        Files.createDirectories(home.resolve(path).getParent());
        Files.writeString(home.resolve(path), content);
    }

    /** Runs a command and returns its output. A server keeps running, and its output so far is returned. */
    String run(String command) throws IOException, InterruptedException {
        Path log = Files.createTempFile(home, ".output", "");
        if (SERVER.matcher(command).lookingAt()) {
            serve(command, log);
        } else {
            // Variables and functions carry over to the next command, as in an interactive shell.
            String script = ". ./.state; set -ae -o pipefail\n" + withActualPorts(command)
                    + "\n{ export -p; declare -f; } >.state";
            int status = start(script, log).waitFor();
            assertThat(status).as("status of %s%n%s", command, read(log)).isZero();
        }
        return withDocumentedPorts(read(log));
    }

    private void serve(String command, Path log) throws IOException {
        boolean dev = command.startsWith("./likewise dev");
        // On a busy machine, a server may log warnings that the page does not show.
        Path errors = Files.createTempFile(home, ".errors", "");
        String[] options = dev
                ? LenientSettings.forDev("--port=0")
                : command.startsWith("./likewise node") ? LenientSettings.forNode() : new String[0];
        // A page must enable the features that it uses.
        String lenient = Stream.of(options)
                .filter(option -> !option.contains("features="))
                .collect(Collectors.joining(" "));
        Process server = start("exec " + withActualPorts(command) + " " + lenient + " 2>" + errors, log);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> !server.isAlive() || READY.matcher(read(log)).find());
        assertThat(server.isAlive())
                .as("%s is running%n%s%s", command, read(log), read(errors))
                .isTrue();
        if (dev) {
            // Node k of a development cluster has the default ports plus k.
            Matcher node = DEV_NODE.matcher(read(log));
            for (int k = 0; node.find(); k++) {
                actualPorts.put("808" + k, node.group(1));
                actualPorts.put("708" + k, node.group(2));
                actualPorts.put("908" + k, node.group(3));
            }
            // Client commands would otherwise call the default ports.
            write(".state", withActualPorts("export LIKEWISE_URL=127.0.0.1:8080 LIKEWISE_ADMIN=127.0.0.1:7080"));
        }
    }

    private Process start(String script, Path log) throws IOException {
        // A file, because the JVM would encode an argument according to the locale.
        Path file = Files.writeString(Files.createTempFile(home, ".command", ""), script);
        ProcessBuilder builder = new ProcessBuilder("bash", file.toString())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("LIKEWISE_"));
        builder.environment()
                .putAll(Map.of(
                        "HOME", home.toString(),
                        "LC_ALL", "C.UTF-8",
                        "MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                        "PYTHONUNBUFFERED", "1"));
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private static String read(Path log) throws IOException {
        return Files.readString(log).replace("\r", "");
    }

    String withActualPorts(String text) {
        return DOCUMENTED_PORT
                .matcher(text)
                .replaceAll(port -> actualPorts.computeIfAbsent(port.group(), unused -> "" + FreePorts.next()));
    }

    private String withDocumentedPorts(String text) {
        String restored = text;
        for (Map.Entry<String, String> port : actualPorts.entrySet()) {
            restored = restored.replaceAll("\\b" + port.getValue() + "\\b", port.getKey());
        }
        return restored;
    }

    /** Stops the servers gracefully, so that {@code dev} removes its data. */
    @Override
    public void close() {
        for (Process process : processes) {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroy);
                process.destroy();
            }
        }
        processes.forEach(process -> process.onExit().join());
    }
}

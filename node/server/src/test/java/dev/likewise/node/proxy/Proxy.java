package dev.likewise.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Runs nginx or HAProxy (Debian's {@code nginx-light} and {@code haproxy}) on a free loopback port. If the program is
 * not installed, tests that need it are skipped, or fail if {@code CI=true}.
 */
public final class Proxy implements AutoCloseable {

    private final int port;
    private final List<String> command;
    private final Path log;
    private Process process;

    private Proxy(int port, Path log, List<String> command) {
        this.port = port;
        this.log = log;
        this.command = command;
        start();
    }

    /**
     * Starts nginx.
     *
     * @param dir an empty working directory
     * @param http the content of its {@code http} block, in which {@code PORT} stands for its port
     */
    public static Proxy nginx(Path dir, String http) {
        String binary = Prerequisites.program("nginx", "nginx").toString();
        int port = FreePorts.next();
        String user = System.getProperty("user.name").equals("root") ? "user root;" : "";
        Path config = write(dir.resolve("nginx.conf"), """
                daemon off;
                pid %1$s/nginx.pid;
                worker_processes 1;
                %2$s
                events { worker_connections 256; }
                http {
                  access_log off;
                  client_body_temp_path %1$s/body;
                  proxy_temp_path %1$s/proxy;
                  fastcgi_temp_path %1$s/fastcgi;
                  uwsgi_temp_path %1$s/uwsgi;
                  scgi_temp_path %1$s/scgi;
                  %3$s
                }
                """.formatted(dir, user, http.replace("PORT", "" + port)));
        String errors = dir.resolve("error.log").toString();
        return new Proxy(
                port,
                dir.resolve("out.log"),
                List.of(binary, "-p", dir.toString(), "-e", errors, "-c", config.toString()));
    }

    /**
     * Starts HAProxy.
     *
     * @param dir an empty working directory
     * @param config the whole configuration, in which {@code PORT} stands for its port
     */
    public static Proxy haproxy(Path dir, String config) {
        String binary = Prerequisites.program("haproxy", "haproxy").toString();
        int port = FreePorts.next();
        Path file = write(dir.resolve("haproxy.cfg"), config.replace("PORT", "" + port));
        return new Proxy(port, dir.resolve("out.log"), List.of(binary, "-db", "-f", file.toString()));
    }

    private static Path write(Path file, String text) {
        try {
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Starts the proxy, or restarts it after {@link #close}, and waits until it listens. */
    public void start() {
        try {
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        Awaitility.await("the proxy to listen; see " + log + " for errors").until(this::listens);
    }

    private boolean listens() {
        assertThat(process.isAlive()).as("the proxy is running; see " + log).isTrue();
        try (Socket connection = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return connection.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the proxy's URL, without a trailing slash. */
    public String origin() {
        return "http://127.0.0.1:" + port;
    }

    /**
     * Keeps all connections open but forwards nothing until {@link #resume}. Only for HAProxy, which is a single process.
     */
    public void suspend() {
        signal("STOP");
    }

    public void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        try {
            assertThat(new ProcessBuilder("kill", "-" + name, "" + process.pid())
                            .start()
                            .waitFor())
                    .isZero();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Stops the proxy and closes all its connections. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

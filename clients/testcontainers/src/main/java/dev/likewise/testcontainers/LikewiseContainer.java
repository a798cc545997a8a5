package dev.likewise.testcontainers;

import dev.likewise.client.Likewise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * One node without authentication. {@link #start} returns once it accepts writes. As in production, it serves only
 * likes unless the setting {@code features} lists more. It founds a cluster, unless it has a {@code peer} to join.
 */
public class LikewiseContainer extends GenericContainer<LikewiseContainer> {
    /** The public port inside the container. */
    public static final int HTTP_PORT = 8080;

    /** The admin port inside the container. */
    public static final int ADMIN_PORT = 7080;

    private final Map<String, List<String>> settings = new LinkedHashMap<>();

    /** Whether the next container founds a cluster although it has peers. */
    boolean founder;

    /** @param image such as {@code likewise}, which {@code packaging/build image} creates */
    @SuppressWarnings("this-escape") // Testcontainers modules set their defaults through overridable methods.
    public LikewiseContainer(String image) {
        super(DockerImageName.parse(image));
        Map.of("cluster", "test", "region", "us", "name", "us-1", "insecure", "true")
                .forEach(this::withSetting);
        withCreateContainerCmdModifier(command -> command.withEntrypoint("sh"));
        withExposedPorts(HTTP_PORT, ADMIN_PORT);
        // The optimizing compilers of several new JVMs would starve them on a small machine.
        withEnv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
        waitingFor(Wait.forHttp("/readyz?for=writes").forPort(ADMIN_PORT).withStartupTimeout(Duration.ofMinutes(2)));
    }

    /**
     * Replaces a setting of {@code docs/reference/configuration.md}, as in {@code withSetting("features", "comments")}.
     */
    public LikewiseContainer withSetting(String name, String... values) {
        if (values.length == 0) {
            throw new IllegalArgumentException(name + ": no value (expected: at least one, such as true for a flag)");
        }
        settings.put(name, List.of(values));
        return this;
    }

    @Override
    protected void configure() {
        // When a container is restarted, --init finds the store and changes nothing.
        String init = founder || !settings.containsKey("peer") ? "likewise \"$@\" --init; " : "";
        List<String> command = new ArrayList<>(List.of("-c", init + "exec likewise \"$@\"", "sh", "node"));
        settings.forEach((name, values) -> values.forEach(value -> command.add("--" + name + "=" + value)));
        setCommand(command.toArray(String[]::new));
    }

    /** Returns the base URL of the running node's public port. */
    public String getUrl() {
        return "http://" + getHost() + ":" + getMappedPort(HTTP_PORT);
    }

    /** Returns the base URL of the running node's admin port. */
    public String getAdminUrl() {
        return "http://" + getHost() + ":" + getMappedPort(ADMIN_PORT);
    }

    /** Returns a builder for a client of this node. Discovery is off, because nodes do not know their mapped ports. */
    public Likewise.Builder clientBuilder() {
        return Likewise.builder().seed(getUrl()).discovery(false);
    }
}

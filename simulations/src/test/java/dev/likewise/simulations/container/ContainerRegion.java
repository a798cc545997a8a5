package dev.likewise.simulations.container;

import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Ports;
import com.github.dockerjava.api.model.Volume;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.process.LikeClient;
import dev.likewise.testcontainers.LikewiseContainer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container.ExecResult;

/** One node in a container, with a volume that outlives it. */
final class ContainerRegion implements Site {
    private static final long MEMORY_BYTES = 640L << 20;

    private final DockerClient engine = DockerClientFactory.instance().client();
    private final LikeClient client = new LikeClient();
    private final String name;
    private final Path secrets;
    private final LikewiseContainer container;
    private final String volume = engine.createVolumeCmd().exec().getName();
    private volatile Ports ports;

    /** @param secrets the output of {@code docker/secrets.sh} */
    ContainerRegion(String name, LikewiseContainer container, Path secrets) {
        this.name = name;
        this.secrets = secrets;
        this.container = container
                .withSetting("gossip-tls-cert-file", "/run/secrets/" + name + ".pem")
                .withSetting("gossip-tls-key-file", "/run/secrets/" + name + ".key")
                .withSetting("gossip-tls-ca-file", "/run/secrets/authority.pem")
                .withImagePullPolicy(missing -> false)
                .withTmpFs(Map.of("/tmp", "exec"))
                .withCreateContainerCmdModifier(this::harden);
    }

    @Override
    public String region() {
        return name;
    }

    @Override
    public String url() {
        return "http://127.0.0.1:" + port(LikewiseContainer.HTTP_PORT);
    }

    @Override
    public String adminUrl() {
        return "http://127.0.0.1:" + port(LikewiseContainer.ADMIN_PORT);
    }

    /** The addresses of the ports since the last start. They do not respond while the container is down. */
    private String port(int inside) {
        return ports.getBindings().get(ExposedPort.tcp(inside))[0].getHostPortSpec();
    }

    /** The mapped ports change with each restart, which Testcontainers does not notice. */
    void lookUpPorts() {
        ports = container.getCurrentContainerInfo().getNetworkSettings().getPorts();
    }

    /** Starts a new container, which joins the existing cluster, and waits until it accepts writes. */
    void create() {
        container.start();
        lookUpPorts();
    }

    private void harden(CreateContainerCmd command) {
        HostConfig host = command.getHostConfig();
        host.withReadonlyRootfs(true).withMemory(MEMORY_BYTES);
        List<Bind> binds = new ArrayList<>();
        binds.add(new Bind(volume, new Volume("/data")));
        for (String file : List.of(name + ".pem", name + ".key", "authority.pem")) {
            binds.add(new Bind(secrets.resolve(file).toString(), new Volume("/run/secrets/" + file)));
        }
        host.withBinds(binds);
    }

    private void awaitReady() {
        try {
            await().pollInterval(Duration.ofMillis(200))
                    .until(() ->
                            client.ask(adminUrl() + "/readyz?for=writes", "").isAcknowledgment());
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(name + " did not become ready. Its log:\n" + container.getLogs(), e);
        }
    }

    @Override
    public void pause() {
        engine.pauseContainerCmd(container.getContainerId()).exec();
    }

    @Override
    public void resume() {
        engine.unpauseContainerCmd(container.getContainerId()).exec();
    }

    @Override
    public void requireAlive() {
        if (!container.isRunning()) {
            throw new IllegalStateException("the container of " + name + " has ended:\n" + container.getLogs());
        }
    }

    @Override
    public void kill() {
        engine.killContainerCmd(container.getContainerId()).exec();
    }

    @Override
    public void stop() {
        engine.stopContainerCmd(container.getContainerId()).withTimeout(30).exec();
    }

    /** Restarts the same container, with its volume. */
    @Override
    public void start() {
        engine.startContainerCmd(container.getContainerId()).exec();
        lookUpPorts();
        awaitReady();
    }

    /** Stops and removes the container, and continues with its volume in a new one. */
    void replace() {
        stop();
        container.stop();
        create();
    }

    /** Removes the container and its volume. */
    void destroy() {
        container.stop();
        removeVolume();
    }

    void removeVolume() {
        engine.removeVolumeCmd(volume).exec();
    }

    /** Runs a command in the container and returns its output. The command must succeed. */
    String run(String... command) throws IOException, InterruptedException {
        ExecResult result = container.execInContainer(command);
        if (result.getExitCode() != 0) {
            throw new AssertionError(String.join(" ", command) + ": " + result);
        }
        return result.getStdout();
    }
}

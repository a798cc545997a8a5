package dev.likewise.simulations.container;

import dev.likewise.simulations.chaos.Cluster;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.testcontainers.LikewiseCluster;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Three regions of an image with mutual TLS, as the target of faults. */
final class ContainerCluster implements Cluster {
    private static final String[] NAMES = {"us", "eu", "ap"};

    private final LikewiseCluster containers;
    private final List<ContainerRegion> regions;

    private ContainerCluster(String image, Path secrets) {
        containers =
                new LikewiseCluster(image, NAMES).withSetting("cluster", "prod").withSetting("features", "all");
        regions = Stream.of(NAMES)
                .map(name -> new ContainerRegion(name, containers.region(name), secrets))
                .toList();
    }

    /**
     * Starts the regions and waits until all accept writes.
     *
     * @param secrets an empty directory for certificates and keys
     */
    static ContainerCluster start(String image, Path secrets) throws IOException, InterruptedException {
        makeSecrets(secrets);
        ContainerCluster cluster = new ContainerCluster(image, secrets);
        boolean started = false;
        try {
            cluster.containers.start();
            cluster.regions.forEach(ContainerRegion::lookUpPorts);
            started = true;
            return cluster;
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    private static void makeSecrets(Path secrets) throws IOException, InterruptedException {
        Path script = Repository.ROOT.resolve("docker/secrets.sh");
        ProcessBuilder command =
                new ProcessBuilder(script.toString(), "prod", "us", "eu", "ap").redirectErrorStream(true);
        command.environment().put("SECRETS", secrets.toString());
        Process making = command.start();
        String output = new String(making.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (making.waitFor() != 0) {
            throw new IOException(output);
        }
    }

    @Override
    public List<ContainerRegion> sites() {
        return regions;
    }

    @Override
    public void isolate(Site site) {
        containers.partition(site.region());
    }

    @Override
    public void heal() {
        containers.heal();
    }

    @Override
    public void close() {
        containers.stop();
        regions.forEach(ContainerRegion::removeVolume);
    }
}

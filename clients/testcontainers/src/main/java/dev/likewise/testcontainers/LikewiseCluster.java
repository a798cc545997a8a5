package dev.likewise.testcontainers;

import com.github.dockerjava.api.model.ContainerNetwork;
import dev.likewise.client.Likewise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;

/**
 * Several regions of one node each. Clients reach each region on its own network, and the regions replicate over a
 * shared one, from which {@link #partition} disconnects them.
 */
public final class LikewiseCluster implements Startable {
    /** It is internal, because Docker could otherwise move the mapped ports when a container joins or leaves it. */
    private final Network wan = Network.builder()
            .createNetworkCmdModifier(network -> network.withInternal(true))
            .build();

    private final Map<String, LikewiseContainer> regions = new LinkedHashMap<>();
    private final List<Network> regionNetworks = new ArrayList<>();
    private final Set<String> partitioned = ConcurrentHashMap.newKeySet();

    /**
     * @param names the regions, such as {@code "us", "eu"}
     * @throws IllegalArgumentException if there are none
     */
    public LikewiseCluster(String image, String... names) {
        if (names.length == 0) {
            throw new IllegalArgumentException("regions: none (expected: names such as us and eu)");
        }
        for (String name : names) {
            regions.put(name, new LikewiseContainer(image) {
                @Override
                protected void containerIsCreated(String id) {
                    if (!partitioned.contains(name)) {
                        connect(name);
                    }
                }
            });
            Network own = Network.newNetwork();
            regionNetworks.add(own);
            region(name)
                    .withNetwork(own)
                    .withSetting("region", name)
                    .withSetting("name", name + "-1")
                    .withSetting("advertise-gossip", gossipAddress(name));
        }
        withSetting("peer", Stream.of(names).map(LikewiseCluster::gossipAddress).toArray(String[]::new));
    }

    private static String gossipAddress(String region) {
        return region + ".wan:9080";
    }

    /** Calls {@link LikewiseContainer#withSetting} for every region. */
    public LikewiseCluster withSetting(String name, String... values) {
        regions.values().forEach(node -> node.withSetting(name, values));
        return this;
    }

    /**
     * Returns the node of a region, which you can configure before the start.
     *
     * @throws IllegalArgumentException if there is no such region
     */
    public LikewiseContainer region(String name) {
        if (!regions.containsKey(name)) {
            throw new IllegalArgumentException("region: " + name + " (expected: one of " + regions.keySet() + ")");
        }
        return regions.get(name);
    }

    /** Returns a builder for a client that fails over between all regions, which must be running. */
    public Likewise.Builder clientBuilder() {
        Likewise.Builder builder = Likewise.builder().discovery(false);
        regions.values().forEach(node -> builder.seed(node.getUrl()));
        return builder;
    }

    /** Starts all regions, and returns once they accept writes. */
    @Override
    public void start() {
        LikewiseContainer first = regions.values().iterator().next();
        first.founder = true;
        try {
            Startables.deepStart(regions.values()).join();
        } catch (RuntimeException e) {
            stop();
            throw e;
        } finally {
            first.founder = false;
        }
    }

    /** Disconnects a running region from all others. Clients still reach it at the same URLs. */
    public synchronized void partition(String name) {
        LikewiseContainer node = region(name);
        if (!partitioned.contains(name)) {
            node.getDockerClient()
                    .disconnectFromNetworkCmd()
                    .withContainerId(node.getContainerId())
                    .withNetworkId(wan.getId())
                    .exec();
            partitioned.add(name);
        }
    }

    /** Ends all partitions. It does not wait for the regions to reconnect and converge. */
    public synchronized void heal() {
        partitioned.stream()
                .filter(name -> region(name).getContainerId() != null)
                .forEach(this::connect);
        partitioned.clear();
    }

    private void connect(String name) {
        region(name)
                .getDockerClient()
                .connectToNetworkCmd()
                .withContainerId(region(name).getContainerId())
                .withNetworkId(wan.getId())
                .withContainerNetwork(new ContainerNetwork().withAliases(name + ".wan"))
                .exec();
    }

    /** Removes the containers, their data and their networks. */
    @Override
    public void stop() {
        regions.values().forEach(LikewiseContainer::stop);
        regionNetworks.forEach(Network::close);
        wan.close();
        partitioned.clear();
    }
}

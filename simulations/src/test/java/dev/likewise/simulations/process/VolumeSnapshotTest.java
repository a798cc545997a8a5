package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Snapshots of the nodes' volumes are started beside production with its settings and keys, or replace the volumes. */
@Slow
class VolumeSnapshotTest extends TwoRegions {
    /** Copies the data directory of a running node at one instant, onto another machine with the node's name. */
    private NodeProcess snapshot(NodeProcess node, String machine) throws IOException {
        NodeProcess copy = node(machine, node.name().split("-")[0], node.name());
        node.freeze();
        try {
            Command.run("cp", "-a", node.data().toString(), copy.data().toString());
        } finally {
            node.thaw();
        }
        return copy;
    }

    private void revert(NodeProcess node, NodeProcess snapshot) throws Exception {
        node.kill();
        node.loseDisk();
        Files.move(snapshot.data(), node.data());
    }

    /** Does what a tester does. A copy that has recognized itself rejects it. */
    private void writeTo(NodeProcess copy) throws InterruptedException {
        client.write("DELETE", copy.url() + "/v1/posts/p/likes", "u0");
        client.write("POST", copy.url() + "/v1/posts/p/likes", "tester");
    }

    private void awaitReadiness(int status, NodeProcess node) {
        await().until(() -> client.ask(node.adminUrl() + "/readyz", "").status() == status);
    }

    private void expectNoEffect(JsonNode members, long count, long busy) throws Exception {
        awaitHealthy(count, us, eu);
        for (NodeProcess node : both) {
            assertThat(admin(node, "members")).isEqualTo(members);
            assertThat(client.likes(node.url(), "p", "u0")).isTrue();
            await().untilAsserted(
                            () -> assertThat(client.count(node.url(), "busy")).contains(busy));
        }
    }

    @Test
    void copyOfOneVolumeIsRejectedAndToldWhatToDo() throws Exception {
        JsonNode members = admin(us, "members");
        NodeProcess copy = snapshot(us, "clone");
        Callable<Long> traffic = startTraffic();

        for (List<NodeProcess> peers : List.of(both, List.<NodeProcess>of())) {
            copy.start(peers);
            awaitHealth(copy, "runs on a copy of a member's store");
            awaitReadiness(503, copy);
            assertThat(client.ask(copy.url() + "/v1/posts/p/likes", "").status())
                    .isEqualTo(503);
            writeTo(copy);
            awaitHealth(eu, "dialed by another cluster or by a copy");
            if (!peers.isEmpty()) {
                copy.kill();
            }
        }
        String restore = advice(copy, " restore ");
        copy.stop();
        shell(restore + " --yes");
        copy.start(List.of());
        awaitReadiness(200, copy);
        tap("DELETE", copy, 0, 10);
        awaitCount(90, copy);

        expectNoEffect(members, 100, traffic.call());
    }

    @Test
    void copiesOfAllVolumesNeverMergeWithProduction() throws Exception {
        JsonNode members = admin(us, "members");
        List<NodeProcess> copies = List.of(snapshot(us, "us-clone"), snapshot(eu, "eu-clone"));
        Callable<Long> traffic = startTraffic();

        copies.forEach(copy -> copy.start(copies));
        for (NodeProcess copy : copies) {
            awaitHealth(copy, "runs on a copy of a member's store");
            writeTo(copy);
        }
        long busy = traffic.call();
        // Neither can take the place of a member that restarts.
        for (NodeProcess node : both) {
            node.stop();
            awaitHealth(both.get(1 - both.indexOf(node)), "cannot be reached");
            node.start(both);
            node.awaitReady();
        }
        for (NodeProcess copy : copies) {
            awaitReadiness(503, copy);
            copy.kill();
        }

        expectNoEffect(members, 100, busy);
    }

    @Test
    void snapshotIsTestedAsTheGuideSays() throws Exception {
        JsonNode members = admin(us, "members");
        snapshot(eu, "snapshot");
        Callable<Long> traffic = startTraffic();
        NodeProcess spare = node("spare", "eu", "eu-1");

        followGuide("Use volume snapshots", spare);
        spare.start(List.of());
        spare.awaitReady();
        shell("likewise erase --user u0 --yes --admin " + spare.adminUrl());
        awaitCount(99, spare);
        shell("likewise cluster audit --admin " + spare.adminUrl());

        expectNoEffect(members, 100, traffic.call());
    }

    @Test
    void copyReplacesALostMemberOnlyWhenItIsToldTo() throws Exception {
        NodeProcess copy = snapshot(us, "clone");
        tap("DELETE", us, 0, 10);
        awaitPurge(us, eu);
        us.kill();

        copy.start(both);
        awaitHealth(copy, "runs on a copy of a member's store");
        advice(copy, "cluster join");
        assertThat(admin(copy, "health").required("issues"))
                .filteredOn(issue -> command(issue, "cluster join").isPresent())
                .allMatch(issue -> issue.toString().contains("runs on a copy of a member's store"));
        followAdvice(copy, "cluster join");

        awaitCount(90, copy, eu);
        tap("POST", copy, 100, 101);
        awaitCount(91, copy, eu);
    }

    @Test
    void volumeMovesToANewAddress() throws Exception {
        String replica = status(us, "replica");
        NodeProcess moved = node("moved", "us", "us-1");
        us.kill();
        Files.move(us.data(), moved.data());

        moved.start(List.of(eu));
        moved.awaitReady();
        tap("POST", moved, 100, 110);

        awaitCount(110, moved, eu);
        assertThat(status(moved, "replica")).isEqualTo(replica);
    }

    @Test
    void machineIsRevertedInPlace() throws Exception {
        NodeProcess snapshot = snapshot(us, "snapshot");
        tap("DELETE", us, 0, 10);
        awaitPurge(us, eu);

        revert(us, snapshot);
        us.start(both);

        awaitCount(90, us, eu);
        assertThat(status(us, "cluster_id")).isEqualTo(production);
    }

    @Test
    void damagedNodeKeepsItsStoreBesideARevertedPeer() throws Exception {
        NodeProcess snapshot = snapshot(us, "snapshot");
        tap("DELETE", us, 0, 40);
        awaitPurge(us, eu);
        eu.stop();
        revert(us, snapshot);
        try (Stream<Path> files = Files.list(eu.data().resolve("db"))) {
            Path manifest = files.filter(file -> file.getFileName().toString().startsWith("MANIFEST"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(manifest);
            bytes[bytes.length / 2] ^= 1;
            Files.write(manifest, bytes);
        }

        both.forEach(node -> node.start(both));
        both.forEach(node -> awaitHealth(node, "LikewiseClusterConflict"));
        assertThat(eu.data().resolve("quarantined")).doesNotExist();
        restoreAsAdvised(eu);
        followAdvice(us, "cluster join");

        awaitCount(60, us, eu);
    }

    @Test
    void stagingNodeAtTheAddressOfAStoppedMemberStaysSeparate() throws Exception {
        JsonNode members = admin(us, "members");
        Path volume = home.resolve("volume");
        eu.stop();
        Files.move(eu.data(), volume);
        eu.init();
        eu.start(List.of());
        eu.awaitReady();
        tap("POST", eu, 200, 250);

        awaitHealth(us, "LikewiseClusterConflict");
        awaitCount(50, eu);
        eu.stop();
        eu.loseDisk();
        Files.move(volume, eu.data());
        eu.start(both);

        awaitHealthy(100, us, eu);
        assertThat(admin(us, "members")).isEqualTo(members);
    }

    @Test
    void startWithoutTheVolumeLeavesNoStaleMember() throws Exception {
        Path volume = home.resolve("volume");
        eu.stop();
        Files.move(eu.data(), volume);
        eu.start(both);
        eu.awaitReady();
        eu.stop();
        eu.loseDisk();
        Files.move(volume, eu.data());
        eu.start(both);
        eu.awaitReady();

        awaitHealthy(100, us, eu);
        shell("likewise erase --user u0 --yes --admin " + us.adminUrl());
        awaitHealthy(99, us, eu);
    }
}

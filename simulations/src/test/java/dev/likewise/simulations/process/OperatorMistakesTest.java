package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.testkit.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** An operator makes mistakes with two regions, and then runs the commands in the guides and in the nodes' health. */
@Slow
class OperatorMistakesTest extends TwoRegions {
    @Test
    void restoresOnASpareNodeDoNotAffectProduction() throws Exception {
        backUp(eu, "monday");
        tap("DELETE", us, 0, 40);
        tap("POST", eu, 100, 130);
        shell("likewise erase --user u99 --yes --admin " + us.adminUrl());
        awaitPurge(us, eu);
        JsonNode members = admin(us, "members");
        Callable<Long> traffic = startTraffic();

        NodeProcess spare = node("spare", "eu", "eu-1");
        followGuide("Test a backup", spare);
        spare.start(both);
        awaitHealth(spare, "LikewiseClusterConflict", production, status(spare, "cluster_id"));
        awaitHealth(us, "dialed by another cluster", production, status(spare, "cluster_id"));
        assertThatThrownBy(() -> shell(
                        "likewise cluster join " + status(spare, "cluster_id") + " --yes --admin " + us.adminUrl()))
                .hasMessageContaining("can undo them");

        assertThatThrownBy(() -> shell("likewise cluster join " + production + " --yes --admin " + spare.adminUrl()))
                .hasMessageContaining("while a node with its name is running");

        long likes = traffic.call();
        spare.kill();
        awaitHealthy(89, us, eu);
        for (NodeProcess node : both) {
            assertThat(admin(node, "members")).isEqualTo(members);
            await().untilAsserted(
                            () -> assertThat(client.count(node.url(), "busy")).contains(likes));
        }

        eu.kill();
        spare.loseDisk();
        followGuide("Replace a lost node", spare);
        spare.start(both);
        followAdvice(spare, "cluster join " + production);
        awaitCount(89, us, spare);
        assertThat(status(spare, "cluster_id")).isEqualTo(production);
    }

    @Test
    void stagingNodeWithAProductionPeerStaysSeparate() throws Exception {
        NodeProcess staging = node("staging", "eu", "eu-1");
        staging.start(List.of());
        staging.awaitReady();
        tap("POST", staging, 200, 205);
        staging.stop();

        staging.start(both);
        awaitHealth(staging, production, "remove the --peer");
        assertThat(admin(staging, "health").toString()).doesNotContain("join " + status(staging, "cluster_id"));
        assertThat(admin(us, "health").findValuesAsText("command"))
                .noneMatch(command -> command.contains("cluster join"));
        awaitCount(100, us, eu);

        staging.stop();
        staging.start(List.of());
        awaitHealthy(5, staging);
        awaitHealthy(100, us, eu);
    }

    @Test
    void reinstalledRegionJoinsTheSurvivor() throws Exception {
        eu.stop();
        us.kill();
        us.loseDisk();
        NodeProcess sibling = node("sibling", "us", "us-2");
        List<NodeProcess> region = List.of(us, sibling);
        us.init();
        region.forEach(node -> node.start(region));
        region.forEach(NodeProcess::awaitReady);
        tap("POST", us, 100, 120);
        tap("DELETE", us, 100, 101);

        eu.start(both);
        awaitHealth(eu, "LikewiseClusterConflict", production, status(us, "cluster_id"));
        awaitCount(100, eu);
        followAdvice(us, "cluster join");
        shell("likewise cluster wait --converged --timeout 2m --admin " + us.adminUrl() + " --admin " + eu.adminUrl());
        assertThat(client.count(eu.url(), "p"))
                .as("the wait includes the recovery")
                .contains(119L);
        awaitHealth(us, production, "run 'likewise cluster join' with its id on each node of the other side");
        await().ignoreExceptions()
                .untilAsserted(
                        () -> shell("likewise cluster join " + production + " --yes --admin " + sibling.adminUrl()));

        awaitHealthy(119, us, sibling, eu);
    }

    @Test
    void regionsThatHaveRetiredEachOtherAreMerged() throws Exception {
        http.call("PUT", us.adminUrl() + "/v1/admin/links/eu-1", "{\"state\":\"partitioned\"}");
        retire(us, eu);
        retire(eu, us);
        tap("POST", us, 100, 110);
        tap("POST", eu, 110, 130);
        tap("DELETE", us, 0, 1);
        tap("DELETE", eu, 1, 3);
        awaitPurge(us, eu);
        http.call("PUT", us.adminUrl() + "/v1/admin/links/eu-1", "{}");

        both.forEach(node -> awaitHealth(node, "has diverged", "Data is at risk"));
        followAdvice(eu, "cluster join");
        shell(advice(eu, " import "));
        followAdvice(eu, "--remove");

        awaitHealthy(127, us, eu);
    }

    @Test
    void deadlockOfJoiningNodesIsReportedAndResolved() throws Exception {
        us.stop();
        tap("POST", eu, 100, 110);
        eu.stop();
        both.forEach(OperatorMistakesTest::giveUpStore);
        both.forEach(node -> node.start(both));

        both.forEach(node -> awaitHealth(node, "no node that it reaches has the data", "Data is at risk"));
        assertThatThrownBy(() -> retire(us, eu)).hasMessageContaining("is still joining");
        restoreAsAdvised(us);
        followAdvice(eu, "cluster join");

        awaitHealthy(110, us, eu);
    }

    @Test
    void oneOfTwoDamagedMembersIsRestoredAndTheOtherJoins() throws Exception {
        us.stop();
        tap("POST", eu, 100, 110);
        eu.stop();
        NodeProcess.corruptTable(us.data(), new SplittableRandom(1));
        NodeProcess.corruptTable(eu.data(), new SplittableRandom(2));
        us.start(both);
        awaitHealth(us, "LikewiseStoreDamaged", "Start eu/eu-1", "only if the disk of eu/eu-1 is permanently lost");

        eu.start(both);
        both.forEach(node -> awaitHealth(node, "No member has an intact copy", ".sst"));
        restoreAsAdvised(us);
        String join = advice(eu, "cluster join");
        assertThat(admin(eu, "health").findValuesAsText("command")).noneMatch(command -> command.contains(" restore "));
        awaitHealth(us, "eu/eu-1 has a damaged store");
        shell(join + " --yes");

        awaitHealth(eu, "LikewiseStoreQuarantined");
        awaitCount(110, us, eu);
        assertThat(status(eu, "cluster_id")).isEqualTo(status(us, "cluster_id")).isNotEqualTo(production);
    }

    @Test
    void olderCopyThatJoinsAfterALossRevivesNoPurgedUnlike() throws Exception {
        String older = status(eu, "replica");
        eu.stop();
        shell("likewise cluster retire " + older + " --yes --admin " + us.adminUrl());
        tap("DELETE", us, 0, 1);
        awaitPurge(us);
        us.stop();
        NodeProcess.corruptTable(us.data(), new SplittableRandom(2));
        us.start(both);
        awaitHealth(us, "No other member has a current copy");
        restoreAsAdvised(us);
        awaitHealth(us, "LikewiseStoreQuarantined");
        awaitCount(99, us);

        eu.start(both);
        awaitHealth(eu, "LikewiseClusterConflict");
        shell("likewise cluster join " + status(us, "cluster_id") + " --yes --admin " + eu.adminUrl());

        await().untilAsserted(() -> assertThat(eu.output()).contains("0 superseded, 1 withheld, 0 deltas"));
        awaitCount(99, us, eu);
    }

    @Test
    void joiningNodeFollowsItsDamagedDonor() throws Exception {
        us.stop();
        tap("POST", eu, 100, 110);
        quarantineAsDamaged(eu);
        NodeProcess.corruptTable(us.data(), new SplittableRandom(2));
        us.start(both);
        awaitHealth(us, "LikewiseStoreDamaged");
        eu.start(both);

        awaitHealth(eu, "The store of us/us-1 is damaged");
        restoreAsAdvised(us);
        followAdvice(eu, "cluster join");

        awaitCount(110, us, eu);
    }

    @Test
    void joiningNodeReturnsToItsDamagedStoreIfTheDonorIsLost() throws Exception {
        us.kill();
        quarantineAsDamaged(eu);
        eu.start(both);

        restoreAsAdvised(eu);

        awaitHealth(eu, "LikewiseStoreQuarantined");
        awaitCount(100, eu);
    }

    /** Leaves a stopped node as it is right after it has given up its store for a donor's. */
    private static void giveUpStore(NodeProcess node) {
        ReplicaId self = DataDirectory.identity(node.data()).replica();
        byte[] members =
                Canonical.MEMBER_TABLE.encode(DataDirectory.members(node.data()).withRetired(self));
        new DataFiles(node.data())
                .write(
                        "rebootstrapping",
                        List.of(
                                self.toString(),
                                "retired",
                                "JOIN",
                                Base64.getEncoder().encodeToString(members)));
    }

    /** Leaves a stopped node as it is right after it has given up a damaged store. */
    private void quarantineAsDamaged(NodeProcess node) throws Exception {
        node.stop();
        giveUpStore(node);
        node.start(both);
        advice(node, "likewise restore ");
        node.stop();
        Path store = node.data()
                .resolve(new DataFiles(node.data()).oldestUnrecovered().orElseThrow());
        Files.writeString(store.resolve("damaged"), NodeProcess.corruptTable(store, new SplittableRandom(1)));
    }
}

package dev.likewise.simulations.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.client.AdminClient;
import dev.likewise.client.Likewise;
import dev.likewise.testcontainers.LikewiseCluster;
import dev.likewise.testcontainers.LikewiseContainer;
import dev.likewise.testkit.Slow;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the Testcontainers module with its defaults, as {@code docs/how-to/test/testcontainers.md} does. */
@Tag("containers")
@Slow
class TestcontainersModuleTest {
    private static final String IMAGE = System.getProperty("likewise.image");

    @Test
    void nodeStartsWithItsSettings() {
        try (LikewiseContainer node = new LikewiseContainer(IMAGE)) {
            node.withSetting("features", "likes", "relations").withSetting("relation", "follows");
            node.start();
            try (Likewise likes = node.clientBuilder().build()) {
                assertThat(likes.as("ann").relation("follows").add("bob").count())
                        .hasValue(1);
            }
            try (AdminClient admin = AdminClient.builder(node.getAdminUrl()).build()) {
                assertThat(admin.status().value().ready()).isTrue();
            }
        }
    }

    @Test
    void clientsKeepWorkingThroughAPartitionAndTheLossOfARegion() {
        try (LikewiseCluster cluster = new LikewiseCluster(IMAGE, "us", "eu")) {
            cluster.start();
            try (Likewise us = cluster.region("us").clientBuilder().build();
                    Likewise eu = cluster.region("eu").clientBuilder().build()) {
                cluster.partition("eu");
                us.as("ann").like("p");
                eu.as("bob").like("p");
                await().during(Duration.ofSeconds(2))
                        .until(() -> eu.self().lookup("p").count().orElseThrow() == 1);

                cluster.heal();
                await().until(() -> eu.self().lookup("p").count().orElseThrow() == 2);
            }
            try (Likewise any = cluster.clientBuilder().build()) {
                cluster.region("us").stop();
                assertThat(any.as("cy").like("p").count()).hasValue(3);
            }
        }
    }
}

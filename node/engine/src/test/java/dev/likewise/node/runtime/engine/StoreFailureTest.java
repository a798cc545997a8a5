package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.testkit.Waits;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StoreFailureTest {
    private static final ReplicaId PEER = ReplicaId.parse("us/us-1/b");
    private static final Subject POST = Subject.post("p1");

    @Test
    void tapWhoseSyncFailsIsNeitherAcknowledgedNorCounted() throws Exception {
        // A recovery attempt would replace the reason of the rejection.
        EngineSettings noRecovery = new EngineSettings(1, 100, 50, 100, 2, 3_600_000);
        try (EngineFixture node = EngineFixture.running(noRecovery)) {
            EngineFixture.responded(node.likes("p1", 5));
            node.disk.syncsFail = true;
            TestTap lost = node.like("p1", "lost");

            assertFails(lost, "cannot make writes durable");
            assertThat(node.engine.writes().submit(new TestTap().like("p1", "later")))
                    .isEqualTo(SubmitResult.NOT_WRITABLE);
            assertThat(node.engine.writes().rejection())
                    .hasValueSatisfying(why -> assertThat(why).contains("durable"));
            assertThat(node.engine.counters().writesAcknowledged()).isEqualTo(5);
        }
    }

    @Test
    void stepsQueuedBehindFailedSyncAreNotAcknowledged() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            node.disk.holdSyncs();
            TestTap first = node.like("p1", "u0");
            await().until(node.disk::aSyncWaits);
            List<TestTap> behind = node.likes("p1", 90);
            node.disk.syncsFail = true;
            node.disk.releaseSyncs();

            assertFails(first, "durable");
            for (TestTap tap : behind) {
                assertFails(tap, "durable");
            }
        }
    }

    @Test
    void failedSyncReopensStoreWhoseContentIsAuthoritative() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(node.likes("p1", 5));
            node.disk.syncsFail = true;
            assertFails(node.like("p1", "lost"), "durable");
            await().until(() -> node.disk.opened.get() > 2);
            node.disk.syncsFail = false;
            await().until(() -> node.engine.writes().rejection().isEmpty());

            assertThat(node.engine.reads().counterEntries(POST).count()).isEqualTo(5);
            assertThat(present(node, "lost")).isFalse();
            EngineFixture.responded(List.of(node.like("p1", "lost"), node.like("p1", "another")));
            assertThat(node.engine.reads().counterEntries(POST).count()).isEqualTo(7);
        }
    }

    @Test
    void transientWriteFailureRecoversWithoutReopening() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(node.likes("p1", 5));
            node.disk.writesFail = true;
            assertFails(node.like("p1", "rejected"), "cannot write");
            assertThat(node.engine.reads().counterEntries(POST).count()).isEqualTo(5);
            node.disk.writesFail = false;
            await().until(() -> node.engine.writes().rejection().isEmpty());

            EngineFixture.responded(List.of(node.like("p1", "rejected")));
            assertThat(node.engine.reads().counterEntries(POST).count()).isEqualTo(6);
            assertThat(node.disk.opened.get()).isEqualTo(1);
        }
    }

    @Test
    void persistentWriteFailureReopensTheStore() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(node.likes("p1", 5));
            node.disk.writesNeedReopen = true;
            node.disk.writesFail = true;
            assertFails(node.like("p1", "rejected"), "cannot write");
            node.disk.writesFail = false;
            await().until(() -> node.engine.writes().rejection().isEmpty());

            EngineFixture.responded(List.of(node.like("p1", "rejected")));
            assertThat(node.engine.reads().counterEntries(POST).count()).isEqualTo(6);
            assertThat(node.disk.opened.get()).isEqualTo(2);
        }
    }

    /** This happens on a full disk, if the sync of earlier commits is the first to notice the failed write. */
    @Test
    void deferredSyncDoesNotReopenTheStore() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(node.likes("p1", 5));
            node.disk.syncsWait = true;
            node.disk.opensFail = true;
            assertFails(node.like("p1", "unknown"), "durable");
            node.disk.writesFail = true;
            assertThat(node.engine.reads().counterEntries(POST).count()).isGreaterThanOrEqualTo(5);
            node.disk.writesFail = false;
            node.disk.syncsWait = false;
            await().until(() -> node.engine.writes().rejection().isEmpty());

            assertThat(present(node, "unknown")).isTrue();
            assertThat(node.engine.reads().counterEntries(POST).count()).isEqualTo(6);
            assertThat(node.disk.opened.get()).isEqualTo(1);
        }
    }

    @Test
    void readsContinueUntilTheStoreCanBeReopened() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(node.likes("p1", 5));
            node.disk.syncsFail = true;
            node.disk.opensFail = true;
            assertFails(node.like("p1", "lost"), "durable");
            await().until(() -> node.disk.trials.get() > 2);

            // The rejection reports the current obstacle, not the original failure.
            assertThat(node.engine.writes().rejection()).contains("no room to open");
            assertThat(present(node, "u1")).isTrue();
            assertThat(node.engine.reads().counterEntries(POST).count()).isGreaterThanOrEqualTo(5);
            assertThat(node.disk.opened.get()).isEqualTo(1);
            node.disk.syncsFail = false;
            node.disk.opensFail = false;
            await().until(() -> node.engine.writes().rejection().isEmpty());
            assertThat(node.engine.reads().counterEntries(POST).count()).isEqualTo(5);
            assertThat(present(node, "lost")).isFalse();
        }
    }

    /** A reopened store serves reads before it is known to accept writes. */
    @Test
    void readsContinueFromReopenedStoreThatFailsImmediately() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(node.likes("p1", 5));
            node.disk.syncsFail = true;
            assertFails(node.like("p1", "lost"), "durable");
            await().until(() -> node.disk.opened.get() > 1);
            node.disk.opensFail = true;
            int trials = node.disk.trials.get();
            await().until(() -> node.disk.trials.get() > trials + 2);

            assertThat(present(node, "u1")).isTrue();
            assertThat(present(node, "lost")).isFalse();
        }
    }

    @Test
    void replicaRetiredDuringStoreFailureRejectsWrites() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            AtomicReference<String> quarantined = node.quarantined;
            node.disk.writesFail = true;
            assertFails(node.like("p1", "rejected"), "cannot write");
            node.engine.membersChanged(MemberTable.EMPTY
                    .with(EngineFixture.SELF, ClusterMember.UNKNOWN)
                    .with(EngineFixture.SELF, ClusterMember.UNKNOWN.asRetired()));
            assertThat(quarantined.get()).isNull();
            node.disk.writesFail = false;
            await().until(() -> quarantined.get() != null);

            assertThat(quarantined.get()).contains("is retired");
            assertThat(node.engine.writes().rejection())
                    .hasValueSatisfying(why -> assertThat(why).contains("re-bootstrapping"));
        }
    }

    @Test
    void reloadedReplicasKeepTheirPeersAndMembers() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            int shard = node.placement.shardOf(RegisterKey.like("p1", "u"));
            node.engine.deliver(shard, new Input.PeerUp(PEER, PeerView.NOTHING));
            EngineFixture.responded(node.likes("p1", 1));
            await().until(() -> node.sentCount() == 1);
            node.disk.writesFail = true;
            assertFails(node.like("p1", "rejected"), "cannot write");
            MemberTable members = MemberTable.EMPTY.with(PEER, ClusterMember.UNKNOWN);
            node.engine.membersChanged(members);
            assertThat(node.engine.members()).isEqualTo(MemberTable.EMPTY);
            node.disk.writesFail = false;

            // The new replica assumes that the peer has nothing, and sends it everything.
            await().until(() -> node.sentCount() == 2);
            assertThat(node.engine.members()).isEqualTo(members);
        }
    }

    @Test
    void nodeWithFailedStoreShutsDown() throws Exception {
        EngineFixture node = EngineFixture.running();
        node.disk.syncsFail = true;
        assertFails(node.like("p1", "lost"), "durable");
        node.close();

        assertThat(node.engine.writes().rejection()).contains("the node is shutting down");
    }

    private static boolean present(EngineFixture node, String user) {
        return node.engine
                .reads()
                .registers(List.of(RegisterKey.like("p1", user)))
                .get(0)
                .register()
                .present();
    }

    private static void assertFails(TestTap tap, String reason) {
        assertThat(tap.response)
                .failsWithin(Waits.TIMEOUT)
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining(reason);
    }
}

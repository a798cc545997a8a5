package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class PeerDialerTest {
    private static final ReplicaId B = TestNode.id("b");
    private static final long MIN_MILLIS = 100;
    private static final long MAX_MILLIS = 5_000;

    private static PeerDialer dialler(double jitter, String... peers) {
        return dialler(jitter, MIN_MILLIS, MAX_MILLIS, peers);
    }

    private static PeerDialer dialler(double jitter, long minMillis, long maxMillis, String... peers) {
        GossipSettings settings = new GossipSettings(
                "likes", new ShardPlacement(1, 1), new TreeMap<>(), List.of(peers), 1_000, 5_000, minMillis, maxMillis);
        return new PeerDialer(settings, new RandomGenerator() {
            @Override
            public long nextLong() {
                return 0;
            }

            @Override
            public double nextDouble() {
                return jitter;
            }
        });
    }

    private static List<String> due(PeerDialer dialler, long ticks, ReplicaId... connected) {
        return dialler.due(ticks, Set.of(connected)).stream()
                .map(target -> target.address)
                .toList();
    }

    private static void fail(PeerDialer dialler, long ticks) {
        dialler.due(ticks, Set.of()).forEach(target -> dialler.dialling(target, 1));
        dialler.ended(1, "nobody there", false, ticks);
    }

    /** The backoff after each of the given number of consecutive failures. */
    private static List<Long> pauses(PeerDialer dialler, int failures) {
        List<Long> pauses = new ArrayList<>();
        long ticks = 0;
        for (int i = 0; i < failures; i++) {
            fail(dialler, ticks);
            long from = ticks;
            while (due(dialler, ticks).isEmpty()) {
                ticks++;
            }
            pauses.add(ticks - from);
        }
        return pauses;
    }

    @Test
    void backoffDoublesUpToTheMaximum() {
        assertThat(pauses(dialler(0, "b:1"), 8))
                .containsExactly(100L, 200L, 400L, 800L, 1_600L, 3_200L, 5_000L, 5_000L);
    }

    @Test
    void jitterTakesUpToAHalf() {
        assertThat(pauses(dialler(0.999_999, "b:1"), 3)).containsExactly(51L, 101L, 201L);
    }

    @Test
    void backoffDoesNotOverflow() {
        PeerDialer dialler = dialler(0, Long.MAX_VALUE / 2, Long.MAX_VALUE / 2, "b:1");
        for (int i = 0; i < 40; i++) {
            fail(dialler, 0);
            assertThat(due(dialler, 1_000_000)).isEmpty();
            dialler.due(Long.MAX_VALUE, Set.of()).forEach(target -> dialler.dialling(target, 1));
            dialler.ended(1, "nobody there", false, 0);
        }
    }

    @Test
    void addressIsDialledAtOnceAndNotTwice() {
        PeerDialer dialler = dialler(0, "b:1");
        assertThat(due(dialler, 0)).containsExactly("b:1");
        dialler.due(0, Set.of()).forEach(target -> dialler.dialling(target, 1));
        assertThat(due(dialler, 100_000)).isEmpty();
    }

    @Test
    void peerThatIsConnectedIsNotDialled() {
        PeerDialer dialler = dialler(0, "b:1");
        dialler.due(0, Set.of()).forEach(target -> dialler.dialling(target, 1));
        dialler.identified(1, B);
        dialler.ended(1, "broken", false, 0);
        assertThat(due(dialler, 100_000, B)).isEmpty();
        assertThat(due(dialler, 100_000)).containsExactly("b:1");
    }

    @Test
    void successfulLinkResetsTheBackoff() {
        PeerDialer dialler = dialler(0, "b:1");
        pauses(dialler, 5);
        dialler.due(100_000, Set.of()).forEach(target -> dialler.dialling(target, 2));
        dialler.succeeded(2);
        dialler.ended(2, "broken", false, 100_000);
        assertThat(due(dialler, 100_099)).isEmpty();
        assertThat(due(dialler, 100_100)).containsExactly("b:1");
    }

    @Test
    void ownAddressIsNeverDialledAgain() {
        PeerDialer dialler = dialler(0, "a:1");
        dialler.due(0, Set.of()).forEach(target -> dialler.dialling(target, 1));
        dialler.markSelf(1);
        dialler.ended(1, "self", false, 0);
        assertThat(due(dialler, 100_000)).isEmpty();
    }

    @Test
    void obsoleteMemberAddressesAreDropped() {
        PeerDialer dialler = dialler(0, "b:1");
        for (int i = 0; i < 1_000; i++) {
            dialler.setMemberAddresses(Set.of("c:" + i));
        }
        assertThat(dialler.targets()).extracting(target -> target.address).containsExactly("b:1", "c:999");
    }

    @Test
    void obsoleteAddressIsDroppedAfterItsDialEnds() {
        PeerDialer dialler = dialler(0);
        dialler.setMemberAddresses(Set.of("c:1"));
        dialler.due(0, Set.of()).forEach(target -> dialler.dialling(target, 1));
        dialler.setMemberAddresses(Set.of());
        assertThat(dialler.targets()).hasSize(1);
        dialler.ended(1, "nobody there", false, 0);
        dialler.setMemberAddresses(Set.of());
        assertThat(dialler.targets()).isEmpty();
    }

    @Test
    void resetMakesAllAddressesDue() {
        PeerDialer dialler = dialler(0, "b:1");
        pauses(dialler, 5);
        fail(dialler, 100_000);
        assertThat(due(dialler, 100_001)).isEmpty();
        dialler.resetBackoff();
        assertThat(due(dialler, 100_001)).containsExactly("b:1");
    }
}

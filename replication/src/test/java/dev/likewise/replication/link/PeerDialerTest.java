package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.wire.Build;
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

    private static PeerDialer dialer(double jitter, String... peers) {
        return dialer(jitter, MIN_MILLIS, MAX_MILLIS, peers);
    }

    private static PeerDialer dialer(double jitter, long minMillis, long maxMillis, String... peers) {
        GossipSettings settings = new GossipSettings(
                Build.current("test"),
                "likes",
                new ShardPlacement(1, 1),
                new TreeMap<>(),
                List.of(peers),
                1_000,
                5_000,
                minMillis,
                maxMillis);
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

    private static List<String> due(PeerDialer dialer, long ticks, ReplicaId... connected) {
        return dialer.due(ticks, Set.of(connected)).stream()
                .map(target -> target.address)
                .toList();
    }

    private static void fail(PeerDialer dialer, long ticks) {
        dialer.due(ticks, Set.of()).forEach(target -> dialer.dialing(target, 1));
        dialer.ended(1, "nobody there", false, ticks);
    }

    /** The backoff after each of the given number of consecutive failures. */
    private static List<Long> pauses(PeerDialer dialer, int failures) {
        List<Long> pauses = new ArrayList<>();
        long ticks = 0;
        for (int i = 0; i < failures; i++) {
            fail(dialer, ticks);
            long from = ticks;
            while (due(dialer, ticks).isEmpty()) {
                ticks++;
            }
            pauses.add(ticks - from);
        }
        return pauses;
    }

    @Test
    void backoffDoublesUpToTheMaximum() {
        assertThat(pauses(dialer(0, "b:1"), 8)).containsExactly(100L, 200L, 400L, 800L, 1_600L, 3_200L, 5_000L, 5_000L);
    }

    @Test
    void jitterTakesUpToAHalf() {
        assertThat(pauses(dialer(0.999_999, "b:1"), 3)).containsExactly(51L, 101L, 201L);
    }

    @Test
    void backoffDoesNotOverflow() {
        PeerDialer dialer = dialer(0, Long.MAX_VALUE / 2, Long.MAX_VALUE / 2, "b:1");
        for (int i = 0; i < 40; i++) {
            fail(dialer, 0);
            assertThat(due(dialer, 1_000_000)).isEmpty();
            dialer.due(Long.MAX_VALUE, Set.of()).forEach(target -> dialer.dialing(target, 1));
            dialer.ended(1, "nobody there", false, 0);
        }
    }

    @Test
    void addressIsDialedAtOnceAndNotTwice() {
        PeerDialer dialer = dialer(0, "b:1");
        assertThat(due(dialer, 0)).containsExactly("b:1");
        dialer.due(0, Set.of()).forEach(target -> dialer.dialing(target, 1));
        assertThat(due(dialer, 100_000)).isEmpty();
    }

    @Test
    void peerThatIsConnectedIsNotDialed() {
        PeerDialer dialer = dialer(0, "b:1");
        dialer.due(0, Set.of()).forEach(target -> dialer.dialing(target, 1));
        dialer.identified(1, B);
        dialer.ended(1, "broken", false, 0);
        assertThat(due(dialer, 100_000, B)).isEmpty();
        assertThat(due(dialer, 100_000)).containsExactly("b:1");
    }

    @Test
    void successfulLinkResetsTheBackoff() {
        PeerDialer dialer = dialer(0, "b:1");
        pauses(dialer, 5);
        dialer.due(100_000, Set.of()).forEach(target -> dialer.dialing(target, 2));
        dialer.succeeded(2);
        dialer.ended(2, "broken", false, 100_000);
        assertThat(due(dialer, 100_099)).isEmpty();
        assertThat(due(dialer, 100_100)).containsExactly("b:1");
    }

    @Test
    void ownAddressIsNeverDialedAgain() {
        PeerDialer dialer = dialer(0, "a:1");
        dialer.due(0, Set.of()).forEach(target -> dialer.dialing(target, 1));
        dialer.markSelf(1);
        dialer.ended(1, "self", false, 0);
        assertThat(due(dialer, 100_000)).isEmpty();
    }

    @Test
    void obsoleteMemberAddressesAreDropped() {
        PeerDialer dialer = dialer(0, "b:1");
        for (int i = 0; i < 1_000; i++) {
            dialer.setMemberAddresses(Set.of("c:" + i));
        }
        assertThat(dialer.targets()).extracting(target -> target.address).containsExactly("b:1", "c:999");
    }

    @Test
    void obsoleteAddressIsDroppedAfterItsDialEnds() {
        PeerDialer dialer = dialer(0);
        dialer.setMemberAddresses(Set.of("c:1"));
        dialer.due(0, Set.of()).forEach(target -> dialer.dialing(target, 1));
        dialer.setMemberAddresses(Set.of());
        assertThat(dialer.targets()).hasSize(1);
        dialer.ended(1, "nobody there", false, 0);
        dialer.setMemberAddresses(Set.of());
        assertThat(dialer.targets()).isEmpty();
    }

    @Test
    void resetMakesAllAddressesDue() {
        PeerDialer dialer = dialer(0, "b:1");
        pauses(dialer, 5);
        fail(dialer, 100_000);
        assertThat(due(dialer, 100_001)).isEmpty();
        dialer.resetBackoff();
        assertThat(due(dialer, 100_001)).containsExactly("b:1");
    }
}

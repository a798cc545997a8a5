package dev.likewise.node.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.common.AddressBlock;
import dev.likewise.node.budget.Budget.Lease;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BudgetTest {
    private static final Client ANN = client("203.0.113.1");
    private static final Client BOB = client("203.0.113.2");

    private final Budget budget = new Budget(Resource.BODY_BYTES, 10_000, 25);

    private static Client client(String address) {
        return Client.of(AddressBlock.address(address));
    }

    private Lease takeAll(Client client) {
        Lease lease = budget.lease(client);
        while (lease.grow(1).isEmpty()) {
            assertThat(budget.used()).isLessThanOrEqualTo(10_000);
        }
        return lease;
    }

    @Test
    void oneAddressGetsHalfAndItsNeighborIsStillServed() {
        takeAll(ANN);

        assertThat(budget.used()).isEqualTo(5_000);
        assertThat(budget.lease(ANN).grow(1)).contains(new Rejection(Resource.BODY_BYTES, Rejection.Cause.SHARE));
        assertThat(budget.lease(BOB).grow(1_000)).isEmpty();
        assertThat(budget.usage())
                .isEqualTo(new Usage(
                        Resource.BODY_BYTES,
                        6_000,
                        10_000,
                        0,
                        2,
                        Optional.of(new Rejection(Resource.BODY_BYTES, Rejection.Cause.SHARE))));
    }

    @Test
    void greedyNetworkLeavesAFifthForOthers() {
        IntStream.range(0, 256).forEach(host -> takeAll(client("198.51.100." + host)));

        assertThat(budget.used()).isBetween(8_000L, 8_016L);
        assertThat(budget.lease(ANN).grow(1_000)).map(Rejection::cause).contains(Rejection.Cause.SHARE);
        assertThat(budget.lease(ANN).grow(400)).isEmpty();
    }

    @Test
    void trustedClientsAreBoundOnlyByTheLimit() {
        Lease lease = takeAll(Client.TRUSTED);

        assertThat(budget.used()).isEqualTo(10_000);
        assertThat(budget.check(ANN, 1)).map(Rejection::cause).contains(Rejection.Cause.LIMIT);
        lease.release();
        lease.release();
        assertThat(budget.used()).isZero();
    }

    @Test
    void shrinkingSucceedsBeyondTheShareAndFreesIt() {
        Lease lease = takeAll(ANN);
        takeAll(Client.TRUSTED).resize(4_000);

        assertThat(lease.resize(100)).isEmpty();
        assertThat(budget.check(ANN, 1_000)).isEmpty();
    }

    @Test
    void rejectedTransferLeavesTheChargeWithItsOwner() {
        Lease lease = budget.lease(Client.TRUSTED);
        lease.grow(4_500);
        Lease other = budget.lease(ANN);
        other.grow(1_000);

        assertThat(lease.transferTo(ANN)).isPresent();
        assertThat(budget.used()).isEqualTo(5_500);
        other.release();
        assertThat(lease.transferTo(ANN)).isEmpty();
        assertThat(budget.check(ANN, 1_000)).isPresent();
    }

    @Test
    void budgetCanBeOverdrawnOnlyOnce() {
        assertThat(budget.lease(Client.TRUSTED).growIfNotExhausted(50_000)).isEmpty();
        assertThat(budget.lease(Client.TRUSTED).growIfNotExhausted(1)).isPresent();
    }

    @Test
    void ipv6ClientIsItsSlash64() {
        assertThat(client("2001:db8:1:2::1"))
                .isEqualTo(client("2001:db8:1:2:ffff::9"))
                .isNotEqualTo(client("2001:db8:1:3::1"))
                .hasToString("2001:db8:1:2::/64");
        assertThat(client("::ffff:203.0.113.1"))
                .isEqualTo(ANN)
                .isNotEqualTo(BOB)
                .hasToString("203.0.113.1");
        assertThat(client("0.0.0.0")).isNotEqualTo(client("::1")).isNotEqualTo(Client.TRUSTED);
    }
}

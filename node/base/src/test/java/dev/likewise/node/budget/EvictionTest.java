package dev.likewise.node.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Evictable.Activity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EvictionTest {
    private static final int LIMIT = 360;

    private final Budget budget = new Budget(Resource.CONNECTIONS, LIMIT, 25);
    private final List<Owner> evicted = new ArrayList<>();

    private final class Owner implements Evictable {
        private final Client client;
        private final Activity activity;
        private final Lease lease;

        Owner(Client client, Activity activity) {
            this.client = client;
            this.activity = activity;
            this.lease = budget.lease(client, this);
        }

        @Override
        public Activity activity() {
            return activity;
        }

        @Override
        public void evict() {
            evicted.add(this);
        }
    }

    private static Client address(int network, int host) {
        return new Client(4, network * 256L + host);
    }

    private Optional<Rejection> connect(Client client) {
        return new Owner(client, Activity.OPEN).lease.grow(1);
    }

    private void hold(Client client, int connections, Activity activity) {
        for (int i = 0; i < connections; i++) {
            assertThat(new Owner(client, activity).lease.grow(1)).isEmpty();
            evicted.forEach(owner -> owner.lease.release());
        }
    }

    @Test
    void newcomerDisplacesAnIdleConnectionOfTheLargestAddress() {
        hold(address(1, 1), 100, Activity.IDLE);
        hold(address(2, 1), 259, Activity.OPEN);
        hold(address(2, 1), 1, Activity.IDLE);
        assertThat(budget.check(address(3, 1), 1)).isEmpty();
        assertThat(evicted).isEmpty();

        hold(address(3, 1), 2, Activity.OPEN);

        assertThat(evicted).allMatch(owner -> owner.client.equals(address(2, 1)));
        assertThat(evicted).map(Owner::activity).containsExactly(Activity.IDLE, Activity.OPEN);
        assertThat(connect(address(2, 1))).map(Rejection::cause).contains(Rejection.Cause.SHARE);
        assertThat(budget.used()).isEqualTo(LIMIT);
    }

    @Test
    void networkOfManySmallAddressesGivesWayBeforeAnOffice() {
        hold(address(1, 1), 110, Activity.IDLE);
        for (int host = 0; host < 250; host++) {
            hold(address(2, host), 1, Activity.IDLE);
        }

        assertThat(connect(address(2, 255))).map(Rejection::cause).contains(Rejection.Cause.SHARE);
        hold(address(1, 1), 5, Activity.IDLE);
        hold(Client.TRUSTED, 5, Activity.IDLE);

        assertThat(evicted).hasSize(10).allMatch(owner -> owner.client.network().equals(address(2, 0)));
    }

    @Test
    void neighborOfGreedyAddressesGetsIn() {
        for (int host = 0; host < 36; host++) {
            hold(address(1, host), 10, Activity.IDLE);
        }

        hold(address(1, 200), 5, Activity.OPEN);

        assertThat(evicted).map(owner -> owner.client).hasSize(5).doesNotHaveDuplicates();
    }

    @Test
    void equalsDoNotDisplaceEachOther() {
        for (int network = 0; network < LIMIT; network++) {
            hold(address(network, 1), 1, Activity.IDLE);
        }

        assertThat(connect(address(LIMIT, 1))).map(Rejection::cause).contains(Rejection.Cause.LIMIT);
        assertThat(connect(address(0, 1))).map(Rejection::cause).contains(Rejection.Cause.LIMIT);
    }

    @Test
    void trustedClientsAndRunningRequestsAreNeverEvicted() {
        hold(Client.TRUSTED, 200, Activity.IDLE);
        hold(address(1, 1), 158, Activity.WORKING);
        hold(address(2, 1), 2, Activity.OPEN);

        hold(address(3, 1), 1, Activity.OPEN);

        assertThat(connect(address(4, 1))).isPresent();
        assertThat(evicted).map(owner -> owner.client).containsExactly(address(2, 1));
    }

    @Test
    void ownersThatAreSlowToReleaseCannotOverdrawTheBudgetWithoutBound() {
        hold(address(0, 1), LIMIT, Activity.IDLE);

        for (int network = 1; network < LIMIT; network++) {
            connect(address(network, 1));
        }

        assertThat(budget.used()).isEqualTo(LIMIT + LIMIT / 8 + 1);
        evicted.forEach(owner -> owner.lease.release());
        assertThat(budget.used()).isEqualTo(LIMIT);
        assertThat(evicted)
                .doesNotHaveDuplicates()
                .allMatch(owner -> owner.lease.grow(1).isPresent());
    }
}

package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.api.Reads.Watched;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubscriptionChangesTest {
    private static final Interest POST = new Interest(Watched.POST, "p");

    private final SubscriptionChanges changes = new SubscriptionChanges();

    private List<String> take(int max) {
        return changes.take(max).stream()
                .map(change -> (change.getSubscribed() ? "+" : "-") + change.getId())
                .toList();
    }

    @Test
    void subscriptionThatEndsBeforeItIsSentLeavesNothing() {
        changes.subscribe(POST);
        changes.unsubscribe(POST);

        assertThat(changes.isEmpty()).isTrue();
    }

    @Test
    void renewedSubscriptionIsSentAgainSoThatTheCellPushesTheCurrentValue() {
        changes.unsubscribe(POST);
        changes.subscribe(POST);

        assertThat(take(10)).containsExactly("+p");
    }

    @Test
    void cellLearnsOfTheEndOfARenewedSubscription() {
        changes.unsubscribe(POST);
        changes.subscribe(POST);
        changes.unsubscribe(POST);

        assertThat(take(10)).containsExactly("-p");
    }

    @Test
    void oldestChangesAreTakenFirst() {
        List.of("c", "a", "b").forEach(id -> changes.subscribe(new Interest(Watched.POST, id)));

        assertThat(take(2)).containsExactly("+c", "+a");
        assertThat(take(2)).containsExactly("+b");
    }
}

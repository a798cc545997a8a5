package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.CounterWrite;
import dev.likewise.replication.store.ShardState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PublishedCountsTest {
    private static final Subject POST = Subject.post("p1");
    private static final Subject OTHER = Subject.post("p2");

    private final PublishedCounts counts = new PublishedCounts(2);

    @Test
    void commitsAreHiddenUntilTheyArePublishedInOrder() {
        Commit first = withhold(0, POST, 1, 2);
        Commit second = withhold(0, POST, 2, 3);
        assertThat(shown(0, POST, 3)).isEqualTo(likes(1));

        publish(first);
        assertThat(shown(0, POST, 3)).isEqualTo(likes(2));

        publish(second);
        assertThat(shown(0, POST, 3)).isEqualTo(likes(3));
    }

    @Test
    void commitHidesOnlyItsOwnSubjectsInItsOwnShard() {
        withhold(0, OTHER, 7, 8);
        assertThat(shown(0, POST, 2)).isEqualTo(likes(2));

        withhold(0, POST, 2, 3);
        assertThat(shown(0, POST, 3)).isEqualTo(likes(2));
        assertThat(shown(1, POST, 5)).isEqualTo(likes(5));
    }

    @Test
    void otherStepsDoNotPublishACommit() {
        withhold(0, POST, 1, 2);

        publish(withhold(1, POST, 1, 2));
        publish(0, Optional.empty(), Map.of());

        assertThat(shown(0, POST, 2)).isEqualTo(likes(1));
    }

    @Test
    void commitThatIsWrittenDuringAReadIsHidden() {
        PnVector shown = counts.get(0, POST, () -> {
            withhold(0, POST, 1, 2);
            return likes(2);
        });

        assertThat(shown).isEqualTo(likes(1));
    }

    @Test
    void counterThatIsNotInMemoryIsUnknownUnlessACommitHasReplacedIt() {
        publish(0, Optional.empty(), Map.of(POST, likes(1)));
        assertThat(counts.get(0, POST, () -> null)).isNull();

        withhold(0, POST, 2, 3);
        assertThat(counts.get(0, POST, () -> null)).isEqualTo(likes(2));
    }

    @Test
    void earlyEntriesAreServedUntilRemoved() {
        publish(0, Optional.empty(), Map.of(POST, likes(2)));
        assertThat(shown(0, POST, 1)).isEqualTo(likes(2));
        assertThat(shown(0, POST, 3)).isEqualTo(likes(3));
        assertThat(shown(1, POST, 1)).as("in another shard").isEqualTo(likes(1));

        publish(0, Optional.empty(), Map.of(POST, PnVector.EMPTY));
        assertThat(shown(0, POST, 1)).isEqualTo(likes(1));
    }

    @Test
    void counterDoesNotRegressWhenDeltasReplaceEarlyEntriesDuringARead() {
        publish(0, Optional.empty(), Map.of(POST, likes(2)));

        PnVector shown = counts.get(0, POST, () -> {
            publish(0, Optional.of(withhold(0, POST, 1, 2)), Map.of(POST, PnVector.EMPTY));
            return likes(1);
        });

        assertThat(shown).isEqualTo(likes(2));
    }

    private PnVector shown(int shard, Subject subject, long stored) {
        return counts.get(shard, subject, () -> likes(stored));
    }

    private Commit withhold(int shard, Subject subject, long before, long after) {
        Map<Subject, CounterWrite> counters = Map.of(subject, new CounterWrite(likes(before), likes(after)));
        Commit commit = new Commit(shard, List.of(), counters, List.of(), ShardState.EMPTY);
        counts.withhold(commit);
        return commit;
    }

    private void publish(Commit commit) {
        publish(commit.shard(), Optional.of(commit), Map.of());
    }

    private void publish(int shard, Optional<Commit> commit, Map<Subject, PnVector> laneEntries) {
        ShardView view = new ShardView(
                shard,
                VersionVector.EMPTY,
                VersionVector.EMPTY,
                HybridTimestamp.ZERO,
                HybridTimestamp.ZERO,
                Map.of(),
                0);
        counts.publish(new StepOutcome(
                commit,
                List.of(),
                List.of(),
                List.of(),
                Map.of(),
                false,
                laneEntries,
                view,
                List.of(),
                StepOutcome.Counts.NONE,
                false));
    }

    private static PnVector likes(long n) {
        return PnVector.EMPTY.with(ReplicaId.parse("eu/eu-1/a"), new CounterEntry(n, 0));
    }
}

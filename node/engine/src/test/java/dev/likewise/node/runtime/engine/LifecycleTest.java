package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LifecycleTest {
    private final Lifecycle lifecycle = new Lifecycle();

    @Test
    void startupSkipsPhasesThatAreNotRequiredOrCompleteEarly() {
        lifecycle.require(Phase.JOINING, "joining");
        lifecycle.require(Phase.CATCHING_UP, "catching up");
        lifecycle.complete(Phase.CATCHING_UP);
        assertThat(lifecycle.status().phase()).isEqualTo(Phase.STARTING);

        lifecycle.complete(Phase.STARTING);
        assertThat(lifecycle.status().forReads()).contains("joining");

        lifecycle.complete(Phase.JOINING);
        assertThat(lifecycle.status().phase()).isEqualTo(Phase.SERVING);
        assertThat(lifecycle.status().forReads()).isEmpty();
        assertThatThrownBy(() -> lifecycle.require(Phase.JOINING, "again")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void mostSevereCauseIsReportedUntilAllAreRemoved() {
        lifecycle.require(Phase.JOINING, "joining");
        lifecycle.complete(Phase.STARTING);
        lifecycle.raise(Fault.STORE_FAILED, "no room");
        assertThat(lifecycle.status().forWrites()).contains("no room");
        lifecycle.clear(Fault.STORE_FAILED);
        assertThat(lifecycle.status().forWrites()).contains("joining");
        lifecycle.complete(Phase.JOINING);
        assertThat(lifecycle.status().forWrites()).isEmpty();
    }

    @Test
    void onlyAMissedCutoverStopsReadsAndItIsReportedAfterTheJoin() {
        lifecycle.require(Phase.JOINING, "joining");
        lifecycle.complete(Phase.STARTING);
        lifecycle.raise(Fault.MISSED_CUTOVER, "missed");
        assertThat(lifecycle.status().forWrites()).contains("joining");

        lifecycle.complete(Phase.JOINING);
        lifecycle.raise(Fault.DISK_FULL, "full");
        assertThat(lifecycle.status().forReads()).contains("missed");

        lifecycle.clear(Fault.MISSED_CUTOVER);
        assertThat(lifecycle.status().forReads()).isEmpty();
    }

    @Test
    void leavingNodeIsNotReadyButAcceptsWritesUntilItDrains() {
        lifecycle.complete(Phase.STARTING);

        assertThat(lifecycle.shutDownTo(Phase.LEAVING)).isTrue();
        assertThat(lifecycle.status().reason()).contains("the node is shutting down");
        assertThat(lifecycle.status().forWrites()).isEmpty();

        lifecycle.shutDownTo(Phase.DRAINING);
        assertThat(lifecycle.shutDownTo(Phase.LEAVING)).isFalse();
        assertThat(lifecycle.status().forWrites()).contains("the node is shutting down");
    }

    @Test
    void shutdownNeitherCompletesTheJoinNorIsUndoneByIt() {
        lifecycle.require(Phase.JOINING, "joining");
        lifecycle.complete(Phase.STARTING);
        lifecycle.shutDownTo(Phase.LEAVING);
        assertThat(lifecycle.lacksData()).isTrue();
        assertThat(lifecycle.status().forWrites()).contains("joining");

        lifecycle.complete(Phase.JOINING);
        assertThat(lifecycle.status().phase()).isEqualTo(Phase.LEAVING);
    }

    @Test
    void actionRunsOnceWhetherItsPhaseCompletesBeforeOrAfter() {
        List<String> ran = new ArrayList<>();
        lifecycle.require(Phase.JOINING, "joining");
        lifecycle.after(Phase.JOINING, () -> ran.add("early"));
        assertThat(ran).isEmpty();

        lifecycle.complete(Phase.JOINING);
        lifecycle.complete(Phase.JOINING);
        lifecycle.after(Phase.JOINING, () -> ran.add("late"));
        assertThat(ran).containsExactly("early", "late");
    }

    @Test
    void onlyOperatorsSeePathsInARejection() {
        String message = "us/n1 cannot write to /srv/us/db (/srv/us/db/1.wal: Input/output error)";
        lifecycle.raise(Fault.STORE_FAILED, message);

        assertThat(lifecycle.status().forWrites())
                .contains("us/n1 cannot write to [path] ([path]: Input/output error)");
        assertThat(lifecycle.status().reason()).contains(message);
    }
}

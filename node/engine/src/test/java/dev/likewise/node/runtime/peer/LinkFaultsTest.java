package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.Faults.LinkFault.Direction;
import dev.likewise.node.api.Faults.LinkFault.State;
import dev.likewise.node.runtime.peer.LinkFaults.Directory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LinkFaultsTest {
    private final AtomicLong ticks = new AtomicLong();
    private final AtomicInteger changes = new AtomicInteger();
    private final Directory directory =
            new Directory(ReplicaId.parse("eu/eu-1/a"), members("eu/eu-1/a", "eu/eu-2/b", "us/us-1/c", "us/us-2/d"));
    private final LinkFaults faults = new LinkFaults(directory, ticks::get, changes::incrementAndGet);

    private static MemberTable members(String... replicas) {
        MemberTable table = MemberTable.EMPTY;
        for (String replica : replicas) {
            table = table.with(ReplicaId.parse(replica), ClusterMember.UNKNOWN);
        }
        return table;
    }

    @Test
    void aPeerIsNamedByReplicaNodeOrRegion() {
        assertThat(directory.resolve("us/us-1/c")).containsExactly("us/us-1");
        assertThat(directory.resolve("us/us-1")).containsExactly("us/us-1");
        assertThat(directory.resolve("us-2")).containsExactly("us/us-2");
        assertThat(directory.resolve("eu")).as("the other node of that region").containsExactly("eu/eu-2");
    }

    @Test
    void unknownOrAmbiguousNameIsRejectedWithTheCandidates() {
        Directory twins = new Directory(ReplicaId.parse("eu/eu-1/a"), members("ap/n1/b", "us/n1/c"));
        assertThatThrownBy(() -> twins.resolve("n1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("'n1' matches several peers of eu/eu-1: specify one of ap/n1, us/n1");
        assertThatThrownBy(() -> faults.put("ap", LinkFault.PARTITION))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("'ap' is not a peer of eu/eu-1: its peers are eu/eu-2, us/us-1, us/us-2");
        assertThatThrownBy(() -> faults.heal("eu-1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("'eu-1': that is this node itself; its peers are eu/eu-2, us/us-1, us/us-2");
        assertThatThrownBy(() -> new Directory(ReplicaId.parse("eu/eu-1/a"), MemberTable.EMPTY).resolve("eu"))
                .hasMessage("'eu': that is this node itself; it has no known peers yet");
        assertThat(changes).hasValue(0);
    }

    @Test
    void retiredNodeIsRemovedUnlessItHasANewIncarnation() {
        directory.members(members("us/us-1/c", "us/us-2/e")
                .with(ReplicaId.parse("us/us-1/c"), ClusterMember.UNKNOWN.asRetired())
                .with(ReplicaId.parse("us/us-2/d"), ClusterMember.UNKNOWN.asRetired()));

        assertThat(directory.resolve("us")).containsExactly("us/us-2");
    }

    @Test
    void eachDirectionHasItsOwnFaultAndTheLastOneWins() {
        LinkFault slowOut = new LinkFault(Direction.OUT, State.OPEN, 50, 0, 0, 0, 0);
        faults.put("us-1", LinkFault.PARTITION);
        assertThat(faults.active()).containsOnlyKeys("us/us-1");
        assertThat(faults.active().get("us/us-1")).containsExactly(LinkFault.PARTITION);

        faults.put("us-1", slowOut);

        assertThat(faults.active().get("us/us-1"))
                .containsExactly(new LinkFault(Direction.IN, State.PARTITIONED, 0, 0, 0, 0, 0), slowOut);
        assertThat(faults.of("us/us-1").isPartitioned()).isTrue();
    }

    @Test
    void anOpenFaultHealsItsDirection() {
        faults.put("us-1", LinkFault.PARTITION);
        faults.put("us-1", new LinkFault(Direction.IN, State.OPEN, 0, 0, 0, 0, 0));
        assertThat(faults.active().get("us/us-1"))
                .containsExactly(new LinkFault(Direction.OUT, State.PARTITIONED, 0, 0, 0, 0, 0));

        faults.put("us-1", new LinkFault(Direction.OUT, State.OPEN, 0, 0, 0, 0, 0));

        assertThat(faults.active()).isEmpty();
    }

    @Test
    void eachDirectionHealsAtItsOwnTime() {
        faults.put("us-1", new LinkFault(Direction.IN, State.PARTITIONED, 0, 0, 0, 0, 100));
        faults.put("us-1", new LinkFault(Direction.OUT, State.PARTITIONED, 0, 0, 0, 0, 200));
        int before = changes.get();

        ticks.set(99);
        faults.expire();
        assertThat(changes).hasValue(before);
        ticks.set(100);
        faults.expire();
        assertThat(faults.of("us/us-1").in().partitioned()).isFalse();
        assertThat(faults.of("us/us-1").out().partitioned()).isTrue();
        ticks.set(200);
        faults.expire();
        assertThat(faults.active()).isEmpty();
        assertThat(changes).hasValue(before + 2);
    }

    @Test
    void aRegionMeansAllItsNodes() {
        faults.put("us", LinkFault.PARTITION);
        assertThat(faults.active()).containsOnlyKeys("us/us-1", "us/us-2");
        faults.heal("us-1");
        assertThat(faults.active()).containsOnlyKeys("us/us-2");
        faults.heal("us");
        assertThat(faults.active()).isEmpty();
    }
}

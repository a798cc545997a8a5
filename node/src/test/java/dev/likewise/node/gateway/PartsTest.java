package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.proto.SubjectPart;
import dev.likewise.replication.wire.CellFrames;
import org.junit.jupiter.api.Test;

class PartsTest {
    private static long keep(Parts parts, CellLink link, long number, long count) {
        PnVector columns = PnVector.of(ReplicaId.parse("us/a/1"), PnCounter.ofNet(count));
        SubjectPart part = SubjectPart.newBuilder()
                .setSubject(CellFrames.name(Subject.post("p")))
                .setColumns(CellFrames.bytes(Canonical.PN_VECTOR, columns))
                .setNumber(number)
                .build();
        return parts.keep(UserRange.ALL, link, part, () -> false).columns().count();
    }

    @Test
    void aReplyThatWasOvertakenDoesNotHideANewerPart() throws Exception {
        try (Cells cells = new Cells(GatewayConfig.of("us"), 1, new Supervisor())) {
            Parts parts = new Parts(cells, 1_000);
            CellLink link = new CellLink("http://127.0.0.1:1", 1_000, cells);
            CellLink other = new CellLink("http://127.0.0.1:2", 1_000, cells);

            assertThat(keep(parts, link, 8, 5)).isEqualTo(5);
            assertThat(keep(parts, link, 7, 6)).isEqualTo(5);
            assertThat(keep(parts, link, 9, 4)).as("a count can fall").isEqualTo(4);
            assertThat(keep(parts, other, 1, 3))
                    .as("each link has its own numbers")
                    .isEqualTo(3);
        }
    }
}

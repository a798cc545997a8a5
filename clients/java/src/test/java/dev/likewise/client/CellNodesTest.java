package dev.likewise.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CellNodesTest {
    @Test
    void discoveryCallsOnlyUrlsThatMayReceiveTheToken() {
        String seed = "https://a.invalid:7080";
        CellMap map = CellMap.even(
                Map.of(
                        "a", List.of(seed),
                        "b", List.of("http://b.invalid:7080", "https://127.0.0.1:7080", "https://b.invalid:7080")),
                cell -> ClusterId.foundedBy(ReplicaId.of("us", "us-1", cell)));
        Admin.Cells cells = new Admin.Cells("a", map.cells().get(0).range(), false, map.version(), map.entries(), "");
        List<URI> called = new ArrayList<>();

        try (AdminClient given = AdminClient.builder(seed).build()) {
            NodeResponse<Admin.Cells> response =
                    new NodeResponse<>(given.url(), "us", "us-1", Optional.empty(), Json.parse(new byte[0]), cells);
            assertThatThrownBy(() -> CellNodes.discover(given, response, url -> {
                        called.add(url);
                        throw new UnavailableException("down", null, null);
                    }))
                    .hasMessageContaining("http://b.invalid:7080: not called");
        }

        assertThat(called).containsExactly(URI.create("https://b.invalid:7080"));
    }
}

package dev.likewise.node.feature.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Ids;
import org.junit.jupiter.api.Test;

class DumpLineTest {
    @Test
    void repeatedFieldIsRejected() {
        String line = "{\"post\":\"a\",\"user\":\"ann\",\"date_us\":1700000000000000}\n";

        assertThat(DumpLine.decode(Ids.utf8(line + line))).hasSize(2);
        assertThatThrownBy(() -> DumpLine.decode(Ids.utf8(line + line.replace("{", "{\"post\":\"b\","))))
                .hasMessageContainingAll("line 2", "a field is repeated");
    }
}

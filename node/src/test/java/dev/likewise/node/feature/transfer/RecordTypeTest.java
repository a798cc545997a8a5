package dev.likewise.node.feature.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.File;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RecordTypeTest {
    @Test
    void openApiDocumentListsEveryRecordType() throws IOException {
        JsonNode schemas =
                new YAMLMapper().readTree(new File("../docs/openapi.yaml")).at("/components/schemas");

        assertThat(schemas.findPath("record_type").path("enum"))
                .map(JsonNode::asText)
                .containsExactlyInAnyOrderElementsOf(RecordType.labels());
    }
}

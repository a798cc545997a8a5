package dev.likewise.node.feature.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.crdt.Relation;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RecordTypeTest {
    @Test
    void openApiDocumentListsEveryRecordType() throws IOException {
        JsonNode schemas = new YAMLMapper()
                .readTree(Repository.ROOT.resolve("docs/openapi.yaml").toFile())
                .at("/components/schemas");

        String pattern = schemas.at("/DumpLine/properties/record_type/pattern").asText();

        assertThat(pattern.replace(Relation.NAME.pattern(), "NAME")
                        .replaceAll("[()^$]", "")
                        .split("\\|"))
                .containsExactlyInAnyOrderElementsOf(RecordType.labels());
    }
}

package dev.likewise.node.contract.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The checks of {@code openapi.yaml} that need no server. */
class ApiDocumentTest {
    @Test
    void documentIsValid() {
        assertThat(new DocumentRules(ApiDocument.fromSource()).violations()).isEmpty();
    }
}

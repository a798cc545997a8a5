package dev.likewise.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

class DisplayFormTest {
    @ParameterizedTest
    @CsvFileSource(resources = "/display-forms.csv", delimiter = '|')
    void formatsCountsForDisplay(long count, String form, boolean approximate) {
        assertThat(Responses.display(count)).isEqualTo(form);
        assertThat(Responses.isApproximate(count)).isEqualTo(approximate);
    }
}

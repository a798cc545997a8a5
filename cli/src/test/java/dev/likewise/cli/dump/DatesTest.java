package dev.likewise.cli.dump;

import static dev.likewise.cli.dump.DumpReading.BERLIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2017-07-14T02:40:00Z",
                "2017-07-14T02:40Z",
                "2017-07-14 04:40:00",
                "2017-07-14 4:40",
                "2017-07-14 04:40:00+02",
                "2017-07-14 02:40:00 UTC",
                "2017-07-14 08:10:00+05:30",
                "2017-07-13 21:40:00 -0500",
                "2017-07-14T02:40:00.000000999Z",
                "1500000000",
                "1500000000000",
                "1500000000000000",
                "1500000000000000000",
                "1.5e+12"
            })
    void allFormsOfADateMeanTheSameMicrosecond(String date) {
        assertThat(Dates.parse(date, BERLIN)).isEqualTo(1_500_000_000_000_000L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "20170714",
                "201707140240",
                "20170714024000",
                "20170714024000000",
                "1",
                "-1500000000",
                "0000-00-00 00:00:00",
                "2017-02-30",
                "1e999999",
                "2017-07-14T02"
            })
    void invalidDatesAreRejected(String date) {
        assertThatThrownBy(() -> Dates.parse(date, BERLIN)).hasMessageContaining("expected: like 2024");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "45321",
                "45321.5",
                "45321,5",
                "1.70667E+12",
                "########",
                "30:00.0",
                "01/02/2024",
                "31.01.24 09:30"
            })
    void datesThatASpreadsheetHasDamagedAreRejected(String date) {
        assertThatThrownBy(() -> Dates.parse(date, BERLIN))
                .isInstanceOfSatisfying(
                        Rejection.class, e -> assertThat(e.remedy()).contains("spreadsheet"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0001-01-01", "9999-12-31"})
    void distantDaysDoNotOverflow(String day) {
        assertThat(Dates.text(Dates.parse(day, ZoneOffset.UTC))).isEqualTo(day + "T00:00:00.000000Z");
    }
}

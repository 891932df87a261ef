package dev.natsbroker.spring.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.LogCapture;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ListenedSubjectsTest {
    @RegisterExtension
    final LogCapture log = new LogCapture();

    @Test
    void shouldWarnOfTheWildcardOfOtherBrokers() {
        assertThat(ListenedSubjects.parse(List.of("orders.#", "payments.>"))).hasSize(2);

        assertThat(log.lines())
                .filteredOn(line -> line.contains("ordinary character"))
                .singleElement()
                .asString()
                .contains("'orders.#'");
    }
}

package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChartAlertsTest {

    @Test
    void shouldPageOnlyForProblems() {
        assertThat(ChartAlerts.rules())
                .filteredOn(ChartAlerts.Rule::pages)
                .isNotEmpty()
                .allMatch(rule -> rule.severities().equals("problem"));
    }
}

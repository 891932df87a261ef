package dev.natsbroker.spring.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.outbox.table.RelayLease;
import dev.natsbroker.spring.outbox.table.Tables;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("full")
class H2OutboxTest extends OutboxContract {
    @Override
    String url() {
        return "jdbc:h2:mem:outbox;LOCK_TIMEOUT=60000;DB_CLOSE_DELAY=-1";
    }

    @ParameterizedTest
    @ValueSource(strings = {"DATABASE_TO_UPPER=FALSE", "MODE=PostgreSQL;DATABASE_TO_LOWER=TRUE", "MODE=MySQL"})
    void shouldFindAndPollItsTablesInAnyMode(String mode) {
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;" + mode;
        Tables tables = new Tables(new DriverManagerDataSource(url), new TableNames("Shop", "My_").lookup());

        tables.create();
        tables.require();

        Poller poller = new Poller(tables, new RelayLease(tables, NEVER, () -> 0), NEVER, () -> 0);
        assertThat(poller.poll(List.of()).due()).isEmpty();
        assertThat(tables.warnOfOtherTables()).isEmpty();
    }
}

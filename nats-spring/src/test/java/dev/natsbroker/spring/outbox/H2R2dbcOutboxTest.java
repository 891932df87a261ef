package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.observation.SendObservations;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.r2dbc.connection.lookup.AbstractRoutingConnectionFactory;
import org.springframework.transaction.annotation.Propagation;
import reactor.core.publisher.Mono;

@Tag("full")
class H2R2dbcOutboxTest extends R2dbcOutboxContract {
    @Override
    String url() {
        return "jdbc:h2:mem:reactive;DB_CLOSE_DELAY=-1";
    }

    @Override
    String r2dbcUrl() {
        return "r2dbc:h2:mem:///reactive";
    }

    private static ConnectionFactory otherDatabaseWithTables() {
        DataSource other = new DriverManagerDataSource("jdbc:h2:mem:reactive-other;DB_CLOSE_DELAY=-1");
        new OutboxDatabase(other, new JdbcTransactionManager(other)).createTables();
        return ConnectionFactories.get("r2dbc:h2:mem:///reactive-other");
    }

    @Test
    void shouldRefuseAFactoryOfAnotherDatabase() {
        connect(1, true);

        assertThatThrownBy(() -> publisherOn(otherDatabaseWithTables(), SendObservations.NONE))
                .hasMessageContaining("does not see a row that the relay has written");
        assertThatThrownBy(() -> publisherOn(ConnectionFactories.get("r2dbc:h2:mem:///empty"), SendObservations.NONE))
                .hasMessageContaining("the same database and schema");
    }

    @Test
    void shouldRefuseARouteToAnotherDatabase() throws Exception {
        connect(1, true);
        AbstractRoutingConnectionFactory routing = new AbstractRoutingConnectionFactory() {
            @Override
            protected Mono<Object> determineCurrentLookupKey() {
                return Mono.deferContextual(context -> Mono.justOrEmpty(context.getOrEmpty("tenant")));
            }
        };
        routing.setTargetConnectionFactories(Map.of("other", otherDatabaseWithTables()));
        routing.setDefaultTargetConnectionFactory(factory);
        routing.initialize();
        events = publisherOn(routing, SendObservations.NONE);
        Mono<Void> work = in(routing, Propagation.REQUIRED, events.publish("out.a", "routed"));

        work.block(LIMIT);
        assertThatThrownBy(() -> work.contextWrite(context -> context.put("tenant", "other"))
                        .block(LIMIT))
                .hasMessageContaining("no relay reads");
        operator.update("DELETE FROM nats_inbox");
        work.block(LIMIT);

        assertThat(sent()).containsExactly("routed", "routed");
    }
}

package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.Connection;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import liquibase.integration.spring.SpringLiquibase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

@Tag("full")
class OutboxTableNamesTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    enum Route {
        FLYWAY,
        LIQUIBASE,
        INITIALIZE_SCHEMA
    }

    private final String stream = "S" + UUID.randomUUID();
    private final DataSource dataSource = new DriverManagerDataSource("jdbc:h2:mem:" + stream + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate jdbc = new JdbcTemplate(dataSource);
    private int published;

    private ApplicationContextRunner application(Route route, String... properties) {
        ApplicationContextRunner runner = NATS.contextRunner(NatsOutboxAutoConfiguration.class)
                .withBean(DataSource.class, () -> dataSource)
                .withBean(PlatformTransactionManager.class, () -> new JdbcTransactionManager(dataSource))
                .withPropertyValues(
                        "nats.outbox.enabled=true",
                        "nats.outbox.initialize-schema=" + (route == Route.INITIALIZE_SCHEMA ? "always" : "never"),
                        "nats.jetstream.streams." + stream + ".subjects=" + stream)
                .withPropertyValues(properties);
        return switch (route) {
            case FLYWAY ->
                runner.withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
                        .withPropertyValues("spring.flyway.locations=classpath:dev/natsbroker/spring/outbox/{vendor}");
            case LIQUIBASE ->
                runner.withBean("liquibase", SpringLiquibase.class, this::liquibase)
                        .withInitializer(context -> context.addBeanFactoryPostProcessor(
                                beans -> beans.getBeanDefinition("natsOutbox").setDependsOn("liquibase")));
            case INITIALIZE_SCHEMA -> runner;
        };
    }

    private SpringLiquibase liquibase() {
        SpringLiquibase liquibase = new SpringLiquibase();
        liquibase.setDataSource(dataSource);
        liquibase.setChangeLog("classpath:outbox/changelog.yaml");
        liquibase.setAnalyticsEnabled(false);
        return liquibase;
    }

    private void assertPublishes(ApplicationContextRunner application) {
        application.run(context -> {
            context.getBean(TransactionalPublisher.class).publish(stream, "1");
            published++;
            await().until(() -> published
                    == context.getBean(Connection.class)
                            .jetStreamManagement()
                            .getStreamInfo(stream)
                            .getStreamState()
                            .getMsgCount());
        });
    }

    private List<String> outboxes() {
        return jdbc.queryForList(
                "SELECT table_schema || '.' || table_name FROM information_schema.tables WHERE table_name LIKE '%OUTBOX'",
                String.class);
    }

    @ParameterizedTest
    @EnumSource
    void shouldCreateTheTablesWithSchemaAndPrefixAndAgainWhenTheyChange(Route route) {
        assertPublishes(application(route, "nats.outbox.schema=my-shop", "nats.outbox.table-prefix=a_"));
        assertThat(outboxes()).containsExactly("MY-SHOP.A_OUTBOX");

        assertPublishes(application(route, "nats.outbox.schema=my-shop", "nats.outbox.table-prefix=b_"));
        assertPublishes(application(route));
        assertPublishes(application(route, "nats.outbox.table-prefix=c_"));
        assertThat(outboxes())
                .containsExactlyInAnyOrder(
                        "MY-SHOP.A_OUTBOX", "MY-SHOP.B_OUTBOX", "PUBLIC.NATS_OUTBOX", "PUBLIC.C_OUTBOX");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FLYWAY            | spring.flyway.default-schema=shop                     | nats_ | shop.NATS_OUTBOX
            FLYWAY            | spring.flyway.schemas=shop,other                      | a_    | shop.A_OUTBOX
            LIQUIBASE         | spring.liquibase.default-schema=shop                  | a_    | SHOP.A_OUTBOX
            INITIALIZE_SCHEMA | spring.jpa.properties.hibernate.default_schema=shop   | nats_ | SHOP.NATS_OUTBOX
            INITIALIZE_SCHEMA | spring.jpa.properties.hibernate.default_schema=`SHOP` | nats_ | SHOP.NATS_OUTBOX
            """)
    void shouldTakeTheSchemaOfAnotherTool(Route route, String setting, String prefix, String outbox) {
        assertPublishes(application(route, setting, "nats.outbox.table-prefix=" + prefix));

        assertThat(outboxes()).containsExactly(outbox);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepUsingTheTablesInTheDefaultSchema(Route route) {
        // given
        assertPublishes(application(Route.INITIALIZE_SCHEMA));
        jdbc.update(
                "INSERT INTO nats_outbox (key_hash, ordering_key, subject, headers, payload, bytes, created_at)"
                        + " VALUES (1, 'key', ?, '', X'', 0, CURRENT_TIMESTAMP)",
                stream);
        published++;

        // then
        assertPublishes(application(route, "spring.flyway.default-schema=shop"));
    }

    @Test
    void shouldRefuseNamesThatAreNoIdentifiers() {
        application(Route.INITIALIZE_SCHEMA, "nats.outbox.schema=a.b")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("schema is 'a.b', but must"));
        application(Route.INITIALIZE_SCHEMA, "nats.outbox.table-prefix=a-")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("prefix is 'a-', but must"));
    }
}

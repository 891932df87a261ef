package dev.natsbroker.autoconfigure.endpoint;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration;
import dev.natsbroker.autoconfigure.health.NatsOutboxHealthAutoConfiguration;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.OutboxTenants;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementContextAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.http.codec.autoconfigure.CodecsAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.webflux.autoconfigure.HttpHandlerAutoConfiguration;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.web.reactive.server.WebTestClient;

/** An application with the tenants {@code main}, which is its default, and {@code acme}. */
@Tag("full")
class NatsOutboxEndpointTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final ReactiveWebApplicationContextRunner contextRunner = new ReactiveWebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    JacksonAutoConfiguration.class,
                    CodecsAutoConfiguration.class,
                    WebFluxAutoConfiguration.class,
                    HttpHandlerAutoConfiguration.class,
                    EndpointAutoConfiguration.class,
                    WebEndpointAutoConfiguration.class,
                    ManagementContextAutoConfiguration.class,
                    NatsAutoConfiguration.class,
                    NatsOutboxAutoConfiguration.class,
                    NatsOutboxHealthAutoConfiguration.class,
                    NatsOutboxEndpointAutoConfiguration.class))
            .withUserConfiguration(Tenants.class)
            .withPropertyValues(ClientFixture.properties(NATS.broker()))
            .withPropertyValues("nats.outbox.enabled=true");

    @Test
    void shouldListRetryAndDiscardTheParkedRowsOfEachTenant() {
        contextRunner
                .withPropertyValues("management.endpoints.web.exposure.include=natsoutbox")
                .run(context -> {
                    // given: both rows have the id 1
                    JetStreamManagement streams =
                            context.getBean(Connection.class).jetStreamManagement();
                    StreamConfiguration.Builder stream =
                            StreamConfiguration.builder().name("OUT").subjects("out.*");
                    streams.addStream(stream.maximumMessageSize(500).build());
                    JdbcOutbox outbox = context.getBean(JdbcOutbox.class);
                    HealthIndicator health = context.getBean("natsOutboxHealthIndicator", HealthIndicator.class);
                    publishAs("main", context);
                    publishAs("acme", context);
                    await().until(() -> outbox.backlog().parked().count() == 2);
                    assertThat(health.health().getDetails().toString()).contains("Row 1 of 'acme' to 'out.acme'");
                    WebTestClient client = WebTestClient.bindToApplicationContext(context)
                            .configureClient()
                            .baseUrl("/actuator/natsoutbox")
                            .build();
                    assertThat(get(client, "")).contains("\"default\":", "\"acme\":", "out.main", "out.acme", "10054");
                    assertThat(get(client, "?limit=0")).contains("\"count\":1").doesNotContain("out.acme");

                    // when
                    streams.updateStream(stream.maximumMessageSize(-1).build());
                    post(client, "/default/1", "discard").expectStatus().isNoContent();
                    post(client, "/acme/1", "drop").expectStatus().isBadRequest();
                    post(client, "/acme/2", "retry").expectStatus().isBadRequest();
                    post(client, "/nobody/1", "retry").expectStatus().isBadRequest();
                    post(client, "/acme/1", "retry").expectStatus().isNoContent();

                    // then
                    await().until(() -> outbox.backlog().waiting().count() == 0);
                    assertThat(streams.getStreamInfo("OUT").getStreamState().getMsgCount())
                            .isOne();
                    assertThat(streams.getMessage("OUT", 1).getSubject()).isEqualTo("out.acme");
                    assertThat(health.health().getStatus()).isEqualTo(Status.UP);
                });
    }

    @Test
    void shouldStayAwayUnlessExposed() {
        contextRunner.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(NatsOutboxEndpoint.class));
    }

    private static void publishAs(String tenant, ApplicationContext context) {
        TENANT.set(tenant);
        try {
            context.getBean(TransactionalPublisher.class).publish("out." + tenant, "x".repeat(1000));
        } finally {
            TENANT.remove();
        }
    }

    private static @Nullable String get(WebTestClient client, String query) {
        return client.get()
                .uri(query)
                .exchange()
                .expectStatus()
                .isOk()
                .expectBody(String.class)
                .returnResult()
                .getResponseBody();
    }

    private static WebTestClient.ResponseSpec post(WebTestClient client, String row, String action) {
        return client.post()
                .uri(row)
                .contentType(MediaType.APPLICATION_JSON)
                .bodyValue(Map.of("action", action))
                .exchange();
    }

    @Configuration(proxyBeanMethods = false)
    static class Tenants {
        @Bean
        AbstractRoutingDataSource dataSource() {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected @Nullable Object determineCurrentLookupKey() {
                    return TENANT.get();
                }
            };
            DataSource main = inMemory();
            router.setTargetDataSources(Map.of("main", main, "acme", inMemory()));
            router.setDefaultTargetDataSource(main);
            return router;
        }

        private static DataSource inMemory() {
            return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        OutboxTenants tenants(AbstractRoutingDataSource router) {
            return router::getResolvedDataSources;
        }
    }
}

package dev.natsbroker.autoconfigure.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.avro.BucketSchemaRegistry;
import java.time.Duration;
import org.apache.avro.SchemaBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementContextAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.codec.autoconfigure.CodecsAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.webflux.autoconfigure.HttpHandlerAutoConfiguration;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.test.web.reactive.server.WebTestClient;

@Tag("full")
class NatsSchemasEndpointTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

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
                    NatsSchemasEndpointAutoConfiguration.class))
            .withPropertyValues(ClientFixture.properties(NATS.broker()))
            .withPropertyValues("management.endpoints.web.exposure.include=natsschemas");

    @Test
    void shouldListAndRetireAVersion() {
        contextRunner.withPropertyValues("nats.avro.schema-bucket=schemas").run(context -> {
            BucketSchemaRegistry registry = context.getBean(BucketSchemaRegistry.class);
            registry.register(SchemaBuilder.record("shop.Order").fields().endRecord());
            String id = registry.versions().values().iterator().next().get(0).id();
            WebTestClient client = WebTestClient.bindToApplicationContext(context)
                    .configureClient()
                    .baseUrl("/actuator/natsschemas")
                    .responseTimeout(Duration.ofMinutes(1))
                    .build();

            client.delete().uri("/shop.Other/" + id).exchange().expectStatus().isBadRequest();
            client.delete().uri("/shop.Order/" + id).exchange().expectStatus().isNoContent();

            assertThat(client.get()
                            .exchange()
                            .expectBody(String.class)
                            .returnResult()
                            .getResponseBody())
                    .contains("\"shop.Order\":", id, "\"retired\":true");
        });
    }

    @Test
    void shouldNeedABucket() {
        contextRunner.run(context -> assertThat(context).doesNotHaveBean(NatsSchemasEndpoint.class));
    }
}

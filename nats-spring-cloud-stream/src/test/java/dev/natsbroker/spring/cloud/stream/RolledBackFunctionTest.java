package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.avro.BucketSchemaRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.test.EmbeddedNats;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.specific.SpecificRecordBase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;

/** A function whose Avro class cannot read a registered version gets no messages, which it would give up. */
@EmbeddedNats
@DirtiesContext
@ContextConfiguration(initializers = Wait.Timeouts.class)
@SpringBootTest(
        properties = {
            "nats.avro.schema-bucket=schemas",
            "nats.jetstream.streams.STOCK.subjects=stock",
            "spring.cloud.function.definition=count",
            "spring.cloud.stream.binding-retry-interval=1",
            "spring.cloud.stream.bindings.count-in-0.destination=stock",
            "spring.cloud.stream.bindings.count-in-0.group=count"
        })
@Tag("full")
class RolledBackFunctionTest {
    private static final Queue<Object> COUNTS = new ConcurrentLinkedQueue<>();

    public static final class Stock extends SpecificRecordBase {
        private static final long serialVersionUID = 1L;
        public static final Schema SCHEMA$ = schemaWith("int");

        private int count;

        @Override
        public Schema getSchema() {
            return SCHEMA$;
        }

        @Override
        public Object get(int field) {
            return count;
        }

        @Override
        public void put(int field, Object value) {
            count = (Integer) value;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Consumer<Message<Stock>> count(BucketSchemaRegistry registry) {
            registry.register(schemaWith("long"));
            return stock -> COUNTS.add(stock.getPayload().get(0));
        }
    }

    private static Schema schemaWith(String count) {
        return SchemaBuilder.record("Stock")
                .namespace(RolledBackFunctionTest.class.getName() + "$")
                .fields()
                .name("count")
                .type(count)
                .noDefault()
                .endRecord();
    }

    @Test
    void shouldBindOnceTheVersionIsRetired(
            @Autowired BucketSchemaRegistry registry,
            @Autowired JetStreamOperations jetStream,
            @Autowired @Qualifier("bindersHealthContributor") CompositeHealthContributor binders) {
        HealthIndicator binder = (HealthIndicator) binders.iterator().next().contributor();
        assertThat(binder.health()).asString().contains("DOWN", "count-in-0", "'Stock.count' is written as long");

        registry.versions()
                .forEach((record, versions) ->
                        registry.retire(record, versions.get(0).id()));
        jetStream.publish("stock", new Stock());

        await().untilAsserted(() -> assertThat(COUNTS).containsExactly(0));
        assertThat(binder.health()).asString().doesNotContain("Stock.count");
    }
}

package dev.natsbroker.autoconfigure;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.avro.BucketSchemaRegistry;
import dev.natsbroker.spring.avro.SchemaVersion;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.release.RecordedStore;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.PublishAck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/**
 * An application with partitioned streams and a schema bucket. As a program, it writes the store for {@link ReleasedApplicationTest} to the file that the
 * argument names. Of each customer's orders, the first is then handled and the second waits. Beside it stand the applications of
 * {@link ReleasedDeploymentsTest}.
 */
final class RecordedApplication implements AutoCloseable {
    static final List<String> CUSTOMERS = List.of("ann", "bob", "cy", "dora", "emil", "fay", "gus", "hal");
    static final int PARTITIONS = 3;

    static class Billing {
        final Queue<String> orders = new ConcurrentLinkedQueue<>();

        @JetStreamListener(
                stream = "ORDERS",
                consumer = "billing",
                subjects = "orders.{customer}",
                orderBy = "customer")
        void bill(String order) {
            orders.add(order);
        }
    }

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    RecordedApplication(RecordedStore store, Class<?>... beans) {
        TestPropertyValues.of(store.properties())
                .and(
                        "nats.jetstream.streams.ORDERS.subjects=orders.{customer}",
                        "nats.jetstream.streams.ORDERS.partitions=" + PARTITIONS,
                        "nats.jetstream.streams.ORDERS.partition-by=customer",
                        "nats.jetstream.streams.VISITS.subjects=visits",
                        "nats.jetstream.streams.VISITS.partitions=" + PARTITIONS,
                        "nats.jetstream.streams.STOCK.subjects=stock",
                        "nats.avro.schema-bucket=schemas")
                .applyTo(context);
        Stream.of(beans).forEach(context::register);
        context.register(NatsAutoConfiguration.class);
        context.refresh();
    }

    public static void main(String[] arguments) throws IOException {
        try (RecordedStore store = RecordedStore.empty()) {
            try (RecordedApplication application = new RecordedApplication(store, Billing.class)) {
                CUSTOMERS.forEach(customer -> application.order(customer, 1));
                application.awaitBilled();
            }
            try (RecordedApplication application = new RecordedApplication(store)) {
                CUSTOMERS.forEach(customer -> application.order(customer, 2));
                CUSTOMERS.forEach(application::visit);
                application.sendStock("{'name':'count','type':'int','default':7}");
                application.sendStock("{'name':'shelf','type':'string','default':'top'}");
                application.retireAVersion();
            }
            new RecordedDeployments(store).write();
            new RecordedPartitionChanges(store).write();
            assertThat(new RecordedDeployments(store).storedKeys())
                    .as("a new key of the starter needs a case that stores it")
                    .containsExactlyInAnyOrderElementsOf(RecordedDeployments.declaredKeys());
            store.stopAndSave(Path.of(arguments[0]));
        }
    }

    PublishAck order(String customer, int number) {
        return jetStream().publish("orders." + customer, customer + ' ' + number);
    }

    PublishAck visit(String customer) {
        return jetStream().to("visits").key(customer).payload(customer).publish();
    }

    /** Sends a version of a record that has only this field, with its default. */
    void sendStock(String field) {
        jetStream().publish("stock", new GenericRecordBuilder(schemaOf("shop.Stock", field)).build());
    }

    private static Schema schemaOf(String record, String field) {
        String json = "{'type':'record','name':'" + record + "','fields':[" + field + "]}";
        return new Schema.Parser().parse(json.replace('\'', '"'));
    }

    /** Of the two versions of {@code shop.Price}, the first is then retired. */
    private void retireAVersion() {
        schemas().register(schemaOf("shop.Price", "{'name':'cents','type':'int','default':0}"));
        schemas().register(schemaOf("shop.Price", "{'name':'currency','type':'string','default':''}"));
        schemas().retire("shop.Price", versionsOfPrice().get(0).id());
    }

    List<SchemaVersion> versionsOfPrice() {
        return schemas().versions().getOrDefault("shop.Price", List.of());
    }

    private BucketSchemaRegistry schemas() {
        return context.getBean(BucketSchemaRegistry.class);
    }

    GenericRecord readStock(long sequence) {
        return context.getBean(PayloadConverters.class).read(stored("STOCK", sequence), null, GenericRecord.class);
    }

    byte[] stored(String stream, long sequence) {
        return jetStream()
                .execute(nats ->
                        nats.jetStreamManagement().getMessage(stream, sequence).getData());
    }

    /** Waits until all orders are acknowledged, and returns those that this instance has handled. */
    List<String> awaitBilled() {
        await().ignoreExceptions().until(() -> IntStream.range(0, PARTITIONS).allMatch(this::isBilled));
        return List.copyOf(context.getBean(Billing.class).orders);
    }

    private boolean isBilled(int partition) {
        ConsumerInfo info = jetStream()
                .execute(nats -> nats.jetStreamManagement().getConsumerInfo("ORDERS-" + partition, "billing"));
        return info.getNumPending() == 0 && info.getNumAckPending() == 0;
    }

    private JetStreamOperations jetStream() {
        return context.getBean(JetStreamOperations.class);
    }

    @Override
    public void close() {
        context.close();
    }
}

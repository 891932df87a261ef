package dev.natsbroker.samples.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.KeyValue;
import io.nats.client.ObjectStore;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.Mirror;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Map;

/** Creates the shop's streams, consumers and buckets. */
final class Assets {
    private static final int MAX_ATTEMPTS = 60;

    private Assets() {}

    /** Tries again while the new cluster elects its leaders. */
    static void create(Connection nats) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                createStreams(nats.jetStreamManagement());
                createConsumers(nats.jetStreamManagement());
                createKeys(nats);
                createObjects(nats);
                return;
            } catch (IOException | JetStreamApiException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                Thread.sleep(500);
            }
        }
    }

    private static void createStreams(JetStreamManagement jetStream) throws IOException, JetStreamApiException {
        jetStream.addStream(stream("ORDERS", "Orders by region")
                .subjects("orders.>")
                .replicas(3)
                .build());
        jetStream.addStream(stream("DEAD_LETTERS", "What consumers gave up on")
                .subjects("dead.>")
                .replicas(3)
                .build());
        jetStream.addStream(stream("PAYMENTS", "Payments to collect")
                .subjects("payments.*")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .metadata(Map.of("broker.dead_letter", "dead.{stream}.{consumer}"))
                .replicas(3)
                .build());
        jetStream.addStream(stream("ORDERS_BACKUP", "A copy of all orders")
                .mirror(Mirror.builder().name("ORDERS").build())
                .build());
        jetStream.addStream(stream("ORDERS_EU", "European orders, for the tax report")
                .sources(Source.builder()
                        .name("ORDERS")
                        .filterSubject("orders.eu.>")
                        .build())
                .build());
    }

    private static StreamConfiguration.Builder stream(String name, String description) {
        return StreamConfiguration.builder().name(name).description(description).maxAge(Duration.ofDays(1));
    }

    private static void createConsumers(JetStreamManagement jetStream) throws IOException, JetStreamApiException {
        jetStream.addOrUpdateConsumer("ORDERS", consumer("shipping").build());
        jetStream.addOrUpdateConsumer("ORDERS", consumer("analytics").build());
        jetStream.addOrUpdateConsumer(
                "ORDERS", consumer("invoicing").maxAckPending(5).build());
        jetStream.addOrUpdateConsumer(
                "PAYMENTS", consumer("billing").maxDeliver(3).build());
    }

    private static ConsumerConfiguration.Builder consumer(String name) {
        return ConsumerConfiguration.builder().durable(name);
    }

    private static void createKeys(Connection nats) throws IOException, JetStreamApiException {
        nats.keyValueManagement()
                .create(KeyValueConfiguration.builder("stock")
                        .maxHistoryPerKey(10)
                        .build());
        nats.keyValueManagement()
                .create(KeyValueConfiguration.builder("settings")
                        .maxHistoryPerKey(10)
                        .replicas(3)
                        .build());
        KeyValue settings = nats.keyValue("settings");
        settings.put("checkout.currency", "EUR");
        settings.put("shipping.rates", "{\"standard\":3.9,\"express\":9.9}");
        settings.put("shipping.rates", "{\"standard\":4.5,\"express\":9.9}");
    }

    private static void createObjects(Connection nats)
            throws IOException, JetStreamApiException, NoSuchAlgorithmException {
        nats.objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("documents").build());
        ObjectStore documents = nats.objectStore("documents");
        documents.put("terms.txt", "Returns are free within 30 days.\n".getBytes(UTF_8));
        documents.put(
                "sales.csv", "kettle,1,39.00\nteapot,2,24.50\n".repeat(10_000).getBytes(UTF_8));
    }
}

package dev.natsbroker.broker.jetstream.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import java.util.List;
import java.util.Random;
import tools.jackson.databind.JsonNode;

/** Plays a seeded random history on nats-server. Durations are a century, so that nothing expires in a kept store. */
final class History {
    static final long CENTURY_NANOS = 3_153_600_000_000_000_000L;

    private static final List<String> CONSUMERS = List.of("ORDERS.all", "ORDERS.some", "JOBS.worker", "EVENTS.reader");

    private final Random random;
    private final int replicas;
    private final AccountClient.Login login;

    History(long seed, int replicas) {
        this(seed, replicas, AccountClient::of);
    }

    History(long seed, int replicas, AccountClient.Login login) {
        this.login = login;
        this.random = new Random(seed);
        this.replicas = replicas;
    }

    /** A low {@code max_bytes} gives a stream small blocks. */
    void create(int port) throws Exception {
        try (AccountClient a = login.at(port, "a");
                AccountClient b = login.at(port, "b")) {
            stream(a, "ORDERS", "'subjects':['orders.*'],'max_bytes':120000,'duplicate_window':" + CENTURY_NANOS);
            stream(a, "JOBS", "'subjects':['jobs'],'retention':'workqueue'");
            stream(a, "EVENTS", "'subjects':['events.*'],'retention':'interest'");
            stream(a, "LOG", "'subjects':['log'],'max_bytes':100000,'max_msgs':30,'compression':'s2'");
            stream(a, "EMPTY", "'subjects':['empty']");
            consumer(a, "ORDERS.all", "'filter_subject':'orders.*'");
            consumer(a, "ORDERS.some", "'filter_subject':'orders.1','num_replicas':1");
            consumer(a, "JOBS.worker", "'filter_subject':'jobs'");
            consumer(a, "EVENTS.reader", "'filter_subject':'events.0'");
            b.connection()
                    .keyValueManagement()
                    .create(KeyValueConfiguration.builder()
                            .name("settings")
                            .maxHistoryPerKey(2)
                            .replicas(replicas)
                            .build());
            b.connection()
                    .objectStoreManagement()
                    .create(ObjectStoreConfiguration.builder("files")
                            .replicas(replicas)
                            .build());
            b.connection()
                    .objectStore("files")
                    .put("report", "page ".repeat(200).getBytes(UTF_8));
        }
    }

    void stream(AccountClient client, String name, String fields) {
        client.api("STREAM.CREATE." + name, "{'name':'%s','num_replicas':%d,%s}".formatted(name, replicas, fields));
    }

    static void consumer(AccountClient client, String name, String fields) {
        String[] parts = name.split("\\.");
        client.api(
                "CONSUMER.DURABLE.CREATE." + name,
                "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit','ack_wait':%d,%s}}"
                        .formatted(parts[0], parts[1], CENTURY_NANOS, fields));
    }

    void play(int port, int steps) throws Exception {
        try (AccountClient a = login.at(port, "a");
                AccountClient b = login.at(port, "b")) {
            KeyValue bucket = b.connection().keyValue("settings");
            for (int step = 0; step < steps; step++) {
                switch (random.nextInt(14)) {
                    case 0, 1, 2 ->
                        a.publish("orders." + random.nextInt(3), text(900), "Nats-Msg-Id", "id" + random.nextLong());
                    case 3 -> a.publish("jobs", text(20));
                    case 4 -> a.publish("events." + random.nextInt(2), text(20));
                    case 5, 6 -> a.publish("log", text(3_000));
                    case 7, 8 -> bucket.put("key" + random.nextInt(5), text(20));
                    case 9 -> remove(a, bucket);
                    default -> consume(a, CONSUMERS.get(random.nextInt(CONSUMERS.size())));
                }
            }
            awaitRemovals(a, "JOBS", "worker");
            awaitRemovals(a, "EVENTS", "reader");
        }
    }

    private String text(int lengthMax) {
        return Character.toString('a' + random.nextInt(26)).repeat(random.nextInt(lengthMax));
    }

    /** Removes no delivered order: the versions of nats-server differ in when a consumer notices that. */
    private void remove(AccountClient client, KeyValue bucket) throws Exception {
        switch (random.nextInt(5)) {
            case 0 -> bucket.purge("key" + random.nextInt(5));
            case 1 -> client.api("STREAM.PURGE.LOG", "{'keep':" + (20 + random.nextInt(10)) + "}");
            case 2 -> {
                client.publish("empty", "");
                client.api("STREAM.PURGE.EMPTY", "");
            }
            default -> {
                long sequence =
                        client.publish("orders.0", text(100)).path("seq").asLong();
                client.api(
                        "STREAM.MSG.DELETE.ORDERS",
                        "{'seq':%d,'no_erase':%s}".formatted(sequence, random.nextBoolean()));
            }
        }
    }

    private void consume(AccountClient client, String consumer) throws Exception {
        int choice = random.nextInt(6);
        // One that cannot be deleted by then, so that the pull does not depend on a count.
        client.publish(
                consumer.startsWith("ORDERS") ? "orders.1" : consumer.startsWith("JOBS") ? "jobs" : "events.0",
                text(20));
        Message message = client.pull(consumer);
        if (choice == 0) {
            client.connection().request(message.getReplyTo(), "-NAK".getBytes(UTF_8), Await.LIMIT);
            client.pull(consumer);
        } else if (choice > 1) {
            message.ackSync(Await.LIMIT);
        }
    }

    private static void awaitRemovals(AccountClient client, String stream, String consumer) {
        Await.until("acknowledged messages leave " + stream, () -> {
            JsonNode info = client.api("CONSUMER.INFO." + stream + '.' + consumer, "");
            return client.state(stream, "messages")
                    == info.path("num_pending").asLong()
                            + info.path("num_ack_pending").asLong();
        });
    }
}

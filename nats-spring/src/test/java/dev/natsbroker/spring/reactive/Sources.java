package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.object.ObjectStoreTemplate;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import reactor.core.publisher.Flux;

/** Each kind of flux that the templates return, as one that emits the numbers from 0. The data is written on another connection. */
final class Sources implements AutoCloseable {

    /** The size of the buffers of a download. */
    private static final int BUFFER_BYTES = 16 * 1024;

    private static final int PARTITIONS = 4;

    enum Kind {
        CONSUME,
        CONSUME_PARTITIONS,
        SUBSCRIBE,
        WATCH,
        DOWNLOAD,
        KEYS,
        HISTORY,
        OBJECTS;

        /** Whether a further subscription continues where the last one has ended. The other kinds begin again. */
        boolean isQueue() {
            return this == CONSUME || this == CONSUME_PARTITIONS;
        }
    }

    final DefaultNatsConnectionFactory connections;
    final ReactiveJetStreamTemplate jetStream;
    private final Connection other;
    private final ReactiveNatsTemplate core;
    private final ReactiveKeyValueTemplate buckets;
    private final ReactiveObjectStoreTemplate stores;
    private final AtomicInteger names = new AtomicInteger();

    Sources(BrokerFixture nats) {
        PayloadConverters converters = new PayloadConverters();
        this.other = nats.connect();
        this.connections = new DefaultNatsConnectionFactory("sources", nats::options, BrokerFixture.SETTINGS);
        this.jetStream = new ReactiveJetStreamTemplate(connections, converters);
        this.core = new ReactiveNatsTemplate(new NatsTemplate(connections, converters), connections, converters);
        this.buckets = new ReactiveKeyValueTemplate(new KeyValueTemplate(connections, converters));
        this.stores = new ReactiveObjectStoreTemplate(new ObjectStoreTemplate(connections));
    }

    /** Stores {@code count} numbers under a new name. A queue, a subscription and a watch do not end after them. */
    Flux<Integer> of(Kind kind, int count) {
        String name = "S" + names.incrementAndGet();
        return call(() -> switch (kind) {
            case CONSUME, CONSUME_PARTITIONS -> {
                Jobs jobs = jobs(kind == Kind.CONSUME_PARTITIONS);
                for (int i = 0; i < count; i++) {
                    jobs.publish(i);
                }
                yield jobs.acknowledged();
            }
            case SUBSCRIBE -> subscription(count);
            case WATCH -> bucket(name, count, true).watch(List.of(">")).map(entry -> numberIn(entry.value()));
            case KEYS ->
                bucket(name, count, true).keys().index((number, key) -> number.intValue()); // they have no order
            case HISTORY -> bucket(name, count, false).history("0").map(entry -> numberIn(entry.value()));
            case DOWNLOAD -> download(name, count);
            case OBJECTS -> objects(name, count);
        });
    }

    private static int numberIn(@Nullable String text) {
        return Integer.parseInt(Objects.requireNonNull(text));
    }

    private Flux<Integer> subscription(int count) {
        return Flux.defer(() -> {
                    String subject = "numbers." + names.incrementAndGet();
                    return Flux.<String>from(subscriber -> {
                        core.subscribe(subject, String.class).subscribe(subscriber);
                        Flux.range(0, count)
                                .concatMap(number -> core.publish(subject, number.toString()))
                                .subscribe();
                    });
                })
                .map(Sources::numberIn);
    }

    /** A source that fails, because what it reads does not exist. */
    Flux<Integer> missing(Kind kind) {
        Flux<?> source = switch (kind) {
            case CONSUME, CONSUME_PARTITIONS -> jetStream.consume("MISSING", "worker", String.class);
            case SUBSCRIBE -> core.subscribe("no subject", String.class);
            case WATCH -> buckets.bucket("missing", String.class).watch(List.of(">"));
            case KEYS -> buckets.bucket("missing", String.class).keys();
            case HISTORY -> buckets.bucket("missing", String.class).history("0");
            case DOWNLOAD -> stores.bucket("missing").get("file");
            case OBJECTS -> stores.bucket("missing").list();
        };
        return source.cast(Integer.class);
    }

    private ReactiveKeyValueBucket<String> bucket(String name, int count, boolean hasKeyForEach) throws Exception {
        other.keyValueManagement()
                .create(KeyValueConfiguration.builder(name)
                        .storageType(StorageType.Memory)
                        .maxHistoryPerKey(64)
                        .build());
        var bucket = other.keyValue(name);
        for (int i = 0; i < count; i++) {
            bucket.put(hasKeyForEach ? "" + i : "0", "" + i);
        }
        return buckets.bucket(name, String.class);
    }

    ReactiveObjectBucket store(String name) {
        call(() -> other.objectStoreManagement()
                .create(ObjectStoreConfiguration.builder(name)
                        .storageType(StorageType.Memory)
                        .build()));
        return stores.bucket(name);
    }

    private Flux<Integer> download(String name, int count) throws Exception {
        ReactiveObjectBucket store = store(name);
        byte[] content = new byte[count * BUFFER_BYTES];
        for (int i = 0; i < count; i++) {
            Arrays.fill(content, i * BUFFER_BYTES, (i + 1) * BUFFER_BYTES, (byte) i);
        }
        other.objectStore(name).put("file", content);
        return store.get("file").map(Sources::numberOf);
    }

    private static int numberOf(DataBuffer buffer) {
        try {
            return buffer.read();
        } finally {
            DataBufferUtils.release(buffer);
        }
    }

    private Flux<Integer> objects(String name, int count) throws Exception {
        ReactiveObjectBucket store = store(name);
        var writer = other.objectStore(name);
        for (int i = 0; i < count; i++) {
            writer.put("" + i, new byte[1]);
        }
        return store.list().map(info -> numberIn(info.getObjectName()));
    }

    /** An empty stream, whose consumer allows five deliveries, and has no redelivery by time. */
    Jobs jobs(boolean isPartitioned) {
        return jobs(isPartitioned, Duration.ofHours(1));
    }

    Jobs jobs(boolean isPartitioned, Duration ackWait) {
        String name = "S" + names.incrementAndGet();
        Partitioning partitioning = new Partitioning(name, PARTITIONS, "id", List.of(name + ".{id}"));
        StreamConfiguration whole = StreamConfiguration.builder()
                .name(name)
                .subjects(name + ".*")
                .storageType(StorageType.Memory)
                .build();
        ConsumerConfiguration consumer = ConsumerConfiguration.builder()
                .durable("worker")
                .maxDeliver(5)
                .ackWait(ackWait)
                .build();
        for (int i = 0; i < (isPartitioned ? PARTITIONS : 1); i++) {
            StreamConfiguration stream = isPartitioned ? partitioning.configure(partitioning.declare(whole), i) : whole;
            call(() -> other.jetStreamManagement().addStream(stream));
            call(() -> other.jetStreamManagement().addOrUpdateConsumer(stream.getName(), consumer));
        }
        return new Jobs(partitioning, isPartitioned);
    }

    final class Jobs {

        private final Partitioning stream;
        private final boolean isPartitioned;

        private Jobs(Partitioning stream, boolean isPartitioned) {
            this.stream = stream;
            this.isPartitioned = isPartitioned;
        }

        String stream() {
            return stream.stream();
        }

        void publish(int number) {
            publish(number, ("" + number).getBytes(UTF_8));
        }

        void publish(int key, byte[] payload) {
            String prefix = isPartitioned ? stream.prefixOf(stream.partitionOf("" + key)) : "";
            call(() -> other.jetStream().publish(prefix + stream.stream() + "." + key, payload));
        }

        <T> Flux<ReactiveDelivery<T>> deliveries(Class<T> type) {
            return jetStream.consume(stream.stream(), "worker", type);
        }

        /** The confirmation takes a round trip, in which the window can fill. */
        Flux<Integer> acknowledged() {
            return deliveries(String.class).map(delivery -> {
                call(() -> {
                    delivery.message().ackSync(LIMIT);
                    return delivery;
                });
                return numberIn(delivery.value());
            });
        }

        /** Including redeliveries. */
        long delivered() {
            return (isPartitioned ? stream.streams() : List.of(stream.stream()))
                    .stream()
                            .mapToLong(name -> call(() ->
                                            other.jetStreamManagement().getConsumerInfo(name, "worker"))
                                    .getDelivered()
                                    .getConsumerSequence())
                            .sum();
        }
    }

    /** The consumers of buckets and object stores, which only readers create. */
    long temporaryConsumers() throws IOException, JetStreamApiException {
        JetStreamManagement management = other.jetStreamManagement();
        return management.getStreams().stream()
                .filter(stream -> stream.getConfiguration().getName().matches("(KV|OBJ)_.*"))
                .mapToLong(stream -> stream.getStreamState().getConsumerCount())
                .sum();
    }

    void deleteAll() throws IOException, JetStreamApiException {
        for (String stream : other.jetStreamManagement().getStreamNames()) {
            other.jetStreamManagement().deleteStream(stream);
        }
    }

    private static <T> T call(Callable<T> request) {
        try {
            return request.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        connections.destroy();
    }
}

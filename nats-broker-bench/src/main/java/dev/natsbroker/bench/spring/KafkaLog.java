package dev.natsbroker.bench.spring;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** A {@link Log} on a topic, with Kafka's own client and its defaults. Its arguments are those of {@link LogApp}. */
public class KafkaLog implements Log {
    static final String SERVERS = "bootstrap.servers";

    final String address;
    private final short replicas;
    private final int partitions;
    private final byte[][] keys = IntStream.range(0, KEYS)
            .mapToObj(i -> ("k" + i).getBytes(StandardCharsets.UTF_8))
            .toArray(byte[][]::new);
    final Admin admin;
    private final KafkaProducer<byte[], byte[]> batching;

    /** By default a lone record waits 5 ms for others. */
    private final KafkaProducer<byte[], byte[]> immediate;

    private int rewinds;

    KafkaLog(String address, short replicas, int partitions) {
        this.address = address;
        this.replicas = replicas;
        this.partitions = partitions;
        this.admin = Admin.create(Map.of(SERVERS, address));
        this.batching = producer(Map.of(SERVERS, address));
        this.immediate = producer(Map.of(SERVERS, address, "linger.ms", "0"));
    }

    public static void main(String[] arguments) throws Exception {
        new KafkaLog(arguments[0], Short.parseShort(arguments[1]), Integer.parseInt(arguments[2])).serve();
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public void create(String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, partitions, replicas)))
                .all()
                .get();
        Thread.sleep(1000); // the leader learns of the topic after the response
        batching.partitionsFor(name);
        immediate.partitionsFor(name);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the callback gets the outcome
    public void write(String name, int count, byte[] payload) throws Exception {
        AtomicReference<@Nullable Exception> firstFailure = new AtomicReference<>();
        for (int i = 0; i < count; i++) {
            batching.send(record(name, i, payload), (metadata, failure) -> {
                if (failure != null) {
                    firstFailure.compareAndSet(null, failure);
                }
            });
        }
        batching.flush();
        Exception failure = firstFailure.get();
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void writeAndWait(String name, int index, byte[] payload) throws Exception {
        immediate.send(record(name, index, payload)).get();
    }

    private ProducerRecord<byte[], byte[]> record(String name, int index, byte[] payload) {
        return partitions == 1
                ? new ProducerRecord<>(name, payload)
                : new ProducerRecord<>(name, keys[index % KEYS], payload);
    }

    @Override
    public void read(String name, int count) throws Exception {
        consume(name, "batches", count);
    }

    /** Kafka's consumer has no other way than {@link #read}: it commits a position, not each record. */
    @Override
    public void readEach(String name, int count) {
        consume(name, "each", count);
    }

    private void consume(String topic, String reader, int count) {
        Map<String, Object> settings =
                Map.of(SERVERS, address, "group.id", groupOf(topic + reader), "auto.offset.reset", "earliest");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(i -> new TopicPartition(topic, i))
                    .toList());
            consumer.assignment().forEach(consumer::position); // finds the coordinator and the leaders
            Log.beginTiming();
            int unread = count;
            while (unread > 0) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    unread -= record.value().length > 0 ? 1 : 0;
                }
            }
            Log.endTiming();
            consumer.commitSync();
        }
    }

    final String groupOf(String reader) {
        return reader + '-' + rewinds;
    }

    @Override
    public void rewind(String name) {
        rewinds++;
    }

    @Override
    public void delete(String name) throws Exception {
        admin.deleteTopics(List.of(name)).all().get();
    }
}

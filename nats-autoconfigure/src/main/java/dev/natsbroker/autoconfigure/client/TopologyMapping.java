package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.client.ClientLibrary;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.BrokerMetadata;
import dev.natsbroker.spring.topology.ConsumerDeclaration;
import dev.natsbroker.spring.topology.DefaultReplicas;
import dev.natsbroker.spring.topology.Topology;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.FeatureConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.PropertyMapper;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** Maps declared streams, buckets and consumers to configurations of the client library. */
final class TopologyMapping {
    private TopologyMapping() {}

    /**
     * The topology that properties and beans declare.
     *
     * @throws IllegalArgumentException if something is declared twice, or has a value out of range
     */
    static Topology topology(
            NatsProperties.JetStream properties,
            Stream<StreamConfiguration> streamBeans,
            Stream<FeatureConfiguration> bucketBeans,
            Stream<ConsumerDeclaration> consumerBeans) {
        List<StreamConfiguration> streams = new ArrayList<>(streamBeans.toList());
        List<ConsumerDeclaration> consumers = new ArrayList<>(consumerBeans.toList());
        for (Map.Entry<String, StreamProperties> stream :
                properties.getStreams().entrySet()) {
            String name = stream.getKey();
            streams.add(stream(name, stream.getValue()));
            stream.getValue()
                    .getConsumers()
                    .forEach((durable, consumer) ->
                            consumers.add(new ConsumerDeclaration(name, consumer(durable, consumer))));
        }
        for (Map.Entry<String, BucketProperties> bucket :
                properties.getKeyValueBuckets().entrySet()) {
            streams.add(backing(keyValueBucket(bucket.getKey(), bucket.getValue()), bucket.getValue()));
        }
        for (Map.Entry<String, BucketProperties> bucket :
                properties.getObjectStoreBuckets().entrySet()) {
            streams.add(backing(objectStoreBucket(bucket.getKey(), bucket.getValue()), bucket.getValue()));
        }
        return Topology.of(streams, bucketBeans.toList(), consumers);
    }

    /** The partitioned streams that properties declare. */
    static List<Partitioning> partitionedStreams(NatsProperties.JetStream properties) {
        return properties.getStreams().entrySet().stream()
                .filter(each -> each.getValue().getPartitions() != null)
                .map(each -> Objects.requireNonNull(Partitioning.declaredBy(stream(each.getKey(), each.getValue()))))
                .toList();
    }

    private static StreamConfiguration backing(FeatureConfiguration bucket, BucketProperties properties) {
        return properties.hasReplicas() ? bucket.getBackingConfig() : DefaultReplicas.of(bucket.getBackingConfig());
    }

    private static StreamConfiguration stream(String name, StreamProperties properties) {
        ClientLibrary.requireSupported();
        StreamConfiguration.Builder stream = StreamConfiguration.builder()
                .name(name)
                .subjects(properties.getSubjects().isEmpty() ? List.of(name) : properties.getSubjects())
                .retentionPolicy(properties.getRetention())
                .storageType(properties.getStorage())
                .discardPolicy(properties.getDiscard())
                .replicas(properties.getReplicas())
                .metadata(metadata(properties))
                .allowDirect(properties.isAllowDirect());
        PropertyMapper map = PropertyMapper.get();
        map.from(properties::getDescription).to(stream::description);
        map.from(properties::getMaxAge).to(stream::maxAge);
        map.from(properties::getMaxBytes).as(DataSize::toBytes).to(stream::maxBytes);
        map.from(properties::getMaxMessages).to(stream::maxMessages);
        map.from(properties::getMaxMessagesPerSubject).to(stream::maxMessagesPerSubject);
        map.from(properties::getMaxMessageSize)
                .as(DataSize::toBytes)
                .as(Math::toIntExact)
                .to(stream::maximumMessageSize);
        map.from(properties::getDuplicateWindow).to(stream::duplicateWindow);
        map.from(properties::isAllowMessageTtl).whenTrue().to(stream::allowMessageTtl);
        map.from(properties::isAllowMessageSchedules).whenTrue().to(stream::allowMessageSchedules);
        map.from(properties::isAllowAtomicPublish).whenTrue().to(stream::allowAtomicPublish);
        map.from(properties::isAllowBatched).whenTrue().to(stream::allowBatched);
        map.from(properties::isDenyDelete).to(stream::denyDelete);
        map.from(properties::isDenyPurge).to(stream::denyPurge);
        return partitioned(properties.hasReplicas() ? stream.build() : DefaultReplicas.of(stream.build()), properties);
    }

    private static StreamConfiguration partitioned(StreamConfiguration whole, StreamProperties properties) {
        String name = String.valueOf(whole.getName());
        Integer count = properties.getPartitions();
        String keyName = StringUtils.hasText(properties.getPartitionBy()) ? properties.getPartitionBy() : null;
        if (count == null && keyName != null) {
            throw new IllegalArgumentException(
                    "Stream '" + name + "' has partition-by, but no partitions; set nats.jetstream.streams." + name
                            + ".partitions, or remove partition-by");
        }
        return count == null ? whole : new Partitioning(name, count, keyName, whole.getSubjects()).declare(whole);
    }

    private static Map<String, String> metadata(StreamProperties properties) {
        Map<String, String> metadata = new TreeMap<>();
        PropertyMapper map = PropertyMapper.get();
        map.from(properties::getMaxMessagesPerSecond)
                .to(rate -> metadata.put(BrokerMetadata.MAX_MSGS_PER_SECOND.key(), rate.toString()));
        map.from(properties::getMaxBytesPerSecond)
                .as(DataSize::toBytes)
                .to(rate -> metadata.put(BrokerMetadata.MAX_BYTES_PER_SECOND.key(), rate.toString()));
        map.from(properties::getDeadLetterSubject)
                .to(subject -> metadata.put(BrokerMetadata.DEAD_LETTER.key(), subject));
        return metadata;
    }

    private static ConsumerConfiguration consumer(String durable, ConsumerProperties properties) {
        ConsumerConfiguration.Builder consumer = ConsumerConfiguration.builder()
                .durable(durable)
                .filterSubjects(properties.getFilterSubjects())
                .ackPolicy(properties.getAckPolicy())
                .deliverPolicy(properties.getDeliverPolicy());
        PropertyMapper map = PropertyMapper.get();
        map.from(properties::getDescription).to(consumer::description);
        map.from(properties::getAckWait).to(consumer::ackWait);
        map.from(properties::getMaxDeliver).to(value -> consumer.maxDeliver(value));
        map.from(properties::getMaxAckPending).to(value -> consumer.maxAckPending(value));
        if (!properties.getBackoff().isEmpty()) {
            consumer.backoff(properties.getBackoff().toArray(Duration[]::new));
        }
        return consumer.build();
    }

    private static KeyValueConfiguration keyValueBucket(String name, BucketProperties properties) {
        KeyValueConfiguration.Builder bucket = KeyValueConfiguration.builder()
                .name(name)
                .storageType(properties.getStorage())
                .replicas(properties.getReplicas())
                .maxHistoryPerKey(properties.getHistory())
                .compression(properties.isCompression());
        PropertyMapper map = PropertyMapper.get();
        map.from(properties::getDescription).to(bucket::description);
        map.from(properties::getTimeToLive).to(bucket::ttl);
        map.from(properties::getLimitMarker).to(bucket::limitMarker);
        map.from(properties::getMaxBytes).as(DataSize::toBytes).to(bucket::maxBucketSize);
        map.from(properties::getMaxValueSize)
                .as(DataSize::toBytes)
                .as(Math::toIntExact)
                .to(bucket::maximumValueSize);
        return bucket.build();
    }

    private static ObjectStoreConfiguration objectStoreBucket(String name, BucketProperties properties) {
        ObjectStoreConfiguration.Builder bucket = ObjectStoreConfiguration.builder(name)
                .storageType(properties.getStorage())
                .replicas(properties.getReplicas())
                .compression(properties.isCompression());
        PropertyMapper map = PropertyMapper.get();
        map.from(properties::getDescription).to(bucket::description);
        map.from(properties::getTimeToLive).to(bucket::ttl);
        map.from(properties::getMaxBytes).as(DataSize::toBytes).to(bucket::maxBucketSize);
        return bucket.build();
    }
}

package dev.natsbroker.bench.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A {@link KafkaLog} that is read by a share group, which tracks and retries single records as a JetStream consumer does. */
public final class KafkaShareLog extends KafkaLog {
    private KafkaShareLog(String address, short replicas, int partitions) {
        super(address, replicas, partitions);
    }

    public static void main(String[] arguments) throws Exception {
        KafkaShareLog log =
                new KafkaShareLog(arguments[0], Short.parseShort(arguments[1]), Integer.parseInt(arguments[2]));
        log.enableShareGroups();
        log.serve();
    }

    /** Kafka's tool that formats a store would have done so. */
    private void enableShareGroups() throws Exception {
        FeatureUpdate update = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE);
        admin.updateFeatures(Map.of("share.version", update), new UpdateFeaturesOptions())
                .all()
                .get();
    }

    private void startAtEarliest(String group) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        AlterConfigOp change =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    /** Each poll acknowledges the records of the one before. Joining a group takes seconds, so the timing begins with the first records. */
    @Override
    public void read(String name, int count) throws Exception {
        startAtEarliest(groupOf(name));
        Map<String, Object> settings = Map.of(SERVERS, address, "group.id", groupOf(name));
        try (KafkaShareConsumer<byte[], byte[]> consumer =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(name));
            for (int unread = count; unread > 0; ) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    if (unread == count) {
                        Log.beginTiming();
                    }
                    unread -= record.value().length > 0 ? 1 : 0;
                }
            }
            Log.endTiming();
            for (Optional<KafkaException> failure : consumer.commitSync().values()) {
                if (failure.isPresent()) {
                    throw failure.get();
                }
            }
        }
    }
}

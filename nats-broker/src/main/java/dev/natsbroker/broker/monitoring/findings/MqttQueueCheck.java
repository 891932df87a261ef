package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.consumer.ConsumerProgress;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Reports the MQTT sessions of a stream that have lately dropped messages: in one finding, because a whole fleet may be absent. */
record MqttQueueCheck(Inspection inspection, Affected stream) {
    private static final int NAMED_MAX = 3;

    private record Queue(String owner, long dropped, String limit) {}

    void run(List<LedStream.LedConsumer> consumers) {
        List<Queue> dropping = new ArrayList<>();
        for (LedStream.LedConsumer consumer : consumers) {
            ConsumerProgress.Drops drops = consumer.progress().drops();
            if (drops != null && inspection.isRecent(inspection.ago(drops.sinceLast()))) {
                dropping.add(new Queue(ownerOf(consumer), drops.count(), drops.limit()));
            }
        }
        if (!dropping.isEmpty()) {
            inspection.add(stream.warning(
                            FindingKind.MQTT_QUEUE_FULL,
                            "drops the oldest messages of " + Phrases.count(dropping.size(), "MQTT session"))
                    .because(describeWorst(dropping))
                    .remedy(
                            "End the sessions of devices that will not reconnect, set mqtt.max_session_expiry, or raise the"
                                    + " limit that the cause names." + Inspection.ENDS_BY_ITSELF));
        }
    }

    private static String ownerOf(LedStream.LedConsumer consumer) {
        String description = consumer.config().description();
        return description.isEmpty() ? "Consumer " + consumer.info().name() : Subjects.quote(description);
    }

    private static String describeWorst(List<Queue> dropping) {
        return dropping.stream()
                .sorted(Comparator.comparingLong(Queue::dropped).reversed())
                .limit(NAMED_MAX)
                .map(each -> each.owner + " has lost " + Phrases.messages(each.dropped) + " at " + each.limit + '.')
                .collect(Collectors.joining(" "));
    }
}

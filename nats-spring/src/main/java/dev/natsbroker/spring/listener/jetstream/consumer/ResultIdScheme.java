package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.support.StarterMetadata;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.util.Map;
import java.util.TreeMap;

/** Marks the consumers whose results have always had message ids by position, because a listener has created them that way. */
public final class ResultIdScheme {
    private static final String BY_POSITION = "position";

    private ResultIdScheme() {}

    /** Marks a consumer that is about to be created. */
    static void markByPosition(ConsumerConfiguration.Builder consumer) {
        Map<String, String> metadata = new TreeMap<>(consumer.build().getMetadata());
        metadata.put(StarterMetadata.RESULT_IDS.key(), BY_POSITION);
        consumer.metadata(metadata);
    }

    public static boolean isByPosition(ConsumerInfo consumer) {
        return BY_POSITION.equals(StarterMetadata.RESULT_IDS.in(
                consumer.getConsumerConfiguration().getMetadata()));
    }
}

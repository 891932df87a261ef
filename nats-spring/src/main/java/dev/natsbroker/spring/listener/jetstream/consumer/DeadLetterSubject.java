package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.topology.BrokerMetadata;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.support.JsonValueUtils;
import org.jspecify.annotations.Nullable;

/** Reads where the server stores the dead letters of a consumer. */
public final class DeadLetterSubject {
    private DeadLetterSubject() {}

    /** Null if it stores none. Servers up to 0.6.0 tell that only in the metadata. */
    public static @Nullable String of(ConsumerInfo info) {
        String subject = JsonValueUtils.readString(JsonValueUtils.readObject(info.getJv(), "in_force"), "dead_letter");
        return subject != null
                ? subject
                : BrokerMetadata.DEAD_LETTER.inForce(
                        info.getConsumerConfiguration().getMetadata());
    }
}

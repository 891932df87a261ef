package dev.natsbroker.spring.listener.jetstream.consumer;

import io.nats.client.api.ConsumerInfo;
import io.nats.client.support.JsonValueUtils;
import org.jspecify.annotations.Nullable;

/** Reads where the server stores the dead letters of a consumer. */
public final class DeadLetterSubject {
    private DeadLetterSubject() {}

    /** Null if it stores none. */
    public static @Nullable String of(ConsumerInfo info) {
        return JsonValueUtils.readString(JsonValueUtils.readObject(info.getJv(), "in_force"), "dead_letter");
    }
}

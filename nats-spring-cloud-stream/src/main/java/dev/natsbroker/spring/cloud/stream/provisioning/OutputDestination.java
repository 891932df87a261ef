package dev.natsbroker.spring.cloud.stream.provisioning;

import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.provisioning.ProducerDestination;

/**
 * The destination of an output binding.
 *
 * @param subject the subject; each partition has one below it
 * @param stream the stream that captures it; null for core NATS, and if the binder did not look it up
 */
public record OutputDestination(String subject, @Nullable String stream) implements ProducerDestination {
    @Override
    public String getName() {
        return subject;
    }

    @Override
    public String getNameForPartition(int partition) {
        return partition(subject, partition);
    }

    static String partition(String subject, int partition) {
        return subject + "." + partition;
    }

    @Override
    public String toString() {
        return subject;
    }
}

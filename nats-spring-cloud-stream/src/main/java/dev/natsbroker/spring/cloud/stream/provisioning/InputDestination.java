package dev.natsbroker.spring.cloud.stream.provisioning;

import io.nats.client.api.StreamConfiguration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.provisioning.ConsumerDestination;

/**
 * The destination of an input binding.
 *
 * @param name the destination as the binding names it
 * @param sources a single source, or one per destination for a multiplexed binding
 */
public record InputDestination(String name, List<Source> sources) implements ConsumerDestination {
    /**
     * A subject to consume.
     *
     * @param subject the subject, which may have wildcards
     * @param stream the stream that captures it; null for core NATS
     * @param definition for recreating the stream if it is deleted; null if the binder did not create it
     */
    public record Source(
            String subject,
            @Nullable String stream,
            @Nullable StreamConfiguration definition) {}

    @Override
    public String getName() {
        return name;
    }

    @Override
    public String toString() {
        return name;
    }
}

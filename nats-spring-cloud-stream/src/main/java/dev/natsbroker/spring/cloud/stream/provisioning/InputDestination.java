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
     * @param orderByToken position of the token, from 1, by whose value messages are ordered; null for none
     */
    public record Source(
            String subject,
            @Nullable String stream,
            @Nullable StreamConfiguration definition,
            @Nullable Integer orderByToken) {
        /** A subject whose messages are not ordered by a key. */
        public Source(String subject, @Nullable String stream, @Nullable StreamConfiguration definition) {
            this(subject, stream, definition, null);
        }
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public String toString() {
        return name;
    }
}

package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A stream of nats-server with its consumers, but without its messages. */
public record AssignedStream(String account, Instant created, StreamConfig config, List<ForeignConsumer> consumers) {
    /** Identifies the stream in maps and messages. */
    public String label() {
        return ForeignFolder.label(account, config.name());
    }

    public AssignedStream with(Collection<ForeignConsumer> others) {
        return new AssignedStream(account, created, config, List.copyOf(others));
    }

    public boolean isInMemory() {
        return config.storage() == StorageType.MEMORY;
    }

    public Map<String, ForeignConsumer> consumersByName() {
        Map<String, ForeignConsumer> byName = new TreeMap<>();
        consumers.forEach(consumer -> byName.put(consumer.name(), consumer));
        return byName;
    }
}

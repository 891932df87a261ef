package dev.natsbroker.broker.jetstream.store.file.metadata;

/** The parts of a file store that hold everything but its messages. Owned by the stream's lane. */
public record FileMetadata(
        StreamDescription description, Consumers consumers, StreamExtras extras, StoredProducers producers) {}

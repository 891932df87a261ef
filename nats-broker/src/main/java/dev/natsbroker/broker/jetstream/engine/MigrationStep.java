package dev.natsbroker.broker.jetstream.engine;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.natsbroker.broker.jetstream.stream.message.MessageCopy;
import java.util.List;

/** A change that a migrating client makes to the copy of a stream. Each can be repeated. On the wire it is JSON. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "step")
public sealed interface MigrationStep {

    /** The header that makes a restore request a part of a step. Its value is {@code OFFSET/TOTAL}, in bytes; {@code 0/0} changes nothing. */
    String HEADER = "Broker-Migration";

    /** The type of the response. */
    String RESPONSE = "dev.natsbroker.api.v1.stream_migration_response";

    /**
     * Names the original.
     *
     * @param created when it was created, as in its info
     */
    record Begin(String created) implements MigrationStep {}

    /**
     * Appends a range of sequences.
     *
     * @param after the sequence before the range, which the copy must have reached
     * @param messages those of the range, in order
     * @param last the end of the range
     * @param lastTimeNanos the time of that sequence, 0 if unknown
     */
    record Append(long after, List<MessageCopy> messages, long last, long lastTimeNanos) implements MigrationStep {}

    /**
     * Removes messages; to be repeated until the response says that it is done.
     *
     * @param first everything before this sequence is removed
     * @param bounds the first and the last sequence of each later gap
     */
    record Remove(long first, long[] bounds) implements MigrationStep {}

    /**
     * Replaces all consumers.
     *
     * @param consumers the new ones
     */
    record SetConsumers(List<CopiedConsumer> consumers) implements MigrationStep {}

    /**
     * Sets where the sources continue.
     *
     * @param config the original's configuration, as JSON
     * @param positions the last sequence taken from each of its sources; negative if unknown
     */
    record SetSources(String config, long[] positions) implements MigrationStep {}

    /**
     * A consumer.
     *
     * @param archive its configuration, with its name, and its state, as JSON in the form of an archive
     * @param rewind if positive, it continues this many matching messages before its delivered sequence, with nothing pending
     */
    record CopiedConsumer(String archive, long rewind) {}
}

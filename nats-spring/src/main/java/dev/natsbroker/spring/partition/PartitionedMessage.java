package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.support.MessageKeys;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A message on its way to one partition.
 *
 * @param prefix that of the partition
 * @param subject with the partition's prefix
 * @param headers the given ones, unless they name the stream or a subject, which the partition knows by another name
 */
public record PartitionedMessage(
        String prefix, String subject, @Nullable Headers headers) {
    private static final String ROLLUP = "Nats-Rollup";
    private static final String INCREMENT = "Nats-Incr";

    /**
     * Addresses a message with a subject of {@code stream}.
     *
     * @throws IllegalArgumentException if a header asks for a guarantee that one partition cannot give
     */
    public static PartitionedMessage of(Partitioning stream, String subject, @Nullable Headers headers) {
        String key = Objects.requireNonNull(stream.keyOf(subject, headers));
        int number = stream.partitionOf(key);
        boolean hasOnlyKey = headers == null || (headers.size() == 1 && headers.containsKey(MessageKeys.WIRE_HEADER));
        return new PartitionedMessage(
                stream.prefixOf(number),
                stream.prefixOf(number) + subject,
                headers == null || hasOnlyKey
                        ? headers
                        : new Instructions(stream, subject, key, headers).forPartition(number));
    }

    /** The given message with this subject and these headers. */
    public StreamMessage applyTo(StreamMessage given) {
        return new StreamMessage(subject, headers, given.body(), given.timeouts(), given.isRepeat());
    }

    /** The headers by which a publisher instructs the stream. */
    private record Instructions(Partitioning stream, String subject, String key, Headers headers) {
        Headers forPartition(int number) {
            refuseIfPresent(NatsJetStreamConstants.EXPECTED_LAST_SEQ_HDR);
            refuseIfPresent(NatsJetStreamConstants.EXPECTED_LAST_MSG_ID_HDR);
            if ("all".equalsIgnoreCase(headers.getFirst(ROLLUP))) {
                refuseIfPresent(ROLLUP);
            }
            requireOnePartition(ROLLUP, subject);
            requireOnePartition(INCREMENT, subject);
            String filter = headers.getFirst(NatsJetStreamConstants.EXPECTED_LAST_SUB_SEQ_SUB_HDR);
            requireOnePartition(NatsJetStreamConstants.EXPECTED_LAST_SUB_SEQ_HDR, filter == null ? subject : filter);
            return withTarget(withExpectedStream(headers, number), number);
        }

        private void refuseIfPresent(String header) {
            if (headers.containsKey(header)) {
                throw refusal(header, "each partition has its own sequences; refer to a subject instead");
            }
        }

        private void requireOnePartition(String header, String filter) {
            if (!headers.containsKey(header)) {
                return;
            }
            if (stream.keyName() == null) {
                throw refusal(
                        header,
                        "messages of its subject with other keys are in other partitions; put the key into the subject, and name it in partition-by");
            }
            if (!key.equals(stream.keyOf(filter, headers))) {
                throw refusal(
                        header,
                        "other partitions may have messages of '" + filter + "' too; put the key '" + key
                                + "' into that subject");
            }
        }

        private Headers withExpectedStream(Headers given, int number) {
            return stream.stream().equals(given.getFirst(NatsJetStreamConstants.EXPECTED_STREAM_HDR))
                    ? new Headers(given).put(NatsJetStreamConstants.EXPECTED_STREAM_HDR, stream.streamOf(number))
                    : given;
        }

        private Headers withTarget(Headers given, int number) {
            String target = given.getFirst(NatsJetStreamConstants.NATS_SCHEDULE_TARGET_HDR);
            if (target == null) {
                return given;
            }
            if (given.containsKey(NatsJetStreamConstants.NATS_SCHEDULE_SOURCE_HDR)) {
                throw refusal(
                        NatsJetStreamConstants.NATS_SCHEDULE_SOURCE_HDR,
                        "a partition does not find its source; give the schedule a payload");
            }
            if (!key.equals(stream.keyOf(target, given))) {
                throw refusal(
                        NatsJetStreamConstants.NATS_SCHEDULE_TARGET_HDR,
                        "a schedule delivers within its partition; give it and its target '" + target
                                + "' the same key");
            }
            return new Headers(given)
                    .put(NatsJetStreamConstants.NATS_SCHEDULE_TARGET_HDR, stream.prefixOf(number) + target);
        }

        private IllegalArgumentException refusal(String header, String why) {
            return new IllegalArgumentException(
                    "Message to '" + subject + "' of the partitioned stream '" + stream.stream() + "' cannot have "
                            + header + ": " + headers.getFirst(header) + ", because " + why);
        }
    }
}

package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.core.NatsHeaders;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Knows the headers that a kind of listener never gets, and what to write instead. */
final class HeaderChecks {
    private static final Set<String> OF_BUCKETS =
            Set.of(NatsHeaders.BUCKET, NatsHeaders.KEY, NatsHeaders.REVISION, NatsHeaders.OPERATION);
    private static final Set<String> OF_STREAMS = Set.of(
            NatsHeaders.STREAM,
            NatsHeaders.CONSUMER,
            NatsHeaders.STREAM_SEQUENCE,
            NatsHeaders.DELIVERY,
            NatsHeaders.TIMESTAMP);

    private HeaderChecks() {}

    /** Returns null if the header may be present. */
    static @Nullable String whyAbsent(String name, ListenerKind kind) {
        if (name.contains("${") || name.contains("#{")) {
            return null;
        }
        if (kind == ListenerKind.BUCKET) {
            return OF_BUCKETS.contains(name)
                    ? null
                    : "a change in a bucket has only NatsHeaders.BUCKET, KEY, REVISION and OPERATION";
        }
        if (kind == ListenerKind.CORE && OF_STREAMS.contains(name)) {
            return "only the messages of a consumer have it; use @JetStreamListener";
        }
        return whyAbsentInMessages(name, kind);
    }

    private static @Nullable String whyAbsentInMessages(String name, ListenerKind kind) {
        return switch (name) {
            case NatsHeaders.KEY -> "NatsHeaders.KEY is the key in a bucket; use NatsHeaders.MESSAGE_KEY";
            case NatsHeaders.BUCKET, NatsHeaders.REVISION, NatsHeaders.OPERATION ->
                "only a change in a bucket has it; use @KeyValueListener";
            case NatsHeaders.ACK -> "only Spring Cloud Stream sets it; a @JetStreamListener takes an Ack argument";
            case NatsHeaders.REPLY_TO ->
                kind == ListenerKind.CORE ? null : "a stream stores no reply subject; send it in a header of your own";
            default -> null;
        };
    }

    /** The starter sets no header of spring-kafka, but a bridge may pass one on. Returns null for any other header. */
    static @Nullable String ifKafkas(@Nullable String name) {
        return name != null && name.startsWith("kafka_")
                ? "takes spring-kafka's header '" + name + "', which the starter does not set; use "
                        + insteadOfKafkas(name)
                : null;
    }

    private static String insteadOfKafkas(String name) {
        return switch (name) {
            case "kafka_receivedMessageKey", "kafka_messageKey" -> "NatsHeaders.MESSAGE_KEY";
            case "kafka_receivedTopic", "kafka_topic" -> "NatsHeaders.SUBJECT";
            case "kafka_receivedPartitionId", "kafka_partitionId" -> "NatsHeaders.STREAM, as a String";
            case "kafka_receivedTimestamp", "kafka_timestamp" -> "NatsHeaders.TIMESTAMP";
            case "kafka_offset" -> "NatsHeaders.STREAM_SEQUENCE";
            case "kafka_groupId" -> "NatsHeaders.CONSUMER";
            case "kafka_deliveryAttempt" -> "NatsHeaders.DELIVERY";
            case "kafka_acknowledgment" -> "an Ack argument";
            case "kafka_batchConvertedHeaders" -> "a List<MessageHeaders> argument";
            default -> name.startsWith("kafka_dlt-") ? "one of NatsHeaders.DEAD_LETTER_*" : "one of NatsHeaders";
        };
    }
}

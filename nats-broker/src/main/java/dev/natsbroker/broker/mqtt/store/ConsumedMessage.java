package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import org.jspecify.annotations.Nullable;

/** A message that a consumer of the {@link MessageStore} has delivered. */
public record ConsumedMessage(
        Publication message, String ackSubject, long deliveries, long sequence, long consumerSequence, long pending) {

    /** Reads a delivery; null if the message is none. A message that a NATS client has stored has QoS 1 unless it says 2. */
    public static @Nullable ConsumedMessage of(MessageSnapshot delivery) {
        String ack = delivery.reply();
        if (!ack.startsWith("$JS.ACK.") || !delivery.subject().startsWith(MqttStreams.MESSAGE_PREFIX)) {
            return null;
        }
        // Both versions of the subject continue with: stream, consumer, deliveries, stream sequence, consumer sequence,
        // time, pending.
        int deliveries = next(ack, next(ack, ack.indexOf(MqttStreams.MESSAGES)));
        int sequence = next(ack, deliveries);
        int qos = MqttHeaders.number(delivery.headers(), MqttHeaders.QOS) == 2 ? 2 : 1;
        Publication message = new Publication(
                delivery.subject().substring(MqttStreams.MESSAGE_PREFIX.length()),
                qos,
                delivery.headers(),
                delivery.payload());
        int consumerSequence = next(ack, sequence);
        return new ConsumedMessage(
                message,
                ack,
                number(ack, deliveries),
                number(ack, sequence),
                number(ack, consumerSequence),
                number(ack, next(ack, next(ack, consumerSequence))));
    }

    private static int next(String subject, int token) {
        return subject.indexOf('.', token) + 1;
    }

    private static long number(String subject, int token) {
        int end = subject.indexOf('.', token);
        return Long.parseLong(subject, token, end < 0 ? subject.length() : end, 10);
    }
}

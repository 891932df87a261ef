package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.TestPublish.message;

import dev.natsbroker.broker.mqtt.TestPublish;

/** A message of the model. Its payload is its number, which rises in the order of publishing. */
final class ModelMessage {
    final int number;
    final String publisher;
    final String topic;
    final int qos;

    /** Whether its publisher has PUBACK or PUBREC. */
    boolean acknowledged;

    /** Whether it was published again with QoS 1, so that the server may have two copies. */
    boolean repeated;

    ModelMessage(int number, String publisher, String topic, int qos) {
        this.number = number;
        this.publisher = publisher;
        this.topic = topic;
        this.qos = qos;
    }

    TestPublish toPublish() {
        return message(topic, Integer.toString(number)).qos(qos);
    }

    @Override
    public String toString() {
        return "message %d of %s on %s with QoS %d".formatted(number, publisher, topic, qos);
    }
}

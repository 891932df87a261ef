package dev.natsbroker.spring.listener.jetstream;

/**
 * How messages are delivered from a stream to a listener.
 *
 * @since 0.1.0
 */
public enum DeliveryMode {
    /** A durable pull consumer from which each instance pulls as many messages as it has capacity for. */
    PULL,

    /** A durable push consumer that delivers each message to one of the instances; {@code max ack pending} limits the flow. */
    PUSH,

    /**
     * An ephemeral ordered consumer: each instance receives every message in order, without acknowledgements. After a connection loss or server
     * outage, it is recreated to resume after the last received message.
     */
    ORDERED
}

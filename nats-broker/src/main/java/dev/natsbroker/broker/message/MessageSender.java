package dev.natsbroker.broker.message;

/** Who published a message, for those who report on it (audit advisories). Thread-safe. */
public interface MessageSender {
    /** What is known of the sender now. */
    SenderInfo describe();

    /** The account of the sender. */
    default String account() {
        return describe().account();
    }

    /** The last measured round trip, 0 if there is none. */
    default long roundTripNanos() {
        return describe().roundTripNanos();
    }
}

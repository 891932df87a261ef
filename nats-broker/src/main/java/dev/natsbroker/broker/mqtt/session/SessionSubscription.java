package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.json.OmitEmpty;

/**
 * A subscription with the stored messages that it gets. Each message therefore has the same QoS whenever it is sent.
 *
 * @param since the last sequence before them
 * @param until the last of them; 0 while the subscription exists
 */
record SessionSubscription(
        MqttSubscription granted,
        @OmitEmpty long since,
        @OmitEmpty long until) {

    boolean covers(long sequence) {
        return sequence > since && (until == 0 || sequence <= until);
    }

    /** Whether its messages come from the session's own consumer. */
    boolean needsConsumer() {
        return granted.qos() > 0 && !granted.filter().startsWith("$share/");
    }
}

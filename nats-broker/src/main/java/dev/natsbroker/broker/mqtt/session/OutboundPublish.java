package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.message.Publication;
import java.util.List;

/** A PUBLISH for one client; {@code packetId} is 0 with QoS 0. */
public record OutboundPublish(
        Publication message, int qos, int packetId, boolean retain, boolean dup, List<Integer> subscriptionIds) {

    OutboundPublish asDuplicate() {
        return new OutboundPublish(message, qos, packetId, retain, true, subscriptionIds);
    }
}

package dev.natsbroker.broker.mqtt.durability;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.mqtt.store.MqttCounters;

/** Reads the counters of MQTT as its meters do. */
final class MqttFigures {
    private MqttFigures() {}

    static long count(NatsBroker broker, MqttCounters.Event event) {
        return (long) broker.view().parts().get("mqtt").figures().stream()
                .filter(figure -> figure.name().equals(event.meter))
                .mapToDouble(figure -> figure.value().getAsDouble())
                .sum();
    }
}

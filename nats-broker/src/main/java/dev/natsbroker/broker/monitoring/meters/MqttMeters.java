package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.connection.MqttCounters.Event;
import dev.natsbroker.broker.monitoring.BrokerView;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** The meters {@code nats.broker.mqtt.…}. */
record MqttMeters(BrokerView view, MeterRegistry registry) {
    private static final String PREFIX = "nats.broker.mqtt.";
    private static final String RECEIVED = "Messages that MQTT clients have published";

    void bind() {
        Gauge.builder(PREFIX + "connections", view, MqttMeters::connections)
                .description("Open connections of MQTT clients")
                .register(registry);
        counter("messages.received", Event.RECEIVED_QOS0, RECEIVED, "qos", "0");
        counter("messages.received", Event.RECEIVED_QOS1, RECEIVED, "qos", "1");
        counter("messages.received", Event.RECEIVED_QOS2, RECEIVED, "qos", "2");
        counter("messages.resent", Event.RESENT, "Unacknowledged messages that were sent again");
        counter("messages.dropped", Event.DROPPED, "Messages that had expired or were too large for their receiver");
        counter("wills", Event.WILL, "Will messages that were published");
        counter(
                "sessions.takeovers",
                Event.TAKEOVER,
                "Connections that were replaced by one with the same client identifier");
        counter("sessions.expired", Event.SESSION_EXPIRED, "Sessions that were deleted at their expiry");
        counter("sessions.refused", Event.SESSION_REFUSED, "New kept sessions beyond the limits of their account");
        counter("filters.refused", Event.FILTER_REFUSED, "New filters beyond the limit of their account");
        counter("store.failures", Event.STORE_FAILURE, "Requests to JetStream that failed or timed out");
    }

    private void counter(String name, Event event, String description, String... tags) {
        FunctionCounter.builder(PREFIX + name, view.clients().mqttCounters(), counters -> (double) counters.get(event))
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private static double connections(BrokerView view) {
        return (double) view.clients().open().stream()
                .filter(client -> client.type().isMqtt())
                .count();
    }
}

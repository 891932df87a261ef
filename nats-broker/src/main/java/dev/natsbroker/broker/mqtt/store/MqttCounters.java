package dev.natsbroker.broker.mqtt.store;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Counts what happens to MQTT clients, since the server's start. Thread-safe. */
public final class MqttCounters {

    /** What is counted, with its meter. */
    public enum Event {
        RECEIVED_QOS0("messages.received", "Messages that MQTT clients have published"),
        RECEIVED_QOS1(RECEIVED_QOS0.meter, RECEIVED_QOS0.description),
        RECEIVED_QOS2(RECEIVED_QOS0.meter, RECEIVED_QOS0.description),
        RESENT("messages.resent", "Unacknowledged messages that were sent again"),
        /** Also those that are denied to a whole group. */
        DROPPED("messages.dropped", "Messages that had expired or were too large for their receiver"),
        WILL("wills", "Will messages that were published"),
        TAKEOVER("sessions.takeovers", "Connections that were replaced by one with the same client identifier"),
        SESSION_EXPIRED("sessions.expired", "Sessions that were deleted at their expiry"),
        SESSION_REFUSED("sessions.refused", "New kept sessions beyond the limits of their account"),
        FILTER_REFUSED("filters.refused", "New filters beyond the limit of their account"),
        STORE_FAILURE("store.failures", "Requests to JetStream that failed or timed out");

        public final String meter;
        public final String description;

        Event(String meter, String description) {
            this.meter = meter;
            this.description = description;
        }

        /** The meter's tags, as names and values in turn. */
        public List<String> tags() {
            return switch (this) {
                case RECEIVED_QOS0 -> List.of("qos", "0");
                case RECEIVED_QOS1 -> List.of("qos", "1");
                case RECEIVED_QOS2 -> List.of("qos", "2");
                default -> List.of();
            };
        }
    }

    private final LongAdder[] counts = new LongAdder[Event.values().length];

    public MqttCounters() {
        Arrays.setAll(counts, index -> new LongAdder());
    }

    /** Counts events. */
    public void add(Event event, int count) {
        counts[event.ordinal()].add(count);
    }

    /** The number of these events. */
    public long get(Event event) {
        return counts[event.ordinal()].sum();
    }
}

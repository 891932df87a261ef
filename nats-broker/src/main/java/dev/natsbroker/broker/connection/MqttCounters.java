package dev.natsbroker.broker.connection;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/** Counts what happens to MQTT clients, since the server's start. Thread-safe. */
public final class MqttCounters {

    /** What is counted. */
    public enum Event {
        /** A client has published with QoS 0. */
        RECEIVED_QOS0,
        /** A client has published with QoS 1. */
        RECEIVED_QOS1,
        /** A client has published with QoS 2. */
        RECEIVED_QOS2,
        /** A message was sent with the DUP flag. */
        RESENT,
        /** A message was not sent, because it had expired, exceeded the client's maximum packet size, or was denied to a whole group. */
        DROPPED,
        /** A will was published. */
        WILL,
        /** A connection was closed, because another one has its client id. */
        TAKEOVER,
        /** The session of an absent client has expired. */
        SESSION_EXPIRED,
        /** A new kept session was refused at a limit of its account. */
        SESSION_REFUSED,
        /** A new filter of a kept session was refused at the limit of its account. */
        FILTER_REFUSED,
        /** JetStream has rejected a request, or has not answered it. */
        STORE_FAILURE
    }

    private final LongAdder[] counts = new LongAdder[Event.values().length];

    MqttCounters() {
        Arrays.setAll(counts, index -> new LongAdder());
    }

    /** Counts one event. */
    public void count(Event event) {
        add(event, 1);
    }

    /** Counts several events. */
    public void add(Event event, int count) {
        counts[event.ordinal()].add(count);
    }

    /** The number of these events. */
    public long get(Event event) {
        return counts[event.ordinal()].sum();
    }
}

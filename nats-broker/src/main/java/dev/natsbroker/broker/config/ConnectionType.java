package dev.natsbroker.broker.config;

/** The kinds of connections that a user may be restricted to; the names are those of {@code allowed_connection_types}. */
public enum ConnectionType {
    /** Plain or TLS connection of a client. */
    STANDARD,
    /** Client over WebSocket. */
    WEBSOCKET,
    /** Leaf node. */
    LEAFNODE,
    /** Leaf node over WebSocket. */
    LEAFNODE_WS,
    /** MQTT client. */
    MQTT,
    /** MQTT client over WebSocket. */
    MQTT_WS,
    /** In-process client. */
    IN_PROCESS;

    /** Whether the connection uses MQTT, over any transport. */
    public boolean isMqtt() {
        return this == MQTT || this == MQTT_WS;
    }

    /** The type of a client as monitoring and events name it: {@code nats}, {@code websocket} or {@code mqtt}. */
    public String clientType() {
        if (isMqtt()) {
            return "mqtt";
        }
        return this == WEBSOCKET ? "websocket" : "nats";
    }
}

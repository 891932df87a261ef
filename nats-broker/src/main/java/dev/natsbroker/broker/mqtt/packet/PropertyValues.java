package dev.natsbroker.broker.mqtt.packet;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;

/** Reads single properties of version 5. */
public final class PropertyValues {

    private PropertyValues() {}

    /** The unsigned value of a numeric property. */
    public static long number(MqttProperties properties, int id, long otherwise) {
        return properties.getProperty(id) instanceof IntegerProperty found
                ? Integer.toUnsignedLong(found.value())
                : otherwise;
    }
}

package dev.natsbroker.broker;

import dev.natsbroker.broker.runtime.CompatibleVersion;
import dev.natsbroker.broker.server.ProductVersion;

/** The versions that this broker reports. */
public final class BrokerVersion {
    /** The nats-server version whose behavior and protocol this broker implements; clients enable features based on it. */
    public static final String COMPATIBLE = CompatibleVersion.TEXT;

    private BrokerVersion() {}

    /** This product's name and version, e.g. {@code natsbroker 0.1.0}. */
    public static String product() {
        return ProductVersion.text();
    }
}

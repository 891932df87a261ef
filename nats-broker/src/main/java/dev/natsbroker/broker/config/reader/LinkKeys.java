package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.Problems;
import dev.natsbroker.broker.config.value.UnsupportedParts;

/** The nats-server keys that are common to routes, gateways and leaf nodes, and whose behavior is fixed here. */
final class LinkKeys {

    private LinkKeys() {}

    /** This server always behaves like {@code retry}, nats-server's default between servers. */
    static void writeTimeout(String key, ConfigValue value, Problems problems) {
        if (LimitKeys.writeTimeout(value) == WriteTimeoutPolicy.CLOSE) {
            problems.withoutEffect(key, value, UnsupportedParts.ONE_WRITE_POLICY);
        }
    }
}

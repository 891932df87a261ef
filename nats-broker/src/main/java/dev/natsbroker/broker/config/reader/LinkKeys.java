package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.Problems;
import dev.natsbroker.broker.config.value.UnsupportedParts;

/** The keys that routes, gateways and leaf nodes have in common with nats-server, and that leave nothing to choose here. */
final class LinkKeys {

    private LinkKeys() {}

    static void compression(String key, ConfigValue value, Problems problems) {
        problems.withoutEffect(key, value, "connections between servers are not compressed");
    }

    /** What is done here is what nats-server calls retry, its default between servers. */
    static void writeTimeout(String key, ConfigValue value, Problems problems) {
        if (LimitKeys.writeTimeout(value) == WriteTimeoutPolicy.CLOSE) {
            problems.withoutEffect(key, value, UnsupportedParts.ONE_WRITE_POLICY);
        }
    }
}

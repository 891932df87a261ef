package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.BrokerOptionsBuilder;

/**
 * Callback for beans that customize the broker options after the properties and the configuration file have been read.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface NatsBrokerOptionsCustomizer {
    /** Customizes the options. Customizers are called in bean order. */
    void customize(BrokerOptionsBuilder options);
}

package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.function.Supplier;

/**
 * The state shared by the registries of all accounts.
 *
 * @param lane the control lane, which owns the registries
 * @param clock the broker's clock
 * @param current the options of JetStream in effect, which a reload may change
 * @param usage the usage and limits of all accounts together
 * @param stores creates and deletes the stores of streams
 * @param consumers creates consumers
 * @param isClustered whether the cluster decides which streams exist; the registries then hold those that this server leads
 */
public record RegistryContext(
        Lane lane,
        BrokerClock clock,
        Supplier<JetStreamOptions> current,
        StorageUsage usage,
        StreamStores stores,
        StreamConsumerFactory consumers,
        boolean isClustered) {
    /** The options of JetStream in effect. */
    public JetStreamOptions options() {
        return current.get();
    }
}

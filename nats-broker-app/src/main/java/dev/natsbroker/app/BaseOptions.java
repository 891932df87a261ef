package dev.natsbroker.app;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.conf.ConfigSources;
import java.util.function.BiConsumer;

/** The source of the options that apply where neither flags nor file set a value. */
interface BaseOptions {
    /**
     * Reads the options again, and keeps what it has read unless {@code reload} throws.
     *
     * @throws UnusableOptionsException if they cannot be read
     */
    void reread(BiConsumer<BrokerOptions, ConfigSources> reload);

    /** Whether the source differs from what was last read. */
    boolean hasChanged();
}

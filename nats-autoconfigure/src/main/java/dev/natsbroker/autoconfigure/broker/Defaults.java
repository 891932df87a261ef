package dev.natsbroker.autoconfigure.broker;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Property blocks with default values, for the constructors of earlier versions. */
final class Defaults {
    private Defaults() {}

    static <T> T of(Class<T> block) {
        return new Binder(new MapConfigurationPropertySource()).bindOrCreate(NatsBrokerProperties.PREFIX, block);
    }
}

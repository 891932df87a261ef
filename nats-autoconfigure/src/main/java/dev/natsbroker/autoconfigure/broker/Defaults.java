package dev.natsbroker.autoconfigure.broker;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Blocks of properties in which nothing is set, for the constructors of earlier versions. */
final class Defaults {
    private Defaults() {}

    static <T> T of(Class<T> block) {
        return new Binder(new MapConfigurationPropertySource()).bindOrCreate(NatsBrokerProperties.PREFIX, block);
    }
}

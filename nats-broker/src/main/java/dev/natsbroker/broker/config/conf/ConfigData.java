package dev.natsbroker.broker.config.conf;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** What a {@link ConfigValue} holds: one of the types of the configuration language. */
sealed interface ConfigData {

    /** The plain Java value. */
    Object value();

    record Text(String value) implements ConfigData {}

    record Bool(Boolean value) implements ConfigData {}

    record Whole(Long value) implements ConfigData {}

    record Decimal(Double value) implements ConfigData {}

    record Date(Instant value) implements ConfigData {}

    record Array(List<ConfigValue> value) implements ConfigData {}

    record Block(Map<String, ConfigValue> value) implements ConfigData {}
}

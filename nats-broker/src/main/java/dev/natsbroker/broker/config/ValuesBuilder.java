package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionValues;
import org.jspecify.annotations.Nullable;

/** A builder whose methods set declared options. Not thread-safe. */
abstract class ValuesBuilder<B> {

    final OptionValues values;

    ValuesBuilder(OptionValues values) {
        this.values = values;
    }

    @SuppressWarnings("unchecked") // B is the subclass
    final <T extends @Nullable Object> B with(Option<T> option, T value) {
        values.set(option, value);
        return (B) this;
    }

    /** Takes over what another builder has set. */
    @SuppressWarnings("unchecked")
    final B withAll(ValuesBuilder<?> other) {
        values.setAll(other.values);
        return (B) this;
    }

    final <T extends @Nullable Object> T get(Option<T> option) {
        return values.get(option);
    }
}

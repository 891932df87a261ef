package dev.natsbroker.broker.config.option;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The values of options; one that is not set has its default. Not thread-safe, unless {@linkplain #frozen frozen}. */
public final class OptionValues {

    private final Map<Option<?>, @Nullable Object> values;

    public OptionValues() {
        this(new HashMap<>());
    }

    private OptionValues(Map<Option<?>, @Nullable Object> values) {
        this.values = values;
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // set takes only values of the option's type
    public <T extends @Nullable Object> T get(Option<T> option) {
        return (T) values.getOrDefault(option, option.defaultValue());
    }

    /** Whether the option is set, even if to its default. */
    public boolean has(Option<?> option) {
        return values.containsKey(option);
    }

    public <T extends @Nullable Object> OptionValues set(Option<T> option, T value) {
        values.put(option, value);
        return this;
    }

    public OptionValues setAll(OptionValues other) {
        values.putAll(other.values);
        return this;
    }

    /** Sets the default, which then overrides what these values are laid over. */
    public void reset(Option<?> option) {
        values.put(option, option.defaultValue());
    }

    public void unset(Option<?> option) {
        values.remove(option);
    }

    /** An immutable copy. Two of them are equal if each option has the same value, whether it was set or not. */
    public OptionValues frozen() {
        Map<Option<?>, @Nullable Object> changed = new HashMap<>();
        for (Option<?> option : values.keySet()) {
            if (!Objects.equals(values.get(option), option.defaultValue())) {
                changed.put(option, values.get(option));
            }
        }
        return new OptionValues(Collections.unmodifiableMap(changed));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OptionValues that && values.equals(that.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
        return values.keySet().stream().map(Option::key).sorted().toList().toString();
    }
}

package dev.natsbroker.broker.config.option;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The values of options; one that is not set has its default. Not thread-safe, unless {@linkplain #frozen frozen}. */
public final class OptionValues {

    /** Stands for the default of an option that was reset, which nobody has chosen. */
    private static final Object RESET = new Object();

    private final Map<Option<?>, @Nullable Object> values;

    public OptionValues() {
        this(new HashMap<>());
    }

    private OptionValues(Map<Option<?>, @Nullable Object> values) {
        this.values = values;
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // set takes only values of the option's type
    public <T extends @Nullable Object> T get(Option<T> option) {
        Object value = values.getOrDefault(option, RESET);
        return RESET.equals(value) ? option.defaultValue() : (T) value;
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
        values.put(option, RESET);
    }

    public void unset(Option<?> option) {
        values.remove(option);
    }

    /** Unsets those of the options that have their default here, unless {@code given} has chosen it. */
    public OptionValues unsetDefaults(List<? extends Option<?>> options, OptionValues given) {
        for (Option<?> option : options) {
            boolean isChosen = !RESET.equals(given.values.getOrDefault(option, RESET));
            if (!isChosen && Objects.equals(get(option), option.defaultValue())) {
                unset(option);
            }
        }
        return this;
    }

    /** An immutable copy. */
    public OptionValues frozen() {
        return new OptionValues(Collections.unmodifiableMap(new HashMap<>(values)));
    }

    /** The values that differ from their defaults. Not computed in advance: the first comparison of records delays a start. */
    private Map<Option<?>, @Nullable Object> changed() {
        Map<Option<?>, @Nullable Object> changed = new HashMap<>(values);
        changed.entrySet()
                .removeIf(entry ->
                        Objects.equals(get(entry.getKey()), entry.getKey().defaultValue()));
        return changed;
    }

    /** Whether each option has the same value, be it set or its default. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OptionValues that && changed().equals(that.changed());
    }

    @Override
    public int hashCode() {
        return changed().hashCode();
    }

    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
        return changed().keySet().stream().map(Option::key).sorted().toList().toString();
    }
}

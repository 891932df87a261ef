package dev.natsbroker.broker.config.value;

import dev.natsbroker.broker.config.conf.ConfigValue;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The case-insensitive keys of one block, each with the reader of its value. */
public final class Keys {
    private final Map<String, Reader> readers = new HashMap<>();

    /** Reads the value of a key. */
    @FunctionalInterface
    public interface Reader {
        void read(String key, ConfigValue value);
    }

    /** Adds a key with its aliases. */
    public Keys add(Reader reader, String... names) {
        for (String name : names) {
            if (readers.put(name, reader) != null) {
                throw new IllegalStateException("key " + name + " is added twice");
            }
        }
        return this;
    }

    public Keys text(Consumer<String> target, String... names) {
        return add((key, value) -> target.accept(value.string()), names);
    }

    public Keys bool(Consumer<Boolean> target, String... names) {
        return add((key, value) -> target.accept(value.bool()), names);
    }

    /** Adds a numeric key whose value is clamped to the range of an int. */
    public Keys number(Consumer<Integer> target, String... names) {
        return add((key, value) -> target.accept(toInt(value.integer())), names);
    }

    @Nullable
    public Reader find(String key) {
        return readers.get(key.toLowerCase(Locale.ROOT));
    }

    public static int toInt(long number) {
        return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, number));
    }
}

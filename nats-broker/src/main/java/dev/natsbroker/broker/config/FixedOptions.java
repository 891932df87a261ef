package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of options that a reload cannot apply. A message shows only single values: a list or a block may contain a secret.
 */
final class FixedOptions {
    private static final String REJECTED = "config reload not supported for ";

    /**
     * A block of the configuration. A component of its record is fixed unless it is listed as reloadable.
     *
     * @param name as nats-server calls the block in its messages
     * @param keys the keys of the components whose key is not their name in snake case
     */
    record Block(String name, Set<String> reloadable, Map<String, String> keys) {
        private String keyOf(RecordComponent component) {
            String field = component.getName();
            return keys.getOrDefault(field, field.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT));
        }
    }

    private final List<String> refused = new ArrayList<>();

    /** One message for each option that differs. */
    List<String> refused() {
        return refused;
    }

    void compare(String name, @Nullable Object before, @Nullable Object after) {
        if (Objects.equals(before, after)) {
            return;
        }
        if (Stream.of(before, after).allMatch(FixedOptions::isSingleValue)) {
            reject(name + ": old=" + text(before) + ", new=" + text(after));
        } else {
            rejectWithoutValues(name);
        }
    }

    void compareSecret(String name, @Nullable Object before, @Nullable Object after) {
        if (!Objects.equals(before, after)) {
            rejectWithoutValues(name);
        }
    }

    <T extends Record> void compare(Block block, T before, T after) {
        for (RecordComponent component : before.getClass().getRecordComponents()) {
            if (!block.reloadable().contains(component.getName())) {
                String name = block.name() + ": field " + GoFormat.quote(block.keyOf(component));
                compare(name, valueOf(component, before), valueOf(component, after));
            }
        }
    }

    void reject(String what) {
        refused.add(REJECTED + what);
    }

    private void rejectWithoutValues(String name) {
        reject(name + ": restart the server to change it");
    }

    private static boolean isSingleValue(@Nullable Object value) {
        return value == null
                || value instanceof String
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Duration
                || value instanceof Enum<?>;
    }

    private static String text(@Nullable Object value) {
        return value instanceof Duration duration ? GoFormat.duration(duration) : Objects.toString(value, "");
    }

    private static @Nullable Object valueOf(RecordComponent component, Record options) {
        try {
            return component.getAccessor().invoke(options);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot read the option " + component.getName(), e);
        }
    }
}

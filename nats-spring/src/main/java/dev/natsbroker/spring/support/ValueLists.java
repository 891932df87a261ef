package dev.natsbroker.spring.support;

import io.nats.client.impl.Headers;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Reads the lists of values that copies of {@link Headers} share. Each public method of jnats wraps them anew, which hides their identity. */
final class ValueLists {
    static final String FIELD = "valuesMap";

    /** Null if this jnats lacks it, which {@link CopiedHeaders#check} reports at the start. */
    private static final @Nullable Field LISTS = find();

    private ValueLists() {}

    private static @Nullable Field find() {
        Field field = ReflectionUtils.findField(Headers.class, FIELD, Map.class);
        return field != null && field.trySetAccessible() ? field : null;
    }

    /** By name; not to be modified. */
    @SuppressWarnings("unchecked")
    static Map<String, List<String>> of(Headers headers) {
        Field field = Objects.requireNonNull(LISTS, "Headers has no accessible field " + FIELD);
        return (Map<String, List<String>>) Objects.requireNonNull(ReflectionUtils.getField(field, headers));
    }
}

package dev.natsbroker.spring.cloud.stream.headers;

import dev.natsbroker.spring.support.converter.HeaderTexts;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A header in its NATS representation.
 *
 * @param texts its values
 * @param type the original type of all values; null for plain strings
 */
record HeaderValues(List<String> texts, @Nullable HeaderType type) {
    /** Converts a value or a collection of values; null if NATS cannot represent it. */
    static @Nullable HeaderValues of(Object value) {
        List<Object> values = HeaderTexts.valuesOf(value).stream()
                .map(HeaderValues::normalized)
                .toList();
        Set<@Nullable HeaderType> types = new HashSet<>();
        for (Object each : values) {
            HeaderType type = HeaderType.of(each);
            if (type == null && !(each instanceof String)) {
                return null;
            }
            types.add(type);
        }
        if (values.isEmpty()) {
            return null;
        }
        return types.size() == 1 ? alike(values, types.iterator().next()) : mixed(values);
    }

    private static Object normalized(@Nullable Object value) {
        if (value == null || value instanceof CharSequence) {
            return String.valueOf(value);
        }
        String text = HeaderType.of(value) == null ? HeaderTexts.textOf(value) : null;
        return text == null ? value : text;
    }

    private static HeaderValues alike(List<Object> values, @Nullable HeaderType type) {
        return new HeaderValues(
                values.stream()
                        .map(each -> type == null ? each.toString() : type.write(each))
                        .toList(),
                type);
    }

    /** If some of the strings need encoding, all are encoded. Other mixtures of types keep only their string form. */
    private static HeaderValues mixed(List<Object> values) {
        List<Object> texts = values.stream()
                .map(each -> each instanceof byte[] bytes ? HeaderType.BYTES.write(bytes) : (Object) each.toString())
                .toList();
        boolean isPlain = texts.stream().allMatch(each -> HeaderType.of(each) == null);
        return alike(texts, isPlain ? null : HeaderType.TEXT);
    }

    /** The value for channels: a list if there are several. */
    static Object read(HeaderType type, Object texts) {
        return texts instanceof List<?> several
                ? several.stream().map(each -> type.read(each.toString())).toList()
                : type.read(texts.toString());
    }
}

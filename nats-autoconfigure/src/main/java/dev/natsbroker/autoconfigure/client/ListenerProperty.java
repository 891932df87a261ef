package dev.natsbroker.autoconfigure.client;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * A property {@code nats.jetstream.listeners.<id>.<key>}.
 *
 * <p>Design note: Spring Boot's binding of a map ends a key at its first dot, and ignores the rest without a word, while an id is
 * {@code bean.method} by default. So the name is split from its end.
 *
 * @param id as it is written
 * @param isExact whether the id is in brackets; otherwise it matches as relaxed as the name of any property
 * @param key one of {@link #KEYS}, with its index in a list
 */
record ListenerProperty(String id, boolean isExact, String key, Object value) {
    static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("nats.jetstream.listeners");
    static final List<String> KEYS = keysOf(ListenerOverrides.class).sorted().toList();

    private static Stream<String> keysOf(Class<?> type) {
        return Arrays.stream(type.getRecordComponents()).flatMap(ListenerProperty::keysOf);
    }

    private static Stream<String> keysOf(RecordComponent component) {
        String key = DataObjectPropertyName.toDashedForm(component.getName());
        return component.getType().isRecord()
                ? keysOf(component.getType()).map(nested -> key + "." + nested)
                : Stream.of(key);
    }

    /**
     * Splits a property below {@link #PREFIX}.
     *
     * @throws IllegalArgumentException if its name does not end in a known key
     */
    static ListenerProperty of(ConfigurationProperty property) {
        ConfigurationPropertyName name = property.getName();
        int first = PREFIX.getNumberOfElements();
        int last = name.getNumberOfElements() - 1;
        int end = name.isNumericIndex(last) ? last : last + 1;
        for (String key : KEYS) {
            int start = end - (key.contains(".") ? 2 : 1);
            boolean fits = start > first && (end > last || key.equals("subjects"));
            if (fits && letters(key).equals(letters(join(name, start, end)))) {
                return new ListenerProperty(
                        join(name, first, start),
                        start == first + 1 && name.chop(start).isLastElementIndexed(),
                        end > last ? key : key + "[" + name.getLastElement(Form.ORIGINAL) + "]",
                        property.getValue());
            }
        }
        String place = property.getOrigin() == null ? "" : " (" + property.getOrigin() + ")";
        throw new IllegalArgumentException(join(name, 0, last + 1) + place + " is not a known property; write " + PREFIX
                + ".<id>.<key> with one of the keys " + KEYS
                + ", and in an environment variable leave out the dashes of a key");
    }

    private static String join(ConfigurationPropertyName name, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> name.getElement(i, Form.ORIGINAL))
                .collect(Collectors.joining("."));
    }

    private static String letters(String text) {
        return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    boolean isFor(String listener) {
        return isExact ? id.equals(listener) : letters(id).equals(letters(listener));
    }
}

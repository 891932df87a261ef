package dev.natsbroker.broker.config.option;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How the value of an option is written, in {@code nats.conf} and as a Spring property.
 *
 * @param propertyType the class that the property is bound to; lists and maps hold strings
 * @param form how the value of the property becomes that of the option
 * @param parser reads the value of the key; null selects the default
 * @param fields the keys of a value that is written as a block; null for other values
 */
public record OptionType<T>(
        Class<?> propertyType,
        PropertyForm form,
        Function<ConfigEntry, @Nullable T> parser,
        @Nullable OptionBlock fields) {

    public static final OptionType<Boolean> BOOLEAN = of(Boolean.class, PropertyForm.PLAIN, ConfigEntry::bool);
    public static final OptionType<Integer> INTEGER = of(Integer.class, PropertyForm.PLAIN, ConfigEntry::intValue);
    public static final OptionType<Long> LONG = of(Long.class, PropertyForm.PLAIN, ConfigEntry::longValue);
    public static final OptionType<Long> SIZE = of(Long.class, PropertyForm.SIZE, LONG.parser);
    public static final OptionType<Long> STORAGE = of(Long.class, PropertyForm.SIGNED_SIZE, ConfigEntry::storage);
    public static final OptionType<Duration> DURATION = of(Duration.class, PropertyForm.PLAIN, ConfigEntry::duration);
    public static final OptionType<Duration> TIMEOUT = DURATION.inFile(ConfigEntry::timeout);
    public static final OptionType<String> STRING = of(String.class, PropertyForm.PLAIN, ConfigEntry::string);
    public static final OptionType<String> TEXT = of(String.class, PropertyForm.TEXT, ConfigEntry::text);
    public static final OptionType<String> LOGIN = TEXT.inFile(ConfigEntry::login);
    public static final OptionType<Path> PATH = of(Path.class, PropertyForm.PLAIN, ConfigEntry::path);
    public static final OptionType<List<String>> STRINGS = of(List.class, PropertyForm.PLAIN, ConfigEntry::strings);

    public static <T> OptionType<T> of(
            Class<?> propertyType, PropertyForm form, Function<ConfigEntry, @Nullable T> parser) {
        return new OptionType<>(propertyType, form, parser, null);
    }

    /** A type whose parser reads both the key and the property. */
    public static <T> OptionType<T> parsed(Class<?> propertyType, Function<ConfigEntry, @Nullable T> parser) {
        return of(propertyType, PropertyForm.PARSED, parser);
    }

    /** A type whose property the auto-configuration maps itself. */
    public static <T> OptionType<T> custom(Class<?> propertyType, Function<ConfigEntry, @Nullable T> parser) {
        return of(propertyType, PropertyForm.CUSTOM, parser);
    }

    /** A type such as that of accounts or users, whose reader is in {@link ReadContext#structures}. */
    public static <T> OptionType<T> structure() {
        return custom(Object.class, ConfigEntry::structure);
    }

    /** This type with another parser, where nats-server has forms, checks or messages of its own for a key. */
    public OptionType<T> inFile(Function<ConfigEntry, @Nullable T> other) {
        return new OptionType<>(propertyType, form, other, fields);
    }

    /** This type, written as a block with these keys. Each of them is a property. */
    public OptionType<T> withFields(OptionBlock block) {
        return new OptionType<>(propertyType, form, parser, block);
    }
}

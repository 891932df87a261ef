package dev.natsbroker.broker.config.conf;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A value of a configuration file with its position.
 *
 * <p>It is immutable except for two flags, which are set during parsing, so it is confined to the parsing thread.
 */
public final class ConfigValue {
    private static final Pattern INTEGER = Pattern.compile("(?i)-?[0-9]+([kmgtpe]i?b?)?");

    private final ConfigData data;
    private final ConfigPosition position;
    /** The key under which it is stored; null in an array. */
    private final @Nullable String key;

    private final int depth;
    private final long size;
    private boolean referenced;
    private boolean isBehindSecret;

    /** Creates a scalar value. */
    ConfigValue(ConfigData data, ConfigPosition position) {
        this(data, position, null, 0, 1);
    }

    /**
     * Creates a value from a string, boolean or long, or from lists and maps of these.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static ConfigValue of(Object plain, ConfigPosition position) {
        if (plain instanceof Map<?, ?> map) {
            Map<String, ConfigValue> fields = new LinkedHashMap<>();
            map.forEach((key, field) ->
                    fields.put(key.toString(), of(field, position).at(key.toString(), position)));
            return container(new ConfigData.Block(fields), fields.values(), position);
        }
        if (plain instanceof List<?> list) {
            List<ConfigValue> elements =
                    list.stream().map(element -> of(element, position)).toList();
            return container(new ConfigData.Array(elements), elements, position);
        }
        if (plain instanceof Boolean truth) {
            return new ConfigValue(new ConfigData.Bool(truth), position);
        }
        return new ConfigValue(
                plain instanceof Long number ? new ConfigData.Whole(number) : new ConfigData.Text((String) plain),
                position);
    }

    /** A map or an array, which holds {@code children}. */
    static ConfigValue container(ConfigData data, Collection<ConfigValue> children, ConfigPosition position) {
        int deepest = 0;
        long size = 1;
        for (ConfigValue child : children) {
            deepest = Math.max(deepest, child.depth);
            size += child.size;
        }
        return new ConfigValue(data, position, null, deepest + 1, size);
    }

    private ConfigValue(ConfigData data, ConfigPosition position, @Nullable String key, int depth, long size) {
        this.data = data;
        this.position = position;
        this.key = key;
        this.depth = depth;
        this.size = size;
    }

    ConfigValue at(@Nullable String newKey, ConfigPosition newPosition) {
        ConfigValue moved = new ConfigValue(data, newPosition, newKey, depth, size);
        moved.referenced = referenced;
        moved.isBehindSecret = isBehindSecret;
        return moved;
    }

    /** Returns the value of a variable reference to this value, and marks this value as referenced. */
    ConfigValue reference(ConfigPosition newPosition) {
        referenced = true;
        return new ConfigValue(data, newPosition, null, depth, size);
    }

    /** The position of the value's key, or of the value itself in an array. */
    public ConfigPosition position() {
        return position;
    }

    /** Whether a variable refers to this value, so that its key need not be a known option. */
    public boolean referenced() {
        return referenced;
    }

    @Nullable
    String key() {
        return key;
    }

    void markBehindSecret() {
        isBehindSecret = true;
    }

    /**
     * Whether its key may be the rest of a secret that lacks quotes.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public boolean isBehindSecret() {
        return isBehindSecret;
    }

    /** The nesting depth of maps and arrays in this value. */
    int depth() {
        return depth;
    }

    /** The number of values in this value, including itself and following references. */
    long size() {
        return size;
    }

    ConfigData typed() {
        return data;
    }

    /** The plain data. */
    public Object data() {
        return data.value();
    }

    /** The string, or null for another type. */
    public @Nullable String stringOrNull() {
        return data instanceof ConfigData.Text(String text) ? text : null;
    }

    /** The number, or null for another type. */
    public @Nullable Long integerOrNull() {
        return data instanceof ConfigData.Whole(Long number) ? number : null;
    }

    /** The boolean, or null for another type. */
    public @Nullable Boolean booleanOrNull() {
        return data instanceof ConfigData.Bool(Boolean truth) ? truth : null;
    }

    /** The entries by key in the order of the file, or null for another type. */
    public @Nullable Map<String, ConfigValue> mapOrNull() {
        return data instanceof ConfigData.Block block ? block.value() : null;
    }

    /** The elements, or null for another type. */
    public @Nullable List<ConfigValue> arrayOrNull() {
        return data instanceof ConfigData.Array array ? array.value() : null;
    }

    /** Returns a warning if this string, used as a user name or secret, contains confusable or invisible characters; otherwise null. */
    public @Nullable String misreadInLogin() {
        return ConfusableCharacters.inLogin(string());
    }

    /** The string; throws {@link ConfigException} for another type. */
    public String string() {
        return required(
                stringOrNull(),
                "a string",
                mapOrNull() == null && arrayOrNull() == null ? "put it in quotes" : "write one value");
    }

    /** The number; throws {@link ConfigException} for another type. */
    public long integer() {
        boolean isQuoted = data instanceof ConfigData.Text(String text)
                && INTEGER.matcher(text).matches();
        return required(
                integerOrNull(),
                "an integer",
                isQuoted ? "write " + data() + " without quotes" : "write a whole number");
    }

    /** The boolean; throws {@link ConfigException} for another type. */
    public boolean bool() {
        return required(booleanOrNull(), "a boolean", "write true or false, without quotes");
    }

    /** The entries; throws {@link ConfigException} for another type. */
    public Map<String, ConfigValue> map() {
        return required(mapOrNull(), "a map", "write { key: value }");
    }

    /** The elements; throws {@link ConfigException} for another type. */
    public List<ConfigValue> array() {
        return required(arrayOrNull(), "an array", "write [ first, second ]");
    }

    /** Creates an error at the position of this value. */
    public ConfigException error(String reason) {
        return ConfigException.at(position, reason);
    }

    /** The name of the type in error messages, with its article. */
    public String typeName() {
        return switch (data) {
            case ConfigData.Text _ -> "a string";
            case ConfigData.Bool _ -> "a boolean";
            case ConfigData.Whole _ -> "an integer";
            case ConfigData.Decimal _ -> "a decimal number";
            case ConfigData.Date _ -> "a date";
            case ConfigData.Array _ -> "an array";
            case ConfigData.Block _ -> "a map";
        };
    }

    /** A value that is meant as a string may be a secret, so the advice for it must not show it. */
    private <T> T required(@Nullable T value, String type, String advice) {
        if (value == null) {
            String what = Objects.requireNonNullElse(key, "an element of this array");
            throw error(what + " must be " + type + ", not " + typeName() + ": " + advice);
        }
        return value;
    }

    @Override
    public String toString() {
        return data() + " (" + position + ")";
    }
}

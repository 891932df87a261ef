package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigPosition;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.option.PropertyForm;
import dev.natsbroker.broker.config.option.ReadContext;
import dev.natsbroker.broker.config.value.Problems;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * The values of the broker's properties by name, and the one way from them to the options: through the declarations.
 *
 * @param released the properties that the released record has a component for
 * @param others the other properties that are set, and the blocks of them that are empty
 */
record OptionProperties(NatsBrokerProperties released, Map<String, Object> others) {

    private static final Logger LOGGER = LoggerFactory.getLogger(NatsBrokerOptionsMapper.class);

    private static final Map<String, RecordComponent> COMPONENTS =
            Map.copyOf(collect("", NatsBrokerProperties.class, new HashMap<>()));

    private static Map<String, RecordComponent> collect(
            String prefix, Class<?> block, Map<String, RecordComponent> found) {
        for (RecordComponent component : block.getRecordComponents()) {
            String name = prefix + DataObjectPropertyName.toDashedForm(component.getName());
            found.put(name, component);
            if (component.getType().isRecord()) {
                collect(name + ".", component.getType(), found);
            }
        }
        return found;
    }

    /** The component of {@link NatsBrokerProperties}, or of a record in it, that has this name; null for none. */
    static @Nullable RecordComponent componentOf(String name) {
        return COMPONENTS.get(name);
    }

    /** The value of a property; null if it is not set and the released record has no default for it. */
    @Nullable
    Object get(String name) {
        RecordComponent component = componentOf(name);
        if (component == null) {
            return others.get(name);
        }
        Object owner = name.contains(".") ? get(name.substring(0, name.lastIndexOf('.'))) : released;
        return owner == null ? null : ReflectionUtils.invokeMethod(component.getAccessor(), owner);
    }

    /** The value of an option's property. That of a block is a map of the keys that are set; null if the block is absent. */
    @Nullable
    Object get(String name, Declaration<?> option) {
        if (option.type().fields() == null) {
            return get(name);
        }
        Map<String, Object> block = new LinkedHashMap<>();
        for (DeclaredProperty field : DeclaredProperty.of(name, option)) {
            Object value = get(field.name());
            if (value != null) {
                block.put(field.option().name(), value);
            }
        }
        return block.isEmpty() && !others.containsKey(name) ? null : block;
    }

    /** Whether a property has a value that is not empty, or a block is present. */
    boolean has(String name) {
        return !ObjectUtils.isEmpty(get(name))
                || others.keySet().stream().anyMatch(other -> other.startsWith(name + "."));
    }

    /** The options whose properties need no {@linkplain PropertyForm#CUSTOM mapping of their own}. */
    OptionValues declaredValues() {
        OptionValues values = new OptionValues();
        for (Declaration<?> option : Declarations.all()) {
            String name = option.property();
            Object value = name == null ? null : get(name, option);
            if (name != null && value != null) {
                switch (option.type().form()) {
                    case PLAIN -> option.assign(values, assembled(option, value));
                    case TEXT -> option.assign(values, textOrNull((String) value));
                    case SIZE, SIGNED_SIZE -> option.assign(values, bytes(name, option.type(), (DataSize) value));
                    case PARSED -> parse(name, option, value, values);
                    case CUSTOM -> {}
                }
            }
        }
        return values;
    }

    /** The value of an option from that of its property, which for a block is a map of its keys. */
    static @Nullable Object assembled(Declaration<?> option, Object value) {
        OptionBlock fields = option.type().fields();
        return fields == null ? value : fields.assemble((Map<?, ?>) value);
    }

    private static Object bytes(String name, OptionType<?> type, DataSize size) {
        if (type.propertyType() == Integer.class) {
            return (int) bytes(name, size, Integer.MAX_VALUE);
        }
        return type.form() == PropertyForm.SIZE ? bytes(name, size, Long.MAX_VALUE) : size.toBytes();
    }

    static long bytes(String name, DataSize size, long max) {
        if (size.toBytes() < 0 || size.toBytes() > max) {
            throw problem(name + " " + size + " is out of range: use 0 to " + max + " bytes");
        }
        return size.toBytes();
    }

    /** Reads a value with the parser of an option. Errors and warnings name the property instead of a line. */
    static void parse(String name, Declaration<?> option, Object value, OptionValues values) {
        ConfigPosition position = new ConfigPosition(name, 0, 0);
        UnaryOperator<String> named =
                text -> text.replace(position.toString(), NatsBrokerProperties.PREFIX + "." + name);
        Problems problems = new Problems();
        ReadContext context = new ReadContext(problems, ConfigFiles.onDisk(), System::getenv, structure -> null);
        try {
            option.read(option.name(), ConfigValue.of(asInAFile(value), position), values, context);
            problems.conclude();
        } catch (ConfigException e) {
            // Omits the cause, whose position refers to no real file.
            throw new IllegalArgumentException(named.apply(String.valueOf(e.getMessage())));
        }
        Stream.concat(problems.warnings().stream(), problems.notes().stream())
                .map(named)
                .forEach(LOGGER::warn);
    }

    private static Object asInAFile(Object value) {
        if (value instanceof Map<?, ?> block) {
            Map<Object, Object> fields = new LinkedHashMap<>();
            block.forEach((key, field) -> fields.put(key, asInAFile(field)));
            fields.values().removeIf(ObjectUtils::isEmpty);
            return fields;
        } else if (value instanceof List<?> list) {
            return list.stream().map(OptionProperties::asInAFile).toList();
        } else if (value instanceof Number number) {
            return number.longValue();
        } else if (value instanceof Duration time) {
            return GoFormat.duration(time);
        }
        // A secret that is mounted as a file ends with a line break.
        return value instanceof Boolean ? value : value.toString().strip();
    }

    /** An empty string counts as unset, because a placeholder may resolve to one. */
    static @Nullable String textOrNull(@Nullable String text) {
        return StringUtils.hasText(text) ? text : null;
    }

    /** @param text begins with the name of a property, without the prefix */
    static IllegalArgumentException problem(String text) {
        return new IllegalArgumentException(NatsBrokerProperties.PREFIX + "." + text);
    }

    /** Names the property in the {@link IllegalArgumentException} of a step. */
    static <T> T at(String name, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw problem(name + ": " + e.getMessage());
        }
    }

    /** Omits the other properties, which include secrets. */
    @Override
    public String toString() {
        return "OptionProperties[released=" + released + "]";
    }
}

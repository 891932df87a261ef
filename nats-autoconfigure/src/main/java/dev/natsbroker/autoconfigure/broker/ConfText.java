package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.LoadedConfig;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ObjectUtils;

/**
 * Renders properties as {@code nats.conf} lines, so that the configuration parser validates and interprets them. Errors and warnings name the
 * property instead of the line. Confined to the thread of one mapping.
 */
final class ConfText {
    private static final Logger LOGGER = LoggerFactory.getLogger(NatsBrokerOptionsMapper.class);
    private static final Pattern POSITION = Pattern.compile("^:(\\d+):\\d+");

    private final List<String> properties = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();

    /** Adds a top-level key, unless the value is null or empty. */
    ConfText add(String property, String key, @Nullable Object value) {
        if (!isEmpty(value)) {
            properties.add(property);
            text.append(key).append(": ").append(written(value)).append('\n');
        }
        return this;
    }

    /** A map of alternating keys and values. */
    static Map<String, @Nullable Object> block(@Nullable Object... keysAndValues) {
        Map<String, @Nullable Object> block = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            block.put(String.valueOf(keysAndValues[i]), keysAndValues[i + 1]);
        }
        return block;
    }

    private static boolean isEmpty(@Nullable Object value) {
        return value instanceof String word ? word.isBlank() : ObjectUtils.isEmpty(value);
    }

    private static String written(@Nullable Object value) {
        if (value instanceof Map<?, ?> block) {
            return block.entrySet().stream()
                    .filter(entry -> !isEmpty(entry.getValue()))
                    .map(entry -> written(entry.getKey()) + ": " + written(entry.getValue()))
                    .collect(Collectors.joining(", ", "{ ", " }"));
        }
        if (value instanceof List<?> list) {
            return list.stream().map(ConfText::written).collect(Collectors.joining(", ", "[ ", " ]"));
        }
        if (value instanceof Boolean || value instanceof Number) {
            return value.toString();
        }
        // A secret that is mounted as a file ends with a line break.
        return GoFormat.quote(
                value instanceof Duration time
                        ? GoFormat.duration(time)
                        : String.valueOf(value).strip());
    }

    /**
     * Parses the lines and applies them on top of {@code base}.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    BrokerOptions read(BrokerOptions base) {
        if (properties.isEmpty()) {
            return base;
        }
        try {
            LoadedConfig loaded = ConfigLoader.ofProcess(MappingCheck.NONE).loadText(text.toString(), base);
            loaded.warnings().forEach(warning -> LOGGER.warn(named(warning)));
            loaded.notes().forEach(note -> LOGGER.warn(named(note)));
            return loaded.options();
        } catch (ConfigException e) {
            // Omits the cause, whose line numbers refer to no real file.
            throw new IllegalArgumentException(
                    e.errors().stream().map(this::named).collect(Collectors.joining("\n")));
        }
    }

    private String named(String message) {
        Matcher position = POSITION.matcher(message);
        return position.find()
                ? NatsBrokerProperties.PREFIX + "." + properties.get(Integer.parseInt(position.group(1)) - 1)
                        + message.substring(position.end())
                : NatsBrokerProperties.PREFIX + message;
    }
}

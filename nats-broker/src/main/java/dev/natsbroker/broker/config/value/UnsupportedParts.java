package dev.natsbroker.broker.config.value;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import java.util.List;
import java.util.Map;

/**
 * The keys of nats-server features that this broker does not support yet.
 *
 * <p>Starting without a feature that the user relies on would lose or expose data, so such a key is an error unless it disables the feature.
 */
public final class UnsupportedParts {
    /** Why {@code write_timeout} has no effect between servers. */
    public static final String ONE_WRITE_POLICY =
            "a connection to another server is closed when writing makes no progress for write_deadline";

    private UnsupportedParts() {}

    /** Fails unless the value disables the feature: false, 0, or empty. */
    public static void requireOff(String key, ConfigValue value, String reason) {
        if (!isOff(value)) {
            throw value.error(GoFormat.quote(key) + " is not supported by this version: " + reason);
        }
    }

    /** Whether the value disables a feature: false, 0, or empty. */
    public static boolean isOff(ConfigValue value) {
        Object data = value.data();
        return data.equals(false)
                || data.equals(0L)
                || data.equals("")
                || data instanceof Map<?, ?> map && map.isEmpty()
                || data instanceof List<?> list && list.isEmpty();
    }
}

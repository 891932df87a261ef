package dev.natsbroker.broker.config.reader;

import static dev.natsbroker.broker.config.value.ConfigScalars.emptyToNull;

import dev.natsbroker.broker.config.HttpProxyOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the {@code proxy} block of one leaf node remote. */
final class HttpProxyReader {
    private final Problems problems;
    private @Nullable String url;
    private @Nullable String username;
    private @Nullable String password;
    private @Nullable Duration timeout;

    HttpProxyReader(Problems problems) {
        this.problems = problems;
    }

    /** Returns null for a block without a URL, as nats-server does. */
    @Nullable
    HttpProxyOptions read(ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected proxy to be a map, got " + block.typeName());
        }
        fields.forEach(this::field);
        try {
            return url == null ? null : HttpProxyOptions.of(url, username, password, timeout);
        } catch (IllegalArgumentException e) {
            throw block.error(String.valueOf(e.getMessage()));
        }
    }

    private void field(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "url" -> url = emptyToNull(value.string());
            case "username" -> username = emptyToNull(value.string());
            case "password" -> password = emptyToNull(value.string());
            case "timeout" -> timeout = ConfigScalars.duration("proxy timeout", value, problems);
            default -> problems.unknownField(key, value);
        }
    }
}

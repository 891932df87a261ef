package dev.natsbroker.broker.config.value;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.text.NativeText;
import java.math.BigDecimal;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses values that are common to several blocks: durations, addresses, paths and lists of strings. */
public final class ConfigScalars {
    private static final long MAX_SECONDS = Duration.ofNanos(Long.MAX_VALUE).toSeconds();

    private ConfigScalars() {}

    /** A host and a port; an empty host means the default host. */
    public record HostPort(String host, int port) {}

    /** A duration; a plain number is taken as seconds with a warning. */
    public static Duration duration(String key, ConfigValue value, Problems problems) {
        String text = value.stringOrNull();
        Duration duration;
        if (text != null) {
            duration = parseDuration(value, text, "error parsing " + key + ": ");
        } else {
            problems.invalidUse(key, value, key + " should be converted to a duration");
            duration = seconds(value, value.integer());
        }
        if (duration.isNegative()) {
            throw value.error(key + " of " + GoFormat.duration(duration)
                    + " is negative; use a positive duration such as" + " \"10s\"");
        }
        return duration;
    }

    public static Duration parseDuration(ConfigValue value, String text, String errorPrefix) {
        try {
            return GoFormat.parseDuration(text);
        } catch (IllegalArgumentException e) {
            throw value.error(errorPrefix + e.getMessage());
        }
    }

    private static Duration seconds(ConfigValue value, long seconds) {
        if (Math.abs(seconds) > MAX_SECONDS) {
            throw value.error("duration of " + seconds + " seconds is out of range: at most " + MAX_SECONDS);
        }
        return Duration.ofSeconds(seconds);
    }

    /** A timeout as a duration, or as seconds with or without fraction. */
    public static Duration timeout(String block, ConfigValue value) {
        Duration timeout;
        String text = value.stringOrNull();
        if (text != null) {
            timeout = parseDuration(value, text, "error parsing " + block + " config, 'timeout' ");
        } else if (value.data() instanceof Long number) {
            timeout = seconds(value, number);
        } else if (value.data() instanceof Double number && Math.abs(number) <= MAX_SECONDS) {
            timeout = Duration.ofNanos(
                    BigDecimal.valueOf(number).movePointRight(9).longValue());
        } else {
            throw value.error("error parsing " + block + " config, 'timeout' wrong type");
        }
        if (timeout.isNegative()) {
            throw value.error("error parsing " + block + " config, 'timeout' of " + GoFormat.duration(timeout)
                    + " is negative; use a positive duration");
        }
        return timeout;
    }

    /** {@code host:port} or just a port. */
    public static HostPort listen(ConfigValue value) {
        if (value.data() instanceof Long number) {
            return new HostPort("", port(value, number));
        }
        String text = value.stringOrNull();
        if (text == null) {
            throw value.error("expected port or host:port, got " + value.typeName());
        }
        HostAndPortText parts = HostAndPortText.split(text);
        if (parts == null) {
            throw value.error("could not parse address string " + GoFormat.quote(HostAndPortText.shown(text)));
        }
        try {
            return new HostPort(parts.host(), port(value, Long.parseLong(parts.port())));
        } catch (NumberFormatException e) {
            throw value.error("could not parse port " + GoFormat.quote(HostAndPortText.shown(parts.port())));
        }
    }

    public static int port(ConfigValue value, long port) {
        if (port < -1 || port > 65_535) {
            throw value.error(
                    "port " + port + " is out of range: use 1 to 65535, 0 for the default, or -1 for a free port");
        }
        return (int) port;
    }

    public static Path path(ConfigValue value, String text) {
        try {
            return NativeText.path(text);
        } catch (InvalidPathException e) {
            throw value.error("path " + GoFormat.quote(text) + " is invalid: " + e.getReason());
        }
    }

    /** A path; null for an empty string. */
    public static @Nullable Path path(ConfigValue value) {
        String text = value.string();
        return text.isEmpty() ? null : path(value, text);
    }

    /** A string or a list of strings. */
    public static List<String> strings(String field, ConfigValue value, Problems problems) {
        String single = value.stringOrNull();
        if (single != null) {
            return List.of(single);
        }
        List<ConfigValue> elements = value.arrayOrNull();
        if (elements == null) {
            throw value.error("error parsing " + field + ": it cannot be " + value.typeName());
        }
        List<String> texts = new ArrayList<>();
        for (ConfigValue element : elements) {
            String text = element.stringOrNull();
            if (text == null) {
                problems.error(element, "error parsing " + field + ": its array cannot hold " + element.typeName());
            } else {
                texts.add(text);
            }
        }
        return texts;
    }

    /** The number, clamped to the range of an int. */
    public static int toInt(long number) {
        return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, number));
    }

    /** The value, or the default if it is zero, which nats-server treats as unset. */
    public static int orDefault(int value, int ifZero) {
        return value == 0 ? ifZero : value;
    }

    /** An empty string counts as unset. */
    public static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}

package dev.natsbroker.broker.config.value;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses the switch, numbers and sizes of the {@code jetstream} block, with that block's formats and error messages. */
public final class JetStreamSizes {
    private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");
    private static final String UNITS = "KMGT";
    private static final int BITS_PER_UNIT = 10;

    private JetStreamSizes() {}

    /** Bytes: a number, or a string such as {@code "10G"}; 0 for an empty string. */
    public static long storage(String name, ConfigValue value) {
        Long number = value.integerOrNull();
        if (number != null) {
            return number;
        }
        String text = value.stringOrNull();
        if (text == null) {
            throw value.error(name + " must be a size such as 10GB, not " + value.typeName());
        }
        return text.isEmpty() ? 0 : parse(name, value, text);
    }

    private static long parse(String name, ConfigValue value, String text) {
        String digits = text.substring(0, text.length() - 1);
        if (!INTEGER.matcher(digits).matches()) {
            throw notASize(name, value, text);
        }
        int unit = UNITS.indexOf(text.charAt(text.length() - 1));
        if (unit < 0) {
            throw notASize(name, value, text);
        }
        BigInteger bytes = new BigInteger(digits).shiftLeft(BITS_PER_UNIT * (unit + 1));
        if (bytes.bitLength() >= Long.SIZE) {
            throw value.error(name + " of " + GoFormat.quote(text) + " is out of range");
        }
        return bytes.longValue();
    }

    private static ConfigException notASize(String name, ConfigValue value, String text) {
        return value.error(
                name + " of " + GoFormat.quote(text)
                        + " is not a size: write one such as 10GB without quotes; sizes defined as strings must end in K, M, G, T");
    }

    /** Bytes that may not be negative. */
    public static long absoluteStorage(String key, ConfigValue value) {
        long bytes = storage(key, value);
        if (bytes < 0) {
            throw unexpected("an absolute size for " + GoFormat.quote(key), value);
        }
        return bytes;
    }

    /** A count, clamped to the range of an int. */
    public static int count(String key, ConfigValue value) {
        Long number = value.integerOrNull();
        if (number == null) {
            throw unexpected("a parseable size for " + GoFormat.quote(key), value);
        }
        return ConfigScalars.toInt(number);
    }

    /** A number that may not be negative. */
    public static long absolute(String key, ConfigValue value) {
        Long number = value.integerOrNull();
        if (number == null || number < 0) {
            throw unexpected("an absolute size for " + GoFormat.quote(key), value);
        }
        return number;
    }

    public static long between(String key, ConfigValue value, int least, int most) {
        Long number = value.integerOrNull();
        if (number == null || number < least || number > most) {
            throw unexpected(
                    "an absolute size for " + GoFormat.quote(key) + " between " + least + " and " + most, value);
        }
        return number;
    }

    /** Whether a short form such as {@code true} or {@code enabled} enables JetStream, for the server or an account. */
    public static boolean isEnabled(ConfigValue value) {
        if (value.data() instanceof Boolean enabled) {
            return enabled;
        }
        if (!(value.data() instanceof String text)) {
            throw value.error("Expected map, bool or string to define JetStream, got " + value.typeName());
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "enabled", "enable" -> true;
            case "disabled", "disable" -> false;
            default -> throw value.error("Expected 'enabled' or 'disabled' for string value, got '" + text + "'");
        };
    }

    private static ConfigException unexpected(String expected, ConfigValue value) {
        return value.error("Expected " + expected + ", got " + GoFormat.text(value));
    }
}

package dev.natsbroker.broker.config.conf;

import dev.natsbroker.broker.text.GoDuration;
import dev.natsbroker.broker.text.GoQuote;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.Locale;

/** Formats values as nats-server does in its messages, and parses durations as it does. */
public final class GoFormat {
    private GoFormat() {}

    /** A string in double quotes, with non-printable characters escaped. */
    public static String quote(String text) {
        return GoQuote.quote(text);
    }

    /** Formats a value for a message; for a map or an array, which may contain secrets, only the type. */
    public static String text(ConfigValue value) {
        if (value.data() instanceof Double number) {
            return number == Math.rint(number) && Math.abs(number) < 1e21
                    ? plain(BigDecimal.valueOf(number))
                    : jsonNumber(number);
        }
        boolean container = value.mapOrNull() != null || value.arrayOrNull() != null;
        // A string in the place of the users may be "user:password".
        boolean isLogin = value.stringOrNull() != null && "users".equalsIgnoreCase(value.key());
        return container || isLogin ? value.typeName() : String.valueOf(value.data());
    }

    /** A duration such as {@code 2m0s}, {@code 1.5s} or {@code 50ms}. */
    public static String duration(Duration duration) {
        return GoDuration.text(duration.toNanos());
    }

    /** A number of bytes with two decimals of the largest unit that fits, such as {@code 1.86 GB}, by powers of 1024. */
    public static String bytes(long bytes) {
        if (bytes < 1_024) {
            return bytes + " B";
        }
        int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
        double inUnits = bytes / (double) (1L << (unit * 10));
        return String.format(Locale.ROOT, "%.2f %cB", inUnits, "KMGTPE".charAt(unit - 1));
    }

    /** Seconds of a duration without trailing zeros, such as {@code 2} or {@code 0.5}. */
    public static String seconds(Duration duration) {
        return plain(BigDecimal.valueOf(duration.getSeconds()).add(BigDecimal.valueOf(duration.getNano(), 9)));
    }

    /**
     * Parses a duration: decimal numbers with the units ns, us, ms, s, m and h, such as {@code 1m30s}.
     *
     * @throws IllegalArgumentException with the reason if it is invalid
     */
    public static Duration parseDuration(String text) {
        return GoDuration.parse(text);
    }

    /** A number in JSON. */
    static String jsonNumber(double number) {
        if (number == 0) {
            return Double.compare(number, -0.0) == 0 ? "-0" : "0";
        }
        BigDecimal shortest = shortest(number);
        double size = Math.abs(number);
        if (size >= 1e-6 && size < 1e21) {
            return plain(shortest);
        }
        BigDecimal stripped = shortest.stripTrailingZeros();
        String digits = stripped.unscaledValue().abs().toString();
        int exponent = digits.length() - 1 - stripped.scale();
        String mantissa = digits.length() == 1 ? digits : digits.charAt(0) + "." + digits.substring(1);
        return (number < 0 ? "-" : "") + mantissa + "e" + (exponent < 0 ? "-" : "+") + Math.abs(exponent);
    }

    /** The fewest digits that read back as the same number; {@link Double#toString(double)} has more on older JDKs. */
    private static BigDecimal shortest(double number) {
        BigDecimal exact = new BigDecimal(number);
        for (int digits = 1; digits < 17; digits++) {
            BigDecimal rounded = exact.round(new MathContext(digits));
            if (rounded.doubleValue() == number) {
                return rounded;
            }
        }
        return exact.round(new MathContext(17));
    }

    private static String plain(BigDecimal number) {
        return number.signum() == 0 ? "0" : number.stripTrailingZeros().toPlainString();
    }
}

package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.OcspPeerOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads {@code ocsp_peer} of a {@code tls} block: a boolean, or a map in which {@code verify} turns the check on. */
final class OcspPeerReader {
    private static final double MAX_SECONDS = 1e9;

    private boolean verify;
    private Duration responderTimeout = OcspPeerOptions.defaults().responderTimeout();
    private Duration clockSkew = OcspPeerOptions.defaults().clockSkew();
    private boolean warnOnly;
    private boolean unknownIsGood;
    private boolean allowWhenUnreachable;
    private Duration lifeWithoutEnd = OcspPeerOptions.defaults().lifeWithoutEnd();

    private OcspPeerReader() {}

    /** Returns null if the check is disabled. */
    static @Nullable OcspPeerOptions read(ConfigValue value) {
        Boolean flag = value.booleanOrNull();
        if (flag != null) {
            return flag ? OcspPeerOptions.defaults() : null;
        }
        Map<String, ConfigValue> fields = value.mapOrNull();
        if (fields == null) {
            throw value.error("error parsing ocsp peer config: it cannot be " + value.typeName());
        }
        OcspPeerReader reader = new OcspPeerReader();
        fields.forEach(reader::field);
        return reader.verify ? reader.options() : null;
    }

    private OcspPeerOptions options() {
        return new OcspPeerOptions(
                responderTimeout, clockSkew, warnOnly, unknownIsGood, allowWhenUnreachable, lifeWithoutEnd);
    }

    private void field(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "verify" -> verify = flag(key, value);
            case "ca_timeout" -> responderTimeout = duration(value, responderTimeout);
            case "allowed_clockskew" -> clockSkew = duration(value, clockSkew);
            case "warn_only" -> warnOnly = flag(key, value);
            case "unknown_is_good" -> unknownIsGood = flag(key, value);
            case "allow_when_ca_unreachable" -> allowWhenUnreachable = flag(key, value);
            case "cache_ttl_when_next_update_unset" -> lifeWithoutEnd = duration(value, lifeWithoutEnd);
            default -> throw unknown(key, value);
        }
    }

    private static boolean flag(String key, ConfigValue value) {
        Boolean flag = value.booleanOrNull();
        if (flag == null) {
            throw unknown(key, value);
        }
        return flag;
    }

    private static RuntimeException unknown(String key, ConfigValue value) {
        return value.error("error parsing tls peer config, unknown field [" + GoFormat.quote(key) + "]");
    }

    /** Reads seconds or a duration; a negative value selects the default. */
    private static Duration duration(ConfigValue value, Duration otherwise) {
        String prefix = "error parsing tls peer config, conversion error: ";
        String text = value.stringOrNull();
        Duration duration;
        if (text != null) {
            duration = ConfigScalars.parseDuration(value, text, prefix);
        } else if (value.data() instanceof Number number && Math.abs(number.doubleValue()) <= MAX_SECONDS) {
            duration = Duration.ofNanos(
                    new BigDecimal(number.toString()).movePointRight(9).longValue());
        } else {
            throw value.error(prefix + "unexpected type");
        }
        return duration.isNegative() ? otherwise : duration;
    }
}

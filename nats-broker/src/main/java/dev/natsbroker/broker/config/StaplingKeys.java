package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.value.ConfigScalars;
import java.time.Duration;
import java.util.Locale;

/** The keys of the top-level {@code ocsp}, which is a boolean or a block. Their values end up in the TLS options of the client ports. */
final class StaplingKeys {

    static final Duration DEFAULT_CLOCK_SKEW = Duration.ofSeconds(30);

    static final OptionBlock TOP = new OptionBlock();

    /** Also catches {@code 1m} without quotes, which is a million seconds. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    private static final OptionBlock BLOCK = TOP.block("ocsp")
            .expecting("error parsing ocsp config: it cannot be {type}")
            .failingFast()
            .unknownKeys(entry -> {
                throw entry.error("error parsing ocsp config: unsupported field string");
            })
            .readBy(StaplingKeys::read);

    static final Option<StaplingMode> MODE = BLOCK.option(
                    OptionType.custom(String.class, StaplingKeys::mode), StaplingMode.OFF, "mode")
            .reloadsSilently()
            .doc(
                    "[OCSP stapling](security.md#ocsp-stapling): `auto`, `must`, `always` or `never`; `ocsp: true`, or a block without a mode, means `auto`",
                    "`never`");
    static final Option<Duration> CLOCK_SKEW = BLOCK.option(
                    OptionType.custom(Duration.class, StaplingKeys::clockSkew), DEFAULT_CLOCK_SKEW, "allowed_clockskew")
            .reloadsSilently()
            .doc(
                    "how far in the future the responder may date its response, up to 5 minutes; checked at a start and a reload");

    static {
        BLOCK.unsupported(
                "start the JVM with -Djdk.tls.stapling.responderURI=URL for certificates that name no responder",
                "url",
                "urls");
    }

    private StaplingKeys() {}

    private static void read(ConfigEntry entry) {
        Boolean flag = entry.value().booleanOrNull();
        entry.values().set(MODE, Boolean.FALSE.equals(flag) ? StaplingMode.OFF : StaplingMode.AUTO);
        if (flag == null) {
            BLOCK.readInto(entry);
        }
    }

    private static StaplingMode mode(ConfigEntry entry) {
        return switch (entry.string().toLowerCase(Locale.ROOT)) {
            case "always" -> StaplingMode.ALWAYS;
            case "must" -> StaplingMode.MUST;
            case "auto" -> StaplingMode.AUTO;
            case "never" -> StaplingMode.OFF;
            default -> throw entry.error("error parsing ocsp config: unsupported ocsp mode string");
        };
    }

    private static Duration clockSkew(ConfigEntry entry) {
        String prefix = "error parsing ocsp allowed_clockskew: ";
        String advice = "; write seconds, or a time in quotes, such as \"30s\"";
        Duration skew = switch (entry.value().data()) {
            case Long seconds -> Duration.ofSeconds(seconds);
            case String text -> ConfigScalars.parseDuration(entry.value(), text, prefix);
            default -> throw entry.unexpected(prefix + "it cannot be {type}" + advice);
        };
        if (skew.isNegative() || skew.compareTo(CLOCK_SKEW_MAX) > 0) {
            throw entry.unexpected(
                    prefix + "{value} is not between 0 and " + GoFormat.duration(CLOCK_SKEW_MAX) + advice);
        }
        return skew;
    }
}

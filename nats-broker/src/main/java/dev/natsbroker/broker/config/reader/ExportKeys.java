package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.LatencyOptions;
import dev.natsbroker.broker.config.ServiceResponse;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The keys of an export. */
final class ExportKeys {

    private static final OptionBlock BLOCK = new OptionBlock()
            .expecting("Export Items should be a map with type entry, got {type}")
            .failingFast();
    private static final OptionType<String> SUBJECT = OptionType.STRING.inFile(ExportKeys::subject);

    private static final Option<String> STREAM =
            BLOCK.option(SUBJECT, "", "stream").doc("subject of a stream, which may contain wildcards");
    private static final Option<String> SERVICE =
            BLOCK.option(SUBJECT, "", "service").doc("subject of a service, instead");
    private static final Option<List<String>> ACCOUNTS = BLOCK.option(
                    OptionType.STRINGS.inFile(entry -> entry.value().array().stream()
                            .map(ConfigValue::string)
                            .toList()),
                    List.of(),
                    "accounts")
            .doc("the accounts that may import it", "all");
    private static final Option<Integer> TOKEN_POSITION = BLOCK.number(0, "account_token_position")
            .doc("position, from 1, of a `*` that must match the importing account's name", "");
    private static final Option<ServiceResponse> RESPONSE = BLOCK.option(
                    OptionType.custom(String.class, ExportKeys::response),
                    ServiceResponse.SINGLETON,
                    "response_type",
                    "response")
            .doc("`singleton` for one response; `stream` or `chunked` for several, ended by an empty message");
    private static final Option<Duration> THRESHOLD = BLOCK.option(
                    OptionType.DURATION.inFile(ExportKeys::threshold),
                    ExportOptions.DEFAULT_THRESHOLD,
                    "response_threshold",
                    "threshold",
                    "response_max_time",
                    "response_time")
            .doc("timeout for a response, or between two responses");
    private static final Option<@Nullable LatencyOptions> LATENCY = BLOCK.optional(
                    OptionType.custom(Object.class, ExportKeys::latency), "latency")
            .doc(
                    "`{ sampling: 10%, subject }`, or just a subject to sample all requests: publishes latency metrics there. `sampling: headers` measures traced requests");
    private static final Option<Boolean> ALLOW_TRACE =
            BLOCK.flag("allow_trace").doc("whether [traces](../tracing.md) of requests continue in this account");

    private ExportKeys() {}

    static List<ExportOptions> readAll(ConfigEntry list) {
        return list.each(list.array("Exports should be an array, got {value}"), ExportKeys::read);
    }

    private static @Nullable ExportOptions read(ConfigEntry entry) {
        OptionValues fields = BLOCK.read(entry);
        boolean isStream = fields.has(STREAM);
        if (isStream) {
            forServicesOnly("response", BLOCK.written(entry, RESPONSE, THRESHOLD));
            forServicesOnly("latency", BLOCK.written(entry, LATENCY));
            forServicesOnly("allow_trace", BLOCK.written(entry, ALLOW_TRACE));
        } else if (!fields.has(SERVICE)) {
            entry.problems().note(entry.value(), "an export without \"stream\" or \"service\" has no effect");
            return null;
        }
        return new ExportOptions(
                isStream ? SharedKind.STREAM : SharedKind.SERVICE,
                fields.get(isStream ? STREAM : SERVICE),
                fields.get(ACCOUNTS),
                fields.get(TOKEN_POSITION),
                fields.get(RESPONSE),
                fields.get(THRESHOLD),
                fields.get(LATENCY),
                fields.get(ALLOW_TRACE));
    }

    private static void forServicesOnly(String directive, @Nullable ConfigValue value) {
        if (value != null) {
            throw value.error("Detected " + directive + " directive on non-service");
        }
    }

    private static String subject(ConfigEntry entry) {
        Option<String> seen = entry.values().has(STREAM) ? STREAM : SERVICE;
        if (entry.values().has(seen)) {
            throw entry.error("Detected " + entry.option().name() + " " + GoFormat.quote(entry.string())
                    + " but already saw a " + seen.key());
        }
        return entry.string();
    }

    private static ServiceResponse response(ConfigEntry entry) {
        return switch (entry.string().toLowerCase(Locale.ROOT)) {
            case "single", "singleton" -> ServiceResponse.SINGLETON;
            case "stream" -> ServiceResponse.STREAM;
            case "chunk", "chunked" -> ServiceResponse.CHUNKED;
            default -> throw entry.error("Unknown response type: " + GoFormat.quote(entry.string()));
        };
    }

    private static Duration threshold(ConfigEntry entry) {
        String problem = "Expected response threshold to be a parseable time duration, got ";
        String text = entry.expect(entry.value().stringOrNull(), problem + "{type}");
        try {
            return GoFormat.parseDuration(text);
        } catch (IllegalArgumentException e) {
            throw entry.error(problem + GoFormat.quote(text));
        }
    }

    private static LatencyOptions latency(ConfigEntry entry) {
        Map<String, ConfigValue> fields = entry.value().mapOrNull();
        if (fields == null) {
            return new LatencyOptions(100, entry.string());
        }
        ConfigValue subject = entry.expect(fields.get("subject"), "Latency subject required, but missing");
        ConfigValue sampling = fields.get("sampling");
        return new LatencyOptions(sampling == null ? 100 : samplingPercent(sampling), subject.string());
    }

    private static int samplingPercent(ConfigValue value) {
        String text = value.data() instanceof String written ? written.trim() : Long.toString(value.integer());
        if (text.equalsIgnoreCase("headers")) {
            return 0;
        }
        int percent = text.matches("\\d{1,4}%?") ? Integer.parseInt(text.replace("%", "")) : 0;
        if (percent < 1 || percent > 100) {
            throw value.error("bad sampling percentage, should be 1-100");
        }
        return percent;
    }
}

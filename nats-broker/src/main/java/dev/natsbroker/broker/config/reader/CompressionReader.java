package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.CompressionMode;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads {@code compression} of routes and leaf nodes: a boolean, a mode, or a block. */
final class CompressionReader {
    private final CompressionMode enabled;
    private CompressionMode mode;
    private List<Duration> thresholds = List.of();

    private CompressionReader(CompressionMode byDefault, CompressionMode enabled) {
        this.mode = byDefault;
        this.enabled = enabled;
    }

    static CompressionOptions ofRoutes(ConfigValue value, Problems problems) {
        return new CompressionReader(CompressionMode.ACCEPT, CompressionMode.S2_FAST).read(value, problems);
    }

    static CompressionOptions ofLeafNodes(ConfigValue value, Problems problems) {
        return new CompressionReader(CompressionMode.S2_AUTO, CompressionMode.S2_AUTO).read(value, problems);
    }

    private CompressionOptions read(ConfigValue setting, Problems problems) {
        Map<String, ConfigValue> fields = setting.mapOrNull();
        try {
            if (fields == null) {
                mode(setting);
            } else {
                fields.forEach((key, value) -> field(key, value, problems));
            }
            return new CompressionOptions(mode, thresholds);
        } catch (IllegalArgumentException e) {
            throw setting.error(String.valueOf(e.getMessage()));
        }
    }

    private void field(String key, ConfigValue value, Problems problems) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "mode" -> mode(value);
            case "rtt_thresholds", "thresholds", "rtts", "rtt" ->
                thresholds = value.array().stream()
                        .map(each -> ConfigScalars.parseDuration(each, each.string(), ""))
                        .toList();
            default -> problems.unknownField(key, value);
        }
    }

    private void mode(ConfigValue value) {
        Boolean flag = value.booleanOrNull();
        String text = flag == null ? value.stringOrNull() : flag.toString();
        if (text == null) {
            throw value.error("field \"compression\" should be a boolean or a structure, got " + value.typeName());
        }
        if (!text.isEmpty()) {
            mode = CompressionMode.parse(text, enabled);
        }
    }
}

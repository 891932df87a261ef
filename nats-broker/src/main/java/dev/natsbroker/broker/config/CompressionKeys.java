package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.value.ConfigScalars;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The forms and keys of {@code compression} of routes and leaf nodes: a boolean, a mode, or a block. */
final class CompressionKeys {

    private CompressionKeys() {}

    /** @param enabled the mode that {@code on} stands for */
    static Declaration<CompressionOptions> declare(
            OptionBlock block, CompressionMode byDefault, CompressionMode enabled) {
        OptionType<CompressionOptions> type =
                OptionType.custom(Object.class, entry -> entry.valid(() -> read(entry, byDefault, enabled)));
        return block.option(type, CompressionOptions.of(byDefault), "compression")
                .doc(
                        "a [mode](../clustering.md#compression), or `{ mode, rtt_thresholds }`",
                        "`" + byDefault.text() + "`");
    }

    private static CompressionOptions read(ConfigEntry entry, CompressionMode byDefault, CompressionMode enabled) {
        CompressionMode mode = byDefault;
        List<Duration> thresholds = List.of();
        Map<String, ConfigValue> fields =
                Objects.requireNonNullElse(entry.value().mapOrNull(), Map.of("mode", entry.value()));
        for (Map.Entry<String, ConfigValue> field : fields.entrySet()) {
            ConfigValue value = field.getValue();
            switch (field.getKey().toLowerCase(Locale.ROOT)) {
                case "mode" -> mode = mode(entry.at(value), mode, enabled);
                case "rtt_thresholds", "thresholds", "rtts", "rtt" ->
                    thresholds = value.array().stream()
                            .map(each -> ConfigScalars.parseDuration(each, each.string(), ""))
                            .toList();
                default -> entry.problems().unknownField(field.getKey(), value);
            }
        }
        return new CompressionOptions(mode, thresholds);
    }

    private static CompressionMode mode(ConfigEntry entry, CompressionMode ifEmpty, CompressionMode enabled) {
        Boolean flag = entry.value().booleanOrNull();
        String problem = "field \"compression\" should be a boolean or a structure, got {type}";
        String text = flag == null ? entry.expect(entry.value().stringOrNull(), problem) : flag.toString();
        return text.isEmpty() ? ifEmpty : CompressionMode.parse(text, enabled);
    }
}

package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.NkeyText;
import dev.natsbroker.broker.config.value.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads the {@code proxies} block, which lists the trusted proxies. */
final class ProxiesReader {
    private final Problems problems;

    ProxiesReader(Problems problems) {
        this.problems = problems;
    }

    /** The public keys of the trusted proxies. */
    List<String> read(ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("expected proxies to be a map, got " + block.typeName());
        }
        List<String> keys = new ArrayList<>();
        fields.forEach((key, value) -> {
            if (key.equalsIgnoreCase("trusted")) {
                trusted(value, keys);
            } else {
                problems.unknownField(key, value);
            }
        });
        return keys;
    }

    private void trusted(ConfigValue list, List<String> keys) {
        List<ConfigValue> entries = list.arrayOrNull();
        if (entries == null) {
            throw list.error("expected proxies' trusted field to be an array, got " + list.typeName());
        }
        for (ConfigValue entry : entries) {
            Map<String, ConfigValue> fields = entry.mapOrNull();
            if (fields == null) {
                throw entry.error("expected proxies' trusted entry to be a map, got " + entry.typeName());
            }
            if (fields.isEmpty()) {
                throw entry.error("proxy trusted key \"\" is invalid");
            }
            fields.forEach((name, value) -> {
                switch (name.toLowerCase(Locale.ROOT)) {
                    case "key", "public_key" -> keys.add(key(value));
                    default -> problems.unknownField(name, value);
                }
            });
        }
    }

    private static String key(ConfigValue value) {
        String key = value.string();
        if (!NkeyText.isSigningKey(key)) {
            throw value.error("invalid proxy key " + GoFormat.quote(key));
        }
        return key;
    }
}

package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigParser;
import dev.natsbroker.broker.config.conf.ConfigValue;
import io.nats.client.NKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;

/**
 * Sets the engine's sample of every key of {@code nats.conf} as properties. {@code AcceptedKeysTest} keeps that table complete, so a new key
 * fails here until it has a property.
 */
@Tag("full")
class EveryKeyTest {
    private static final Path TABLE = Path.of("../nats-broker/src/test/resources/config/accepted-keys.txt");
    private static final Pattern ROW = Pattern.compile("(?:changes|warns) (.+?) = (.+)");
    private static final Pattern SECONDS = Pattern.compile("(timeout|clockskew|unset): 7\\b");
    private static final ConfigFiles EMPTY_FILES = path -> new byte[0];

    /** Samples whose property has another form, or that are ambiguous or without effect. */
    private static final Pattern REFUSED = Pattern.compile(String.join(
            "|",
            ".*mappings.*",
            "store_dir.*",
            "authorization .*users: .*; auth_users: .*",
            "leafnodes \\{authorization \\{(user: a|nkey).*",
            "leafnodes .*authorization: \\{user.*",
            "(cluster|gateway) \\{authorization .*permissions.*",
            "authorization \\{timeout: 3; proxy_required.*",
            "leafnodes .*url: .*; urls: .*"));

    private final List<String> misread = new ArrayList<>();

    @Test
    void shouldGiveEveryKeyAPropertyWithItsMeaning() throws Exception {
        Map<String, String> keys = Map.of(
                "OPERATOR_KEY", Jwts.key(NKey.createOperator(new SecureRandom())),
                "ACCOUNT_KEY", Jwts.key(NKey.createAccount(new SecureRandom())),
                "USER_KEY", Jwts.key(NKey.createUser(new SecureRandom())),
                "USER_SEED", String.valueOf(NKey.createUser(new SecureRandom()).getSeed()));
        List<String> refused = new ArrayList<>();
        String context = "";
        for (String line : Files.readAllLines(TABLE)) {
            Matcher row = ROW.matcher(line);
            if (line.startsWith("@")) {
                context = line.split(" ", 2)[1];
            } else if (row.matches()) {
                refused.addAll(refusedOf(context, row.group(1).split(" ", -1), row.group(2), keys));
            }
        }

        assertThat(misread)
                .as("samples that mean something else as properties: only a released meaning, which gives a warning")
                .singleElement()
                .asString()
                .contains("{service {", "prefix: b");
        assertThat(refused)
                .filteredOn(sample -> !REFUSED.matcher(sample).matches())
                .isEmpty();
    }

    /** A row has several options and their aliases. Of the keys that give the same options, one has to be a property. */
    private List<String> refusedOf(String context, String[] names, String value, Map<String, String> keys) {
        BrokerOptions base = BrokerYaml.read();
        Map<BrokerOptions, String> refused = new LinkedHashMap<>();
        Set<BrokerOptions> accepted = new HashSet<>();
        for (String name : names) {
            String sample = context.replace("%", name + ": " + value);
            String text = filled(sample, keys);
            BrokerOptions ofFile = new ConfigLoader(EMPTY_FILES, variable -> null, MappingCheck.NONE)
                    .loadText(text, base)
                    .options();
            try {
                if (!asProperties(text).equals(ofFile)) {
                    misread.add(sample);
                }
                accepted.add(ofFile);
            } catch (IllegalArgumentException | BindException e) {
                refused.putIfAbsent(
                        ofFile,
                        sample + " -> "
                                + NestedExceptionUtils.getMostSpecificCause(e)
                                        .getMessage()
                                        .strip());
            }
        }
        refused.keySet().removeAll(accepted);
        return List.copyOf(refused.values());
    }

    private static String filled(String sample, Map<String, String> keys) {
        String text = SECONDS.matcher(sample.contains("resolver") ? "trusted_keys: OPERATOR_KEY; " + sample : sample)
                .replaceAll("$1: \"7s\"")
                .replace("timeout: 3", "timeout: \"3s\"")
                .replace("tls {ocsp_peer", "tls {verify: true; ocsp_peer")
                .replace(';', '\n');
        for (Map.Entry<String, String> key : keys.entrySet()) {
            text = text.replace(key.getKey(), key.getValue());
        }
        return text;
    }

    private static BrokerOptions asProperties(String text) {
        Map<String, Object> properties = new LinkedHashMap<>();
        new ConfigParser(EMPTY_FILES, variable -> null)
                .parseText(text)
                .values()
                .forEach((key, value) -> flatten("nats.broker." + key, value, properties));
        return BrokerYaml.read(new MapPropertySource("sample", properties));
    }

    private static void flatten(String name, ConfigValue value, Map<String, Object> properties) {
        if (value.data() instanceof List<?>) {
            for (int i = 0; i < value.array().size(); i++) {
                flatten(name + "[" + i + "]", value.array().get(i), properties);
            }
        } else if (value.data() instanceof Map<?, ?> block && !block.isEmpty()) {
            value.map().forEach((key, entry) -> flatten(name + "." + key, entry, properties));
        } else {
            properties.put(name, value.mapOrNull() == null ? value.data().toString() : "");
        }
    }
}

package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.ConsoleOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads one {@code console} block. Not thread-safe. */
final class ConsoleReader {
    private final Problems problems;
    private final TlsReader tls;
    private final ConsoleOptions.Builder options = ConsoleOptions.builder().port(ConsoleOptions.DEFAULT_PORT);

    ConsoleReader(Problems problems, TlsReader tls) {
        this.problems = problems;
        this.tls = tls;
    }

    ConsoleOptions read(ConfigValue block) {
        if (block.data() instanceof Boolean enabled) {
            return enabled ? options.build() : ConsoleOptions.defaults();
        }
        fieldsOf("console", block).forEach((key, value) -> problems.guard(() -> field(key, value)));
        try {
            return options.build();
        } catch (IllegalArgumentException e) {
            throw block.error(String.valueOf(e.getMessage()));
        }
    }

    private void field(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "listen" -> listen(ConfigScalars.listen(value));
            case "host" -> options.host(ConfigScalars.emptyToNull(value.string()));
            case "port" -> port(ConfigScalars.port(value, value.integer()));
            case "tls" -> options.tls(tls.read(value));
            case "no_tls" -> options.noTls(value.bool());
            case "allowed_origins" -> options.allowedOrigins(ConfigScalars.strings(key, value, problems));
            case "oidc" -> options.oidc(oidc(value));
            default -> problems.unknownField(key, value);
        }
    }

    /** A port alone keeps the server's host, where other listeners would bind to all addresses. */
    private void listen(ConfigScalars.HostPort address) {
        options.host(ConfigScalars.emptyToNull(address.host()));
        port(address.port());
    }

    private void port(int port) {
        options.port(ConfigScalars.orDefault(port, ConsoleOptions.DEFAULT_PORT));
    }

    private ConsoleOptions.Oidc oidc(ConfigValue block) {
        String issuer = "";
        String clientId = "";
        String scope = ConsoleOptions.Oidc.DEFAULT_SCOPE;
        List<String> origins = List.of();
        for (Map.Entry<String, ConfigValue> field : fieldsOf("oidc", block).entrySet()) {
            ConfigValue value = field.getValue();
            switch (field.getKey().toLowerCase(Locale.ROOT)) {
                case "issuer" -> issuer = value.string();
                case "client_id" -> clientId = value.string();
                case "scope" -> scope = value.string();
                case "origins" -> origins = ConfigScalars.strings("origins", value, problems);
                default -> problems.unknownField(field.getKey(), value);
            }
        }
        return new ConsoleOptions.Oidc(issuer, clientId, scope, origins);
    }

    private static Map<String, ConfigValue> fieldsOf(String name, ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected " + name + " to be a map, got " + block.typeName());
        }
        return fields;
    }
}

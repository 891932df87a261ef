package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.StaplingMode;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads {@code ocsp}: a boolean, or a map with the {@code mode}. */
final class StaplingReader {
    private StaplingReader() {}

    static StaplingMode read(ConfigValue value) {
        Boolean flag = value.booleanOrNull();
        if (flag != null) {
            return flag ? StaplingMode.AUTO : StaplingMode.OFF;
        }
        Map<String, ConfigValue> fields = value.mapOrNull();
        if (fields == null) {
            throw value.error("error parsing ocsp config: it cannot be " + value.typeName());
        }
        StaplingMode mode = StaplingMode.AUTO;
        for (Map.Entry<String, ConfigValue> field : fields.entrySet()) {
            switch (field.getKey()) {
                case "mode" -> mode = mode(field.getValue());
                case "url", "urls" ->
                    UnsupportedParts.requireOff(
                            field.getKey(),
                            field.getValue(),
                            "start the JVM with -Djdk.tls.stapling.responderURI=URL for certificates that name no responder");
                default -> throw field.getValue().error("error parsing ocsp config: unsupported field string");
            }
        }
        return mode;
    }

    private static StaplingMode mode(ConfigValue value) {
        return switch (value.string()) {
            case "always" -> StaplingMode.ALWAYS;
            case "must" -> StaplingMode.MUST;
            case "auto" -> StaplingMode.AUTO;
            case "never" -> StaplingMode.OFF;
            default -> throw value.error("error parsing ocsp config: unsupported ocsp mode string");
        };
    }

    /** The stapling mode of the base options on top of which a file is loaded. */
    static StaplingMode modeOf(BrokerOptions options) {
        TlsOptions tls = options.tls() == null ? options.webSocket().tls() : options.tls();
        if (tls == null) {
            tls = options.mqtt().tls();
        }
        if (tls == null) {
            tls = options.console().tls();
        }
        return tls == null ? StaplingMode.OFF : tls.stapling();
    }

    /** Applies the mode to all listeners that have TLS. */
    static BrokerOptions apply(StaplingMode mode, BrokerOptions options) {
        return options.toBuilder()
                .tls(withMode(mode, options.tls()))
                .webSocket(webSocket ->
                        webSocket.tls(withMode(mode, options.webSocket().tls())))
                .mqtt(mqtt -> mqtt.tls(withMode(mode, options.mqtt().tls())))
                .console(console -> console.tls(withMode(mode, options.console().tls())))
                .build();
    }

    private static @Nullable TlsOptions withMode(StaplingMode mode, @Nullable TlsOptions tls) {
        return tls == null ? null : tls.toBuilder().stapling(mode).build();
    }
}

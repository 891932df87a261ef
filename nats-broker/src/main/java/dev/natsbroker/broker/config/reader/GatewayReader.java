package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads the {@code gateway} block. */
final class GatewayReader {
    private final Problems problems;
    private final TlsReader tls;

    GatewayReader(Problems problems, TlsReader tls) {
        this.problems = problems;
        this.tls = tls;
    }

    /** Reads the options of the block. */
    GatewayOptions read(ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected gateway to be a map, got " + block.typeName());
        }
        GatewayOptions.Builder options = GatewayOptions.builder();
        fields.forEach((key, value) -> problems.guard(() -> field(options, key, value)));
        try {
            return options.build();
        } catch (IllegalArgumentException e) {
            throw block.error(String.valueOf(e.getMessage()));
        }
    }

    private void field(GatewayOptions.Builder options, String key, ConfigValue value) {
        if (new ListenerKeys(options::host, options::port, options::advertise).read(key, value)) {
            return;
        }
        switch (key.toLowerCase(Locale.ROOT)) {
            case "name" -> options.name(name(value));
            case "authorization" -> authorization(options, value);
            case "tls" -> options.tls(tls.readForServers(value));
            case "connect_retries" -> connectRetries(key, value);
            case "connect_backoff" -> options.connectBackoff(value.bool());
            case "reject_unknown_cluster", "reject_unknown" -> options.rejectsUnknown(value.bool());
            case "gateways" -> options.remotes(remotes(value));
            case "write_deadline" -> options.writeDeadline(ConfigScalars.positiveDuration(key, value, problems));
            case "write_timeout" -> LinkKeys.writeTimeout(key, value, problems);
            default -> problems.unknownField(key, value);
        }
    }

    private void connectRetries(String key, ConfigValue value) {
        value.integer();
        problems.withoutEffect(key, value, "every known cluster is retried until it responds");
    }

    private static String name(ConfigValue value) {
        String name = value.string();
        if (name.indexOf(' ') >= 0) {
            throw value.error("gateway name cannot contain spaces");
        }
        return name;
    }

    private void authorization(GatewayOptions.Builder options, ConfigValue block) {
        String[] login = new String[2];
        block.map()
                .forEach((key, value) -> problems.guard(() -> {
                    switch (key.toLowerCase(Locale.ROOT)) {
                        case "user", "username" -> login[0] = problems.login(key, value);
                        case "pass", "password" -> login[1] = problems.login(key, value);
                        case "timeout" -> options.timeout(ConfigScalars.timeout("gateway", value));
                        case "token" -> throw block.error("Gateway authorization does not support tokens");
                        case "users" -> throw block.error("Gateway authorization does not allow multiple users");
                        default -> problems.unknownField(key, value);
                    }
                }));
        options.login(login[0] == null || login[0].isEmpty() ? null : new ServerLogin(login[0], login[1]));
    }

    private List<GatewayOptions.Remote> remotes(ConfigValue list) {
        List<ConfigValue> entries = list.arrayOrNull();
        if (entries == null) {
            throw list.error("Expected gateways field to be an array, got " + list.typeName());
        }
        List<GatewayOptions.Remote> remotes = new ArrayList<>();
        for (ConfigValue entry : entries) {
            problems.guard(() -> remotes.add(remote(entry)));
        }
        return remotes;
    }

    private GatewayOptions.Remote remote(ConfigValue entry) {
        Map<String, ConfigValue> fields = entry.mapOrNull();
        if (fields == null) {
            throw entry.error("Expected gateway entry to be a map, got " + GoFormat.text(entry));
        }
        String[] name = {""};
        List<ServerUrl> urls = new ArrayList<>();
        fields.forEach((key, value) -> problems.guard(() -> {
            switch (key.toLowerCase(Locale.ROOT)) {
                case "name" -> name[0] = value.string();
                case "url" -> urls.add(ClusterReader.url("gateway", value));
                case "urls" -> urls.addAll(ClusterReader.urls("gateway", value, problems));
                case "tls" -> UnsupportedParts.requireOff(key, value, "all gateways use the tls block of this server");
                default -> problems.unknownField(key, value);
            }
        }));
        return new GatewayOptions.Remote(name[0], urls);
    }
}

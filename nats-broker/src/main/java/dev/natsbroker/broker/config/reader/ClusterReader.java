package dev.natsbroker.broker.config.reader;

import static dev.natsbroker.broker.config.value.ConfigScalars.emptyToNull;

import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Keys;
import dev.natsbroker.broker.config.value.Problems;
import dev.natsbroker.broker.config.value.SubjectSyntax;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Reads the {@code cluster} block. */
final class ClusterReader {
    private final Problems problems;
    private final PermissionsReader permissions;
    private final TlsReader tls;

    ClusterReader(Problems problems, PermissionsReader permissions, TlsReader tls) {
        this.problems = problems;
        this.permissions = permissions;
        this.tls = tls;
    }

    /** Reads the options of the block. */
    ClusterOptions read(ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected map to define cluster, got " + block.typeName());
        }
        ClusterOptions.Builder options = ClusterOptions.builder();
        fields.forEach((key, value) -> problems.guard(() -> field(options, key, value)));
        try {
            return options.build();
        } catch (IllegalArgumentException e) {
            throw block.error(String.valueOf(e.getMessage()));
        }
    }

    private void field(ClusterOptions.Builder options, String key, ConfigValue value) {
        if (new ListenerKeys(options::host, options::port, options::advertise).read(key, value)) {
            return;
        }
        switch (key.toLowerCase(Locale.ROOT)) {
            case "name" -> options.name(name(value));
            case "tls" -> options.tls(tls.readForServers(value));
            case "cluster_advertise" -> options.advertise(emptyToNull(value.string()));
            case "no_advertise" -> options.noAdvertise(value.bool());
            case "routes" -> options.routes(urls("route", value, problems));
            case "connect_retries" -> options.connectRetries(Keys.toInt(value.integer()));
            case "connect_backoff" -> options.connectBackoff(value.bool());
            case "pool_size" -> options.poolSize(Keys.toInt(value.integer()));
            case "accounts" -> options.accounts(ConfigScalars.strings("accounts", value, problems));
            case "authorization" -> authorization(options, value);
            case "permissions" -> permissions(options, value);
            case "compression" -> options.compression(CompressionReader.ofRoutes(value, problems));
            default -> time(options, key, value);
        }
    }

    private void time(ClusterOptions.Builder options, String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "ping_interval" -> options.pingInterval(ConfigScalars.duration("ping_interval", value, problems));
            case "ping_max" -> options.pingMax(Keys.toInt(value.integer()));
            case "write_deadline" -> options.writeDeadline(ConfigScalars.duration("write_deadline", value, problems));
            case "write_timeout" -> options.writeTimeout(LimitKeys.writeTimeout(value));
            default -> problems.unknownField(key, value);
        }
    }

    private static String name(ConfigValue value) {
        String name = value.string();
        if (name.indexOf(' ') >= 0) {
            throw value.error("cluster name cannot contain spaces");
        }
        return name;
    }

    private void authorization(ClusterOptions.Builder options, ConfigValue block) {
        String[] login = new String[2];
        block.map()
                .forEach((key, value) -> problems.guard(() -> {
                    switch (key.toLowerCase(Locale.ROOT)) {
                        case "user", "username" -> login[0] = problems.login(key, value);
                        case "pass", "password" -> login[1] = problems.login(key, value);
                        case "timeout" -> options.timeout(ConfigScalars.timeout("cluster", value));
                        case "token" -> throw value.error("Cluster authorization does not support tokens");
                        case "users" -> throw value.error("Cluster authorization does not allow multiple users");
                        case "permissions" -> {
                            permissions(options, value);
                            problems.invalidUse(
                                    "authorization",
                                    value,
                                    "setting \"permissions\" within cluster authorization block is deprecated");
                        }
                        default -> problems.unknownField(key, value);
                    }
                }));
        options.login(login[0] == null || login[0].isEmpty() ? null : new ServerLogin(login[0], login[1]));
    }

    private void permissions(ClusterOptions.Builder options, ConfigValue value) {
        PermissionOptions rules = permissions.read(value);
        // Routes filter by subject alone, so an entry with a queue group would have no effect.
        requireSubjects("allow", Objects.requireNonNullElse(rules.subscribe().allow(), List.of()), value);
        requireSubjects("deny", rules.subscribe().deny(), value);
        options.importSubjects(rules.publish()).exportSubjects(rules.subscribe());
    }

    private static void requireSubjects(String list, List<String> entries, ConfigValue value) {
        for (String entry : entries) {
            if (!SubjectSyntax.isValid(entry)) {
                throw value.error(
                        "cluster export " + list + ": subject " + GoFormat.quote(entry) + " is not a valid subject");
            }
        }
    }

    /** URLs of other servers. */
    static List<ServerUrl> urls(String kind, ConfigValue value, Problems problems) {
        List<ServerUrl> urls = new ArrayList<>();
        for (ConfigValue element : value.array()) {
            problems.guard(() -> urls.add(url(kind, element)));
        }
        return urls;
    }

    /** The URL of another server. */
    static ServerUrl url(String kind, ConfigValue value) {
        try {
            return ServerUrl.parse(value.string().strip());
        } catch (IllegalArgumentException e) {
            throw value.error(
                    "error parsing " + kind + " url [" + GoFormat.quote(value.string()) + "]: it " + e.getMessage());
        }
    }
}

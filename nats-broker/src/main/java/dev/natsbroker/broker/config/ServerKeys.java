package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.PropertyForm;
import dev.natsbroker.broker.config.value.ConfigScalars;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The options of the server's identity and of the client listener. */
public final class ServerKeys {

    static final OptionBlock TOP = new OptionBlock();

    public static final Option<@Nullable String> NAME = TOP.optional(
                    OptionType.TEXT.inFile(entry -> ConfigScalars.emptyToNull(ListenerKeys.name(entry, "server"))),
                    "server_name")
            .fixed("ServerName")
            .doc("server name, without spaces", "the server's id");
    public static final Option<@Nullable String> CLIENT_ADVERTISE = TOP.text("client_advertise")
            .reloads()
            .doc("`host[:port]` advertised in INFO instead of the listen address");
    public static final Option<List<String>> TAGS = TOP.option(
                    OptionType.parsed(List.class, ServerKeys::tags), List.<String>of(), "server_tags")
            .reloads("tags")
            .doc("a tag or a list of tags, in lower case");
    public static final Option<Map<String, String>> METADATA = TOP.option(
                    OptionType.of(Map.class, PropertyForm.PLAIN, ServerKeys::metadata),
                    Map.<String, String>of(),
                    "server_metadata")
            .reloads("metadata")
            .doc("map of arbitrary strings");
    public static final Option<Map<String, Boolean>> FEATURE_FLAGS = TOP.option(
                    OptionType.of(Map.class, PropertyForm.PLAIN, ServerKeys::featureFlags),
                    Map.<String, Boolean>of(),
                    "feature_flags")
            .reloads("feature_flags")
            .doc("map of feature flags");
    public static final Option<String> HOST = TOP.option(ListenerKeys.HOST, ListenOptions.DEFAULT_HOST, "host", "net")
            .fixed("Host")
            .doc("address to bind to");
    public static final Option<Integer> PORT = TOP.option(
                    OptionType.INTEGER.inFile(ServerKeys::port), ListenOptions.DEFAULT_PORT, "port")
            .fixed("Port")
            .doc("client port; -1, or 0 as a property, for a random one, which a reload keeps");

    static {
        ListenerKeys.listen(
                TOP,
                entry -> ListenerKeys.withHost(entry, HOST).set(PORT, ListenerKeys.portOf(entry, PORT.defaultValue())));
        TOP.ignored(TlsKeys::ignoreOcspCache, "ocsp_cache");
        TOP.unsupported("Go profiles do not exist in a JVM; use its own tools", "prof_port", "prof_block_rate");
    }

    public static final Option<Boolean> PROXY_PROTOCOL = TOP.flag("proxy_protocol")
            .fixed("ProxyProtocol")
            .doc(
                    "whether to accept a [PROXY protocol header](security.md#proxy-protocol) (v1, v2) on client connections");
    public static final Option<@Nullable TlsOptions> TLS =
            TOP.optional(ListenerKeys.TLS_FOR_CLIENTS, "tls").reloadsSilently().doc("a [`tls` block](#tls)");
    public static final Option<Boolean> ALLOW_NON_TLS =
            TOP.flag("allow_non_tls").fixed("AllowNonTLS").doc("whether to also accept clients without TLS");

    private ServerKeys() {}

    private static int port(ConfigEntry entry) {
        return ConfigScalars.orDefault(ListenerKeys.port(entry), ListenOptions.DEFAULT_PORT);
    }

    private static List<String> tags(ConfigEntry entry) {
        boolean isSingle = entry.value().stringOrNull() != null;
        Set<String> tags = new LinkedHashSet<>();
        for (ConfigValue element :
                isSingle ? List.of(entry.value()) : entry.array("error parsing tags: it cannot be {type}")) {
            String tag = entry.expect(
                    element.stringOrNull(),
                    "error parsing tags: found " + element.typeName() + " where a string is expected");
            tags.add(tag.strip().toLowerCase(Locale.ROOT));
        }
        return List.copyOf(tags);
    }

    private static Map<String, String> metadata(ConfigEntry entry) {
        Map<String, String> metadata = new LinkedHashMap<>();
        entry.map("error parsing metadata: it cannot be {type}")
                .forEach((key, text) -> metadata.put(key, text.string()));
        return metadata;
    }

    private static Map<String, Boolean> featureFlags(ConfigEntry entry) {
        Map<String, Boolean> flags = new LinkedHashMap<>();
        entry.map("error parsing feature flags: it cannot be {type}").forEach((key, flag) -> {
            String problem = "error parsing feature flag " + GoFormat.quote(key) + ": expected a boolean, got {type}";
            flags.put(key, entry.at(flag).expect(flag.booleanOrNull(), problem));
        });
        return flags;
    }
}

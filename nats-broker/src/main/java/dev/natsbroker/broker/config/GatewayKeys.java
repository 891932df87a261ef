package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The options of the {@code gateway} block. */
public final class GatewayKeys {

    /** A longer {@code ping_interval} is shortened to this. */
    public static final Duration PING_INTERVAL_MAX = Duration.ofSeconds(15);

    static final OptionBlock TOP = new OptionBlock();

    private static final OptionBlock BLOCK = TOP.block("gateway")
            .label("Gateway")
            .expecting("Expected gateway to be a map, got {type}")
            .replacing();

    public static final Option<@Nullable String> NAME = BLOCK.optional(
                    OptionType.TEXT.inFile(entry -> ListenerKeys.name(entry, "gateway")), "name")
            .doc("name of the server's cluster, the same as `cluster.name`");
    public static final Option<String> HOST = ListenerKeys.host(BLOCK, OptionType.STRING);
    public static final Option<Integer> PORT = ListenerKeys.port(BLOCK, HOST, "gateway port");
    public static final Option<@Nullable String> ADVERTISE =
            BLOCK.text("advertise").doc("`host[:port]` advertised to other clusters");

    private static final OptionBlock LOGIN = BLOCK.block("authorization").properties("gateway");

    public static final Option<@Nullable String> USER = LOGIN.optional(OptionType.LOGIN, "user", "username")
            .fixedSecret(BLOCK.fieldName("authorization"))
            .doc("user name of gateways");
    public static final Option<@Nullable String> PASSWORD = LOGIN.optional(ListenerKeys.PASSWORD, "password", "pass")
            .fixedSecret(BLOCK.fieldName("authorization"))
            .doc("password of gateways");
    public static final Option<@Nullable Duration> TIMEOUT = LOGIN.optional(OptionType.TIMEOUT, "timeout")
            .property("auth-timeout")
            .doc("authentication timeout");
    public static final Option<@Nullable TlsOptions> TLS = BLOCK.optional(ListenerKeys.TLS_FOR_SERVERS, "tls")
            .reloadsSilently()
            .doc("a [`tls` block](#tls); gateways use mutual TLS");
    public static final Option<Boolean> REJECT_UNKNOWN = BLOCK.flag("reject_unknown_cluster", "reject_unknown")
            .doc("whether to accept only the clusters in `gateways`");
    public static final Option<Boolean> CONNECT_BACKOFF =
            BLOCK.flag("connect_backoff").doc("whether to increase the delay between connection attempts");
    public static final Option<List<GatewayOptions.Remote>> REMOTES = BLOCK.option(
                    OptionType.custom(List.class, GatewayKeys::remotes), List.<GatewayOptions.Remote>of(), "gateways")
            .doc(
                    "other clusters, as a list of `{ name, url (urls) }`; an entry's `tls` replaces `gateway.tls` for dialing; the rest are discovered");
    public static final Option<@Nullable Duration> WRITE_DEADLINE = BLOCK.optional(
                    OptionType.DURATION, "write_deadline")
            .zeroIsDefault()
            .doc("timeout of a write", "as for clients");
    public static final Option<@Nullable Duration> PING_INTERVAL =
            ListenerKeys.pingInterval(BLOCK, "as for clients, at most 15 s");
    public static final Option<@Nullable Integer> PING_MAX = ListenerKeys.pingMax(BLOCK);

    static {
        reject("token", entry -> entry.text() != null, "Gateway authorization does not support tokens");
        reject("users", entry -> true, "Gateway authorization does not allow multiple users");
        LOGIN.ignored(OptionType.BOOLEAN, "it applies to clients and leaf nodes only", "proxy_required");
        LOGIN.ignored(
                entry -> entry.withoutEffect("gateways have no permissions"),
                "permissions",
                "default_permission",
                "default_permissions");
        BLOCK.ignored(OptionType.LONG, "every known cluster is retried until it responds", "connect_retries");
        BLOCK.ignored(ListenerKeys::ignoreWriteTimeout, "write_timeout");
    }

    private GatewayKeys() {}

    private static void reject(String key, Predicate<ConfigEntry> isSet, String problem) {
        LOGIN.shorthand(
                        entry -> {
                            if (isSet.test(entry)) {
                                entry.problems().error(entry.block(), problem);
                            }
                        },
                        key)
                .withoutProperty();
    }

    private static List<GatewayOptions.Remote> remotes(ConfigEntry list) {
        return list.each(list.array("Expected gateways field to be an array, got {type}"), GatewayKeys::remote);
    }

    private static GatewayOptions.Remote remote(ConfigEntry entry) {
        String[] name = {""};
        List<ServerUrl> urls = new ArrayList<>();
        AtomicReference<@Nullable TlsOptions> tls = new AtomicReference<>();
        Map<String, ConfigValue> fields = entry.map("Expected gateway entry to be a map, got {value}");
        fields.forEach((key, value) -> entry.problems().guard(() -> {
            switch (key.toLowerCase(Locale.ROOT)) {
                case "name" -> name[0] = value.string();
                case "url" -> urls.add(ListenerKeys.url(entry.at(value), "gateway"));
                case "urls" -> urls.addAll(ListenerKeys.urls(entry.at(value), "gateway"));
                case "tls" -> tls.set(UnsupportedParts.isOff(value) ? null : TlsKeys.forServers(entry.at(value)));
                default -> entry.problems().unknownField(key, value);
            }
        }));
        return new GatewayOptions.Remote(name[0], urls, tls.get());
    }
}

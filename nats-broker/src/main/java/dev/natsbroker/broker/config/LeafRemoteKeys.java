package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.SubjectSyntax;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The keys of a server that this one connects to as a leaf node. */
final class LeafRemoteKeys {

    static final OptionBlock BLOCK = new OptionBlock();

    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{(\\w+)}|(\\w+))");

    private static final OptionBlock OF_PROXY = new OptionBlock()
            .expecting("Expected proxy to be a map, got {type}")
            .failingFast();
    private static final Option<@Nullable String> PROXY_URL = OF_PROXY.text("url");
    private static final Option<@Nullable String> PROXY_USER = OF_PROXY.text("username");
    private static final Option<@Nullable String> PROXY_PASSWORD = OF_PROXY.text("password");
    private static final Option<@Nullable Duration> PROXY_TIMEOUT = OF_PROXY.optional(
            OptionType.DURATION.inFile(
                    entry -> ConfigScalars.duration("proxy timeout", entry.value(), entry.problems())),
            "timeout");

    private static final OptionType<List<String>> SUBJECTS =
            OptionType.STRINGS.inFile(entry -> SubjectSyntax.subjects(entry.value(), false));

    static final Option<List<ServerUrl>> URLS = BLOCK.option(
                    OptionType.custom(List.class, LeafRemoteKeys::urls), List.<ServerUrl>of(), "urls", "url")
            .doc(
                    "one or more URLs of the hub, tried in turn. The default port is 7422; `ws://` and `wss://` connect to its [WebSocket port](#websocket)");
    static final Option<@Nullable String> ACCOUNT =
            BLOCK.text("account", "local").doc("local account of the connection", "the default account");
    static final Option<@Nullable Path> CREDENTIALS = BLOCK.optional(
                    OptionType.PATH.inFile(LeafRemoteKeys::expandedPath), "credentials", "creds")
            .doc("file with a user JWT and seed; expands `~` and `$NAME`");
    static final Option<@Nullable String> SEED = BLOCK.optional(
                    OptionType.TEXT.inFile(LeafRemoteKeys::seed), "nkey", "seed")
            .doc("NKey seed to log in with");
    static final Option<@Nullable TlsOptions> TLS =
            BLOCK.optional(ListenerKeys.TLS_FOR_REMOTES, "tls").doc("a [`tls` block](#tls)");
    static final Option<Boolean> HUB =
            BLOCK.flag("hub").doc("whether the side that opens the connection acts as the hub");
    static final Option<List<String>> DENY_IMPORTS =
            BLOCK.option(SUBJECTS, List.of(), "deny_imports", "deny_import").doc("subjects not to receive");
    static final Option<List<String>> DENY_EXPORTS =
            BLOCK.option(SUBJECTS, List.of(), "deny_exports", "deny_export").doc("subjects not to send");
    static final Option<Boolean> NO_RANDOMIZE =
            BLOCK.flag("no_randomize", "dont_randomize").doc("whether to try the URLs in their order");
    static final Option<Boolean> ISOLATE = BLOCK.flag("isolate_leafnode_interest", "isolate")
            .doc("whether to withhold the interest and messages of the server's other leaf nodes");
    static final Option<Boolean> REQUEST_ISOLATION = BLOCK.flag("request_isolation")
            .doc("whether to ask the hub to withhold the interest and messages of its other leaf nodes");
    static final Option<Boolean> IGNORE_DISCOVERED =
            BLOCK.flag("ignore_discovered_servers").doc("whether to ignore the servers that the hub advertises");
    private static final Option<Boolean> DISABLED =
            BLOCK.flag("disabled").doc("whether to validate the remote without connecting to it");
    static final Option<@Nullable Duration> DIAL_TIMEOUT = BLOCK.optional(OptionType.DURATION, "dial_timeout")
            .zeroIsDefault()
            .doc("timeout of a connection attempt", "that of `leafnodes`");
    static final Option<@Nullable Duration> FIRST_INFO_TIMEOUT = BLOCK.optional(
                    OptionType.DURATION, "first_info_timeout")
            .zeroIsDefault()
            .doc("time for the hub's first INFO on a slow link, added to the authentication timeout");
    static final Option<CompressionOptions> COMPRESSION =
            CompressionKeys.declare(BLOCK, CompressionMode.S2_AUTO, CompressionMode.S2_AUTO);
    static final Option<@Nullable HttpProxyOptions> PROXY = BLOCK.optional(
                    OptionType.custom(Object.class, LeafRemoteKeys::proxy), "proxy")
            .doc("`{ url, username, password, timeout }` of an [HTTP proxy](../leaf-nodes.md#http-proxy)");

    static {
        ignore(
                "the connection is compressed with S2, as compression says",
                "ws_compress",
                "ws_compression",
                "websocket_compress",
                "websocket_compression");
        ignore("frames to the hub are always masked", "ws_no_masking", "websocket_no_masking");
        ignore(
                "streams keep their leader when its connection to the hub is lost",
                "jetstream_cluster_migrate",
                "js_cluster_migrate");
    }

    private LeafRemoteKeys() {}

    private static void ignore(String reason, String... names) {
        BLOCK.ignored(entry -> entry.withoutEffect(reason), names);
    }

    /** Reads the enabled remotes; a disabled remote is validated and omitted. */
    static List<LeafRemoteOptions> readAll(ConfigEntry list) {
        Set<List<@Nullable Object>> known = new HashSet<>();
        return list.each(
                list.array("Expected remotes field to be an array, got {type}"),
                entry -> read(entry.withOwnValues(), known));
    }

    private static @Nullable LeafRemoteOptions read(ConfigEntry entry, Set<List<@Nullable Object>> known) {
        Map<String, ConfigValue> fields = entry.map("Expected remote leafnode entry to be a map, got {value}");
        readFields(entry, true);
        if (entry.values().get(URLS).isEmpty()) {
            if (fields.keySet().stream()
                    .anyMatch(key -> key.toLowerCase(Locale.ROOT).startsWith("url"))) {
                return null; // their errors are already reported
            }
            throw entry.error("a leaf node remote needs a url: use nats-leaf://host:port");
        }
        readFields(entry, false);
        LeafRemoteOptions remote = new LeafRemoteOptions.Builder(entry.values()).build();
        if (!known.add(Arrays.asList(remote.urls(), remote.account(), remote.credentials(), remote.seed()))) {
            String account = Objects.requireNonNullElse(remote.account(), BrokerOptions.GLOBAL_ACCOUNT);
            throw entry.error("duplicate remote urls=" + remote.urls() + ", account=" + GoFormat.quote(account));
        }
        return entry.values().get(DISABLED) ? null : remote;
    }

    /** Reads either the URLs or all other keys. */
    private static void readFields(ConfigEntry remote, boolean urls) {
        remote.value().map().forEach((key, value) -> {
            if ((BLOCK.find(key) == URLS) == urls) {
                BLOCK.readField(remote, key, value);
            }
        });
    }

    private static List<ServerUrl> urls(ConfigEntry entry) {
        List<ServerUrl> urls = new ArrayList<>(entry.values().get(URLS));
        urls.addAll(
                entry.value().arrayOrNull() == null
                        ? List.of(ListenerKeys.url(entry, "leafnode"))
                        : ListenerKeys.urls(entry, "leafnode"));
        return urls.stream().map(ServerUrl::withLeafNodePort).toList();
    }

    /** A variable that is not set stays as it is written, so that a file name may contain a dollar sign. */
    private static @Nullable Path expandedPath(ConfigEntry entry) {
        Function<String, @Nullable String> environment = entry.context().environment();
        String text = VARIABLE.matcher(entry.string()).replaceAll(variable -> {
            String value = environment.apply(Objects.requireNonNullElse(variable.group(1), variable.group(2)));
            return Matcher.quoteReplacement(value == null ? variable.group() : value);
        });
        String home = environment.apply("HOME");
        if (home != null && text.startsWith("~")) {
            text = home + "/" + text.substring(1);
        }
        return text.isEmpty() ? null : ConfigScalars.path(entry.value(), text);
    }

    private static String seed(ConfigEntry entry) {
        if (!entry.string().matches("SU[A-Z2-7]{56}")) {
            throw entry.error(
                    "Remote leafnode nkey is not a valid seed of a user: it begins with SU and has 58 characters");
        }
        return entry.string();
    }

    /** Returns null for a block without a URL, as nats-server does. */
    private static @Nullable HttpProxyOptions proxy(ConfigEntry block) {
        OptionValues fields = OF_PROXY.read(block);
        String url = fields.get(PROXY_URL);
        return url == null
                ? null
                : block.valid(() -> HttpProxyOptions.of(
                        url, fields.get(PROXY_USER), fields.get(PROXY_PASSWORD), fields.get(PROXY_TIMEOUT)));
    }
}

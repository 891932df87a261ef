package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.LoginBlock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The options of the {@code leafnodes} block. */
public final class LeafNodeKeys {

    static final OptionBlock TOP = new OptionBlock();

    private static final OptionBlock BLOCK = TOP.block("leafnodes", "leaf")
            .properties("leaf-nodes")
            .label("LeafNode")
            .expecting("Expected map to define a leafnode, got {type}")
            .replacing()
            .readBy(LeafNodeKeys::read);

    public static final Option<String> HOST = ListenerKeys.host(BLOCK, OptionType.STRING);
    public static final Option<Integer> PORT = ListenerKeys.port(BLOCK, HOST, "leaf node port");
    public static final Option<@Nullable String> ADVERTISE =
            BLOCK.text("advertise", "leafnode_advertise").doc("`host[:port]` advertised to leaf nodes");
    public static final Option<Boolean> NO_ADVERTISE =
            BLOCK.flag("no_advertise").doc("whether to stop advertising the cluster's servers to leaf nodes");

    private static final OptionBlock LOGIN =
            BLOCK.block("authorization").properties("leaf-nodes").readBy(LeafNodeKeys::readLogin);

    public static final Option<List<LeafUser>> USERS = LOGIN.option(
                    OptionType.structure(), List.<LeafUser>of(), "users")
            .doc(
                    "list of `{ user (username), password (pass), nkey, account, permissions, proxy_required, limits }`; in a file, the keys of a single user may stand in `authorization` itself",
                    "the client users");
    public static final Option<@Nullable Duration> AUTH_TIMEOUT = LOGIN.optional(OptionType.TIMEOUT, "timeout")
            .property("auth-timeout")
            .doc("authentication timeout");
    public static final Option<@Nullable TlsOptions> TLS = BLOCK.optional(ListenerKeys.TLS_FOR_LEAF_NODES, "tls")
            .reloadsSilently()
            .doc("a [`tls` block](#tls)");
    public static final Option<Boolean> ISOLATE = BLOCK.flag("isolate_leafnode_interest", "isolate")
            .doc(
                    "whether to stop forwarding interest and messages between leaf node connections: see [interest isolation](links.md#interest-isolation)");
    public static final Option<Duration> RECONNECT = BLOCK.duration(
                    Duration.ofSeconds(1), "reconnect", "reconnect_delay", "reconnect_interval")
            .zeroIsDefault()
            .range((name, delay) -> delay.isNegative() || delay.isZero()
                    ? name + " of " + delay + " is not positive: use, for example, \"1s\""
                    : null)
            .doc("delay before reconnecting to a remote");
    public static final Option<@Nullable String> MIN_VERSION = BLOCK.optional(
                    OptionType.TEXT.inFile(LeafNodeKeys::version), "min_version", "minimum_version")
            .doc("minimum server version of a leaf node, such as 2.8.0", "any");
    public static final Option<@Nullable String> ACCOUNT = LOGIN.text("account")
            .doc("account of leaf nodes on a server without authentication", "the default account");
    static final Option<Boolean> AUTH_REQUIRED =
            LOGIN.derived(false, "required").fixed(BLOCK.fieldName("authorization"));
    public static final Option<@Nullable Duration> WRITE_DEADLINE = BLOCK.optional(
                    OptionType.DURATION, "write_deadline")
            .zeroIsDefault()
            .doc("timeout of a write", "as for clients");
    public static final Option<@Nullable Duration> PING_INTERVAL = ListenerKeys.pingInterval(BLOCK, "as for clients");
    public static final Option<@Nullable Integer> PING_MAX = ListenerKeys.pingMax(BLOCK);
    public static final Option<CompressionOptions> COMPRESSION = CompressionKeys.declare(
                    BLOCK, CompressionMode.S2_AUTO, CompressionMode.S2_AUTO)
            .reloads("leafnode compression");
    private static final Option<@Nullable Duration> DIAL_TIMEOUT = BLOCK.optional(
                    OptionType.custom(Duration.class, OptionType.DURATION.parser()), "dial_timeout")
            .zeroIsDefault()
            .reloadsSilently()
            .doc("timeout of a connection attempt, for remotes that set none", "1 s");
    public static final Option<List<LeafRemoteOptions>> REMOTES = BLOCK.option(
                    OptionType.custom(List.class, LeafRemoteKeys::readAll), List.<LeafRemoteOptions>of(), "remotes")
            .reloads("leafnode remotes")
            .doc("list of hubs to connect to as a leaf node");

    /** Whether {@code authorization} has the keys of a single user with a password. */
    private static final Option<Boolean> HAS_SINGLE_PASSWORD = LOGIN.derived(false, "single");

    static {
        BLOCK.ignored(ListenerKeys::ignoreWriteTimeout, "write_timeout");
    }

    private LeafNodeKeys() {}

    private static void read(ConfigEntry block) {
        BLOCK.readInto(block);
        OptionValues values = block.values();
        Duration dialTimeout = values.get(DIAL_TIMEOUT);
        values.set(
                REMOTES,
                values.get(REMOTES).stream()
                        .map(remote -> remote.dialTimeout() == null
                                ? remote.toBuilder().dialTimeout(dialTimeout).build()
                                : remote)
                        .toList());
        // As in nats-server, certificates are only mapped to a list of users. A single user authenticates with its
        // credentials, and its certificate is only verified.
        TlsOptions tls = values.get(TLS);
        if (values.get(HAS_SINGLE_PASSWORD) && tls != null) {
            values.set(TLS, tls.toBuilder().verifyAndMap(false).build());
        }
        values.set(DIAL_TIMEOUT, null).set(HAS_SINGLE_PASSWORD, false);
    }

    private static void readLogin(ConfigEntry block) {
        block.value().map().forEach((key, value) -> {
            Option<?> option = LOGIN.find(key);
            if (option == USERS || option == AUTH_TIMEOUT) {
                LOGIN.readField(block, key, value);
            }
        });
        boolean hasSinglePassword = Boolean.TRUE.equals(block.structure());
        boolean required = block.values().get(USERS).isEmpty() && LoginBlock.requiresLogin(block.value());
        block.values().set(HAS_SINGLE_PASSWORD, hasSinglePassword).set(AUTH_REQUIRED, required);
    }

    private static String version(ConfigEntry entry) {
        if (!entry.string().matches("v?\\d+\\.\\d+\\.\\d+.*")) {
            throw entry.error("invalid leafnode's minimum version: invalid semver");
        }
        return entry.string();
    }
}

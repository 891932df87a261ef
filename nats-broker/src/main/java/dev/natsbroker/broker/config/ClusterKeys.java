package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.value.SubjectSyntax;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The options of the {@code cluster} block. */
public final class ClusterKeys {

    static final OptionBlock TOP = new OptionBlock();

    private static final OptionBlock BLOCK = TOP.block("cluster")
            .label("Cluster")
            .expecting("Expected map to define cluster, got {type}")
            .replacing();

    public static final Option<@Nullable String> NAME = BLOCK.optional(
                    OptionType.TEXT.inFile(entry -> ListenerKeys.name(entry, "cluster")), "name")
            .reloads()
            .reloadText("yes; [restart](#validating-and-reloading) with a JetStream cluster")
            .doc(
                    "cluster name, without spaces; without a port, the name of a [fleet](../leaf-nodes.md#fleets) of leaf nodes",
                    "adopted from other servers");
    public static final Option<String> HOST = ListenerKeys.host(BLOCK, OptionType.STRING);
    public static final Option<Integer> PORT = ListenerKeys.port(BLOCK, HOST, "route port");
    public static final Option<@Nullable String> ADVERTISE =
            BLOCK.text("advertise", "cluster_advertise").reloads().doc("`host[:port]` advertised to other servers");
    public static final Option<Boolean> NO_ADVERTISE =
            BLOCK.flag("no_advertise").reloads().doc("whether to stop advertising the cluster's servers to clients");
    public static final Option<List<ServerUrl>> ROUTES = BLOCK.option(
                    OptionType.custom(List.class, entry -> ListenerKeys.urls(entry, "route")),
                    List.<ServerUrl>of(),
                    "routes")
            .reloads("cluster routes")
            .doc("URLs of other servers, as `nats://[user:password@]host:port`; the rest are discovered");

    private static final OptionBlock LOGIN = BLOCK.block("authorization").properties("cluster");

    public static final Option<@Nullable String> USER = LOGIN.optional(OptionType.LOGIN, "user", "username")
            .reloads("cluster authorization")
            .doc("user name of routes");
    public static final Option<@Nullable String> PASSWORD = LOGIN.optional(ListenerKeys.PASSWORD, "password", "pass")
            .reloads("cluster authorization")
            .doc("password of routes");
    public static final Option<@Nullable Duration> TIMEOUT = LOGIN.optional(OptionType.TIMEOUT, "timeout")
            .property("auth-timeout")
            .reloads("cluster authorization timeout")
            .doc("authentication timeout", "2 s, or 10 s without a user");
    public static final Option<@Nullable TlsOptions> TLS = BLOCK.optional(ListenerKeys.TLS_FOR_SERVERS, "tls")
            .reloadsSilently()
            .doc("a [`tls` block](#tls); routes use mutual TLS");

    static {
        LOGIN.shorthand(
                        entry -> {
                            if (entry.text() != null) {
                                throw entry.error("Cluster authorization does not support tokens");
                            }
                        },
                        "token")
                .withoutProperty();
        LOGIN.shorthand(
                        entry -> {
                            throw entry.error("Cluster authorization does not allow multiple users");
                        },
                        "users")
                .withoutProperty();
        LOGIN.shorthand(ClusterKeys::deprecatedPermissions, "permissions", "default_permission", "default_permissions")
                .withoutProperty();
        LOGIN.ignored(OptionType.BOOLEAN, "it applies to clients and leaf nodes only", "proxy_required");
        BLOCK.optional(OptionType.structure(), "permissions")
                .readBy(ClusterKeys::permissions)
                .reloadsSilently()
                .doc(
                        "`{ import, export }`, each subjects or `{ allow, deny }`: what to receive from other servers, and what to send to them",
                        "all");
    }

    public static final Option<SubjectRules> IMPORTS =
            BLOCK.derived(SubjectRules.allowAll(), "permissions.import").reloads("cluster permissions");
    public static final Option<SubjectRules> EXPORTS =
            BLOCK.derived(SubjectRules.allowAll(), "permissions.export").reloads("cluster permissions");
    public static final Option<Integer> POOL_SIZE = BLOCK.number(ClusterOptions.DEFAULT_POOL_SIZE, "pool_size")
            .reloads()
            .doc("pooled routes to each server, shared by the accounts; -1 for a single route");
    public static final Option<List<String>> ACCOUNTS = BLOCK.option(OptionType.STRINGS, List.of(), "accounts")
            .reloads("cluster accounts")
            .doc("accounts with a [dedicated route](../clustering.md#dedicated-routes); the same on all servers");
    public static final Option<CompressionOptions> COMPRESSION = CompressionKeys.declare(
                    BLOCK, CompressionMode.ACCEPT, CompressionMode.S2_FAST)
            .reloads("cluster compression");
    public static final Option<Integer> CONNECT_RETRIES = BLOCK.number(0, "connect_retries")
            .reloads()
            .doc("retries for a discovered route; configured routes are retried forever", "`120`");
    public static final Option<Boolean> CONNECT_BACKOFF =
            BLOCK.flag("connect_backoff").reloads().doc("whether to increase the delay between connection attempts");
    public static final Option<@Nullable Duration> PING_INTERVAL = BLOCK.optional(OptionType.DURATION, "ping_interval")
            .reloads()
            .doc("interval between PINGs", "as for clients, at most 30 s");
    public static final Option<Integer> PING_MAX =
            BLOCK.number(0, "ping_max").reloads().doc("unanswered PINGs before a route is stale", "as for clients");
    public static final Option<@Nullable Duration> WRITE_DEADLINE =
            BLOCK.optional(OptionType.DURATION, "write_deadline").reloads().doc("timeout of a write", "as for clients");
    public static final Option<WriteTimeoutPolicy> WRITE_TIMEOUT = BLOCK.option(
                    ListenerKeys.WRITE_TIMEOUT, WriteTimeoutPolicy.DEFAULT, "write_timeout")
            .reloadsSilently()
            .doc(
                    "action when the write deadline passes; routes always retry, so `close` is [without effect](#accepted-without-effect)");

    private ClusterKeys() {}

    private static void permissions(ConfigEntry entry) {
        PermissionOptions rules = Objects.requireNonNull(entry.<PermissionOptions>structure());
        // Routes filter by subject alone, so an entry with a queue group would have no effect.
        requireSubjects(
                entry, "allow", Objects.requireNonNullElse(rules.subscribe().allow(), List.of()));
        requireSubjects(entry, "deny", rules.subscribe().deny());
        entry.values().set(IMPORTS, rules.publish()).set(EXPORTS, rules.subscribe());
    }

    private static void deprecatedPermissions(ConfigEntry entry) {
        // The permissions of the cluster block win, wherever they stand.
        if (entry.values().get(IMPORTS).equals(SubjectRules.allowAll())
                && entry.values().get(EXPORTS).equals(SubjectRules.allowAll())) {
            permissions(entry);
        }
        String warning = "setting \"permissions\" within cluster authorization block is deprecated";
        entry.problems().invalidUse("authorization", entry.value(), warning);
    }

    private static void requireSubjects(ConfigEntry entry, String list, List<String> subjects) {
        for (String subject : subjects) {
            if (!SubjectSyntax.isValid(subject)) {
                throw entry.error(
                        "cluster export " + list + ": subject " + GoFormat.quote(subject) + " is not a valid subject");
            }
        }
    }
}

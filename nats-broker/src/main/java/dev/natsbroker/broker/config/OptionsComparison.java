package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.FixedOptions.Block;
import dev.natsbroker.broker.config.conf.GoFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares two sets of options, option by option in the order of nats-server's own list. */
final class OptionsComparison {
    // TLS is reapplied on each reload, as certificates may have been renewed.
    private static final Block WEB_SOCKET = new Block("Websocket", Set.of("tls"), Map.of());
    private static final Block MQTT = new Block(
            "MQTT",
            Set.of(
                    "tls",
                    "ackWait",
                    "maxAckPending",
                    "streamReplicas",
                    "consumerMemoryStorage",
                    "consumerInactiveThreshold",
                    "maxQueuedMessages",
                    "maxQueuedBytes",
                    "maxQueuedAge",
                    "maxSessions",
                    "maxSessionFilters",
                    "maxNewSessionsPerMinute"),
            Map.of());
    private static final Block CLUSTER = new Block(
            "Cluster",
            Set.of("tls", "routes", "login", "accounts", "compression", "importSubjects", "exportSubjects"),
            Map.of("timeout", "authorization.timeout"));
    private static final Block GATEWAY = new Block(
            "Gateway",
            Set.of("tls"),
            Map.of(
                    "login", "authorization",
                    "timeout", "authorization.timeout",
                    "rejectsUnknown", "reject_unknown_cluster",
                    "remotes", "gateways"));
    private static final Block LEAF_NODES = new Block(
            "LeafNode",
            Set.of("tls", "compression", "remotes"),
            Map.of(
                    "users", "authorization.users",
                    "authTimeout", "authorization.timeout",
                    "account", "authorization.account",
                    "authRequired", "authorization",
                    "isolates", "isolate_leafnode_interest"));

    private final BrokerOptions running;
    private final BrokerOptions wanted;
    private final List<String> reloaded = new ArrayList<>();
    private final FixedOptions fixed = new FixedOptions();

    OptionsComparison(BrokerOptions running, BrokerOptions wanted) {
        this.running = running;
        this.wanted = wanted;
    }

    OptionsDifference compare() {
        identity();
        logLevels();
        connectionLimits();
        logins();
        sizesAndTimes();
        files();
        tls();
        jetStream();
        fixed.compare(WEB_SOCKET, running.webSocket(), wanted.webSocket());
        mqtt();
        console();
        cluster();
        leafNodes();
        rest();
        return new OptionsDifference(reloaded, fixed.refused());
    }

    private void identity() {
        fixed("ServerName", options -> text(options.identity().serverName()));
        fixed("Host", options -> options.listen().host());
        if (wanted.listen().port() != ListenOptions.RANDOM_PORT) {
            fixed("Port", options -> options.listen().port());
        }
        shown("client_advertise", options -> text(options.identity().clientAdvertise()));
    }

    private void logLevels() {
        shown("trace", options -> options.log().trace());
        shown("debug", options -> options.log().debug());
        shown("trace_verbose", options -> options.log().traceVerbose());
        shown("trace_headers", options -> options.log().traceHeaders());
        fixed("NoSublistCache", options -> options.limits().disableMatchCache());
        fixed("NoHeaderSupport", options -> options.limits().noHeaderSupport());
        shown("logtime", options -> options.log().logTime());
        shown("logtime_utc", options -> options.log().logTimeUtc());
    }

    private void connectionLimits() {
        shown("max_connections", options -> options.limits().maxConnections());
        fixed("MaxSubs", options -> options.limits().maxSubscriptions());
        fixed("MaxSubTokens", options -> options.limits().maxSubjectTokens());
    }

    private void logins() {
        named("authorization nkey users", options -> users(options, true));
        named("authorization users", options -> users(options, false));
        named("accounts", options -> List.of(accounts(options), options.mappings()));
        fixed("TrustedOperators", options -> options.authorization().operator().operators());
        fixed("AuthCallout", options -> options.authorization().callout());
        fixed("TrustedKeys", options -> options.authorization().operator().trustedKeys());
        fixed("AccountResolver", options -> options.authorization().operator().resolver());
        fixed(
                "AccountResolverLimits",
                options -> options.authorization().operator().resolverLimits());
        fixed(
                "AccountURLResolver",
                options -> options.authorization().operator().accountUrl());
        fixed(
                "AccountCacheResolver",
                options -> options.authorization().operator().asksServers());
        fixed(
                "AccountResolverTLSConfig",
                options -> options.authorization().operator().resolverTls());
        named(
                "resolver pinned accounts",
                options -> options.authorization().operator().pinnedAccounts());
        named("account resolver", options -> options.authorization().operator().accounts());
        named(
                "default_sentinel",
                options -> text(options.authorization().operator().defaultSentinel()));
        noAuthUser();
        systemAccount();
        fixed("NoSystemAccount", BrokerOptions::noSystemAccount);
        named("authorization username", options -> text(options.authorization().user()));
        named("authorization password", options -> text(options.authorization().password()));
        fixed("ProxyProtocol", options -> options.listen().proxyProtocol());
        trustedProxies(running, wanted, "removed");
        trustedProxies(wanted, running, "added");
        named("authorization token", options -> text(options.authorization().token()));
    }

    /** Reports the keys that only {@code one} has. */
    private void trustedProxies(BrokerOptions one, BrokerOptions other, String change) {
        String keys = one.listen().trustedProxies().stream()
                .filter(key -> !other.listen().trustedProxies().contains(key))
                .map(GoFormat::quote)
                .collect(Collectors.joining(" "));
        if (!keys.isEmpty()) {
            reloaded.add("proxies trusted keys [" + keys + "] were " + change);
        }
    }

    private static List<Object> users(BrokerOptions options, boolean nkeys) {
        List<Object> users = new ArrayList<>();
        options.authorization().users().stream()
                .filter(user -> (user.nkey() != null) == nkeys)
                .forEach(users::add);
        options.accounts()
                .forEach((name, account) -> account.users().stream()
                        .filter(user -> (user.nkey() != null) == nkeys)
                        .forEach(user -> users.add(List.of(name, user))));
        if (!users.isEmpty()) {
            users.add(String.valueOf(options.authorization().defaultPermissions()));
        }
        return users;
    }

    /** The accounts without their users. */
    private static Map<String, AccountOptions> accounts(BrokerOptions options) {
        return options.accounts().values().stream()
                .collect(Collectors.toMap(AccountOptions::name, account -> account.withUsers(List.of())));
    }

    /** {@code no_auth_user} may only be removed together with the user that it names. */
    private void noAuthUser() {
        String before = running.authorization().noAuthUser();
        String after = wanted.authorization().noAuthUser();
        boolean goes = before != null
                && after == null
                && wanted.allUsers().map(UserOptions::identity).noneMatch(before::equals);
        if (!Objects.equals(before, after) && !goes) {
            fixed.compare("NoAuthUser", text(before), text(after));
        }
    }

    private void systemAccount() {
        String before = text(running.systemAccount());
        String after = text(wanted.systemAccount());
        boolean named = before.equals(BrokerOptions.DEFAULT_SYSTEM_ACCOUNT) && after.isEmpty();
        if (!before.equals(after) && !named) {
            fixed.compare("SystemAccount", before, after);
        }
    }

    private void sizesAndTimes() {
        shownDuration("ping_interval", options -> options.timing().pingInterval());
        shown("ping_max", options -> options.timing().pingMax());
        fixed("HTTPHost", BrokerOptions::monitorHost);
        fixed("HTTPPort", options -> options.monitor().httpPort());
        fixed("HTTPBasePath", options -> options.monitor().basePath());
        fixed("HTTPSPort", options -> options.monitor().httpsPort());
        shown("authorization timeout", options -> GoFormat.seconds(options.authTimeout()));
        shown("max_control_line", options -> options.limits().maxControlLineBytes());
        shown("max_payload", options -> options.limits().maxPayloadBytes());
        fixed("MaxPending", options -> options.limits().maxPendingBytes());
        named(
                "fast producers will " + (wanted.limits().noFastProducerStall() ? "not " : "") + "be stalled",
                options -> options.limits().noFastProducerStall());
    }

    private void files() {
        shown("pid_file", options -> text(options.process().pidFile()));
        shown("ports_file_dir", options -> text(options.process().portsFileDir()));
        shown("log_file", options -> text(options.log().logFile()));
        fixed("LogSizeLimit", options -> options.log().sizeLimitBytes());
        fixed("LogMaxFiles", options -> options.log().maxFiles());
        shown("syslog", options -> options.log().syslog());
        shown("remote_syslog", options -> text(options.log().remoteSyslog()));
    }

    private void tls() {
        TlsOptions before = Objects.requireNonNullElse(running.tls(), TlsOptions.defaults());
        TlsOptions after = Objects.requireNonNullElse(wanted.tls(), TlsOptions.defaults());
        if (!before.timeout().equals(after.timeout())) {
            reloaded.add("tls timeout = " + GoFormat.seconds(after.timeout()));
        }
        fixed.compare("TLSMap", before.verifyAndMap(), after.verifyAndMap());
        // Certificates may have been renewed in place, so TLS is reapplied on each reload.
        if (wanted.tls() != null) {
            reloaded.add("tls = enabled");
        } else if (running.tls() != null) {
            reloaded.add("tls = disabled");
        }
        if (!before.pinnedCerts().equals(after.pinnedCerts())) {
            reloaded.add(after.pinnedCerts().size() + " pinned_certs");
        }
        fixed.compare("TLSRateLimit", before.connectionRateLimit(), after.connectionRateLimit());
        handshakeFirst(before.handshakeFirst(), after.handshakeFirst());
        fixed("AllowNonTLS", BrokerOptions::allowNonTls);
    }

    private void handshakeFirst(HandshakeFirst before, HandshakeFirst after) {
        boolean first = after.mode() != HandshakeFirst.Mode.OFF;
        if (first != (before.mode() != HandshakeFirst.Mode.OFF)) {
            reloaded.add("Client TLS handshake first: " + first);
        }
        if (!before.fallback().equals(after.fallback())) {
            reloaded.add("Client TLS handshake first fallback delay: " + GoFormat.duration(after.fallback()));
        }
    }

    private void jetStream() {
        reloaded.addAll(new JetStreamComparison(running.jetStream(), wanted.jetStream(), fixed).compare());
    }

    private void mqtt() {
        shownDuration("MQTT ack_wait", options -> options.mqtt().ackWait());
        shown("MQTT max_ack_pending", options -> options.mqtt().maxAckPending());
        shown("MQTT stream_replicas", options -> options.mqtt().streamReplicas());
        shown("MQTT consumer_memory_storage", options -> options.mqtt().consumerMemoryStorage());
        shownDuration(
                "MQTT consumer_inactive_threshold", options -> options.mqtt().consumerInactiveThreshold());
        shown("MQTT max_queued_messages", options -> options.mqtt().maxQueuedMessages());
        shown("MQTT max_queued_bytes", options -> options.mqtt().maxQueuedBytes());
        shownDuration("MQTT max_queued_age", options -> options.mqtt().maxQueuedAge());
        shown("MQTT max_sessions", options -> options.mqtt().maxSessions());
        shown("MQTT max_session_filters", options -> options.mqtt().maxSessionFilters());
        shown("MQTT max_new_sessions_per_minute", options -> options.mqtt().maxNewSessionsPerMinute());
        fixed(
                "MQTT TLSMap",
                options -> Objects.requireNonNullElse(options.mqtt().tls(), TlsOptions.defaults())
                        .verifyAndMap());
        fixed.compare(MQTT, running.mqtt(), wanted.mqtt());
    }

    private void console() {
        fixed("ConsoleHost", options -> text(options.console().host()));
        fixed("ConsolePort", options -> options.console().port());
        fixed(
                "ConsoleTLSMap",
                options -> Objects.requireNonNullElse(options.consoleTls(), TlsOptions.defaults())
                        .verifyAndMap());
        shown("console no_tls", options -> options.console().noTls());
        shown("console allowed_origins", options -> options.console().allowedOrigins());
        named("console oidc", options -> text(options.console().oidc()));
    }

    private void cluster() {
        named("cluster routes", options -> options.cluster().routes());
        named(
                "cluster authorization",
                options -> Optional.ofNullable(options.cluster().login()));
        named(
                "cluster permissions",
                options -> List.of(
                        options.cluster().importSubjects(), options.cluster().exportSubjects()));
        named("cluster accounts", options -> options.cluster().accounts());
        named("cluster compression", options -> options.cluster().compression());
        fixed.compare(CLUSTER, running.cluster(), wanted.cluster());
        fixed.compare(GATEWAY, running.gateway(), wanted.gateway());
    }

    private void leafNodes() {
        named("leafnode compression", options -> options.leafNodes().compression());
        named("leafnode remotes", options -> options.leafNodes().remotes());
        fixed.compare(LEAF_NODES, running.leafNodes(), wanted.leafNodes());
        boolean decidesOnJetStream = running.extendsJetStream() != wanted.extendsJetStream()
                && running.hasJetStreamCluster() != wanted.hasJetStreamCluster();
        if (decidesOnJetStream) {
            fixed.reject("the leafnode remote of the system account: it decides whether JetStream runs alone or extends"
                    + " the cluster of the hub, so restart the server to change it");
        }
    }

    private void rest() {
        shownDuration("write_deadline", options -> options.timing().writeDeadline());
        fixed("WriteTimeout", options -> {
            WriteTimeoutPolicy policy = options.timing().writeTimeout();
            return policy == WriteTimeoutPolicy.DEFAULT ? "" : policy.text();
        });
        fixed("MaxClosedClients", options -> options.limits().maxClosedClients());
        fixed("LameDuckDuration", options -> GoFormat.duration(options.timing().lameDuckDuration()));
        fixed(
                "LameDuckGracePeriod",
                options -> GoFormat.duration(options.timing().lameDuckGracePeriod()));
        shown("max_traced_msg_len", options -> options.log().maxTracedMessageBytes());
        named("tags", options -> options.identity().tags());
        named("metadata", options -> options.identity().metadata());
        fixed("FeatureFlags", options -> featureFlags(options.identity().featureFlags()));
        fixed("EventLoops", options -> options.engine().eventLoops());
        fixed("Transport", options -> options.engine().transport());
    }

    private static String featureFlags(Map<String, Boolean> flags) {
        return new TreeMap<>(flags)
                .entrySet().stream()
                        .map(flag -> flag.getKey() + ":" + flag.getValue())
                        .collect(Collectors.joining(" ", "map[", "]"));
    }

    /** Compares a reloadable option that is logged by name only. */
    private void named(String name, Function<BrokerOptions, Object> value) {
        if (!value.apply(running).equals(value.apply(wanted))) {
            reloaded.add(name);
        }
    }

    /** Compares a reloadable option that is logged with its new value. */
    private void shown(String name, Function<BrokerOptions, Object> value) {
        Object after = value.apply(wanted);
        if (!value.apply(running).equals(after)) {
            reloaded.add(name + " = " + after);
        }
    }

    private void shownDuration(String name, Function<BrokerOptions, Duration> value) {
        shown(name, options -> GoFormat.duration(value.apply(options)));
    }

    /** Compares an option that cannot be reloaded. */
    private void fixed(String name, Function<BrokerOptions, @Nullable Object> value) {
        fixed.compare(name, value.apply(running), value.apply(wanted));
    }

    private static String text(@Nullable Object value) {
        return value == null ? "" : value.toString();
    }
}

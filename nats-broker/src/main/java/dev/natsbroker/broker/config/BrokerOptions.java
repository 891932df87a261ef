package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * All options of a broker. Immutable; the configuration file, the command line, Spring properties and the builder all produce this type.
 *
 * @param identity name, tags and metadata of this server
 * @param listen the client listener
 * @param limits limits of the server, a connection and a message
 * @param timing intervals and timeouts
 * @param log log levels and destination
 * @param monitor HTTP monitoring
 * @param process files of the server process, such as the PID file
 * @param authorization authentication and authorization outside of accounts
 * @param accounts accounts by name, in definition order, excluding {@value #GLOBAL_ACCOUNT}
 * @param mappings subject mappings of the account {@value #GLOBAL_ACCOUNT}
 * @param systemAccount name of the system account; null for the default {@value #DEFAULT_SYSTEM_ACCOUNT}
 * @param noSystemAccount whether the system account is disabled
 * @param tls TLS of the client listener; null for none
 * @param allowNonTls whether plaintext clients are accepted although TLS is configured
 * @param jetStream JetStream settings
 * @param engine thread and network transport settings
 * @param webSocket the WebSocket listener
 * @param cluster the cluster that the server belongs to
 * @param leafNodes the leaf node listener and remotes
 * @param gateway the super-cluster that the server's cluster belongs to
 * @param mqtt the MQTT listener
 * @param console the listener of the web console
 * @param values internal; use {@link #get}
 */
public record BrokerOptions(
        IdentityOptions identity,
        ListenOptions listen,
        LimitOptions limits,
        TimingOptions timing,
        LogOptions log,
        MonitorOptions monitor,
        ProcessOptions process,
        AuthorizationOptions authorization,
        Map<String, AccountOptions> accounts,
        List<MappingOptions> mappings,
        @Nullable String systemAccount,
        boolean noSystemAccount,
        @Nullable TlsOptions tls,
        boolean allowNonTls,
        JetStreamOptions jetStream,
        EngineOptions engine,
        WebSocketOptions webSocket,
        ClusterOptions cluster,
        LeafNodeOptions leafNodes,
        GatewayOptions gateway,
        MqttOptions mqtt,
        ConsoleOptions console,
        @API(status = API.Status.INTERNAL) OptionValues values) {

    /** The account of users that are not assigned to an account. */
    public static final String GLOBAL_ACCOUNT = "$G";

    /** The default name of the system account. */
    public static final String DEFAULT_SYSTEM_ACCOUNT = "$SYS";

    static final Duration DEFAULT_AUTH_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Copies the collections, and completes the values with those of the other components.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public BrokerOptions {
        accounts = accounts instanceof TreePMap ? accounts : Collections.unmodifiableMap(new LinkedHashMap<>(accounts));
        mappings = ResolvedSubjects.inMappings(GLOBAL_ACCOUNT, mappings);
        values = new OptionValues()
                .setAll(values)
                .setAll(identity.toBuilder().values)
                .setAll(listen.toBuilder().values)
                .setAll(limits.toBuilder().values)
                .setAll(timing.toBuilder().values)
                .setAll(log.toBuilder().values)
                .setAll(monitor.toBuilder().values)
                .setAll(process.toBuilder().values)
                .setAll(authorization.toBuilder().values)
                .setAll(jetStream.toBuilder().values)
                .setAll(engine.toBuilder().values)
                .setAll(webSocket.toBuilder().values)
                .setAll(cluster.toBuilder().values)
                .setAll(leafNodes.toBuilder().values)
                .setAll(gateway.toBuilder().values)
                .setAll(mqtt.toBuilder().values)
                .setAll(console.toBuilder().values)
                .set(AuthorizationKeys.ACCOUNTS, accounts)
                .set(AuthorizationKeys.MAPPINGS, mappings)
                .set(AuthorizationKeys.SYSTEM_ACCOUNT, systemAccount)
                .set(AuthorizationKeys.NO_SYSTEM_ACCOUNT, noSystemAccount)
                .set(ServerKeys.TLS, tls)
                .set(ServerKeys.ALLOW_NON_TLS, allowNonTls)
                // A host that nobody has named differs from 0.0.0.0: inside an application, it may become the loopback
                // address.
                .unsetDefaults(Declarations.hosts(), values)
                .frozen();
    }

    /** The value of any option, such as {@code get(MqttKeys.MAX_SESSIONS)}. Options added after release 0.3.0 have no component. */
    public <T extends @Nullable Object> T get(Option<T> option) {
        return values.get(option);
    }

    /** Whether the server connects to other servers by routes, gateways or leaf node connections. */
    public boolean hasOtherServers() {
        return cluster.enabled() || gateway.enabled() || leafNodes.enabled();
    }

    /** Whether JetStream is clustered: the server has JetStream, a name, a system account, and a cluster, gateways or a hub that it extends. */
    public boolean hasJetStreamCluster() {
        return jetStream.enabled()
                && (cluster.enabled() || gateway.enabled() || extendsJetStream())
                && identity.serverName() != null
                && effectiveSystemAccount() != null;
    }

    /** Whether the server, as a leaf node, requests to extend its hub's JetStream. The hub accepts if both have the same domain. */
    public boolean extendsJetStream() {
        boolean isMeant = switch (jetStream.extensionHint()) {
            case WILL_EXTEND -> true;
            case NO_EXTEND -> false;
            case NONE -> jetStream.enabled() ? cluster.enabled() || gateway.enabled() : jetStream.domain() != null;
        };
        String system = effectiveSystemAccount();
        return isMeant
                && system != null
                && !jetStream.defaultDomains().containsValue("")
                && leafNodes.remotes().stream()
                        .anyMatch(remote -> system.equals(remote.account()) && carriesReplicas(remote));
    }

    private static boolean carriesReplicas(LeafRemoteOptions remote) {
        return Stream.concat(remote.denyImports().stream(), remote.denyExports().stream())
                .noneMatch(denied -> denied.equals(">") || denied.startsWith("$NRG."));
    }

    /** Returns the default options: a broker on {@code 0.0.0.0:4222} without authorization. */
    public static BrokerOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static BrokerOptionsBuilder builder() {
        return new BrokerOptionsBuilder(new OptionValues());
    }

    /** Returns a builder initialized with these options. */
    public BrokerOptionsBuilder toBuilder() {
        return new BrokerOptionsBuilder(new OptionValues().setAll(values));
    }

    /** The authentication timeout of clients: the configured value, or by default two seconds, or with TLS the handshake timeout plus one second. */
    public Duration authTimeout() {
        Duration configured = authorization.timeout();
        if (configured != null) {
            return configured;
        }
        return tls == null ? DEFAULT_AUTH_TIMEOUT : tls.timeout().plusSeconds(1);
    }

    /** The bind address for monitoring: the configured one, or else that of the client listener. */
    public String monitorHost() {
        return Objects.requireNonNullElse(monitor.host(), listen.host());
    }

    /** The bind address of the console: the configured one, or else that of the client listener. */
    public String consoleHost() {
        return Objects.requireNonNullElse(console.host(), listen.host());
    }

    /**
     * The TLS of the console; null for plaintext. Without its own, it has that of the client port, or else of the WebSocket port. One that
     * verifies clients takes precedence.
     */
    public @Nullable TlsOptions consoleTls() {
        return console.tlsBeside(tls, webSocket.enabled() ? webSocket.tls() : null);
    }

    /** The users of all accounts, including the default account. */
    public Stream<UserOptions> allUsers() {
        return Stream.concat(
                authorization.users().stream(),
                accounts.values().stream().flatMap(account -> account.users().stream()));
    }

    /**
     * Validates the options against each other, as a server does at startup.
     *
     * @throws ConfigException for the first conflict
     */
    public void validate() {
        new OptionsCheck(this).requireValid();
    }

    /** Log messages about settings that are valid but should be changed. */
    public List<String> warnings() {
        return new OptionsCheck(this).warnings();
    }

    /** The name of the system account; null if there is none. */
    public @Nullable String effectiveSystemAccount() {
        if (systemAccount != null) {
            return systemAccount;
        }
        return noSystemAccount ? null : DEFAULT_SYSTEM_ACCOUNT;
    }

    /** Whether the system account is the only account defined. */
    public boolean hasOnlySystemAccount() {
        String system = effectiveSystemAccount();
        return system != null && accounts.size() == 1 && accounts.containsKey(system);
    }

    /**
     * The JetStream limits of an account; null if JetStream is disabled for it.
     *
     * <p>As in nats-server, {@value #GLOBAL_ACCOUNT} has JetStream without limits as long as no accounts exist besides it and the system
     * account. Once accounts are defined, JetStream must be enabled in each account that needs it. The system account never has JetStream. If
     * JetStream is disabled on the server, no account has it, regardless of its configuration, and clients get "no responders".
     */
    public @Nullable JetStreamAccountOptions jetStreamOf(String account) {
        if (!jetStream.enabled() || account.equals(effectiveSystemAccount())) {
            return null;
        }
        if (account.equals(GLOBAL_ACCOUNT)) {
            boolean alone = accounts.keySet().stream().allMatch(name -> name.equals(effectiveSystemAccount()));
            return alone ? JetStreamAccountOptions.unlimited() : null;
        }
        AccountOptions configured = accounts.get(account);
        return configured == null ? null : configured.jetStream();
    }
}

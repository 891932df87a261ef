package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@link BrokerOptions} in code. Common settings have their own methods; the rest are set through nested builders:
 *
 * <pre>{@code
 * BrokerOptions options = BrokerOptions.builder()
 *         .host("127.0.0.1")
 *         .port(0)
 *         .limits(limits -> limits.maxSubscriptions(100))
 *         .build();
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class BrokerOptionsBuilder {
    private IdentityOptions.Builder identity = IdentityOptions.builder();
    private ListenOptions.Builder listen = ListenOptions.builder();
    private LimitOptions.Builder limits = LimitOptions.builder();
    private TimingOptions.Builder timing = TimingOptions.builder();
    private LogOptions.Builder log = LogOptions.builder();
    private MonitorOptions.Builder monitor = MonitorOptions.builder();
    private ProcessOptions.Builder process = ProcessOptions.builder();
    private AuthorizationOptions.Builder authorization = AuthorizationOptions.builder();
    private Map<String, AccountOptions> accounts = new LinkedHashMap<>();
    private List<MappingOptions> mappings = new ArrayList<>();
    private @Nullable String systemAccount;
    private boolean noSystemAccount;
    private @Nullable TlsOptions tls;
    private boolean allowNonTls;
    private JetStreamOptions.Builder jetStream = JetStreamOptions.builder();
    private EngineOptions.Builder engine = EngineOptions.builder();
    private WebSocketOptions.Builder webSocket = WebSocketOptions.builder();
    private MqttOptions.Builder mqtt = MqttOptions.builder();
    private ConsoleOptions.Builder console = ConsoleOptions.builder();
    private ClusterOptions.Builder cluster = ClusterOptions.builder();
    private LeafNodeOptions.Builder leafNodes = LeafNodeOptions.builder();
    private GatewayOptions.Builder gateway = GatewayOptions.builder();

    BrokerOptionsBuilder() {}

    BrokerOptionsBuilder(BrokerOptions options) {
        identity = options.identity().toBuilder();
        listen = options.listen().toBuilder();
        limits = options.limits().toBuilder();
        timing = options.timing().toBuilder();
        log = options.log().toBuilder();
        monitor = options.monitor().toBuilder();
        process = options.process().toBuilder();
        authorization = options.authorization().toBuilder();
        accounts = new LinkedHashMap<>(options.accounts());
        mappings = new ArrayList<>(options.mappings());
        systemAccount = options.systemAccount();
        noSystemAccount = options.noSystemAccount();
        tls = options.tls();
        allowNonTls = options.allowNonTls();
        jetStream = options.jetStream().toBuilder();
        engine = options.engine().toBuilder();
        webSocket = options.webSocket().toBuilder();
        mqtt = options.mqtt().toBuilder();
        console = options.console().toBuilder();
        cluster = options.cluster().toBuilder();
        leafNodes = options.leafNodes().toBuilder();
        gateway = options.gateway().toBuilder();
    }

    /** Address to bind to. */
    public BrokerOptionsBuilder host(String host) {
        listen.host(host);
        return this;
    }

    /** Client port; 0 or -1 for a random free port. */
    public BrokerOptionsBuilder port(int port) {
        listen.port(port);
        return this;
    }

    /** Name of the server. */
    public BrokerOptionsBuilder serverName(String serverName) {
        identity.serverName(serverName);
        return this;
    }

    /** The single user. */
    public BrokerOptionsBuilder user(String user, String password) {
        authorization.user(user).password(password);
        return this;
    }

    /** The single token. */
    public BrokerOptionsBuilder token(String token) {
        authorization.token(token);
        return this;
    }

    /** The users of the default account. */
    public BrokerOptionsBuilder users(UserOptions... users) {
        authorization.users(List.of(users));
        return this;
    }

    /** The user that clients without credentials authenticate as. */
    public BrokerOptionsBuilder noAuthUser(String user) {
        authorization.noAuthUser(user);
        return this;
    }

    /** Adds an account, or replaces the one of the same name. */
    public BrokerOptionsBuilder account(AccountOptions account) {
        accounts.put(account.name(), account);
        return this;
    }

    /** Sets all accounts. */
    public BrokerOptionsBuilder accounts(Map<String, AccountOptions> newAccounts) {
        accounts = new LinkedHashMap<>(newAccounts);
        return this;
    }

    /** Adds a subject mapping of the default account. */
    public BrokerOptionsBuilder mapping(MappingOptions mapping) {
        mappings.add(mapping);
        return this;
    }

    /** Sets all subject mappings of the default account. */
    public BrokerOptionsBuilder mappings(List<MappingOptions> newMappings) {
        mappings = new ArrayList<>(newMappings);
        return this;
    }

    /** Name of the system account. */
    public BrokerOptionsBuilder systemAccount(@Nullable String name) {
        systemAccount = name;
        return this;
    }

    /** Whether the system account is disabled. */
    public BrokerOptionsBuilder noSystemAccount(boolean none) {
        noSystemAccount = none;
        return this;
    }

    /** TLS of the client listener. */
    public BrokerOptionsBuilder tls(@Nullable TlsOptions newTls) {
        tls = newTls;
        return this;
    }

    /** Whether plaintext clients are accepted although TLS is configured. */
    public BrokerOptionsBuilder allowNonTls(boolean allow) {
        allowNonTls = allow;
        return this;
    }

    /** HTTP monitoring port; -1 for a random free port. */
    public BrokerOptionsBuilder httpPort(int port) {
        monitor.httpPort(port);
        return this;
    }

    /** Interval between the server's PINGs, and the maximum number of outstanding PINGs. */
    public BrokerOptionsBuilder ping(Duration interval, int max) {
        timing.pingInterval(interval).pingMax(max);
        return this;
    }

    /** Customizes the server's identity. */
    public BrokerOptionsBuilder identity(UnaryOperator<IdentityOptions.Builder> change) {
        identity = change.apply(identity);
        return this;
    }

    /** Customizes the client listener. */
    public BrokerOptionsBuilder listen(UnaryOperator<ListenOptions.Builder> change) {
        listen = change.apply(listen);
        return this;
    }

    /** Customizes the limits. */
    public BrokerOptionsBuilder limits(UnaryOperator<LimitOptions.Builder> change) {
        limits = change.apply(limits);
        return this;
    }

    /** Customizes intervals and timeouts. */
    public BrokerOptionsBuilder timing(UnaryOperator<TimingOptions.Builder> change) {
        timing = change.apply(timing);
        return this;
    }

    /** Customizes logging. */
    public BrokerOptionsBuilder log(UnaryOperator<LogOptions.Builder> change) {
        log = change.apply(log);
        return this;
    }

    /** Customizes monitoring. */
    public BrokerOptionsBuilder monitor(UnaryOperator<MonitorOptions.Builder> change) {
        monitor = change.apply(monitor);
        return this;
    }

    /** Customizes the files of the server process, such as the PID file. */
    public BrokerOptionsBuilder process(UnaryOperator<ProcessOptions.Builder> change) {
        process = change.apply(process);
        return this;
    }

    /** Customizes authentication and authorization. */
    public BrokerOptionsBuilder authorization(UnaryOperator<AuthorizationOptions.Builder> change) {
        authorization = change.apply(authorization);
        return this;
    }

    /** Customizes JetStream; {@code jetStream(js -> js.enabled(true))} enables it. */
    public BrokerOptionsBuilder jetStream(UnaryOperator<JetStreamOptions.Builder> change) {
        jetStream = change.apply(jetStream);
        return this;
    }

    /** Customizes the engine settings. */
    public BrokerOptionsBuilder engine(UnaryOperator<EngineOptions.Builder> change) {
        engine = change.apply(engine);
        return this;
    }

    /** Customizes the WebSocket listener; {@code webSocket(ws -> ws.port(8080).noTls(true))} enables it. */
    public BrokerOptionsBuilder webSocket(UnaryOperator<WebSocketOptions.Builder> change) {
        webSocket = change.apply(webSocket);
        return this;
    }

    /** Customizes the web console; {@code console(c -> c.port(8280))} enables it. */
    public BrokerOptionsBuilder console(UnaryOperator<ConsoleOptions.Builder> change) {
        console = change.apply(console);
        return this;
    }

    /** Customizes the MQTT listener; {@code mqtt(m -> m.port(1883))} enables it. It needs JetStream. */
    public BrokerOptionsBuilder mqtt(UnaryOperator<MqttOptions.Builder> change) {
        mqtt = change.apply(mqtt);
        return this;
    }

    /** Customizes the cluster; {@code cluster(c -> c.port(6222).routes(…))} joins one. */
    public BrokerOptionsBuilder cluster(UnaryOperator<ClusterOptions.Builder> change) {
        cluster = change.apply(cluster);
        return this;
    }

    /** Customizes leaf nodes; {@code leafNodes(l -> l.port(7422))} accepts leaf nodes, and {@code remotes} connects this server to a hub. */
    public BrokerOptionsBuilder leafNodes(UnaryOperator<LeafNodeOptions.Builder> change) {
        leafNodes = change.apply(leafNodes);
        return this;
    }

    /** Customizes gateways; {@code gateway(g -> g.name("east").port(7222).remotes(…))} joins a super-cluster. */
    public BrokerOptionsBuilder gateway(UnaryOperator<GatewayOptions.Builder> change) {
        gateway = change.apply(gateway);
        return this;
    }

    /**
     * Builds the options and checks the range of each value; {@link BrokerOptions#validate()} checks the values against each other.
     *
     * @throws IllegalArgumentException for a value out of its range
     */
    public BrokerOptions build() {
        return new BrokerOptions(
                identity.build(),
                listen.build(),
                limits.build(),
                timing.build(),
                log.build(),
                monitor.build(),
                process.build(),
                authorization.build(),
                accounts,
                mappings,
                systemAccount,
                noSystemAccount,
                tls,
                allowNonTls,
                jetStream.build(),
                engine.build(),
                webSocket.build(),
                cluster.build(),
                leafNodes.build(),
                gateway.build(),
                mqtt.build(),
                console.build());
    }
}

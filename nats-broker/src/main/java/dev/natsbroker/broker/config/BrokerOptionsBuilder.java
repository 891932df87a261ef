package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apiguardian.api.API;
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
public final class BrokerOptionsBuilder extends ValuesBuilder<BrokerOptionsBuilder> {

    BrokerOptionsBuilder(OptionValues values) {
        super(values);
    }

    /**
     * Sets any option, such as {@code set(MqttKeys.MAX_SESSIONS, 5_000L)}.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    public <T extends @Nullable Object> BrokerOptionsBuilder set(Option<T> option, T value) {
        return with(option, option.checked(value));
    }

    /**
     * Sets what a file or the properties have given.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public BrokerOptionsBuilder overlay(OptionValues source) {
        Declarations.overlay(values, source);
        return this;
    }

    /** Address to bind to. */
    public BrokerOptionsBuilder host(String host) {
        return with(ServerKeys.HOST, host);
    }

    /** Client port; 0 or -1 for a random free port. */
    public BrokerOptionsBuilder port(int port) {
        return with(ServerKeys.PORT, port);
    }

    /** Name of the server. */
    public BrokerOptionsBuilder serverName(String serverName) {
        return with(ServerKeys.NAME, serverName);
    }

    /** The single user. */
    public BrokerOptionsBuilder user(String user, String password) {
        return with(AuthorizationKeys.USER, user).with(AuthorizationKeys.PASSWORD, password);
    }

    /** The single token. */
    public BrokerOptionsBuilder token(String token) {
        return with(AuthorizationKeys.TOKEN, token);
    }

    /** The users of the default account. */
    public BrokerOptionsBuilder users(UserOptions... users) {
        return with(AuthorizationKeys.USERS, List.of(users));
    }

    /** The user that clients without credentials authenticate as. */
    public BrokerOptionsBuilder noAuthUser(String user) {
        return with(AuthorizationKeys.NO_AUTH_USER, user);
    }

    /** Adds an account, or replaces the one of the same name. */
    public BrokerOptionsBuilder account(AccountOptions account) {
        Map<String, AccountOptions> accounts = new LinkedHashMap<>(get(AuthorizationKeys.ACCOUNTS));
        accounts.put(account.name(), account);
        return with(AuthorizationKeys.ACCOUNTS, accounts);
    }

    /** Sets all accounts. */
    public BrokerOptionsBuilder accounts(Map<String, AccountOptions> newAccounts) {
        return with(AuthorizationKeys.ACCOUNTS, new LinkedHashMap<>(newAccounts));
    }

    /** Adds a subject mapping of the default account. */
    public BrokerOptionsBuilder mapping(MappingOptions mapping) {
        return mappings(Stream.concat(get(AuthorizationKeys.MAPPINGS).stream(), Stream.of(mapping))
                .toList());
    }

    /** Sets all subject mappings of the default account. */
    public BrokerOptionsBuilder mappings(List<MappingOptions> newMappings) {
        return with(AuthorizationKeys.MAPPINGS, List.copyOf(newMappings));
    }

    /** Name of the system account. */
    public BrokerOptionsBuilder systemAccount(@Nullable String name) {
        return with(AuthorizationKeys.SYSTEM_ACCOUNT, name);
    }

    /** Whether the system account is disabled. */
    public BrokerOptionsBuilder noSystemAccount(boolean none) {
        return with(AuthorizationKeys.NO_SYSTEM_ACCOUNT, none);
    }

    /** TLS of the client listener. */
    public BrokerOptionsBuilder tls(@Nullable TlsOptions newTls) {
        return with(ServerKeys.TLS, newTls);
    }

    /** Whether plaintext clients are accepted although TLS is configured. */
    public BrokerOptionsBuilder allowNonTls(boolean allow) {
        return with(ServerKeys.ALLOW_NON_TLS, allow);
    }

    /** HTTP monitoring port; -1 for a random free port. */
    public BrokerOptionsBuilder httpPort(int port) {
        return with(MonitorKeys.HTTP_PORT, port);
    }

    /** Interval between the server's PINGs, and the maximum number of outstanding PINGs. */
    public BrokerOptionsBuilder ping(Duration interval, int max) {
        return with(TimingKeys.PING_INTERVAL, interval).with(TimingKeys.PING_MAX, max);
    }

    /** Customizes the server's identity. */
    public BrokerOptionsBuilder identity(UnaryOperator<IdentityOptions.Builder> change) {
        return withAll(change.apply(new IdentityOptions.Builder(values)));
    }

    /** Customizes the client listener. */
    public BrokerOptionsBuilder listen(UnaryOperator<ListenOptions.Builder> change) {
        return withAll(change.apply(new ListenOptions.Builder(values)));
    }

    /** Customizes the limits. */
    public BrokerOptionsBuilder limits(UnaryOperator<LimitOptions.Builder> change) {
        return withAll(change.apply(new LimitOptions.Builder(values)));
    }

    /** Customizes intervals and timeouts. */
    public BrokerOptionsBuilder timing(UnaryOperator<TimingOptions.Builder> change) {
        return withAll(change.apply(new TimingOptions.Builder(values)));
    }

    /** Customizes logging. */
    public BrokerOptionsBuilder log(UnaryOperator<LogOptions.Builder> change) {
        return withAll(change.apply(new LogOptions.Builder(values)));
    }

    /** Customizes monitoring. */
    public BrokerOptionsBuilder monitor(UnaryOperator<MonitorOptions.Builder> change) {
        return withAll(change.apply(new MonitorOptions.Builder(values)));
    }

    /** Customizes the files of the server process, such as the PID file. */
    public BrokerOptionsBuilder process(UnaryOperator<ProcessOptions.Builder> change) {
        return withAll(change.apply(new ProcessOptions.Builder(values)));
    }

    /** Customizes authentication and authorization. */
    public BrokerOptionsBuilder authorization(UnaryOperator<AuthorizationOptions.Builder> change) {
        return withAll(change.apply(new AuthorizationOptions.Builder(values)));
    }

    /** Customizes JetStream; {@code jetStream(js -> js.enabled(true))} enables it. */
    public BrokerOptionsBuilder jetStream(UnaryOperator<JetStreamOptions.Builder> change) {
        return withAll(change.apply(new JetStreamOptions.Builder(values)));
    }

    /** Customizes the engine settings. */
    public BrokerOptionsBuilder engine(UnaryOperator<EngineOptions.Builder> change) {
        return withAll(change.apply(new EngineOptions.Builder(values)));
    }

    /** Customizes the WebSocket listener; {@code webSocket(ws -> ws.port(8080).noTls(true))} enables it. */
    public BrokerOptionsBuilder webSocket(UnaryOperator<WebSocketOptions.Builder> change) {
        return withAll(change.apply(new WebSocketOptions.Builder(values)));
    }

    /** Customizes the web console; {@code console(c -> c.port(8280))} enables it. */
    public BrokerOptionsBuilder console(UnaryOperator<ConsoleOptions.Builder> change) {
        return withAll(change.apply(new ConsoleOptions.Builder(values)));
    }

    /** Customizes the MQTT listener; {@code mqtt(m -> m.port(1883))} enables it. It needs JetStream. */
    public BrokerOptionsBuilder mqtt(UnaryOperator<MqttOptions.Builder> change) {
        return withAll(change.apply(new MqttOptions.Builder(values)));
    }

    /** Customizes the cluster; {@code cluster(c -> c.port(6222).routes(…))} joins one. */
    public BrokerOptionsBuilder cluster(UnaryOperator<ClusterOptions.Builder> change) {
        return withAll(change.apply(new ClusterOptions.Builder(values)));
    }

    /** Customizes leaf nodes; {@code leafNodes(l -> l.port(7422))} accepts leaf nodes, and {@code remotes} connects this server to a hub. */
    public BrokerOptionsBuilder leafNodes(UnaryOperator<LeafNodeOptions.Builder> change) {
        return withAll(change.apply(new LeafNodeOptions.Builder(values)));
    }

    /** Customizes gateways; {@code gateway(g -> g.name("east").port(7222).remotes(…))} joins a super-cluster. */
    public BrokerOptionsBuilder gateway(UnaryOperator<GatewayOptions.Builder> change) {
        return withAll(change.apply(new GatewayOptions.Builder(values)));
    }

    /**
     * Builds the options and checks the range of each value; {@link BrokerOptions#validate()} checks the values against each other.
     *
     * @throws IllegalArgumentException for a value out of its range
     */
    public BrokerOptions build() {
        return new BrokerOptions(
                new IdentityOptions.Builder(values).build(),
                new ListenOptions.Builder(values).build(),
                new LimitOptions.Builder(values).build(),
                new TimingOptions.Builder(values).build(),
                new LogOptions.Builder(values).build(),
                new MonitorOptions.Builder(values).build(),
                new ProcessOptions.Builder(values).build(),
                new AuthorizationOptions.Builder(values).build(),
                get(AuthorizationKeys.ACCOUNTS),
                get(AuthorizationKeys.MAPPINGS),
                get(AuthorizationKeys.SYSTEM_ACCOUNT),
                get(AuthorizationKeys.NO_SYSTEM_ACCOUNT),
                get(ServerKeys.TLS),
                get(ServerKeys.ALLOW_NON_TLS),
                new JetStreamOptions.Builder(values).build(),
                new EngineOptions.Builder(values).build(),
                new WebSocketOptions.Builder(values).build(),
                new ClusterOptions.Builder(values).build(),
                new LeafNodeOptions.Builder(values).build(),
                new GatewayOptions.Builder(values).build(),
                new MqttOptions.Builder(values).build(),
                new ConsoleOptions.Builder(values).build(),
                values);
    }
}

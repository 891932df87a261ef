package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.ClusterKeys;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.ConsoleKeys;
import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.GatewayKeys;
import dev.natsbroker.broker.config.LeafNodeKeys;
import dev.natsbroker.broker.config.ListenOptions;
import dev.natsbroker.broker.config.MonitorKeys;
import dev.natsbroker.broker.config.MqttKeys;
import dev.natsbroker.broker.config.ServerKeys;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.WebSocketKeys;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the ports of a broker inside an application off the network if they ask for no login, and nobody has named their host. */
public final class OpenPorts {
    private static final String LOOPBACK = "127.0.0.1";

    private final BrokerOptions options;
    private final List<PortPolicy> policies;
    private final PortPolicy console;
    private final BrokerOptionsBuilder confined;
    private final List<Option<?>> hosts = new ArrayList<>();

    private OpenPorts(BrokerOptions options) {
        PortPolicies ports = new PortPolicies(options);
        this.options = options;
        this.policies = ports.all();
        this.console = ports.ofConsole();
        this.confined = options.toBuilder();
    }

    /**
     * The options with such ports on the loopback address.
     *
     * @param report receives the host option of each
     */
    public static BrokerOptions onLoopback(BrokerOptions options, Consumer<Option<?>> report) {
        OpenPorts ports;
        try {
            ports = new OpenPorts(options);
        } catch (IllegalArgumentException e) {
            return options; // no broker starts with these logins, and its start explains why
        }
        ports.confineClientPorts();
        ports.confineServerPorts();
        if (!options.values().has(ServerKeys.HOST)) {
            ports.confinePages();
        }
        ports.hosts.forEach(report);
        return ports.hosts.isEmpty() ? options : ports.confined.build();
    }

    /**
     * The options for a reload, which cannot move a port: a host that they do not name stays as it is, even if its port has got a login.
     *
     * @param given the options before {@link #onLoopback}, at the start
     * @param started its result
     * @throws IllegalArgumentException if a port on the network would lose its login
     */
    public static BrokerOptions forReload(BrokerOptions next, BrokerOptions given, BrokerOptions started) {
        BrokerOptionsBuilder kept = next.toBuilder();
        for (Option<String> host : Declarations.hosts()) {
            if (!next.values().has(host)
                    && !given.values().has(host)
                    && started.values().has(host)) {
                kept.set(host, LOOPBACK);
            }
        }
        if (next.monitor().host() == null && given.monitor().host() == null) {
            kept.set(MonitorKeys.HOST, started.monitor().host());
        }
        if (next.console().host() == null && given.console().host() == null) {
            kept.set(ConsoleKeys.HOST, started.console().host());
        }
        return onLoopback(kept.build(), host -> {
            throw new IllegalArgumentException("The reload would leave a port on the network without a login. Keep the"
                    + " login, or to allow that, " + remedy(host));
        });
    }

    /** Says how to open the port of a host option that {@link #onLoopback} has reported. */
    public static String advice(Option<?> host) {
        return "A port of the broker asks for no login, so only this machine can reach it. To open it to the network, "
                + remedy(host) + (host.equals(MonitorKeys.HOST) ? "" : ", or require a login");
    }

    private static String remedy(Option<?> host) {
        return "set nats.broker." + ((Declaration<?>) host).property() + "=0.0.0.0 or that host in the options";
    }

    private void confineClientPorts() {
        confine(ServerKeys.HOST, isOpen(ConnectionType.STANDARD, options.allowNonTls() ? null : options.tls()));
        confine(MqttKeys.HOST, isOpen(ConnectionType.MQTT, options.mqtt().tls()));
        TlsOptions tls = options.webSocket().tls();
        boolean admitsLeafNodes = options.leafNodes().port() != 0 && isOpen(ConnectionType.LEAFNODE_WS, tls);
        confine(
                WebSocketKeys.HOST,
                options.webSocket().enabled() && (isOpen(ConnectionType.WEBSOCKET, tls) || admitsLeafNodes));
    }

    /** With TLS, routes and gateways always require a certificate. */
    private void confineServerPorts() {
        confine(
                LeafNodeKeys.HOST,
                options.leafNodes().port() != 0
                        && isOpen(ConnectionType.LEAFNODE, options.leafNodes().tls()));
        confine(
                ClusterKeys.HOST,
                options.cluster().enabled()
                        && options.cluster().login() == null
                        && options.cluster().tls() == null);
        confine(
                GatewayKeys.HOST,
                options.gateway().enabled()
                        && options.gateway().login() == null
                        && options.gateway().tls() == null);
    }

    /** Monitoring and the console would take the host of the client port, whose login is not theirs. Monitoring has none. */
    private void confinePages() {
        if (options.monitor().enabled() && options.monitor().host() == null) {
            confined.set(MonitorKeys.HOST, LOOPBACK);
            hosts.add(MonitorKeys.HOST);
        }
        if (options.console().enabled() && options.console().host() == null) {
            if (isOpen(console, options.consoleTls())) {
                confined.set(ConsoleKeys.HOST, LOOPBACK);
                hosts.add(ConsoleKeys.HOST);
            } else if (hosts.contains(ServerKeys.HOST)) {
                confined.set(ConsoleKeys.HOST, ListenOptions.DEFAULT_HOST);
            }
        }
    }

    private void confine(Option<String> host, boolean isOpen) {
        if (isOpen && !options.values().has(host)) {
            confined.set(host, LOOPBACK);
            hosts.add(host);
        }
    }

    private boolean isOpen(ConnectionType type, @Nullable TlsOptions tls) {
        return policies.stream().anyMatch(policy -> policy.type() == type && isOpen(policy, tls));
    }

    /** A configured {@code no_auth_user} is the choice to admit everybody. */
    private static boolean isOpen(PortPolicy policy, @Nullable TlsOptions tls) {
        boolean requiresCertificate = tls != null && (tls.verify() || tls.verifyAndMap());
        return !requiresCertificate && (policy.openAccount() != null || policy.noAuthUser() == ConfiguredUser.IMPLICIT);
    }
}

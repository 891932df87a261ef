package dev.natsbroker.broker.server;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.ClusterKeys;
import dev.natsbroker.broker.config.ConsoleKeys;
import dev.natsbroker.broker.config.GatewayKeys;
import dev.natsbroker.broker.config.JetStreamKeys;
import dev.natsbroker.broker.config.LeafNodeKeys;
import dev.natsbroker.broker.config.ListenOptions;
import dev.natsbroker.broker.config.MonitorKeys;
import dev.natsbroker.broker.config.MqttKeys;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.ServerKeys;
import dev.natsbroker.broker.config.WebSocketKeys;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.ServersView;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options that a reload applies: the wanted ones, except where the running ones stay. They stay if the wanted value only names what the
 * server has chosen at its start, such as a random port, and if nats-server accepts a change that needs a restart here. Used by one thread.
 */
final class ReloadedOptions {
    private final BrokerOptions running;
    private final BrokerOptions wanted;
    private final BrokerOptionsBuilder applied;
    private final List<String> deferred = new ArrayList<>();

    ReloadedOptions(BrokerView view, BrokerOptions wanted) {
        this.running = view.options();
        this.wanted = wanted;
        this.applied = wanted.toBuilder();
        if (view.isRunning()) {
            keepPorts(view);
            keepStore(view.jetStream());
        }
        keepIf(
                view.serverId().equals(wanted.identity().serverName())
                        && running.identity().serverName() == null,
                ServerKeys.NAME);
        ServersView servers = view.servers();
        if (servers != null) {
            deferClusterName(servers.clusterName());
        }
        deferResolver();
    }

    /** For a test without a server, which knows nothing of what a start has chosen. */
    ReloadedOptions(BrokerOptions running, BrokerOptions wanted) {
        this.running = running;
        this.wanted = wanted;
        this.applied = wanted.toBuilder();
        for (Option<Integer> port : List.of(
                ServerKeys.PORT,
                MonitorKeys.HTTP_PORT,
                MonitorKeys.HTTPS_PORT,
                WebSocketKeys.PORT,
                MqttKeys.PORT,
                ConsoleKeys.PORT,
                ClusterKeys.PORT,
                GatewayKeys.PORT,
                LeafNodeKeys.PORT)) {
            keepIf(running.get(port) != 0 && wanted.get(port) == ListenOptions.RANDOM_PORT, port);
        }
        keepIf(
                isSame(wanted.jetStream().dataDirectory(), running.jetStream().dataDirectory()),
                JetStreamKeys.STORE_DIR);
        if (running.hasOtherServers()) {
            deferClusterName(running.cluster().name());
        }
        deferResolver();
    }

    BrokerOptions options() {
        return applied.build();
    }

    /** The changes that take effect at the next start. */
    List<String> deferred() {
        return List.copyOf(deferred);
    }

    private <T extends @Nullable Object> void keepIf(boolean condition, Option<T> option) {
        if (condition) {
            applied.set(option, running.get(option));
        }
    }

    private void keepPorts(BrokerView view) {
        keepPort(ServerKeys.PORT, view.clientAddress());
        keepPort(
                running.get(MonitorKeys.HTTP_PORT) == 0 ? MonitorKeys.HTTPS_PORT : MonitorKeys.HTTP_PORT,
                view.monitorAddress());
        keepPort(WebSocketKeys.PORT, view.webSocketAddress());
        keepPort(MqttKeys.PORT, view.mqttAddress());
        keepPort(ConsoleKeys.PORT, view.consoleAddress());
        ServersView servers = view.servers();
        if (servers != null) {
            keepPort(ClusterKeys.PORT, servers.clusterAddress());
            keepPort(GatewayKeys.PORT, servers.gatewayAddress());
            keepPort(LeafNodeKeys.PORT, servers.leafNodeAddress());
        }
    }

    private void keepPort(Option<Integer> option, @Nullable InetSocketAddress bound) {
        int port = wanted.get(option);
        keepIf(bound != null && (port == ListenOptions.RANDOM_PORT || port == bound.getPort()), option);
    }

    private void keepStore(@Nullable JetStreamView jetStream) {
        if (jetStream == null || !wanted.jetStream().enabled()) {
            return;
        }
        JetStream engine = jetStream.engine();
        keepIf(isSame(wanted.jetStream().dataDirectory(), engine.options().dataDirectory()), JetStreamKeys.STORE_DIR);
        keepIf(wanted.jetStream().maxMemoryBytes() == engine.sizes().memoryBytes(), JetStreamKeys.MAX_MEMORY);
        keepIf(wanted.jetStream().maxFileBytes() == engine.sizes().fileBytes(), JetStreamKeys.MAX_FILE);
    }

    private static boolean isSame(Path one, Path other) {
        return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
    }

    /** A JetStream cluster places its streams by the name that each server had at its start, and only a start generates a name. */
    private void deferClusterName(@Nullable String inUse) {
        String name = wanted.cluster().name();
        if (Objects.equals(name, running.cluster().name()) || wanted.gateway().enabled()) {
            return;
        }
        if (name == null || running.hasJetStreamCluster() && !name.equals(inUse)) {
            applied.set(ClusterKeys.NAME, running.cluster().name());
            deferred.add("cluster.name");
        }
    }

    /** The preloaded accounts belong to their kind of resolver: a file for another kind may lack those that are in use. */
    private void deferResolver() {
        OperatorOptions before = running.authorization().operator();
        OperatorOptions after = wanted.authorization().operator();
        boolean isSameKind = (before.accountUrl() == null) == (after.accountUrl() == null)
                && (before.resolver() == null) == (after.resolver() == null)
                && before.asksServers() == after.asksServers();
        if (!before.isEnabled()
                || isSameKind
                        && Objects.equals(before.resolver(), after.resolver())
                        && before.resolverLimits().equals(after.resolverLimits())) {
            return;
        }
        OperatorOptions ofKind = isSameKind ? after : before;
        applied.authorization(authorization -> authorization.operator(new OperatorOptions(
                after.operators(),
                after.trustedKeys(),
                ofKind.accounts(),
                before.resolver(),
                ofKind.accountUrl(),
                before.asksServers(),
                after.defaultSentinel(),
                ofKind.resolverTls(),
                after.pinnedAccounts(),
                before.resolverLimits())));
        deferred.add(
                isSameKind || before.accounts().equals(after.accounts())
                        ? "resolver"
                        : "resolver and resolver_preload");
    }
}

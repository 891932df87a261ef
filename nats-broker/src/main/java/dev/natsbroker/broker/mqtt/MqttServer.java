package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.connection.WebRequest;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.PerThreadSlots;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.session.AccountSessions;
import dev.natsbroker.broker.mqtt.session.SessionLifecycle;
import dev.natsbroker.broker.mqtt.session.SessionOwner;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.MqttDeliveries;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the connections of MQTT clients, and keeps the sessions of each account. Thread-safe. */
public final class MqttServer {

    private final Clients clients;
    private final Supplier<BrokerOptions> options;
    private final SessionOwner self;
    private final List<LoopResources> loops;
    private final Map<Account, AccountSessions> accounts = new ConcurrentHashMap<>();
    private volatile boolean isStopped;

    /** A server on the broker's event loops. */
    public MqttServer(
            Clients clients,
            BrokerClock clock,
            List<LoopContext> contexts,
            Supplier<BrokerOptions> options,
            String serverId,
            MqttCounters counters) {
        this.clients = clients;
        this.options = options;
        this.self = new SessionOwner(
                Objects.requireNonNullElse(options.get().identity().serverName(), serverId), serverId);
        MqttDeliveries deliveries =
                new MqttDeliveries(contexts.size(), clients.accounts().heap());
        PartialPackets partialPackets = new PartialPackets(HeapPlan.partialMqttPackets());
        LoginQueue logins = new LoginQueue(clients.clock(), options);
        PerThreadSlots<byte[]> topics = new PerThreadSlots<>(() -> new byte[Topics.LENGTH_MAX]);
        this.loops = contexts.stream()
                .map(each -> new LoopResources(
                        new MqttLoop(each, deliveries, clients, clock, options, counters),
                        partialPackets,
                        logins,
                        topics))
                .toList();
    }

    /** Creates the connection of a socket; {@code web} is the upgrade request of a WebSocket client, or null. */
    public ClientConnection newConnection(LoopContext loop, InetSocketAddress remoteAddress, @Nullable WebRequest web) {
        ConnectionType type = web == null ? ConnectionType.MQTT : ConnectionType.MQTT_WS;
        return new ClientConnection(
                clients,
                loop,
                remoteAddress,
                web,
                type,
                connection -> new MqttProtocol(this, connection, loops.get(loop.index())));
    }

    /** Begins to watch the stored sessions, whose wills may be due even if no client connects. */
    public void start() {
        loops.get(0).loop().execute(this::sweep);
    }

    private void sweep() {
        if (isStopped) {
            return;
        }
        MqttLoop loop = loops.get(0).loop();
        loop.after(AccountSessions.SWEEP_INTERVAL, this::sweep);
        accounts.values().removeIf(AccountSessions::endIfRemoved);
        for (Account account : clients.accounts().all()) {
            if (accounts.containsKey(account) || AccountSessions.areStored(account, options.get())) {
                sessionsOf(account, loop).sweep();
            }
        }
    }

    /** Called on {@code loop}. */
    AccountSessions sessionsOf(Account account, MqttLoop loop) {
        return accounts.computeIfAbsent(account, each -> SessionLifecycle.sessionsOf(each, self, loop));
    }

    /** Closes the MQTT clients, and waits until their sessions are stored, at most for {@code js_api_timeout}. */
    public void stop() {
        isStopped = true;
        clients.open().stream()
                .filter(MqttServer::isMqtt)
                .forEach(client -> client.requestClose(CloseReason.SERVER_SHUTDOWN));
        boolean areStored = CompletableFuture.allOf(accounts.values().stream()
                        .map(AccountSessions::allReleased)
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(released -> true)
                .completeOnTimeout(false, options.get().mqtt().jsApiTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (!areStored) {
            clients.log()
                    .warn("MQTT: not all sessions were stored within js_api_timeout; they continue as after a crash");
        }
    }

    /** The number of open connections. */
    public double connections() {
        return (double) clients.open().stream().filter(MqttServer::isMqtt).count();
    }

    static boolean isMqtt(ClientConnection client) {
        return client.type() == ConnectionType.MQTT || client.type() == ConnectionType.MQTT_WS;
    }
}

package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ServersView;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tracks the other servers that share the system account: those of the cluster by their routes, all others by the statistics that they
 * publish. Messages are received on the lane; any thread may count.
 */
final class KnownServers implements LaneReceiver {
    /** Where servers publish their statistics. */
    static final String FIGURES = "$SYS.SERVER.*.STATSZ";

    static final String SHUTDOWN = "$SYS.SERVER.*.SHUTDOWN";

    /** Statistics come every ten seconds. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(45);

    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BrokerView view;
    private final SystemContext context;
    private final Map<String, Long> heardNanos = new ConcurrentHashMap<>();
    private Runnable onNew = () -> {};
    private Consumer<String> onLost = server -> {};
    private boolean isSweeping;

    KnownServers(SystemContext context) {
        this.view = context.view();
        this.context = context;
    }

    /**
     * Subscribes in {@code system}; {@code sink} delivers the events here.
     *
     * @param newServer is called for a previously unknown server
     * @param lostServer gets the id of a server that has gone silent without announcing its shutdown
     */
    void follow(Account system, MessageSink sink, Runnable newServer, Consumer<String> lostServer) {
        onNew = newServer;
        onLost = lostServer;
        context.subscribe(system, FIGURES, 'k', sink);
        context.subscribe(system, SHUTDOWN, 'k', sink);
    }

    @Override
    public void receive(Message message) {
        String[] tokens = message.subjectText().split("\\.", -1);
        String server = tokens[2];
        if (server.equals(view.serverId())) {
            return;
        }
        if (tokens[3].equals("SHUTDOWN")) {
            heardNanos.remove(server);
        } else if (heardNanos.put(server, view.clients().clock().nanoTime()) == null) {
            sweepLater();
            onNew.run();
        }
    }

    private void sweepLater() {
        if (!isSweeping && !heardNanos.isEmpty()) {
            isSweeping = true;
            context.lane().timers().after(SWEEP_NANOS, this::sweep);
        }
    }

    private void sweep() {
        isSweeping = false;
        long now = view.clients().clock().nanoTime();
        Set<String> routed = routed();
        heardNanos.forEach((server, heard) -> {
            if (now - heard > SILENCE_NANOS && !routed.contains(server)) {
                heardNanos.remove(server);
                onLost.accept(server);
            }
        });
        sweepLater();
    }

    /** The number of servers, including this one. */
    int count() {
        Set<String> all = routed();
        all.addAll(heardNanos.keySet());
        return all.size() + 1;
    }

    private Set<String> routed() {
        Set<String> ids = new HashSet<>();
        ServersView servers = view.servers();
        if (servers != null) {
            servers.routes(false).forEach(route -> ids.add(route.connection().serverId()));
        }
        return ids;
    }
}

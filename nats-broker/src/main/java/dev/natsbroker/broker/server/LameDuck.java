package dev.natsbroker.broker.server;

import dev.natsbroker.broker.config.TimingOptions;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.cluster.ClusterService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lame duck mode: after a grace period, closes the clients one by one, evenly over the rest of the configured duration but at most a second
 * apart, then stops the broker. Runs on the timers of the first event loop.
 */
final class LameDuck {
    private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** A route that hangs must not keep a client, whose consumers wait meanwhile, from another server. */
    private static final long DRAIN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final BrokerView broker;
    private final @Nullable ClusterService cluster;
    private final Runnable stop;
    private final ServerLog log;
    private final Queue<ClientConnection> remaining = new ArrayDeque<>();
    private long stepNanos;

    /** @param stop stops the broker */
    LameDuck(BrokerView broker, @Nullable ClusterService cluster, ServerLog log, Runnable stop) {
        this.stop = stop;
        this.broker = broker;
        this.cluster = cluster;
        this.log = log;
    }

    void start() {
        if (broker.clients().openCount() == 0) {
            stopBroker();
            return;
        }
        after(broker.options().timing().lameDuckGracePeriod().toNanos(), this::beginClosing);
    }

    private void beginClosing() {
        log.info("Closing existing clients");
        TimingOptions timing = broker.options().timing();
        List<ClientConnection> clients = new ArrayList<>(broker.clients().open());
        Collections.shuffle(clients);
        remaining.addAll(clients);
        long span =
                timing.lameDuckDuration().minus(timing.lameDuckGracePeriod()).toNanos();
        stepNanos = Math.min(STEP_NANOS_MAX, span / Math.max(1, clients.size()));
        closeNext();
    }

    private void closeNext() {
        ClientConnection next = remaining.poll();
        if (next == null) {
            stopBroker();
            return;
        }
        next.loop().run(() -> drainAndClose(next));
        after(stepNanos, this::closeNext);
    }

    /**
     * The client still gets what consumers on other servers have sent, which would come again only after its ack wait. The second round
     * trip is for what their other threads were sending during the first. Runs on the client's event loop.
     */
    private void drainAndClose(ClientConnection client) {
        Runnable close = () -> client.requestClose(CloseReason.SERVER_SHUTDOWN);
        ClusterService others = cluster;
        if (others != null && client.withdrawFromConsumers()) {
            others.roundTripOnRoutes()
                    .thenCompose(first -> others.roundTripOnRoutes())
                    .thenRun(close);
            client.loop().timers().after(DRAIN_NANOS_MAX, close);
        } else {
            close.run();
        }
    }

    private void after(long nanos, Runnable task) {
        LoopContext first = broker.loops().get(0);
        first.execute(() -> first.timers().after(nanos, task));
    }

    /** A loop cannot wait for its own termination, so another thread stops the broker. */
    private void stopBroker() {
        Thread thread = new Thread(stop, "nats-lame-duck");
        thread.setDaemon(true);
        thread.start();
    }
}

package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.HttpProxyOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.transport.HttpTunnel;
import dev.natsbroker.broker.transport.Network;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Connects to one remote server, and reconnects whenever an attempt fails or the connection closes, until it is stopped. The delay between
 * attempts is constant, or doubles up to a limit; random jitter is added. Owned by the event loop that it was created for.
 */
public final class Dialer {
    private static final long BACKOFF_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Keeps two servers that lose their connection from dialing each other at the same time. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A server that starts or restarts has opened its port by then. */
    private static final long RESTART_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Supplies the address and receives the result. Called on the dialer's loop, except for {@link #connected}. */
    public interface Target {
        /** The host of the next attempt. */
        String host();

        /** The port of the next attempt. */
        int port();

        /** The timeout of one attempt. */
        default Duration dialTimeout() {
            return TIMEOUT;
        }

        /** The proxy to connect through; null for none. */
        default @Nullable HttpProxyOptions proxy() {
            return null;
        }

        /** Whether the remote server is already connected, so that no attempt is needed. */
        boolean isConnected();

        /** Receives the connected socket, on the socket's event loop. */
        void connected(PeerSocket socket);

        /** Attempt number {@code attempts} has failed; returns whether to try again. */
        boolean failed(int attempts, String why);
    }

    private final LoopContext owner;
    private final LoopContext connections;
    private final Network network;
    private final RandomGenerator random;
    private final Target target;
    private final long reconnectNanos;
    private boolean hasBackoff;
    private int attempts;
    private long waitedNanos;
    private boolean isBusy;
    /** The timer of the next attempt, if one is scheduled. */
    private Timers.@Nullable Timer pause;

    private boolean isStopped;

    /**
     * Connects to {@code target}.
     *
     * @param owner the loop that owns the dialer
     * @param connections the loop that serves its connections
     * @param reconnectNanos the delay between two attempts
     * @param hasBackoff whether the delay doubles with each failed attempt
     */
    Dialer(
            LoopContext owner,
            LoopContext connections,
            Network network,
            RandomGenerator random,
            long reconnectNanos,
            boolean hasBackoff,
            Target target) {
        this.owner = owner;
        this.connections = connections;
        this.network = network;
        this.random = random;
        this.reconnectNanos = reconnectNanos;
        this.hasBackoff = hasBackoff;
        this.target = target;
    }

    /** Connects after {@code delayNanos}, unless an attempt is pending or a connection exists. */
    public void start(long delayNanos) {
        if (!isBusy && !isStopped) {
            isBusy = true;
            pause = owner.timers().after(delayNanos, this::dial);
        }
    }

    /** The other server is known to be up: skips the rest of the delay. */
    public void expedite() {
        if (pause != null) {
            owner.timers().cancel(pause);
            dial();
        }
    }

    /** Reconnects after the delay, once the connection has closed. */
    public void restart() {
        start(reconnectNanos + random.nextLong(JITTER_NANOS));
    }

    private void dial() {
        pause = null;
        if (isStopped || target.isConnected()) {
            isBusy = false;
            return;
        }
        connect(new Network.Caller() {
            @Override
            public void connected(Channel channel, LoopContext loop) {
                // Must come first: the connection may close immediately, and then has to be redialed.
                owner.run(Dialer.this::succeeded);
                target.connected(new PeerSocket(channel, loop, network));
            }

            @Override
            public void failed(String why) {
                owner.run(() -> retry(why));
            }
        });
    }

    private void connect(Network.Caller caller) {
        HttpProxyOptions proxy = target.proxy();
        if (proxy == null) {
            network.dial(connections, target.host(), target.port(), target.dialTimeout(), caller);
        } else {
            new HttpTunnel(connections, proxy, target.host(), target.port(), target.dialTimeout(), caller)
                    .open(network);
        }
    }

    private void succeeded() {
        isBusy = false;
        attempts = 0;
        waitedNanos = 0;
    }

    private void retry(String why) {
        attempts++;
        isBusy = false;
        if (!isStopped && target.failed(attempts, why)) {
            long pause = hasBackoff
                    ? Math.min(BACKOFF_MAX_NANOS, reconnectNanos << Math.min(attempts - 1, 10))
                    : reconnectNanos;
            waitedNanos += pause;
            start(pause + random.nextLong(JITTER_NANOS));
        }
    }

    /** How to log a failed attempt: it is no error as long as the other server may only be restarting. */
    public Level levelOfFailure() {
        return waitedNanos < RESTART_NANOS ? Level.INFO : Level.ERROR;
    }

    /** Stops dialing permanently. */
    public void stop() {
        isStopped = true;
    }

    /** Sets whether the delay doubles with each failed attempt. */
    public void useBackoff(boolean isUsed) {
        hasBackoff = isUsed;
    }
}

package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.transport.Network;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Connects to one other server, and again whenever that fails or ends, until it is stopped. The delay between two attempts is constant, or
 * doubles up to a limit; random jitter is added. Owned by the event loop that it was made for.
 */
public final class Dialer {
    private static final long BACKOFF_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Keeps two servers that lose their connection from dialing each other at the same time. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Supplies the address and receives the result. Called on the dialer's loop, but for {@link #connected}. */
    public interface Target {
        /** The host of the next attempt. */
        String host();

        /** The port of the next attempt. */
        int port();

        /** How long one attempt may take. */
        default Duration dialTimeout() {
            return TIMEOUT;
        }

        /** Whether the other server is connected already, so that there is nothing to do. */
        boolean isConnected();

        /** Takes over a socket, on its event loop. */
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
    private final boolean hasBackoff;
    private int attempts;
    private boolean isBusy;
    /** The pause before the next attempt, if there is one. */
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

    /** Connects after {@code delayNanos}, unless it is about to do so or there is a connection. */
    public void start(long delayNanos) {
        if (!isBusy && !isStopped) {
            isBusy = true;
            pause = owner.timers().after(delayNanos, this::dial);
        }
    }

    /** The other server is known to be up: skips the rest of the delay. */
    public void hurry() {
        if (pause != null) {
            owner.timers().cancel(pause);
            dial();
        }
    }

    /** The connection has ended: connects again after the delay. */
    public void restart() {
        start(reconnectNanos + random.nextLong(JITTER_NANOS));
    }

    private void dial() {
        pause = null;
        if (isStopped || target.isConnected()) {
            isBusy = false;
            return;
        }
        network.dial(connections, target.host(), target.port(), target.dialTimeout(), new Network.Caller() {
            @Override
            public void connected(Channel channel, LoopContext loop) {
                // First: the connection may end at once, and has to be made again then.
                owner.run(Dialer.this::succeeded);
                target.connected(new PeerSocket(channel, loop, network));
            }

            @Override
            public void failed(String why) {
                owner.run(() -> retry(why));
            }
        });
    }

    private void succeeded() {
        isBusy = false;
        attempts = 0;
    }

    private void retry(String why) {
        attempts++;
        isBusy = false;
        if (!isStopped && target.failed(attempts, why)) {
            long pause = hasBackoff
                    ? Math.min(BACKOFF_MAX_NANOS, reconnectNanos << Math.min(attempts - 1, 10))
                    : reconnectNanos;
            start(pause + random.nextLong(JITTER_NANOS));
        }
    }

    /** Stops dialing for good. */
    public void stop() {
        isStopped = true;
    }
}

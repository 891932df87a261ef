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
 * Connects to one other server, and again whenever that fails or ends, until it is stopped. The pause between two attempts is the same each time,
 * or doubles up to a limit. Owned by the event loop that it was made for.
 */
public final class Dialer {
    private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Two servers that lose each other at the same time should not meet each other's attempt again. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Whom to connect to, and what comes of it. Called on the dialer's loop, but for {@link #connected}. */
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

        /** There have been {@code attempts} in vain; returns whether there shall be more. */
        boolean failed(int attempts, String why);
    }

    private final LoopContext owner;
    private final LoopContext connections;
    private final Network network;
    private final RandomGenerator random;
    private final Target target;
    private final long pauseNanos;
    private final boolean doublesPauses;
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
     * @param pauseNanos the pause between two attempts
     * @param doublesPauses whether pauses get longer
     */
    public Dialer(
            LoopContext owner,
            LoopContext connections,
            Network network,
            RandomGenerator random,
            long pauseNanos,
            boolean doublesPauses,
            Target target) {
        this.owner = owner;
        this.connections = connections;
        this.network = network;
        this.random = random;
        this.pauseNanos = pauseNanos;
        this.doublesPauses = doublesPauses;
        this.target = target;
    }

    /** Connects after {@code delayNanos}, unless it is about to do so or there is a connection. */
    public void start(long delayNanos) {
        if (!isBusy && !isStopped) {
            isBusy = true;
            pause = owner.timers().after(delayNanos, this::dial);
        }
    }

    /** The other server is known to be there: a pause that has begun ends now. */
    public void hurry() {
        if (pause != null) {
            owner.timers().cancel(pause);
            dial();
        }
    }

    /** The connection has ended: connects again after a pause. */
    public void restart() {
        start(pauseNanos + random.nextLong(JITTER_NANOS));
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
            long pause =
                    doublesPauses ? Math.min(PAUSE_MAX_NANOS, pauseNanos << Math.min(attempts - 1, 10)) : pauseNanos;
            start(pause + random.nextLong(JITTER_NANOS));
        }
    }

    /** Connects no more. */
    public void stop() {
        isStopped = true;
    }
}

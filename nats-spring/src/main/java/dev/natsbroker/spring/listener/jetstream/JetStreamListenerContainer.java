package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.AbstractNatsListenerContainer;
import dev.natsbroker.spring.listener.ListenerObservation;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.apiguardian.api.API;

/**
 * Listener container that consumes from a stream and invokes a handler for each message or batch. Delivery is at least once, except with
 * {@link AckMode#NONE} and {@link DeliveryMode#ORDERED}: a failed message is redelivered and finally published to the dead letter subject.
 *
 * <p>When paused or stopped, it naks its queued messages, so that other instances receive them immediately; running handlers are allowed to
 * finish, and their messages are acknowledged. It resumes after a connection loss or broker outage, and recreates its consumer if that is
 * gone. On a partitioned stream it has a consumer of the same name on each partition, and one pool of handlers for all.
 *
 * <p>Thread-safe once started; call the setters before starting it.
 *
 * @since 0.1.0
 */
public abstract class JetStreamListenerContainer extends AbstractNatsListenerContainer {

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    protected JetStreamListenerContainer(
            NatsConnectionFactory connectionFactory, ListenerSettings settings, boolean autoStartup) {
        super(settings.id(), connectionFactory, autoStartup, settings.shutdownTimeout());
    }

    /** Streams that the listener may create; none if not set. */
    public abstract void setStreamDefinitions(StreamDefinitions streams);

    /**
     * Sets the executor for the handlers. It runs as many long-lived tasks as the concurrency, and occasionally one that sets up the consumer,
     * so it must not queue tasks. Defaults to a thread per task.
     */
    public abstract void setExecutor(Executor executor);

    /**
     * Sets the scheduler for the short tasks that signal progress and monitor the consumer. Best shared by all listeners; a single thread by
     * default.
     */
    public abstract void setScheduler(ScheduledExecutorService scheduler);

    /** Sets the observation for message processing; none by default. */
    public abstract void setObservation(ListenerObservation observation);

    /**
     * Provisions the stream and the consumer as a start does, but without consuming; the consumer retains the messages published from now on.
     * Blocks for the connection and the server.
     *
     * @throws NatsException if there is no connection, or the consumer does not match the settings and may not be created or updated
     */
    public abstract void provision();

    /**
     * {@inheritDoc}
     *
     * <p>A durable consumer is reset, for all instances that share it, and also repeats its unacknowledged messages. This instance first returns
     * its buffered messages, and waits up to the shutdown timeout for its running handlers. An {@link DeliveryMode#ORDERED} listener replays only
     * in this instance, after its buffered messages. A paused listener stays paused.
     */
    @Override
    public abstract void replayFrom(Instant time);

    /**
     * Asks the server for the lag, unless that was just done, and returns whether it did. Does not wait: call it for all listeners before
     * reading their states, so that they wait for the server together.
     */
    public abstract boolean measureLag();

    /** Returns JetStream-specific state and counters, in addition to {@link #getSnapshot()}. Waits up to a second for the lag. */
    public abstract JetStreamListenerState getJetStreamState();
}

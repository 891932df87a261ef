package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.util.concurrent.TimeUnit;

/**
 * The state that all parts of a stream share: its configuration, store, lane, account and phase. Owned by the lane; any thread may read the
 * configuration.
 */
public final class StreamContext {
    private enum Phase {
        NEW,
        ACTIVE,
        CLOSED
    }

    /** The pause before work is repeated that a failed read has interrupted. */
    public static final long READ_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final StreamServices services;
    private final StreamHost host;
    private final StreamStore store;
    private volatile StreamConfig config;
    private Phase phase = Phase.NEW;

    /** Creates the context of a stream that has not started. */
    public StreamContext(StreamServices services, StreamHost host, StreamConfig config, StreamStore store) {
        this.services = services;
        this.host = host;
        this.config = config;
        this.store = store;
    }

    /** The services that the streams of the lane share. */
    public StreamServices services() {
        return services;
    }

    /** The stream's account and server. */
    public StreamHost host() {
        return host;
    }

    /** The message store. */
    public StreamStore store() {
        return store;
    }

    /** The current configuration. */
    public StreamConfig config() {
        return config;
    }

    /** Replaces the configuration. */
    public void config(StreamConfig next) {
        config = next;
    }

    /** Marks the stream as started. */
    public void activate() {
        phase = Phase.ACTIVE;
    }

    /** Marks the stream as stopped. */
    public void close() {
        phase = Phase.CLOSED;
    }

    /** Whether the stream has started and has not stopped. */
    public boolean isActive() {
        return phase == Phase.ACTIVE;
    }

    /** Whether the stream has stopped. */
    public boolean isClosed() {
        return phase == Phase.CLOSED;
    }

    /** Repeats work that a failed read has interrupted, unless the stream has to start again anyway. */
    public void retryLater(Runnable work) {
        services.lane().timers().after(READ_RETRY_NANOS, () -> {
            if (!isClosed() && !store.hasFailed()) {
                work.run();
            }
        });
    }

    /** Counts and logs what the stream has refused; {@code what} follows its name. */
    public void refused(Level level, RefusalCause cause, String what) {
        refused(level, cause, what, 1);
    }

    /** The same for several messages. */
    public void refused(Level level, RefusalCause cause, String what, long count) {
        String name = config().name();
        String text = "JetStream: stream '" + host().account() + " > " + name + "' " + what;
        services()
                .log()
                .refused(
                        level,
                        cause.of(text).in(host().account()).ofStream(name).times(count));
    }
}

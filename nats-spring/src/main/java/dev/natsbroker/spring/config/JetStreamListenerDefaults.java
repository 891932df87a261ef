package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.listener.jetstream.StreamDefinitions;
import dev.natsbroker.spring.listener.jetstream.run.ListenerScheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Default settings for JetStream listeners. Configure them before the first listener is created; afterwards they are only read.
 *
 * @since 0.1.0
 */
public final class JetStreamListenerDefaults {
    private Consumer<ListenerSettings.Builder> settings = builder -> {};
    private Consumer<ConsumerSettings.Builder> consumer = builder -> {};
    private RetrySettings retry = RetrySettings.DEFAULT;
    private @Nullable JetStreamErrorHandler errorHandler;
    private StreamDefinitions streamDefinitions = StreamDefinitions.NONE;
    private Supplier<ScheduledExecutorService> scheduler = SingletonSupplier.of(ListenerScheduler::create);
    private @Nullable Executor executor;

    /** Creates an instance with this library's defaults. */
    public JetStreamListenerDefaults() {}

    /** Sets a customizer for the listener settings, e.g. {@code builder -> builder.deadLetterSubject("dead.{stream}.{consumer}")}. */
    public void setSettings(Consumer<ListenerSettings.Builder> settings) {
        this.settings = settings;
    }

    /** See {@link #setSettings}. */
    public Consumer<ListenerSettings.Builder> getSettings() {
        return settings;
    }

    /** Sets a customizer for the consumer settings, e.g. {@code builder -> builder.provision(Provision.VALIDATE)}. */
    public void setConsumer(Consumer<ConsumerSettings.Builder> consumer) {
        this.consumer = consumer;
    }

    /** See {@link #setConsumer}. */
    public Consumer<ConsumerSettings.Builder> getConsumer() {
        return consumer;
    }

    /** Sets the retry settings for listeners without an error handler; a listener can override individual values. */
    public void setRetry(RetrySettings retry) {
        this.retry = retry;
    }

    /** See {@link #setRetry}. */
    public RetrySettings getRetry() {
        return retry;
    }

    /**
     * Sets the error handler for listeners that have neither their own error handler nor their own retry settings; null to use the retry
     * settings.
     */
    public void setErrorHandler(@Nullable JetStreamErrorHandler errorHandler) {
        this.errorHandler = errorHandler;
    }

    /** See {@link #setErrorHandler}. */
    public @Nullable JetStreamErrorHandler getErrorHandler() {
        return errorHandler;
    }

    /** Streams that listeners may create; none by default. */
    public void setStreamDefinitions(StreamDefinitions streamDefinitions) {
        this.streamDefinitions = streamDefinitions;
    }

    /** See {@link #setStreamDefinitions}. */
    public StreamDefinitions getStreamDefinitions() {
        return streamDefinitions;
    }

    /** Sets the scheduler for in-progress acknowledgements, which all listeners share. */
    public void setScheduler(ScheduledExecutorService scheduler) {
        this.scheduler = () -> scheduler;
    }

    /** See {@link #setScheduler}. */
    public ScheduledExecutorService getScheduler() {
        return scheduler.get();
    }

    /**
     * Sets the executor that runs handlers, e.g. on virtual threads. A running listener permanently occupies as many threads as its
     * concurrency, so a bounded pool is not suitable. With null, the default, a thread is created per task.
     */
    public void setExecutor(@Nullable Executor executor) {
        this.executor = executor;
    }

    /** See {@link #setExecutor}. */
    public @Nullable Executor getExecutor() {
        return executor;
    }
}

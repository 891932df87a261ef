package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.jetstream.consumer.BatchLimits;
import io.nats.client.JetStreamOptions;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The message processing settings of a JetStream listener.
 *
 * @param id name of the listener, for logs and threads
 * @param ackMode the acknowledgement mode
 * @param concurrency threads that handle messages; messages stay in order only with 1
 * @param prefetch maximum number of messages that the listener holds, including those being processed; at least the concurrency. If the builder
 *     was given none, a listener that pulls holds about one second of its work instead
 * @param batchSize maximum batch size, for batch handlers and {@link AckMode#BATCH}
 * @param batchWait maximum time from the first message of a batch until the batch is handled
 * @param progress whether the listener signals progress for messages that it holds
 * @param errorHandler handles failures
 * @param pauseOn the exceptions that mean an outage, also as causes; see {@link ErrorAction.Pause}
 * @param deadLetterSubject subject of dead letters, in which {@code {stream}}, {@code {consumer}} and {@code {subject}} are replaced; null for
 *     none
 * @param skipsFailed whether the application has chosen to have no dead letters, so that a message is skipped after its last attempt
 * @param coreResults the subjects, which may contain wildcards, of results that are meant for core subscribers instead of a stream
 * @param confirmTimeout maximum time to wait for a confirmation from the server
 * @param shutdownTimeout maximum time to wait for running handlers when the listener stops
 * @param startupFailurePolicy what happens when the listener cannot start consuming
 * @param retryInterval interval between attempts to consume
 * @param pullExpires expiration of a pull request; the idle heartbeat is a sixth of it, and a push consumer that is idle for a third of it is
 *     checked for existence
 * @param jetStreamOptions API prefix or domain, and the request timeout
 * @since 0.1.0
 */
public record ListenerSettings(
        String id,
        AckMode ackMode,
        int concurrency,
        int prefetch,
        int batchSize,
        Duration batchWait,
        boolean progress,
        JetStreamErrorHandler errorHandler,
        List<Class<? extends Throwable>> pauseOn,
        @Nullable String deadLetterSubject,
        boolean skipsFailed,
        List<String> coreResults,
        Duration confirmTimeout,
        Duration shutdownTimeout,
        StartupFailurePolicy startupFailurePolicy,
        Duration retryInterval,
        Duration pullExpires,
        JetStreamOptions jetStreamOptions) {
    static final int DEFAULT_BATCH_SIZE = 100;
    private static final int DEFAULT_PREFETCH = 500;
    private static final String NO_DEAD_LETTERS = "none";

    /** Validates the value ranges. */
    public ListenerSettings {
        coreResults = List.copyOf(coreResults);
        pauseOn = List.copyOf(pauseOn);
        for (Class<?> type : pauseOn) { // the binding of a property does not check this
            if (!Throwable.class.isAssignableFrom(type)) {
                throw new IllegalArgumentException("Listener '" + id + "' is to pause on " + type.getName()
                        + ", which is not an exception; name the classes of exceptions in pause-on");
            }
        }
        atLeast("Concurrency", concurrency, 1);
        atLeast("Prefetch", prefetch, concurrency);
        atLeast("Batch size", batchSize, 1);
        if (pullExpires.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("Pull expiry is " + pullExpires + ", must be at least 1 s");
        }
    }

    private static void atLeast(String name, int value, int least) {
        if (value < least) {
            throw new IllegalArgumentException(name + " is " + value + ", must be at least " + least);
        }
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public BatchLimits batchLimits() {
        return new BatchLimits(id, batchSize, batchSize == DEFAULT_BATCH_SIZE, prefetch, concurrency);
    }

    /**
     * These settings, in the connection's domain unless they name one.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public ListenerSettings on(NatsConnectionFactory connection) {
        return new ListenerSettings(
                id,
                ackMode,
                concurrency,
                prefetch,
                batchSize,
                batchWait,
                progress,
                errorHandler,
                pauseOn,
                deadLetterSubject,
                skipsFailed,
                coreResults,
                confirmTimeout,
                shutdownTimeout,
                startupFailurePolicy,
                retryInterval,
                pullExpires,
                JetStreamApi.options(jetStreamOptions, connection.getJetStreamOptions()));
    }

    /** A builder for a listener of this name. */
    public static Builder builder(String id) {
        return new Builder(id);
    }

    /** Builds settings. Not thread-safe. */
    public static final class Builder {
        private final String id;
        private AckMode ackMode = AckMode.AUTO;
        private int concurrency = 1;
        private @Nullable Integer prefetch;
        private @Nullable Integer batchSize;
        private Duration batchWait = Duration.ofMillis(50);
        private boolean progress = true;
        private JetStreamErrorHandler errorHandler = RetrySettings.DEFAULT;
        private List<Class<? extends Throwable>> pauseOn = List.of();
        private @Nullable String deadLetterSubject;
        private List<String> coreResults = List.of();
        private Duration confirmTimeout = Duration.ofSeconds(5);
        private Duration shutdownTimeout = Duration.ofSeconds(10);
        private StartupFailurePolicy startupFailurePolicy = StartupFailurePolicy.RETRY;
        private Duration retryInterval = Duration.ofSeconds(2);
        private Duration pullExpires = Duration.ofSeconds(30);
        private JetStreamOptions jetStreamOptions = JetStreamOptions.defaultOptions();

        private Builder(String id) {
            this.id = id;
        }

        /** Sets the acknowledgement mode; {@link AckMode#AUTO} if not set. */
        public Builder ackMode(AckMode value) {
            this.ackMode = value;
            return this;
        }

        /** Sets the number of threads that handle messages; 1 if not set. */
        public Builder concurrency(int value) {
            this.concurrency = value;
            return this;
        }

        /** Sets the maximum number of messages that the listener holds; if not set, about as many as it handles in one second. */
        public Builder prefetch(int value) {
            this.prefetch = value;
            return this;
        }

        /** @hidden */
        @API(status = API.Status.INTERNAL)
        public boolean hasDefaultPrefetch() {
            return prefetch == null;
        }

        /** Sets the maximum batch size; 100 if not set. */
        public Builder batchSize(int value) {
            this.batchSize = value;
            return this;
        }

        /** Sets the maximum time to wait for a batch to fill; 50 ms if not set. */
        public Builder batchWait(Duration value) {
            this.batchWait = value;
            return this;
        }

        /** Whether the listener signals progress; true if not set. */
        public Builder progress(boolean value) {
            this.progress = value;
            return this;
        }

        /** Sets the error handler; {@link RetrySettings#DEFAULT} if not set. */
        public Builder errorHandler(JetStreamErrorHandler value) {
            this.errorHandler = value;
            return this;
        }

        /**
         * Sets the exceptions that mean an outage, during which the listener waits; none if not set.
         *
         * @since 0.11.0
         * @see ErrorAction.Pause
         */
        public Builder pauseOn(List<Class<? extends Throwable>> value) {
            this.pauseOn = value;
            return this;
        }

        /** Sets the dead letter subject. Without one, a failed message stays unacknowledged; {@code none} skips it after its last attempt. */
        public Builder deadLetterSubject(@Nullable String value) {
            this.deadLetterSubject = value;
            return this;
        }

        /**
         * Sets the subjects, which may contain wildcards, of results that need only a core subscriber; none if not set.
         *
         * @since 0.10.0
         */
        public Builder coreResults(List<String> value) {
            this.coreResults = value;
            return this;
        }

        /** Sets the maximum time to wait for a confirmation; 5 s if not set. */
        public Builder confirmTimeout(Duration value) {
            this.confirmTimeout = value;
            return this;
        }

        /** Sets the maximum time to wait for running handlers; 10 s if not set. */
        public Builder shutdownTimeout(Duration value) {
            this.shutdownTimeout = value;
            return this;
        }

        /** What happens when the listener cannot consume; {@link StartupFailurePolicy#RETRY} if not set. */
        public Builder startupFailurePolicy(StartupFailurePolicy value) {
            this.startupFailurePolicy = value;
            return this;
        }

        /** Sets the interval between attempts to consume; 2 s if not set. */
        public Builder retryInterval(Duration value) {
            this.retryInterval = value;
            return this;
        }

        /** Sets the expiration of pull requests; 30 s if not set. */
        public Builder pullExpires(Duration value) {
            this.pullExpires = value;
            return this;
        }

        /** Sets the API prefix or domain; that of the connection if not set. */
        public Builder jetStreamOptions(JetStreamOptions value) {
            this.jetStreamOptions = value;
            return this;
        }

        /** Limits only a listener without acknowledgements or progress signals, and the {@code max_ack_pending} of a new consumer. */
        private int defaultPrefetch() {
            long batches = batchSize == null ? 0 : (long) batchSize * concurrency;
            return (int) Math.min(Integer.MAX_VALUE, Math.max(DEFAULT_PREFETCH, batches));
        }

        /** Builds the settings. */
        public ListenerSettings build() {
            boolean skipsFailed = NO_DEAD_LETTERS.equals(deadLetterSubject);
            return new ListenerSettings(
                    id,
                    ackMode,
                    concurrency,
                    Math.max(prefetch == null ? defaultPrefetch() : prefetch, concurrency),
                    batchSize == null ? DEFAULT_BATCH_SIZE : batchSize,
                    batchWait,
                    progress,
                    errorHandler,
                    pauseOn,
                    skipsFailed ? null : deadLetterSubject,
                    skipsFailed,
                    coreResults,
                    confirmTimeout,
                    shutdownTimeout,
                    startupFailurePolicy,
                    retryInterval,
                    pullExpires,
                    jetStreamOptions);
        }
    }
}

package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.StartupFailurePolicy;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.ReplayPolicy;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * The properties for the id of one {@code @JetStreamListener}. Each replaces the attribute of its name; those that also exist as defaults are named
 * as there.
 *
 * @param stream Name of the stream.
 * @param consumer Durable name of the consumer.
 * @param subjects Filter subjects, with wildcards and placeholders.
 * @param mode How messages are delivered: pull, push or ordered.
 * @param ackMode Acknowledgement mode.
 * @param concurrency Number of threads that handle messages.
 * @param orderBy Key whose messages are handled one at a time and in order.
 * @param typeHeader Header that has the type of a message, for a listener class.
 * @param inbox Whether each message takes effect once, in a database transaction.
 * @param prefetch Maximum number of messages held by the listener. By default, about as many as it handles in one second.
 * @param batchSize Maximum batch size.
 * @param batchWait Maximum time to wait for a batch to fill.
 * @param deliverPolicy Position in the stream at which a new consumer starts.
 * @param startSequence Stream sequence at which a new consumer starts.
 * @param startTime Time at which a new consumer starts, such as 2026-01-31T12:00:00Z.
 * @param ackWait Time after which the server redelivers an unacknowledged message.
 * @param maxAckPending Maximum number of unacknowledged messages across all instances.
 * @param maxDeliver Maximum number of deliveries of a message.
 * @param headersOnly Whether messages are delivered without their payload.
 * @param replayPolicy Rate at which stored messages are delivered: instant or original.
 * @param deliverGroup Queue group of a push consumer.
 * @param description Description of the consumer.
 * @param provision Provisioning mode for the consumer.
 * @param retry Retries of messages whose handler failed.
 * @param errorHandler Name of the JetStreamErrorHandler bean that replaces the retries.
 * @param pauseOn Classes of the exceptions that mean an outage, during which the listener waits.
 * @param deadLetterSubject Dead letter subject; none for no dead letters.
 * @param coreResults Subjects of results that are meant for core subscribers instead of a stream.
 * @param progress Whether progress acks restart the ack wait while the listener holds a message.
 * @param timeout Time after which the method is interrupted and counts as failed.
 * @param confirmTimeout Maximum time to wait for the server to confirm an ack or a publish.
 * @param shutdownTimeout Maximum time to wait for running methods when the listener stops.
 * @param startupFailurePolicy Action when the listener fails to start.
 * @param retryInterval Interval between attempts to start consuming.
 * @param connection Name of the connection.
 * @param executor Name of the Executor bean that runs the method, with a thread for each task.
 * @param autoStartup Whether the listener starts with the application.
 * @param containerFactory Name of the NatsListenerContainerFactory bean that supplies the defaults.
 */
record ListenerOverrides(
        @Nullable String stream,
        @Nullable String consumer,
        @Nullable List<String> subjects,
        @Nullable DeliveryMode mode,
        @Nullable AckMode ackMode,
        @Nullable Integer concurrency,
        @Nullable String orderBy,
        @Nullable String typeHeader,
        @Nullable Boolean inbox,
        @Nullable Integer prefetch,
        @Nullable Integer batchSize,
        @Nullable Duration batchWait,
        @Nullable DeliverPolicy deliverPolicy,
        @Nullable Long startSequence,
        @Nullable String startTime,
        @Nullable Duration ackWait,
        @Nullable Integer maxAckPending,
        @Nullable Integer maxDeliver,
        @Nullable Boolean headersOnly,
        @Nullable ReplayPolicy replayPolicy,
        @Nullable String deliverGroup,
        @Nullable String description,
        @Nullable Provision provision,
        @Nullable Retry retry,
        @Nullable String errorHandler,
        @Nullable List<Class<? extends Throwable>> pauseOn,
        @Nullable String deadLetterSubject,
        @Nullable List<String> coreResults,
        @Nullable Boolean progress,
        @Nullable Duration timeout,
        @Nullable Duration confirmTimeout,
        @Nullable Duration shutdownTimeout,
        @Nullable StartupFailurePolicy startupFailurePolicy,
        @Nullable Duration retryInterval,
        @Nullable String connection,
        @Nullable String executor,
        @Nullable Boolean autoStartup,
        @Nullable String containerFactory) {
    private static final Map<String, String> ATTRIBUTES = Map.of(
            "deadLetterSubject",
            "deadLetter",
            "initialDelay",
            "retryDelay",
            "multiplier",
            "retryMultiplier",
            "maxDelay",
            "retryMaxDelay");

    /**
     * Retries of messages whose handler failed.
     *
     * @param maxAttempts Number of failed attempts after which a message is dead-lettered.
     * @param initialDelay Delay after the first failure.
     * @param multiplier Multiplier applied to the delay after each failure.
     * @param maxDelay Maximum delay between attempts.
     */
    record Retry(
            @Nullable Integer maxAttempts,
            @Nullable Duration initialDelay,
            @Nullable Double multiplier,
            @Nullable Duration maxDelay) {}

    /** The values that are set, by the names of their attributes, as the annotation has them. */
    Map<String, Object> asAttributes() {
        Map<String, Object> attributes = new HashMap<>();
        collect(this, attributes);
        return attributes;
    }

    private static void collect(Record values, Map<String, Object> attributes) {
        for (RecordComponent component : values.getClass().getRecordComponents()) {
            Method accessor = component.getAccessor();
            ReflectionUtils.makeAccessible(accessor);
            Object value = ReflectionUtils.invokeMethod(accessor, values);
            String attribute = attributeOf(component.getName());
            if (value instanceof Record nested) {
                collect(nested, attributes);
            } else if (value instanceof List<?> list && attribute.equals("pauseOn")) {
                attributes.put(attribute, list.stream().map(Class.class::cast).toArray(Class<?>[]::new));
            } else if (value instanceof List<?> list) {
                attributes.put(attribute, list.stream().map(String::valueOf).toArray(String[]::new));
            } else if (value != null) {
                attributes.put(attribute, value instanceof Enum<?> ? value : value.toString());
            }
        }
    }

    static String attributeOf(String component) {
        return ATTRIBUTES.getOrDefault(component, component);
    }
}

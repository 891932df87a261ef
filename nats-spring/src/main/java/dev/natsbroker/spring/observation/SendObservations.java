package dev.natsbroker.spring.observation;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.nats.client.impl.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Creates the observations for messages sent on one connection. Thread-safe.
 *
 * @since 0.1.0
 */
public final class SendObservations {
    /** A no-op instance. */
    public static final SendObservations NONE = new SendObservations(ObservationRegistry.NOOP, null, "");

    private static final SendObservationConvention DEFAULTS = new DefaultSendObservationConvention();
    private static final String INBOX = "_INBOX.";

    private final ObservationRegistry registry;
    private final @Nullable SendObservationConvention convention;
    private final String connection;
    private final ObservationSampling sampling;

    /** Creates observations in {@code registry}, with the default convention if {@code convention} is null. */
    public SendObservations(
            ObservationRegistry registry, @Nullable SendObservationConvention convention, String connection) {
        this(registry, convention, connection, ObservationSampling.ALL);
    }

    /** The same, for the messages that {@code sampling} selects. */
    public SendObservations(
            ObservationRegistry registry,
            @Nullable SendObservationConvention convention,
            String connection,
            ObservationSampling sampling) {
        this.sampling = sampling;
        this.registry = registry;
        this.convention = convention;
        this.connection = connection;
    }

    /** Whether observations are disabled, in which case callers need not create headers for tracing. */
    public boolean isNoop() {
        return registry.isNoop();
    }

    /** Decides whether to observe a message that the calling thread sends now. Each call decides anew. */
    public boolean selectsMessage() {
        return !isNoop() && sampling.selectsSend(registry);
    }

    /**
     * Creates an observation without starting it.
     *
     * @param template pattern of the subject; null if there is none: the subject itself may contain ids, so it is not suitable as a tag value
     * @param headers headers of the message, to which tracing adds its own
     */
    public Observation of(NatsObservation kind, String subject, @Nullable String template, Headers headers) {
        String pattern = template == null ? patternOf(subject) : template;
        return kind.observation(
                convention, DEFAULTS, () -> new SendContext(kind, connection, subject, pattern, headers), registry);
    }

    private static String patternOf(String subject) {
        if (subject.startsWith(INBOX)) {
            return INBOX + ">";
        }
        return KeyValue.NONE_VALUE;
    }
}

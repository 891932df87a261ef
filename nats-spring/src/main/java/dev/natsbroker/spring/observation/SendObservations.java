package dev.natsbroker.spring.observation;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.nats.client.impl.Headers;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Creates the observations for messages sent on one connection. Thread-safe.
 *
 * @since 0.1.0
 */
public final class SendObservations {
    /** A no-op instance. */
    public static final SendObservations NONE = new SendObservations(ObservationRegistry.NOOP, null, "");

    private static final Map<NatsObservation, NamedDefaults> DEFAULTS =
            Stream.of(NatsObservation.values()).collect(Collectors.toMap(kind -> kind, NamedDefaults::new));
    private static final String INBOX = "_INBOX.";

    private final ObservationRegistry registry;
    private final @Nullable SendObservationConvention convention;
    private final String connection;
    private final ObservationSampling sampling;
    private final TagValues templates = new TagValues("subject patterns");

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
        Observation timed = timed(kind, subject, template);
        if (timed != null) {
            return timed;
        }
        String pattern = template == null ? patternOf(subject) : templates.of(template);
        return kind.observation(
                convention,
                defaultsOf(kind),
                () -> new SendContext(kind, connection, subject, pattern, headers),
                registry);
    }

    /**
     * As {@link #of}, if the observation would only record meters, so that the caller need not create headers for tracing; otherwise null.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public @Nullable Observation timed(NatsObservation kind, String subject, @Nullable String template) {
        if (convention != null || !(registry instanceof DirectTiming timing)) {
            return null;
        }
        String pattern = template == null ? patternOf(subject) : templates.of(template);
        return timing.timed(
                new DirectTiming.Series(kind, connection, KeyValue.NONE_VALUE, pattern),
                defaultsOf(kind),
                () -> new SendContext(kind, connection, subject, pattern, new Headers()));
    }

    private static SendObservationConvention defaultsOf(NatsObservation kind) {
        return Objects.requireNonNull(DEFAULTS.get(kind));
    }

    private static String patternOf(String subject) {
        if (subject.startsWith(INBOX)) {
            return INBOX + ">";
        }
        return KeyValue.NONE_VALUE;
    }

    /** Predicates, such as that of {@code management.observations.enable}, are given the name of the convention. */
    private static final class NamedDefaults extends DefaultSendObservationConvention {
        private final NatsObservation kind;

        NamedDefaults(NatsObservation kind) {
            this.kind = kind;
        }

        @Override
        public String getName() {
            return kind.getName();
        }
    }
}
